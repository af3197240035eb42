STA101:
  title: {of: "bf5a4d00", text: "static pod 디렉터리에 있으면 안 되는 파일"}
  why: {of: "0d96f240", text: "kubelet은 이름이 점으로 시작하지 않는 모든 파일을 확장자와 상관없이 읽으므로, 매니페스트 옆에 만든 백업 사본은 같은 이름의 두 번째 pod가 됩니다. 네임스페이스와 이름마다 자리는 하나뿐이라 읽을 때마다 파일 이름순으로 마지막 것이 이기고, 그 사이 파일 이벤트로 뒤바뀔 수 있어 진짜 매니페스트를 고쳐도 무시되는 것처럼 보입니다. Pod가 아닌 파일은 20초마다 kubelet 로그에 오류를 남깁니다."}
  fix: {of: "fe74a740", text: "그 파일을 노드 하나씩 디렉터리 밖으로 옮기고(안에서 이름만 바꾸는 것은 소용없습니다) 20초 기다리십시오. 진짜 pod와 이름이 같았다면 kubelet이 디렉터리를 다시 읽을 때까지 그 pod가 멈출 수 있습니다."}
STA102:
  title: {of: "8e4f8218", text: "컨트롤 플레인 매니페스트가 없거나 올바른 Pod가 아님"}
  why: {of: "b23a1add", text: "컨트롤 플레인 구성 요소는 kubelet이 그 매니페스트를 읽을 수 있는 동안에만 존재합니다. 매니페스트가 없어지면, 파일에 무슨 일이 있었는지에 따라 도는 컨테이너가 kubelet 재시작이나 노드 재부팅까지 계속 돌거나 곧바로 멈추며, 그 뒤로는 돌아오지 않습니다."}
  fix: {of: "736359d0", text: "파일을 고치거나 kubeadm으로 새로 쓰십시오(완전한 설정으로 init phase control-plane NAME). etcd 매니페스트는 member/wal과 member/snap/db가 온전한 곳에서만 새로 써도 됩니다. 빈 디렉터리라면 비어 있는 새 클러스터를 만듭니다."}
STA103:
  title: {of: "311a57d2", text: "static pod가 API 서버의 오브젝트를 참조함"}
  why: {of: "a0a5b933", text: "static pod는 API 서버가 생기기 전에 시작해야 하므로 Secret, ConfigMap, 서비스 어카운트, PVC에 의존하면 안 됩니다. 1.34부터 kubelet은 PreventStaticPodAPIReferences 게이트가 꺼져 있지 않으면 그런 매니페스트를 거부하고, 1.37부터는 게이트도 없습니다. 더 낡은 kubelet은 실행하지만 API 서버가 mirror pod를 거부하므로 kubectl에는 보이지 않습니다."}
  fix: {of: "146dbced", text: "참조를 호스트의 파일로 바꾸십시오. Secret이나 ConfigMap 대신 hostPath 볼륨, 서비스 어카운트 대신 자기 kubeconfig를 씁니다."}
STA104:
  title: {of: "a07d62b6", text: "root가 아닌 사용자가 컨트롤 플레인 파일을 읽거나 쓸 수 있음"}
  why: {of: "e0159da4", text: "개인 키, admin.conf, etcd 데이터베이스를 읽는 사람은 클러스터를 손에 넣습니다. 데이터베이스에는 모든 Secret이 들어 있습니다. kubeadm은 키, kubeconfig, 매니페스트를 모드 0600, 소유자 root로 씁니다. 느슨한 모드는 손으로 고치거나 복사할 때 생깁니다."}
  fix: {of: "5f8c51ae", text: "적힌 파일에 모드 0600, 소유자 root:root를 주십시오(etcd 데이터 디렉터리는 0700). 구성 요소는 계속 돕니다."}
