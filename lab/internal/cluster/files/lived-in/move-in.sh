# Installs the add-ons as kubeadm does, and then the workloads.
sed -i /^skipPhases:/d $shared/kubeadm.yaml
kubeadm init phase addon kube-proxy --config $shared/kubeadm.yaml
kubectl -n kube-system rollout status daemonset/kube-proxy --timeout 3m
# The lab's CoreDNS is older than the option "disable" of its cache. kubeadm 1.31 refuses --print-manifest with --config.
kubeadm init phase addon coredns --print-manifest --kubernetes-version "$(kubeadm version -o short)" --service-cidr "$(grep -oP 'serviceSubnet: \K\S+' $shared/kubeadm.yaml)" |
	sed -E '/^ +disable (success|denial) /d' | kubectl create -f -
kubectl create -f $shared/application.yaml -f $shared/trouble.yaml
kubectl -n kube-system rollout status deployment/coredns --timeout 3m
kubectl -n store get service web -o 'jsonpath={.spec.clusterIP}' | sed 's/.*:.*/[&]/' >$shared/service-address
