# Messages that a release wrote and the code no longer has. Stored reports still name them.
"reads succeed, but the NOSPACE alarm blocks writes": "읽기는 성공하지만 NOSPACE 알람이 쓰기를 막음"
"no leader for %s": "%s의 리더가 없음"
"rejected because of the NOSPACE alarm on %s": "%s의 NOSPACE 알람 때문에 거부됨"
"That was hours before the end of the logs.": "로그가 끝나기 몇 시간 전의 일입니다."
