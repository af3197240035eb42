ADM101:
  title: {of: "bd893e33", text: "응답할 백엔드가 없는데 실패 시 거부하도록 설정된 웹훅"}
  why: {of: "1295d2a9", text: "failurePolicy가 Fail이면 백엔드가 응답하지 않는 동안 그 웹훅에 걸리는 모든 요청이 거부됩니다. pod에 걸리면 백엔드 자신의 pod도 거부되어 저절로 돌아오지 못하고, 리스나 노드에 걸리면 컨트롤러가 리더 자리를, 노드가 heartbeat를 잃습니다."}
  fix: {of: "268d7294", text: "웹훅 Service의 파드와 엔드포인트를 확인하고 가능하면 복구하십시오. 그럴 수 없으면 웹훅 설정을 저장한 다음 failurePolicy: Ignore로 바꾸거나 삭제하십시오. 그러면 요청이 그 웹훅의 검사 없이 통과합니다. 웹훅은 이 변경을 막을 수 없습니다. 백엔드가 준비되면 kube-system과 백엔드의 네임스페이스를 제외하는 namespaceSelector를 넣어 설정을 복원하십시오."}
ADM102:
  title: {of: "76409f20", text: "지금은 응답하지만 클러스터를 잠글 수 있는 웹훅"}
  why: {of: "e9596a51", text: "업그레이드는 노드를 drain하고 모든 것을 한 번씩 재시작합니다. 실패하면 거부하는 웹훅이 kube-system의 pod나 자기 자신의 pod에 걸리면, 웹훅과 클러스터를 되살릴 바로 그 요청을 거부합니다. 백엔드의 레이블에 대한 objectSelector로는 부족합니다. pod를 노드에 묶는 binding에는 pod의 레이블이 없습니다."}
  fix: {of: "ee8ec7e0", text: "namespaceSelector(kubernetes.io/metadata.name, NotIn)로 kube-system과 백엔드의 네임스페이스를 제외하십시오. 백엔드 레플리카를 서로 다른 노드에 둘 이상 실행하고 PodDisruptionBudget을 두십시오. timeoutSeconds는 5 이하로 유지하십시오."}
ADM103:
  title: {of: "03d49956", text: "리더 선출에 쓰는 오브젝트에 걸리는 웹훅"}
  why: {of: "39d5ea2b", text: "controller-manager와 scheduler는 kube-system의 Lease를 2초마다 갱신하고 10초가 지나면 리더 자리를 내놓습니다. 클라이언트는 갱신 한 번에 5초를 기다립니다. 실패하기까지 그만큼 걸리는 웹훅은 failurePolicy와 상관없이 리더 자리를 잃게 합니다. Ignore는 시간 제한이 지나야 적용됩니다."}
  fix: {of: "61299ee0", text: "웹훅의 rules에서 coordination.k8s.io를 제외하거나 namespaceSelector로 kube-system을 제외하십시오. timeoutSeconds를 3 이하로 설정하십시오."}
ADM104:
  title: {of: "b4158be9", text: "웹훅이나 집계 API의 인증서, 포트 또는 프록시 설정이 잘못됨"}
  why: {of: "5d54139f", text: "API 서버는 설정의 caBundle로 웹훅이나 집계 API의 인증서를 검증하고, 거기 적힌 포트로 연결합니다. caBundle이 만료되었거나 읽을 수 없거나 서비스의 TLS Secret에 든 인증서를 서명한 것이 아니거나, 서비스에 없는 포트라면, pod가 멀쩡해도 모든 호출이 실패합니다. API 서버가 프록시를 거쳐 호출하려 할 때도 그렇습니다."}
  fix: {of: "4d9231fa", text: "caBundle을 백엔드의 인증서에 서명한 CA로 갱신하십시오. cert-manager나 차트의 잡이 관리한다면 그 도구가 기록하게 하십시오. Service에 없는 포트라면 포트를 고치십시오."}
ADM201:
  title: {of: "1602011a", text: "집계 API를 쓸 수 없음"}
  why: {of: "0933a6eb", text: "API 서버가 그 그룹의 요청을 넘기는 서비스가 응답하지 않습니다. 그러면 discovery가 불완전해지고, 전체가 필요한 것은 기다립니다. 네임스페이스가 지워지지 않고, 가비지가 정리되지 않고, kubectl이 오류를 냅니다. 메트릭 API가 없으면 수평 자동 확장이 멈춥니다."}
  fix: {of: "753494d7", text: "백엔드의 파드, Service, 인증서를 복구하십시오. 더 이상 필요 없는 API라면 APIService를 삭제하십시오."}
