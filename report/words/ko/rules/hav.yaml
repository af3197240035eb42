HAV101:
  title: {of: "3459133a", text: "노드 하나가 죽어도 남는 컨트롤 플레인 엔드포인트가 없음"}
  why: {of: "6959f81c", text: "kubelet과 사용자의 kubeconfig에는 컨트롤 플레인 엔드포인트가 적혀 있습니다. 그것이 노드 하나의 주소이면, 노드가 몇이든 그 노드가 죽을 때 모두 API를 잃습니다. 아예 정하지 않았다면 kubeadm은 두 번째 컨트롤 플레인의 합류를 거부하고, 나중에 정하려면 인증서와 kubeconfig를 새로 만들어야 합니다."}
  fix: {of: "1f90ff3d", text: "API 서버 앞에 로드 밸런서, 가상 IP, 적어도 DNS 이름을 두고 이를 controlPlaneEndpoint로 정하십시오. 클라이언트가 쓰기 전에 그 이름을 API 서버 인증서에 넣습니다."}
HAV102:
  title: {of: "8cea9efb", text: "로드 밸런서나 가상 주소가 API의 건강 상태를 보지 못함"}
  why: {of: "282636b1", text: "TCP 연결만 열어 보는 밸런서나 호스트가 죽어야만 옮겨 가는 주소는, 연결만 받고 아무것도 답하지 않는 API 서버로 클라이언트를 계속 보냅니다."}
  fix: {of: "ae3c1571", text: "haproxy에서는 option httpchk GET /readyz를 설정하고 모든 server 줄에 check check-ssl verify none을 추가하십시오. keepalived에서는 https://localhost:6443/readyz를 요청하는 vrrp_script를 추가하고 track_script에 넣으십시오. kube-vip에서는 리더 선출을 켜십시오."}
HAV103:
  title: {of: "f636a5d6", text: "API를 그 엔드포인트로 쓸 수 없음"}
  why: {of: "a9838f3f", text: "열린 포트는 그 뒤의 API에 대해 아무것도 말해 주지 않습니다. TCP, TLS, /livez, /readyz, 인증된 읽기는 서로 다른 다섯 가지 답입니다. 읽기가 실패하면 대개 저장소가 원인입니다. etcd 장애 직후의 Unauthorized나 forbidden은 권한이 틀렸다는 것이 아니라 캐시가 채워지지 않았다는 뜻입니다. 사용자 트래픽은 다른 평면이며 계속될 수 있습니다."}
  fix: {of: "22c4071b", text: "백엔드별 프로브 결과를 비교하십시오. 하나만 실패하면 그 노드를 확인하십시오. 모두 실패하면 etcd와 인증서를 확인하십시오. 어떤 컨트롤 플레인 노드도 응답하지 않으면 전원과 네트워크부터 확인하십시오."}
HAV104:
  title: {of: "289b31d7", text: "kubernetes 서비스에 실제와 다른 API 서버가 등록됨"}
  why: {of: "fbf6bd93", text: "pod는 default/kubernetes에 적힌 주소로 API에 닿습니다. 죽은 주소가 있으면 요청 일부가 시간 초과되고, 빠진 주소가 있으면 멀쩡한 서버가 놀게 됩니다."}
  fix: {of: "62a80c62", text: "빠져 있는 API 서버를 고치십시오. 낡은 주소는 API 서버 하나라도 다시 쓸 수 있게 되면 15초 뒤에 저절로 사라집니다."}
HAV105:
  title: {of: "87e8e2df", text: "두 노드가 API의 가상 주소를 동시에 가지고 있음"}
  why: {of: "9952614e", text: "스위치와 호스트가 패킷을 이 노드로도 보내고 저 노드로도 보냅니다. 연결이 제멋대로 끊기고, 클라이언트가 API 서버가 죽은 노드에 닿을 수도 있습니다. 서로의 소리를 듣지 못하므로 저마다 혼자라고 믿습니다."}
  fix: {of: "19682482", text: "노드를 중지하기 전에 서로의 VRRP 패킷을 받지 못하는 이유를 찾으십시오. IP 프로토콜 112를 양방향으로 허용하고, unicast_peer를 쓰지 않으면 224.0.0.18 멀티캐스트도 허용하십시오. virtual_router_id, 암호, 인터페이스가 일치하는지 확인하십시오. kube-vip에서는 옛 리더에 남은 주소를 찾으십시오."}
HAV201:
  title: {of: "7d6c815c", text: "노드와 pod의 상태가 최신이 아님"}
  why: {of: "c890bbf5", text: "Ready와 Running은 누군가 마지막에 쓴 것입니다. 더 이상 쓸 수 없으면 모든 것이 그대로 남아, 꺼진 노드가 Ready로, 없어진 pod가 Running으로 보입니다. 오브젝트가 아니라 프로세스와 컨테이너를 믿으십시오."}
  fix: {of: "cee6eefc", text: "etcd에 쿼럼이 있고 알람이 없는지, kube-apiserver와 kube-controller-manager가 실행 중인지 확인하십시오. 고친 뒤 오래된 상태가 갱신될 때까지 몇 분 기다리십시오."}
