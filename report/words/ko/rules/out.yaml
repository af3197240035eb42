OUT101:
  title: {of: "9a9522c9", text: "파드가 생성, 스케줄링 또는 시작되지 않음"}
  why: {of: "e7a4ad56", text: "어드미션이 kube-proxy, CoreDNS, 네트워크 플러그인의 파드를 거부하거나 모든 노드가 cordon될 수 있습니다. 그동안에도 컨트롤 플레인은 정상입니다. 이 규칙은 시스템 구성 요소를 막는 원인과, 성공하는 파드가 없는 상태에서 여러 네임스페이스의 파드를 막는 원인을 보고합니다. 워크로드 하나의 문제는 해당하지 않습니다."}
  fix: {of: "358b45e6", text: "발견 사항에 나온 레이블, 정책, 쿼터 또는 노드를 변경하십시오."}
OUT102:
  title: {of: "abd2ae88", text: "노드가 Ready가 아니거나 파드 대역이 없음"}
  why: {of: "f9ae18f4", text: "노드는 파드 네트워크가 있어야 파드를 받으며, 많은 네트워크 플러그인에는 kube-controller-manager가 할당하는 대역이 필요합니다. 이 규칙은 파드 네트워크를 잃은 컨트롤 플레인 노드, 대역이 없는 노드, 모든 워커의 중단을 보고합니다. 플러그인을 설치한 적이 없는 경우는 해당하지 않습니다."}
  fix: {of: "ff4c280d", text: "네트워크 설정을 복원하거나 발견 사항에 나온 플래그를 고치십시오."}
OUT103:
  title: {of: "f86e5be1", text: "인증서가 발급되지 않거나 클러스터 자체의 토큰이 거부됨"}
  why: {of: "acac327a", text: "kubelet은 kube-controller-manager가 서명하는 요청으로 조인하고 인증서를 갱신합니다. 파드는 kube-apiserver가 발급한 토큰을 사용합니다. 이 규칙은 승인되고도 인증서를 받지 못한 요청과, kube-proxy나 CoreDNS의 토큰이 거부되는 경우를 보고합니다."}
  fix: {of: "a2e5f041", text: "발견 사항에 나온 플래그를 고치십시오."}
OUT104:
  title: {of: "9a387e34", text: "클러스터 DNS나 kube-proxy가 동작하지 않음"}
  why: {of: "f4bdfb95", text: "kubelet의 clusterDNS, DNS Service, 그 파드, Corefile이 모두 맞아야 Service 이름이 조회됩니다. kube-proxy가 없으면 기존 Service는 계속 동작하지만 변경 사항은 노드에 반영되지 않습니다."}
  fix: {of: "dffb3652", text: "파드의 이벤트와 로그를 읽고, kube-system에서 무엇이 바뀌었는지 확인하십시오."}