ADM202:
  title: {of: "419715ed", text: "네임스페이스나 오브젝트가 지워지지 않음"}
  why: {of: "4099cf65", text: "삭제는 모든 finalizer를 그 주인이 뗄 때까지, 네임스페이스는 안의 모든 것이 없어질 때까지 기다립니다. 응답하지 않는 집계 API, 없어진 컨트롤러, 쓰기를 거부하는 데이터베이스가 있으면 끝없이 기다립니다."}
  fix: {of: "00c3ce9f", text: "먼저 원인을 해결하십시오. etcd의 알람과 쿼럼, 컨디션에 나온 APIService, 파이널라이저를 담당하는 컨트롤러를 확인하십시오. 볼륨과 로드 밸런서가 남게 되므로 파이널라이저는 최후의 수단으로만 오브젝트 하나씩 제거하십시오. 네임스페이스를 강제로 finalize하지 마십시오."}
ADM301:
  title: {of: "c7012325", text: "API 서버가 etcd의 오브젝트를 복호화할 수 없음"}
  why: {of: "c8504cc4", text: "암호화된 값에는 쓸 때 사용한 프로바이더와 키의 이름이 적혀 있습니다. API 서버의 설정에 그 키가 없으면 오브젝트를 읽지 못합니다. 그 리소스의 get과 list가 통째로 실패하고, 그것을 마운트하는 pod는 시작하지 못하며, 그것이 든 네임스페이스는 지워지지 않습니다. 키가 KMS 플러그인에 있으면 그 플러그인의 소켓이 없을 때도 똑같습니다."}
  fix: {of: "156b508c", text: "모든 API 서버의 암호화 설정에서 첫 번째 키 뒤에 빠진 키를 추가하십시오. API 서버를 하나씩 재시작하십시오. 예전 키를 제거하기 전에 오브젝트를 다시 기록하십시오. 키를 잃었다면 오브젝트는 복구할 수 없습니다. etcd에서 삭제하거나 1.37부터는 ignoreStoreReadErrorWithClusterBreakingPotential로 삭제하십시오."}
ADM302:
  title: {of: "ba38412e", text: "저장 시 암호화가 API 서버마다 다르거나 일부에만 적용됨"}
  why: {of: "4af7db7a", text: "API 서버는 자기 파일의 첫째 프로바이더로 암호화합니다. 순서가 다르면 한쪽이 쓴 것을 다음 키 교체 뒤 다른 쪽이 읽지 못할 수 있습니다. 암호화를 켜기 전에 쓴 오브젝트는 설정이 무엇이든 다시 쓸 때까지 평문으로 남습니다."}
  fix: {of: "79930f04", text: "모든 컨트롤 플레인 노드에 같은 암호화 설정을 두고 API 서버를 하나씩 재시작하십시오. 그런 다음 설정에 있는 리소스의 모든 오브젝트를 다시 기록하십시오. KMS v1은 v2로 이전하십시오."}
ADM401:
  title: {of: "145df8dc", text: "API 서버의 어드미션이나 인가가 안전하지 않은 값으로 설정됨"}
  why: {of: "cc61b331", text: "AlwaysAllow이면 인증된 누구나 무엇이든 할 수 있고, Node나 RBAC가 없으면 kubelet과 컨트롤러가 거부되거나 제한 없이 허용됩니다. NamespaceLifecycle이 없으면 삭제 중인 네임스페이스에도 오브젝트가 만들어집니다. 그 버전이 모르는 플러그인은 STA203입니다."}
  fix: {of: "dcd54bdb", text: "--authorization-mode=Node,RBAC로 하십시오(또는 같은 내용의 설정 파일). 기본 어드미션 플러그인은 켜 두고 NodeRestriction을 켭니다."}
ADM402:
  title: {of: "a7ee1516", text: "kubeadm의 인증 자료에 필요한 role binding이 없음"}
  why: {of: "32e8e56c", text: "1.29부터 admin.conf는 kubeadm:cluster-admins 그룹이며, 그 ClusterRoleBinding이 없으면 아무 권한이 없습니다. RBAC를 지나칠 수 있는 것은 super-admin.conf뿐입니다. bootstrap 그룹의 바인딩이 없으면 새 노드가 합류하지 못하고, kubelet이 클라이언트 인증서를 갱신하지 못해 만료됩니다."}
  fix: {of: "f9fcc4b9", text: "없어진 바인딩을 다시 만드십시오. admin.conf가 권한을 잃었으면 super-admin.conf를 사용하십시오."}
