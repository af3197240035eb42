"Names, addresses and IDs are pseudonyms. Put the real ones back before you run a command.": "이름, 주소, ID는 가명입니다. 명령을 실행하기 전에 실제 값으로 바꾸십시오."
