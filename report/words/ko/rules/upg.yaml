UPG101:
  title: {of: "05ff93f0", text: "버전 차이가 Kubernetes가 지원하는 범위를 넘음"}
  why: {of: "cb490d0d", text: "구성 요소가 자기보다 낡거나 새로운 API 서버와 통신하고 있습니다. API 서버보다 새로운 kubelet은 API 서버가 버리는 필드를 보내고, 너무 낡은 kubelet은 pod 보고를 멈출 수 있습니다. kubeadm은 이런 상태에서 업그레이드를 거부합니다."}
  fix: {of: "287c0c66", text: "업그레이드를 끝내거나 되돌리십시오. 모든 API 서버, 컨트롤러 매니저와 스케줄러, kubelet 순으로 업그레이드하십시오. 마이너 버전은 하나씩 올리십시오."}
UPG102:
  title: {of: "f4209906", text: "현재 버전에서 한 번의 업그레이드로 갈 수 없는 대상 버전"}
  why: {of: "ab6df58d", text: "kubeadm은 한 번에 마이너 하나만 올리고, 되돌리는 것도 최대 하나입니다. 건너뛴 마이너는 하지 않은 변환, 플래그 변경, etcd 단계를 뜻합니다. kubeadm은 클러스터를 자기 마이너로만 올리므로 맞는 kubeadm을 먼저 설치해야 합니다."}
  fix: {of: "876180da", text: "다음 마이너의 최신 패치로 업그레이드하고, 모든 노드가 그 버전이 될 때까지 기다린 뒤, 대상까지 되풀이하십시오."}
UPG103:
  title: {of: "98af5491", text: "업그레이드 뒤 kubelet이 API 서버에 비해 너무 낡음"}
  why: {of: "3a3716e8", text: "kubelet은 API 서버보다 마이너 셋까지 낡아도 됩니다. kubeadm upgrade는 이를 확인해 멈춥니다. 억지로 넘어가면 낡은 kubelet이 지원 없이 돌게 되어, 상태, 리스, pod 갱신이 이해되지 않을 수 있습니다."}
  fix: {of: "f8a15498", text: "이 노드들의 kubelet을 먼저 한 번에 마이너 하나씩 업그레이드하거나 노드를 제거하십시오. 그다음 컨트롤 플레인을 업그레이드합니다."}
UPG201:
  title: {of: "372c85a4", text: "대상 버전이 해독할 수 없는 오브젝트가 데이터베이스에 있음"}
  why: {of: "418a34cd", text: "API 서버는 etcd에서 찾은 것을 빌드할 때 들어 있던 유형으로 해독합니다. 없어진 유형이 하나 있으면 그 리소스의 list가 모두 실패하고, 네임스페이스 삭제와 가비지 컬렉션도 함께 실패합니다. 옛 API 버전으로 쓰인 오브젝트는 누군가 다시 쓸 때까지 그대로입니다. 그 버전을 더는 제공하지 않는 것은 상관없고, 유형이 없어진 것이 문제입니다."}
  fix: {of: "c0d45d47", text: "실행 중인 릴리스가 아직 읽을 수 있을 때, 업그레이드 전에 오브젝트를 다시 쓰십시오. 필요 없는 것은 삭제하십시오. 그런 다음 다시 분석해 남은 것이 없는지 확인하십시오."}
UPG202:
  title: {of: "b7603d32", text: "대상 버전이 더는 제공하지 않는 API 버전으로 쓰는 클라이언트가 있음"}
  why: {of: "87c789c7", text: "오브젝트마다 누가 어느 필드를 어느 API 버전으로 썼는지 기록됩니다. 업그레이드 뒤 없어지는 버전을 아직 쓰는 클라이언트는 그때부터 404를 받습니다. 차트가 배포되지 않고 컨트롤러가 멈춥니다. 저장된 것은 위험하지 않으며 API 서버가 변환합니다."}
  fix: {of: "720cc122", text: "클라이언트, 차트, 매니페스트를 먼저 업그레이드하고 새 버전으로 쓰는지 보십시오. 기록은 지난 일입니다. 업그레이드했지만 아직 쓰지 않은 클라이언트도 계속 보입니다."}
