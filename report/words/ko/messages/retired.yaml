# Messages that a release wrote and the code no longer has. Stored reports still name them.
"reads succeed, but the NOSPACE alarm blocks writes": "읽기는 성공하지만 NOSPACE 알람이 쓰기를 막음"
"no leader for %s": "%s의 리더가 없음"
"rejected because of the NOSPACE alarm on %s": "%s의 NOSPACE 알람 때문에 거부됨"
"That was hours before the end of the logs.": "로그가 끝나기 몇 시간 전의 일입니다."
"etcd stores its %s in %s, which is not on the host.": "etcd가 %s을(를) 호스트에 있지 않은 %s에 저장합니다."
"The control plane manifest %s does not exist.": "컨트롤 플레인 매니페스트 %s이(가) 없습니다."
"a port that etcd does not listen on": "etcd가 수신하지 않는 포트"
"etcd already has a member with this server's name (lost data or duplicate name).": "etcd에 이 서버와 이름이 같은 멤버가 이미 있습니다(데이터 유실 또는 이름 중복)."