HAV202:
  title: {of: "5e787437", text: "노드 상태와 그 위의 프로세스가 서로 어긋남"}
  why: {of: "28751b78", text: "NotReady는 kubelet이 보고하지 않는다는 뜻이지 노드가 죽었다는 뜻이 아닙니다. etcd와 API 서버는 계속 돌고 있을 수 있습니다. 그런 노드의 멤버를 제거하면 살아 있는 표 하나를 없애는 것입니다. 반대로 Ready인데 아무것도 돌지 않는다면, 아무도 갱신하지 않는 상태입니다."}
  fix: {of: "b1ad3e16", text: "kubelet과 런타임이 멈춰 있으면 시작하십시오. 실행 중이면 1분 기다린 뒤 kubelet 로그를 확인하십시오. etcd가 돌고 있는 노드의 etcd 멤버는 제거하지 마십시오."}
HAV301:
  title: {of: "a24eb1d5", text: "리더인 controller-manager나 scheduler가 없음"}
  why: {of: "3772c314", text: "리더인 scheduler가 없으면 새 pod는 아무 말 없이 Pending에 머뭅니다. PodScheduled 조건도 이벤트도 없습니다. 리더인 controller-manager가 없으면 아무것도 대체되지 않고, 어떤 노드도 NotReady가 되지 않으며, 토큰도 만들어지지 않습니다. 들어갈 곳이 없는 pod는 다른 경우로, scheduler가 이벤트로 알려 줍니다."}
  fix: {of: "1c4fcdaf", text: "모든 인스턴스가 실행 중인지 확인하고 로그의 끝부분을 읽으십시오. kubeconfig의 인증서를 확인하십시오. 인스턴스가 lease를 얻으면 작업은 저절로 재개됩니다."}
HAV302:
  title: {of: "754a7ed4", text: "controller-manager나 scheduler의 리더 선출이 꺼져 있거나 자주 바뀜"}
  why: {of: "79a0a8b4", text: "선출이 없으면 두 인스턴스가 동시에 움직입니다. 두 번 만들고, 서로 만든 것을 지우고, 상태를 두고 다툽니다. 리스를 되풀이해 잃는다면 API나 etcd가 10초 넘게 멈춘다는 뜻입니다."}
  fix: {of: "84a69ec2", text: "모든 인스턴스와 클러스터 설정에 --leader-elect=true를 지정하십시오. 리더가 자주 바뀌면 etcd의 지연을 해결하십시오."}
HAV401:
  title: {of: "2c720f19", text: "클러스터 DNS가 중단되었거나 노드 하나에 의존함"}
  why: {of: "23424615", text: "CoreDNS pod가 모두 있는 노드가 죽으면, 다른 곳에 배치될 때까지 클러스터 전체에서 이름을 찾지 못합니다. 배치에는 동작하는 컨트롤 플레인이 필요합니다. 워커에 있거나 처음 노드로 돌아오지 않는 것은 Deployment로서 정상입니다."}
  fix: {of: "9fd61a77", text: "CoreDNS Deployment를 재시작해 pod를 여러 노드에 분산하십시오. 계속 떨어져 있도록 topologySpreadConstraints나 anti-affinity를 추가하십시오."}
HAV402:
  title: {of: "c8f2fca1", text: "컨트롤 플레인 노드와 etcd 멤버가 서로 다른 머신"}
  why: {of: "2cc6818f", text: "kubeadm은 컨트롤 플레인 노드마다 etcd 멤버를 하나씩 둡니다. 멤버가 없는 컨트롤 플레인 Node는 합류하다가 만 것이고, Node가 없는 멤버는 머신을 없앨 때 남겨진 것이며 그래도 쿼럼 계산에 들어갑니다."}
  fix: {of: "933af1ca", text: "다른 멤버가 정상이고 이 멤버 없이도 쿼럼이 있는지 확인하십시오. 합류가 중간에 멈춘 노드는 etcd 데이터를 보관하고 초기화한 뒤 다시 합류시키십시오. 남은 멤버는 ID로 제거하십시오(etcdctl member remove)."}
HAV403:
  title: {of: "abb29273", text: "컨트롤 플레인 노드가 하나뿐임"}
  why: {of: "cad9f4a6", text: "이 노드가 죽으면 아무것도 배치되거나 대체되거나 바뀌지 않습니다. 돌고 있는 pod는 계속 돕니다. etcd 데이터와 /etc/kubernetes/pki의 사본이 다른 곳에 없으면 디스크와 함께 클러스터도 사라집니다."}
  fix: {of: "5cc79d2a", text: "etcd 스냅샷과 클러스터의 CA 키를 노드 밖에 보관하고 복원을 시험하십시오. 고가용성을 위해서는 고정 엔드포인트 뒤에 컨트롤 플레인 노드 세 대를 두십시오."}
HAV303:
  title: {of: "245b9f14", text: "컨트롤 플레인의 기능이 동작하지 않음"}
  why: {of: "7d334c08", text: "API는 클라이언트가 쓰는 주소에서 응답해야 하고, etcd는 쿼럼을 유지하며 쓰기를 받아야 합니다. kube-controller-manager와 kube-scheduler에는 리더가 있어야 하고, kubelet은 스태틱 파드를 실행해야 합니다. 이 규칙은 그중 다른 발견 사항으로 설명되지 않는 실패를 보고합니다."}
  fix: {of: "09a895e8", text: "실패하는 구성 요소의 로그를 읽고, 직전에 무엇이 바뀌었는지 확인하십시오."}