UPG203:
  title: {of: "565edb7a", text: "커스텀 리소스가 CRD에서 제공할 수 없는 버전으로 저장되어 있음"}
  why: {of: "aacde6b6", text: "status.storedVersions는 어떤 버전이 한때 저장 버전이었다는 것만 기억하며, 저절로 지워지지 않습니다. 중요한 것은 데이터베이스에 실제로 있는 것입니다. 정의에서 없앤 버전이거나 변환 웹훅이 중단되면 오브젝트를 읽을 수 없고, 그 리소스의 list, 네임스페이스 삭제, 가비지 컬렉션이 함께 실패합니다. 오브젝트가 남아 있는 버전을 없애는 오퍼레이터 업그레이드가 바로 그렇게 합니다."}
  fix: {of: "0a3a1efc", text: "저장 버전이 제공되고 변환 가능하게 하십시오. StorageVersionMigration이나 kubectl replace로 리소스의 모든 오브젝트를 다시 쓰십시오. 옛 버전으로 남은 것이 없는지 확인하십시오. 그런 다음 그 버전을 status.storedVersions와 정의에서 제거하십시오."}
UPG204:
  title: {of: "385eea6d", text: "업그레이드 경로에 있는 릴리스의 필독 사항이 이 클러스터에 해당함"}
  why: {of: "ce5f4a7e", text: "릴리스마다 요청하지 않아도 바뀌는 것을 알리는 안내가 있습니다. 근거로 판단할 수 있는 것을 여기서 현재 버전과 대상 사이의 모든 마이너에 대해 하나씩 묻습니다. 나머지는 따로 규칙이 있습니다(저장된 유형 UPG201, 플래그 UPG301, cgroup UPG503, 런타임 UPG504, 고정된 etcd UPG404)."}
  fix: {of: "a8c11d17", text: "그 마이너로 올리기 전에 안내가 말하는 일을 하십시오."}
UPG205:
  title: {of: "334771f8", text: "Helm 릴리스가 대상 버전에서 더는 제공되지 않는 API 버전을 사용함"}
  why: {of: "44de48a9", text: "helm upgrade는 차트를 배포된 리비전의 저장된 매니페스트와 비교합니다. 그 매니페스트에 클러스터가 제공하지 않는 API 버전이 있으면 차트를 고쳐도 helm upgrade가 실패합니다. 워크로드는 계속 실행되므로 클러스터 업그레이드를 막지는 않습니다."}
  fix: {of: "192a5d99", text: "클러스터를 업그레이드하기 전에, 지원되는 API 버전을 쓰는 차트로 릴리스를 업그레이드하십시오. API 버전이 이미 제거되었다면 먼저 helm mapkubeapis 플러그인으로 저장된 매니페스트를 고치십시오."}
UPG301:
  title: {of: "f42f00b6", text: "대상 버전이 거부하는 플래그, 기능 게이트, 어드미션 플러그인"}
  why: {of: "f6776165", text: "구성 요소는 모르는 것을 받으면 곧바로 끝납니다. kubeadm은 static pod를 새로 쓰지만 extraArgs는 그대로 넘기고, kubelet 자신의 플래그와 기능 게이트는 건드리지 않습니다. 시작하지 않는 kubelet은 그 노드의 static pod를 모두 데리고 멈춥니다."}
  fix: {of: "78b697a4", text: "업그레이드 전에 그 플래그, 기능 게이트 또는 admission 플러그인을 제거하십시오. 모든 노드와, 구성 요소 플래그의 원본이 되는 설정에서 제거하십시오."}
UPG206:
  title: {of: "5affef72", text: "대상 버전에서 제거되는 API를 아직 호출하는 클라이언트가 있음"}
  why: {of: "711dc418", text: "업그레이드 뒤에는 이 요청이 404로 실패합니다. 감사 로그에는 읽기만 하는 클라이언트도 나옵니다. apiserver_requested_deprecated_apis 메트릭에는 API만 나오며, 변경할 필요가 없는 Kubernetes 자체 컨트롤러의 요청도 포함됩니다."}
  fix: {of: "6170011a", text: "새 API 버전을 쓰도록 클라이언트를 업그레이드하거나 설정을 바꾸십시오. 감사 로그에 요청이 남아 있는 동안에는 계속 보고됩니다."}
