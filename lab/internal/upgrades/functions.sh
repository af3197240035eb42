# complete_cluster adds what kubeadm's preflight checks look for: a pod network, and CoreDNS. The
# lab's image of CoreDNS only waits, so it gets no arguments and no probes.
complete_cluster() {
	mkdir -p /opt/cni && ln -s /usr/lib/cni /opt/cni/bin
	echo '{"cniVersion": "0.3.1", "name": "pods", "plugins": [{"type": "ptp", "ipam": {"type": "host-local", "subnet": "10.244.0.0/24"}}]}' >/etc/cni/net.d/10-none.conflist
	kubectl -n kube-system get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}' >$shared/ClusterConfiguration
	kubectl -n kube-system get configmap kubelet-config -o 'jsonpath={.data.kubelet}' >$shared/kubelet
	kubeadm init phase addon coredns --kubernetes-version "$(kubeadm version -o short)" --print-manifest |
		sed -E '/^ +args:/d; /^        (live|readi)nessProbe:/,/scheme:/d; /^          (initialDelay|timeout)Seconds:/d; /^          \w+Threshold:/d' | kubectl create -f -
	kubectl -n kube-system rollout status deployment/coredns --timeout 2m
}

kubelet_extra_arg() { mkdir -p /etc/default && echo "KUBELET_EXTRA_ARGS=$1" >/etc/default/kubelet; }
kubelet_kubeadm_arg() { edit /var/lib/kubelet/kubeadm-flags.env "s|\"\$| $1\"|"; }

# regenerate writes the manifests from the configuration, as the guide to reconfiguring a cluster does.
regenerate() {
	kubeadm init phase control-plane all --config $shared/ClusterConfiguration
	kubeadm init phase etcd local --config $shared/ClusterConfiguration
}

upload() {
	kubectl -n kube-system create configmap "$1" --from-file "$shared/$2" --dry-run=client -o json | kubectl replace -f -
}

# in_effect succeeds if every static pod runs with the image and the command of its manifest.
in_effect() {
	local name fields='jsonpath={.spec.containers[0].image} {.spec.containers[0].command}'
	for name in etcd kube-{apiserver,controller-manager,scheduler}; do
		diff <(kubectl label --local -f $manifests/$name.yaml a=b -o "$fields") <(kubectl -n kube-system get pod $name-cp1 -o "$fields") || return
	done
}

# works succeeds if the node is healthy, and both leaders have just written.
works() {
	local since=$(($(date +%s) - 8))
	healthy && renewed kube-system kube-controller-manager $since && renewed kube-system kube-scheduler $since &&
		[ "$(kubectl -n kube-system get pods -l tier=control-plane --no-headers | grep -c '1/1 *Running')" = 4 ] && in_effect
}

# absent_node NAME ROLE VERSION CORDONED makes the Node of a machine that was switched off a day ago.
absent_node() {
	local at
	at=$(date -u -d '1 day ago' +%FT%TZ)
	kubectl create -f - <<-END
		{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "$1", "labels": {"node-role.kubernetes.io/$2": ""}}, "spec": {"unschedulable": $4},
		 "status": {"nodeInfo": {"kubeletVersion": "$3"},
		  "conditions": [{"type": "Ready", "status": "Unknown", "reason": "NodeStatusUnknown", "lastHeartbeatTime": "$at", "lastTransitionTime": "$at"}]}}
	END
}

# dead_webhook POLICY RESOURCE makes the webhook of a program that was uninstalled.
dead_webhook() {
	kubectl create -f - <<-END
		{"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfiguration", "metadata": {"name": "${1,}-$2"},
		 "webhooks": [{"name": "$2.policy.example.com", "failurePolicy": "$1", "sideEffects": "None", "admissionReviewVersions": ["v1"],
		  "clientConfig": {"service": {"namespace": "default", "name": "policy"}},
		  "rules": [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["CREATE", "UPDATE"], "resources": ["$2"]}]}]}
	END
}

# upgrade VERSION upgrades the control plane and then the kubelet. A node cannot read the kernel's
# configuration, which SystemVerification asks for. The health check Job has only 15 seconds, so it gets three tries.
upgrade() {
	cat >/run/lab/upgrade.yaml <<-END
		{"apiVersion": "kubeadm.k8s.io/v1beta4", "kind": "UpgradeConfiguration", "timeouts": {"upgradeManifests": "200s"},
		 "apply": {"kubernetesVersion": "$1", "ignorePreflightErrors": ["SystemVerification"]}}
	END
	local try=0
	until echo y | timeout 10m /run/lab/next/kubeadm upgrade apply "$1" --config /run/lab/upgrade.yaml >$shared/said 2>&1; do
		grep -q 'ERROR CreateJob.*did not complete' $shared/said && ((++try < 3)) || return
	done
	edit /etc/systemd/system/kubelet.service.d/10-kubeadm.conf 's|/usr/bin/kubelet|/run/lab/next/kubelet|'
	systemctl daemon-reload
	systemctl restart kubelet
}

# upgraded VERSION succeeds if the node works in that version, and a Secret from before can be read.
upgraded() { works && kubectl get node cp1 | grep -E " Ready.* $1" && kubectl get secret marker; }