STA201:
  title: {of: "f06c407b", text: "API 서버가 잘못된 주소나 포트에서 etcd를 찾음"}
  why: {of: "ea0fce1e", text: "--etcd-servers의 URL이 모두 틀리면 API 서버가 시작하지 않고, 일부만 틀리면 맞는 것이 사라질 때 저장소를 잃습니다. 피어 포트(2380)도 같은 인증서로 TLS에 답하므로, 이 실수는 시간 초과로만 드러납니다."}
  fix: {of: "78f92e94", text: "--etcd-servers를 etcd의 --listen-client-urls와 같게 하십시오. 함께 도는(stacked) etcd라면 https://127.0.0.1:2379입니다."}
STA202:
  title: {of: "74b0f359", text: "플래그가 없는 파일, 또는 컨테이너가 볼 수 없는 파일을 가리킴"}
  why: {of: "d2884f78", text: "컨트롤 플레인 구성 요소는 시작할 때 인증서, 키, kubeconfig, 설정 파일을 열고 하나라도 없으면 끝납니다. 도는 프로세스는 알아채지 못하므로 장애는 다음 재시작 때 드러납니다. 호스트에 있는 파일이라도 볼륨으로 마운트하지 않으면 프로세스에는 없는 것이고, 유형이 FileOrCreate나 DirectoryOrCreate인 hostPath는 진짜 파일 자리에 빈 파일이나 디렉터리를 만듭니다."}
  fix: {of: "1a67a4d1", text: "파일을 되돌리거나(키와 CA는 새로 만들지 말고 다른 컨트롤 플레인 노드에서) 플래그를 고치거나 파일을 마운트하십시오. kubeadm이라면 extraVolumes에 적어야 다음 업그레이드 뒤에도 마운트가 남습니다."}
STA203:
  title: {of: "aa00f3f1", text: "구성 요소의 플래그, 기능 게이트, 어드미션 플러그인이 그 버전에 맞지 않음"}
  why: {of: "8336eb0d", text: "구성 요소는 모르는 플래그, 기능 게이트, 어드미션 플러그인을 받거나 고정된 게이트에 다른 값을 받으면 곧바로 끝납니다. 업그레이드 뒤에 kubelet이나 컨트롤 플레인 컨테이너가 시작하지 않는 흔한 까닭입니다. 옛 프로세스가 도는 동안에는 아무것도 보이지 않고, 다음 재시작 때 멈춥니다."}
  fix: {of: "89bd0a25", text: "적힌 곳에서 지우고 kubeadm-config, kubelet-config ConfigMap, /etc/default/kubelet에서도 지우십시오. 그러지 않으면 다음 업그레이드나 합류 때 되살아납니다."}
STA204:
  title: {of: "6fe20dc0", text: "etcd가 안전하지 않거나 남아 있는 플래그로 실행됨"}
  why: {of: "d0f4b679", text: "--force-new-cluster는 시작할 때마다 그 멤버가 다른 모든 멤버를 내보내게 합니다. 매니페스트에 남아 있으면 다음 재시작 때 클러스터가 갈라집니다. --unsafe-no-fsync는 전원이 나가면 이미 답한 쓰기를 잃습니다. 클라이언트 인증서가 없으면 포트에 닿는 누구나 Secret을 포함한 모든 것을 읽고 씁니다."}
  fix: {of: "441e5446", text: "플래그를 지우십시오. --force-new-cluster라면 멤버 목록이 맞는지 확인하고, 플래그를 지우고, 그 뒤에만 etcd를 재시작하거나 멤버를 추가합니다."}