UPG302:
  title: {of: "7aa9706c", text: "대상 버전의 kubeadm이 쓸 수 없는 kubeadm 설정"}
  why: {of: "c8a83618", text: "kubeadm이 더는 읽지 않는 API 버전이나 타입이 잘못된 값이 있으면 업그레이드가 시작도 하기 전에 끝납니다. 모르는 필드나 두 번 적힌 필드는 경고만 하고 빼므로, 그 필드로 정하려던 것은 정해지지 않습니다. 설정이 실제로 도는 것과 다르면 업그레이드가 설정의 값을 되살립니다. 다른 버전이 되거나 pod 네트워크가 없어지기도 합니다."}
  fix: {of: "925095bb", text: "실행 중인 마이너 버전의 kubeadm에서 kubeadm config migrate로 설정을 변환하십시오. kubeadm config validate로 결과를 검사하십시오. 그런 다음 kubeadm-config ConfigMap에 올리십시오."}
UPG305:
  title: {of: "392a3dea", text: "업그레이드가 기록할 설정이 동작하지 않음"}
  why: {of: "f4579caf", text: "kubeadm upgrade는 kubeadm-config, kubelet-config와 패치로 매니페스트와 kubelet 설정을 다시 쓰며, 한 번도 쓰이지 않은 설정도 반영합니다. coldplane은 이 파일들을 미리 계산해 규칙을 실행합니다. 이 규칙은 현재 파일에는 없고 새 파일에만 있는 심각한 결함을 보고합니다. 수집된 어느 노드에서도 쓰이지 않고 동작이 확인되지 않은 새 값이 있으면 판정을 보류합니다."}
  fix: {of: "078b2062", text: "kubeadm-config나 kubelet-config ConfigMap, 또는 패치에서 설정을 고친 뒤 다시 수집하고 점검하십시오."}
UPG401:
  title: {of: "82917b23", text: "이 etcd 패치 버전에서 다음 마이너로 가면 안 됨"}
  why: {of: "d1da8a80", text: "낡은 패치의 멤버는 다음 버전이 쓸 수 없는 상태를 물려줍니다. 3.5.26 전이면 3.6에서 오래전에 제거한 멤버가 돌아오거나 투표 멤버가 러너가 되고, 3.6.11 전이면 3.7로 가는 것이 안전하지 않습니다. kubeadm은 etcd를 자기 기본 버전으로 올릴 뿐 어디서 오는지 묻지 않습니다. 마이너를 건너뛰는 것은 아예 불가능합니다."}
  fix: {of: "3d7cbe0b", text: "모든 멤버를 하나씩 현재 마이너 버전의 안전한 패치로 올리십시오. 모든 멤버가 정상인지 확인하십시오. 그런 다음 다음 마이너 버전으로 업그레이드하되 건너뛰지 마십시오."}
UPG402:
  title: {of: "6b0cebaf", text: "etcd의 두 멤버 목록(v2 저장소와 데이터베이스)이 다름"}
  why: {of: "f05fe5b2", text: "3.5까지 etcd는 .snap 파일과 로그에 있는 v2 저장소에서 멤버를 읽고, 3.6부터는 데이터베이스에서 읽습니다. 3.5.1~3.5.19가 한 승격과 그보다 낡은 버전이 한 제거는 데이터베이스에 기록되지 않았습니다. 3.6으로 업그레이드하면 투표 멤버가 러너로 바뀌거나 오래전에 제거한 멤버가 투표 멤버로 돌아와, 다음 멤버가 시작을 거부하거나 쿼럼을 잃습니다. 그런 데이터베이스의 스냅샷은 문제를 새 멤버에 그대로 옮깁니다."}
  fix: {of: "58454407", text: "아직 etcd 3.6으로 업그레이드하지 말고, 멤버를 수동으로 승격하거나 제거하지도 마십시오. 모든 멤버를 시작할 때 멤버 목록을 고치는 3.5.26 이상으로 올리십시오. 업그레이드 가이드는 3.5.32를 권장합니다. 그런 다음 다시 분석하십시오."}
