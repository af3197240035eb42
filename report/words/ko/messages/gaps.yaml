# Why a part of the input could not be used.
"part of the database cannot be read": "데이터베이스의 일부를 읽을 수 없음"
"no key bucket could be read": "key 버킷을 읽지 못함"
"some Secrets cannot be read, so caBundles were not compared with serving certificates": "일부 Secret을 읽을 수 없어 caBundle을 서빙 인증서와 비교하지 못함"
"part of %s cannot be read, so its pages cannot be counted": "%s의 일부를 읽을 수 없어 페이지 수를 세지 못함"
"the input does not list all %s": "입력에 %s 목록이 전부 들어 있지는 않음"
"some %s cannot be read": "일부 %s을(를) 읽을 수 없음"
"validating webhook configurations": "ValidatingWebhookConfiguration"
"mutating webhook configurations": "MutatingWebhookConfiguration"