STA205:
  title: {of: "a8f28351", text: "컨트롤 플레인 노드들의 설정이 서로 다름"}
  why: {of: "6c963244", text: "엔드포인트 하나 뒤에서는 요청마다 다른 API 서버에 닿을 수 있습니다. 키, issuer, 주소 범위, 인가, 암호화가 다르면 같은 요청이 한 노드에서는 되고 다음 노드에서는 실패하며, 한쪽이 쓴 데이터를 다른 쪽이 읽지 못하고, 무엇이 도는지는 어느 노드가 리더인지에 달려 있습니다."}
  fix: {of: "8d4f69ef", text: "어느 값이 옳은지 정해 kubeadm-config에 적고(extraArgs, extraVolumes) kubeadm upgrade node로 노드를 하나씩 맞추십시오. 같아야 하는 키와 설정 파일은 복사합니다."}
STA206:
  title: {of: "451c80aa", text: "손으로 고친 매니페스트를 다음 kubeadm upgrade가 되돌림"}
  why: {of: "6c8f81b9", text: "kubeadm upgrade는 ClusterConfiguration과 자기 기본값으로 static pod를 새로 씁니다. 매니페스트에서만 바꾼 것은 경고 없이 사라집니다. 올린 할당량, 감사 정책, 암호화 설정, 더한 볼륨이 그렇습니다."}
  fix: {of: "35b2f2a9", text: "남겨야 할 수정은 모두 kubeadm-config ConfigMap에 적거나(extraArgs, extraVolumes, extraEnvs, dataDir, imageRepository) --patches로 kubeadm에 주는 디렉터리에 두십시오. 그다음 kubeadm이 무엇을 쓸지 봅니다. API 서버, controller-manager, scheduler는 kubeadm upgrade diff로, etcd는 kubeadm init phase etcd local --rootfs SCRATCH-DIR --config /full.yaml로 매니페스트를 만들어 봅니다."}
STA207:
  title: {of: "0a089d43", text: "컨트롤 플레인 pod의 probe가 결코 성공할 수 없음"}
  why: {of: "791a3659", text: "결코 성공할 수 없는 liveness나 startup probe는 정상인 etcd나 API 서버를 시작한 지 몇 분 만에 kubelet이 되풀이해 죽이게 합니다. readiness probe라면 pod가 계속 준비되지 않은 상태로 남습니다."}
  fix: {of: "3dea9444", text: "probe의 호스트, 포트, scheme을 프로세스가 듣는 곳과 같게 하십시오. kubeadm이라면 extraArgs로 listen 플래그를 바꾸고 kubeadm이 매니페스트를 쓰게 합니다. probe는 플래그를 따라 만들어집니다."}
STA208:
  title: {of: "efb6112b", text: "정상으로 동작하는 etcd가 liveness probe나 API 서버를 거절함"}
  why: {of: "9c1b5ed9", text: "/health 경로만 물으면 알람이 하나라도 켜져 있거나, 리더가 없거나, etcd 자체 인증이 켜져 있는데 사용자가 없을 때 false로 답합니다. 그러면 kubelet이 동작하는 멤버를 되풀이해 죽이고, 재시작할 때마다 장애가 심해집니다. kubeadm은 1.24까지 그 경로를 물었고 그 뒤로는 알람을 뺍니다. API 서버에 사용자가 없는 채로 인증을 켜면 무엇을 묻든 Kubernetes 전체가 멈춥니다."}
  fix: {of: "fbc1c22f", text: "먼저 원인(알람, 쿼럼)을 고치십시오. 그다음 etcd에 /livez가 있으면 그것을, 없으면 kubeadm 1.25 이상이 쓰는 /health?exclude=NOSPACE&serializable=true를 묻게 합니다. 인증이 켜져 있으면 메트릭 포트에는 신원이 없으므로 TCP probe나 사용자를 주는 exec probe를 씁니다."}
STA210:
  title: {of: "2c875329", text: "매니페스트의 kubeadm 엔드포인트 어노테이션이 플래그와 다름"}
  why: {of: "60333151", text: "kubeadm은 플래그가 아니라 static pod의 어노테이션으로 클러스터의 etcd 멤버와 API 서버를 찾습니다. 어노테이션이 틀리면 join, upgrade, reset이 아무도 듣지 않는 주소에 연결합니다."}
  fix: {of: "a1bce958", text: "어노테이션이 플래그와 같은 값을 말하도록 고치십시오."}
