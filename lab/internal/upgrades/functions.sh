# download fetches kubeadm's two configurations, and makes a key that all nodes share.
download() {
	kubectl -n kube-system get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}' >$shared/ClusterConfiguration
	kubectl -n kube-system get configmap kubelet-config -o 'jsonpath={.data.kubelet}' >$shared/kubelet
	openssl rand -base64 32 >$shared/encryption-key
}

kubelet_extra_arg() { mkdir -p /etc/default && echo "KUBELET_EXTRA_ARGS=$1" >/etc/default/kubelet; }
kubelet_kubeadm_arg() { edit /var/lib/kubelet/kubeadm-flags.env "s|\"\$| $1\"|"; }

# regenerate writes the manifests from the configuration, as the guide to reconfiguring a cluster does.
regenerate() {
	local address=$(grep -oP -- '--advertise-address=\K[\d.]+' $manifests/kube-apiserver.yaml)
	printf '%s\n' 'apiVersion: kubeadm.k8s.io/v1beta4' 'kind: InitConfiguration' "localAPIEndpoint: {advertiseAddress: $address}" --- |
		cat - $shared/ClusterConfiguration >/run/lab/kubeadm.yaml
	kubeadm init phase control-plane all --config /run/lab/kubeadm.yaml
	kubeadm init phase etcd local --config /run/lab/kubeadm.yaml
}

upload() {
	kubectl -n kube-system create configmap "$1" --from-file "$shared/$2" --dry-run=client -o json | kubectl replace -f -
}

# in_effect succeeds if every static pod runs with the image and the command of its manifest.
in_effect() {
	local name fields='jsonpath={.spec.containers[0].image} {.spec.containers[0].command}'
	for name in etcd kube-{apiserver,controller-manager,scheduler}; do
		diff <(kubectl label --local -f $manifests/$name.yaml a=b -o "$fields") <(kubectl -n kube-system get pod $name-$HOSTNAME -o "$fields") || return
	done
}

# works succeeds if the node is healthy, and both leaders have just written.
works() {
	local since=$(($(date +%s) - 8))
	healthy && renewed kube-system kube-controller-manager $since && renewed kube-system kube-scheduler $since &&
		[ "$(kubectl -n kube-system get pods -l tier=control-plane --field-selector spec.nodeName=$HOSTNAME --no-headers | grep -c '1/1 *Running')" = 4 ] && in_effect
}

# absent_node NAME ROLE VERSION CORDONED makes the Node of a machine that was switched off a day ago.
absent_node() {
	local at
	at=$(date -u -d '1 day ago' +%FT%TZ)
	kubectl create -f - <<-END
		{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "$1", "labels": {"node-role.kubernetes.io/$2": ""}}, "spec": {"unschedulable": $4},
		 "status": {"nodeInfo": {"kubeletVersion": "$3", "osImage": "Debian GNU/Linux"},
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

# budget NAME FLAGS... makes a PodDisruptionBudget for the application.
budget() { kubectl -n store create pdb "$1" --selector app=web "${@:2}"; }

# as_operator stands in for the package repository and for the person at the terminal.
as_operator() {
	mkdir -p /etc/apt/sources.list.d && touch /etc/apt/sources.list.d/kubernetes.list
	apt-mark() { :; }
	apt-get() {
		local word
		for word; do
			case $word in kube*=*) install /run/lab/next/${word%=*} /usr/local/bin/ && hash -r ;; esac
			case $word in kubelet=*) sed -i 's|/usr/bin/kubelet|/usr/local/bin/kubelet|' /etc/systemd/system/kubelet.service.d/10-kubeadm.conf ;; esac
		done
	}
	# A node cannot read the kernel's configuration, which SystemVerification asks for. The health
	# check Job has only 15 seconds, which a busy host may miss, so it gets three tries.
	kubeadm() {
		local try=0 flags=()
		case "$1 $2" in "upgrade apply" | "upgrade node") flags=(--ignore-preflight-errors=SystemVerification) ;; esac
		until echo y | timeout 15m kubeadm "$@" "${flags[@]}" >/run/lab/said 2>&1; do
			cat /run/lab/said
			grep -q 'ERROR CreateJob.*did not complete' /run/lab/said && ((++try < 3)) || return
		done
		cat /run/lab/said
	}
	# A drain that is stuck is forced, so that the rest of the upgrade is still tried.
	kubectl() {
		[ "$1" = drain ] || { command kubectl "$@"; return; }
		command kubectl "$@" --timeout 2m || { echo "the drain is stuck" && command kubectl "$@" --force --disable-eviction --timeout 2m; }
	}
}

# upgraded VERSION succeeds if the node works in that version, and a Secret from before can be read through it.
upgraded() { works && kubectl get node $HOSTNAME | grep -E " Ready.* $1" && kubectl --server https://$HOSTNAME:6443 get secret marker; }