UPG403:
  title: {of: "8dc6af89", text: "대상의 etcd가 거부하는 플래그가 있거나 v2 API의 데이터가 남아 있음"}
  why: {of: "0d0ac7f8", text: "etcd는 모르는 플래그를 받으면 곧바로 끝납니다. 3.6에는 v2 API와 proxy가 없고, 3.7에는 experimental- 플래그가 없습니다. kubeadm은 extraArgs를 그대로 넘깁니다. v2 API로 쓴 데이터는 옮겨지지 않으며, 그것이 있으면 etcd 3.6은 시작하지 않습니다."}
  fix: {of: "6f335a0b", text: "업그레이드하면서 etcd의 experimental- 플래그를 각각 이름을 바꾸거나 제거하십시오. v2 API의 데이터는 먼저 다른 곳으로 옮기십시오. 3.5의 etcdutl check v2store로 결과를 확인하십시오."}
UPG404:
  title: {of: "8092d537", text: "etcd 버전 변경이 끝나지 않았거나 오래된 이미지 태그가 고정되어 있음"}
  why: {of: "c9a78a44", text: "etcd 다운그레이드가 켜져 있는 동안 클러스터는 낮은 버전에 묶이고 보통의 업그레이드가 진행되지 않습니다. kubeadm-config에 고정한 태그는 어떤 Kubernetes 버전을 고르든 그대로 설치됩니다. etcd나 CoreDNS가 뒤처지고, 1.36부터 kubeadm은 3.6 전의 버전이 모르는 플래그를 etcd에 주므로 etcd가 시작하지 않습니다."}
  fix: {of: "ed2e642c", text: "먼저 etcd의 버전 변경을 끝내거나 취소하십시오(etcdctl downgrade cancel). etcd 이미지가 고정되어 있으면(imageTag) 고정을 풀거나 대상이 지원하는 버전으로 설정하십시오."}
UPG501:
  title: {of: "8ba338b6", text: "kubeadm이 업그레이드나 합류를 거부하거나 중단함"}
  why: {of: "d77abc08", text: "kubeadm upgrade는 컨트롤 플레인 노드가 Ready가 아니거나, etcd 멤버가 응답하지 않거나, 시험용 Job이 끝나지 않으면 멈춥니다. kubeadm의 ConfigMap이나 노드의 CRI 소켓 어노테이션이 없을 때, CoreDNS가 kubeadm의 것보다 새로울 때도 멈춥니다. 1.36까지는 모든 멤버의 응답이, 1.37부터는 과반의 응답이 필요합니다. 멈추는 것이 옳습니다. 점검이 찾은 것은 업그레이드를 장애로 만듭니다."}
  fix: {of: "164beda9", text: "메시지에 나온 것을 고친 뒤 다시 분석하십시오. --ignore-preflight-errors는 쓰지 마십시오. 매니페스트가 없으면 STA102를 보십시오. 웹훅이 Job을 거부하면 ADM101을 보십시오."}
UPG502:
  title: {of: "3da4041d", text: "kubeadm이 업그레이드 전에 만드는 etcd 사본을 둘 공간이 없음"}
  why: {of: "0c88f597", text: "kubeadm upgrade는 먼저 etcd 데이터 디렉터리 전체를 /etc/kubernetes/tmp에 복사합니다. 도중에 파일 시스템이 차면 업그레이드가 중간에 멈추고, etcd가 같은 파일 시스템에 있으면 etcd도 함께 멈춥니다. 지난 업그레이드의 사본은 저절로 없어지지 않습니다."}
  fix: {of: "b4f88514", text: "오래된 kubeadm-backup-* 디렉터리를 노드 밖으로 옮기거나 공간을 만드십시오. 데이터 디렉터리의 사본은 클러스터의 백업이 아닙니다. 스냅샷도 만들어 다른 곳에 둡니다."}
UPG503:
  title: {of: "12d3b0af", text: "머신이 대상 버전의 요구를 채우지 못함"}
  why: {of: "2ce22f3f", text: "1.35부터 kubelet은 failCgroupV1이 false가 아니면 cgroup v1 호스트에서 시작하지 않습니다. swap이 켜져 있으면 failSwapOn이 false가 아닌 한 시작하지 않습니다. kubelet이 시작하지 않으면 그 노드의 컨트롤 플레인 전체가 함께 멈춥니다."}
  fix: {of: "045b3017", text: "업그레이드 전에 호스트를 cgroup v2로 부팅하십시오(systemd.unified_cgroup_hierarchy=1 또는 더 새로운 운영 체제). kubelet에 failCgroupV1: false를 설정하는 것은 미루는 것일 뿐입니다. 스왑은 끄거나 의도적으로 failSwapOn: false를 설정하십시오."}