ADM403:
  title: {of: "e8ba1f85", text: "API 서버가 요청이나 watch를 거절함"}
  why: {of: "0f697c01", text: "API 서버의 우선순위 수준이 허용하는 것보다 많은 요청이 들어와 클라이언트가 429를 받고 다시 시도합니다. 너무 느린 watch는 끊기고, 끊긴 클라이언트는 모든 것을 새로 list해 부하가 더 커집니다."}
  fix: {of: "82b2f204", text: "감사 로그나 apiserver_flowcontrol 메트릭에서 요청이 가장 많은 클라이언트를 찾아 고치거나 속도를 제한하십시오. 중요한 클라이언트에는 전용 FlowSchema와 우선순위 레벨을 지정하십시오. --max-requests-inflight는 그다음에만 높이십시오."}
ADM404:
  title: {of: "d17143ca", text: "컨트롤 플레인의 기본 롤이나 바인딩이 없거나 변경됨"}
  why: {of: "1804ed57", text: "kube-scheduler, kube-controller-manager와 그 컨트롤러, kube-proxy, CoreDNS는 기본 롤과 바인딩에서 권한을 얻습니다. 실행 중인 구성 요소는 열린 watch를 유지하므로 재시작하거나 할 일이 생길 때까지 오류를 기록하지 않을 수 있습니다."}
  fix: {of: "32a747c7", text: "바인딩을 다시 생성하거나 kube-apiserver 하나를 재시작하십시오. 시작할 때 기본 롤과 바인딩을 복구하지만 rbac.authorization.kubernetes.io/autoupdate=false 어노테이션이 있는 것은 제외합니다."}
ADM405:
  title: {of: "c0110c88", text: "API 서버가 구성 요소의 요청을 계속 forbidden으로 거부함"}
  why: {of: "36e69b27", text: "오브젝트를 읽거나 쓸 권한이 없는 구성 요소는 실행은 되지만 아무 일도 하지 못합니다. 거부된 요청을 etcd의 RBAC 오브젝트 및 --authorization-mode와 대조합니다. API 서버가 시작한 직후 몇 초 동안의 거부는 정상이므로 보고하지 않습니다."}
  fix: {of: "a3f29732", text: "발견 사항에 나온 롤, 바인딩 또는 인가 모드를 복구하십시오. 구성 요소를 cluster-admin에 바인딩하지 마십시오."}
ADM406:
  title: {of: "0d238579", text: "네임스페이스가 삭제됨"}
  why: {of: "f67b06c9", text: "네임스페이스를 삭제하면 그 안의 모든 오브젝트가 삭제됩니다. 컨트롤 플레인은 정상이므로 다른 검사에는 나타나지 않습니다. Kubernetes 자체 컨트롤러가 한 삭제가 아니면 감사 로그에 누가 요청을 보냈는지 기록됩니다. 그 기록이 없으면 다음 컴팩션까지 etcd 데이터베이스에서 삭제를 알 수 있습니다."}
  fix: {of: "4a29696e", text: "실수로 삭제했다면 지금 데이터 디렉터리를 복사하십시오. 삭제된 오브젝트가 덮어써지고 있습니다. coldplane get --deleted로 나열하거나 백업에서 복원하십시오. etcd에서는 coldplane undelete로 내보낼 수 있고, coldplane rescue로 삭제 전의 스냅샷을 만들 수 있습니다."}
ADM407:
  title: {of: "335ddb23", text: "한 클라이언트가 API 서버에 과부하를 일으킴"}
  why: {of: "fe34463e", text: "한 유형의 오브젝트를 모두 조회하려면 API 서버가 각각을 인코딩해야 하고, 전부 메모리에 올릴 수도 있습니다. 이를 반복하거나 모든 노드에서 실행하는 클라이언트는 다른 모든 클라이언트를 느리게 하고 서버를 OOM으로 종료시킬 수 있습니다. 클라이언트는 처리 중인 요청, 감사 로그 또는 API 서버의 Trace 로그에서 찾습니다."}
  fix: {of: "51676fad", text: "클라이언트를 중지하거나 FlowSchema로 제한하십시오. 그런 다음 한 번 list한 뒤 watch하도록 바꾸십시오."}
