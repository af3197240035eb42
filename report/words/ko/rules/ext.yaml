EXT101:
  title: {of: "2c75508b", text: "API 서버가 외부 etcd의 잘못된 엔드포인트를 사용함"}
  why: {of: "c8574d3e", text: "한 클러스터의 API 서버는 모두 같은 etcd를 써야 합니다. 다른 엔드포인트를 받은 API 서버는 시작하지 않거나 다른 저장소를 보여 줍니다. 매니페스트에만 적은 것은 다음 업그레이드 때 kubeadm-config의 값으로 바뀝니다."}
  fix: {of: "75ca349d", text: "모든 API 서버의 --etcd-servers를 외부 etcd의 클라이언트 URL로 설정하십시오."}
EXT102:
  title: {of: "c39342fe", text: "외부 etcd가 단일 장애 지점임"}
  why: {of: "49db45a9", text: "엔드포인트가 하나면 멤버가 몇이든 그 머신이 죽을 때 모든 API 서버가 저장소를 잃습니다. 멤버가 셋보다 적으면 하나도 잃을 수 없습니다."}
  fix: {of: "95053bfe", text: "etcd 멤버를 3개나 5개 실행하고 모든 멤버의 클라이언트 URL을 --etcd-servers에 지정하십시오."}
EXT103:
  title: {of: "5b0fbf93", text: "외부 etcd가 설정되어 있는데 컨트롤 플레인 노드에 로컬 etcd가 돌고 있음"}
  why: {of: "26b6ec65", text: "설정에 외부라고 적히면 kubeadm은 로컬 etcd를 더 건드리지 않으므로, 아무도 모르게 낡아 갑니다. 그것을 가리키는 API 서버나 스크립트는 나머지와 다른 데이터로 일합니다. 외부 멤버가 컨트롤 플레인 머신에 있으면 API 서버와 운명을 같이합니다."}
  fix: {of: "ba95efa2", text: "어느 etcd에 클러스터의 데이터가 있는지 확인하십시오. 다른 쪽은 중지하고 데이터를 보관하십시오. 마이그레이션 중이면 끝까지 진행하십시오."}
EXT104:
  title: {of: "3e1d930a", text: "외부 etcd가 kubeadm에 너무 낡았거나 TLS 없이 연결됨"}
  why: {of: "bc3d03d5", text: "kubeadm은 외부 etcd가 자기 버전의 최소 요구보다 낡으면 init, join, upgrade를 거부합니다. 평문 HTTP에서는 클러스터의 모든 Secret이 읽을 수 있는 채로 네트워크를 지나고, 포트에 닿는 누구나 무엇이든 바꿀 수 있습니다."}
  fix: {of: "f9794675", text: "먼저 외부 etcd를 마이너 버전 하나씩, 멤버 하나씩 업그레이드하십시오. TLS를 켜려면 etcd에 인증서를 지정하는 동시에 엔드포인트를 https로 바꾸십시오."}
