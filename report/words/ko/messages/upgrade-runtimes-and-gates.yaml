# The upgrade audit on container runtimes, etcd's feature gates and the range of numbers.
"Kubernetes 1.%d goes with CRI-O 1.%d.": "Kubernetes 1.%d에 맞는 버전은 CRI-O 1.%d입니다."
"Before you uncordon %s, also upgrade CRI-O there to 1.%d and restart it. Its minor version goes with that of Kubernetes.": "%s을(를) uncordon하기 전에 그 노드의 CRI-O도 1.%d(으)로 업그레이드하고 재시작하십시오. CRI-O의 마이너 버전은 Kubernetes의 마이너 버전과 맞아야 합니다."
"On Kubernetes 1.%d, kubectl exec fails with cri-dockerd, which runs the pods on %s. This is known of cri-dockerd 0.4.4 and older, unless the feature gate %s is off.": "Kubernetes 1.%d에서는 %s의 파드를 실행하는 cri-dockerd에서 kubectl exec가 실패합니다. 기능 게이트 %s을(를) 끄지 않으면 cri-dockerd 0.4.4 이하에서 생기는 것으로 알려진 문제입니다."
"Add %s=false to the API server's feature-gates in kubeadm-config, or wherever its flags are generated from. Do so only as part of the upgrade to 1.36 or later: an older API server does not start with this gate.": "kubeadm-config 또는 플래그를 생성하는 다른 설정에서 API 서버의 feature-gates에 %s=false를 추가하십시오. 그 이전 버전의 API 서버는 이 게이트가 있으면 시작되지 않으므로 1.36 이상으로 업그레이드할 때에만 추가하십시오."
"Or install a cri-dockerd whose release notes say that it supports Kubernetes 1.36, or move these nodes to containerd.": "또는 릴리스 노트에 Kubernetes 1.36을 지원한다고 명시된 cri-dockerd를 설치하거나 이 노드들을 containerd로 옮기십시오."
"Remove %s from etcd's --feature-gates before the upgrade.": "업그레이드 전에 etcd의 --feature-gates에서 %s을(를) 제거하십시오."
"Change %s to %s in etcd's --feature-gates, or remove it.": "etcd의 --feature-gates에서 %s을(를) %s(으)로 바꾸거나 제거하십시오."
"It has a number that is too large for the type %s.": "%s 타입에 비해 너무 큰 숫자가 들어 있습니다."
