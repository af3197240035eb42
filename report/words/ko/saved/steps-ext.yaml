# Steps of the EXT rules.
"List the members of the external etcd and their client URLs.": "외부 etcd의 멤버와 클라이언트 URL을 조회하십시오."
"Set --etcd-servers to the client URLs of the external etcd.": "--etcd-servers를 외부 etcd의 클라이언트 URL로 설정하십시오."
"Set --etcd-servers=%s if those members hold this cluster's data.": "그 멤버들에 이 클러스터의 데이터가 있으면 --etcd-servers=%s(으)로 설정하십시오."
"Run three or five members, and list all their client URLs in --etcd-servers of every API server. Change one node at a time.": "멤버를 3개나 5개 실행하고 모든 API 서버의 --etcd-servers에 그 클라이언트 URL을 모두 지정하십시오. 노드 하나씩 변경하십시오."
"List the same URLs in etcd.external.endpoints of kubeadm-config.": "kubeadm-config의 etcd.external.endpoints에도 같은 URL을 지정하십시오."
"Check which etcd the API servers use, and which has the newer data. Do not remove anything before you know.": "API 서버가 어느 etcd를 쓰는지, 어느 쪽 데이터가 더 최신인지 확인하십시오. 확인하기 전에는 아무것도 제거하지 마십시오."
"Save a snapshot of the local etcd. Stop it if the external one is right. Otherwise correct kubeadm-config before the next upgrade.": "로컬 etcd의 스냅샷을 저장하십시오. 외부 etcd가 맞으면 로컬 etcd를 중지하십시오. 아니면 다음 업그레이드 전에 kubeadm-config를 고치십시오."