STA301:
  title: {of: "d9234431", text: "실행 중인 컨테이너가 디스크의 매니페스트와 다름"}
  why: {of: "12f2932f", text: "kubelet은 1분 안에 static pod를 파일과 같게 만듭니다. 그렇지 않다면 수정에 효과가 없는 것입니다. kubelet이 멈췄거나, 다른 디렉터리를 읽거나, pod 이름이 같은 두 번째 파일이 이기고 있습니다. 다음 재시작이나 재부팅 때는 시험해 보았든 아니든 파일의 내용대로 올라옵니다."}
  fix: {of: "4a23948d", text: "kubelet이 왜 파일을 무시하는지 찾으십시오: systemctl status kubelet, 매니페스트 디렉터리의 사본(STA101), staticPodPath. kubelet을 시작하거나 고치고 사본을 치웁니다. 그 뒤에도 안 될 때에만 마지막 수단으로 crictl stopp POD, crictl rmp POD를 합니다."}
STA302:
  title: {of: "61617033", text: "컨트롤 플레인 컨테이너가 죽었거나 계속 재시작함"}
  why: {of: "2fb1e4e4", text: "kubelet은 실패하는 static pod를 점점 긴 간격으로, 최대 5분마다 다시 시작합니다. 컨테이너가 없는 동안 이 노드에는 컨트롤 플레인의 그 부분이 없습니다. 까닭은 지금 도는 시도가 아니라 끝난 시도의 마지막 줄에 있습니다."}
  fix: {of: "5153b80e", text: "메시지가 말하는 원인을 고치십시오. 마지막 시도를 먼저 읽습니다. crictl ps -a --name 이름, 그다음 종료된 컨테이너의 crictl logs ID. 원인이 남아 있으면 컨테이너를 손으로 재시작해도 달라지지 않습니다."}
STA211:
  title: {of: "71dc60fb", text: "--controllers가 클러스터에 필요한 컨트롤러를 끔"}
  why: {of: "ea9116a1", text: "*가 없는 목록은 이름을 적은 컨트롤러만 실행하고, -이름은 그 컨트롤러를 끕니다. kube-controller-manager는 정상 상태로 남고 오류도 기록하지 않지만 해당 컨트롤러의 오브젝트는 더 이상 조정되지 않습니다."}
  fix: {of: "c4a53343", text: "다른 프로그램이 그 컨트롤러의 일을 대신하지 않는다면 목록을 *로 시작하고 -이름 항목을 제거하십시오."}
STA212:
  title: {of: "bac89d22", text: "kube-apiserver가 클러스터에 필요한 API나 어드미션 플러그인을 끔"}
  why: {of: "362af45a", text: "--runtime-config는 안정 API 그룹의 제공을 중단할 수 있고 --disable-admission-plugins는 기본 플러그인을 끌 수 있습니다. API 서버는 둘 다 받아들이지만 이에 의존하는 컨트롤러와 파드는 동작하지 않게 됩니다."}
  fix: {of: "787f6ad3", text: "플래그에서 해당 항목을 제거하십시오."}
STA303:
  title: {of: "dca3b6f1", text: "컨트롤 플레인 구성 요소가 같은 오류를 계속 기록합니다"}
  why: {of: "7001b301", text: "오류 줄은 숫자, ID, 주소를 가린 채 문구별로 묶습니다. 증거가 끝날 때까지 반복되는 오류는 아직 진행 중입니다. 구성 요소가 시작한 뒤 준비되지 못했다면 심각합니다. 정상인 구성 요소도 일부 오류를 반복합니다."}
  fix: {of: "8193a3d5", text: "구성 요소의 로그에서 오류를 읽고, 오류가 시작될 때 무엇이 바뀌었는지 알아내십시오."}