UPG504:
  title: {of: "e0513cb1", text: "컨테이너 런타임이 대상 버전에 비해 너무 낡음"}
  why: {of: "8ed817ab", text: "1.26부터 kubelet은 CRI v1만 쓰며, containerd는 1.6부터 이를 지원합니다. 1.38부터는 런타임에 cgroup 드라이버를 묻는데(RuntimeConfig) containerd 1.x는 답하지 않습니다. 그때까지 kubeadm은 경고합니다. dockershim은 1.24부터 없습니다. CRI-O의 각 마이너 버전은 같은 마이너 버전의 Kubernetes용입니다. 1.36부터는 기능 게이트 ExtendWebSocketsToKubelet이 켜져 있으면 cri-dockerd 0.4.4 이하에서 kubectl exec가 실패합니다."}
  fix: {of: "3f731c05", text: "이 노드들의 런타임을 먼저 노드 하나씩 drain하고 업그레이드하십시오. containerd는 2.x, CRI-O는 Kubernetes와 같은 마이너 버전입니다."}
UPG303:
  title: {of: "15c3fd03", text: "업그레이드된 구성 요소가 파일을 찾지 못하거나 거부하게 됨"}
  why: {of: "685736fd", text: "kubeadm upgrade는 kubeadm-config로 매니페스트를 새로 쓰며, 이 노드에서 쓰인 적이 없는 플래그와 볼륨도 넣습니다. 그런 파일이 없거나 마운트되지 않았을 때, 또는 설정 파일의 apiVersion을 대상 버전이 더 이상 읽지 못할 때 구성 요소는 시작되지 않습니다."}
  fix: {of: "f2b1d698", text: "파일을 변환하거나, 모든 컨트롤 플레인 노드에 두고 extraVolumes에 추가하십시오. 더 이상 필요 없는 것은 kubeadm-config에서 제거하십시오."}
UPG304:
  title: {of: "f534aa5e", text: "업그레이드가 kubelet 설정을 덮어쓰게 됨"}
  why: {of: "4e2b0a1f", text: "kubeadm upgrade는 경고 없이 /var/lib/kubelet/config.yaml을 kubelet-config ConfigMap의 내용으로 바꿉니다. 변경은 kubelet이 재시작될 때 적용됩니다. CPU나 메모리 매니저 정책이 달라지면 kubelet이 시작되지 않고, cgroup 드라이버, 런타임 소켓 또는 스태틱 파드 디렉터리가 달라지면 파드를 잃습니다. 노드에 instance-config.yaml이 있으면 소켓은 그 파일에서 가져옵니다."}
  fix: {of: "5c94c706", text: "모든 노드에 공통인 설정은 kubelet-config ConfigMap에 넣으십시오. 한 노드만의 설정은 kubeadm upgrade --patches에 지정하는 디렉터리의 kubeletconfiguration.yaml에 넣으십시오."}
UPG505:
  title: {of: "5702eb69", text: "PodDisruptionBudget 또는 컨트롤러 없는 파드가 노드 드레인을 막음"}
  why: {of: "71335208", text: "업그레이드는 노드를 하나씩 드레인합니다. kubectl drain은 버짓이 축출을 허용하지 않는 파드를 끝없이 기다리고, 다시 만들어 줄 컨트롤러가 없는 파드는 거부합니다. 이런 버짓을 일부러 두는 경우도 있으므로 업그레이드를 차단하지는 않습니다."}
  fix: {of: "7f613899", text: "업그레이드하는 동안 레플리카를 추가하거나 버짓을 완화하십시오. 컨트롤러 없는 파드는 옮기거나 삭제하십시오."}
UPG506:
  title: {of: "7a8f51a0", text: "노드 하나를 드레인하면 어드미션 웹훅의 파드가 모두 사라짐"}
  why: {of: "aafb7ced", text: "failurePolicy: Fail인 웹훅에 준비된 파드가 없는 동안 API 서버는 그 웹훅에 해당하는 모든 요청을 거부합니다. 여기에 파드나 축출이 포함되면 드레인이 멈추고, 웹훅 자신의 대체 파드도 생성되지 못할 수 있습니다."}
  fix: {of: "c0b55eca", text: "업그레이드 전에 다른 노드에서 웹훅의 두 번째 레플리카를 실행하고 PodDisruptionBudget을 설정하십시오."}
