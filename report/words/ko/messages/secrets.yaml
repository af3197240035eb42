"A command is left out, because it may hold a secret. Take the value from the file on the node.": "비밀 값이 들어 있을 수 있어 명령을 생략했습니다. 값은 노드의 파일에서 확인하십시오."
