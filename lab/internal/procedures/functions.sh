# What the steps of the procedures use.
short=${HOSTNAME%%.*}
# The preflight checks that no node of the lab passes, or none on a small host.
tolerated=--ignore-preflight-errors=SystemVerification,Swap,NumCPU,Mem,FileContent--proc-sys-net-bridge-bridge-nf-call-iptables,FileContent--proc-sys-net-ipv4-ip_forward

# kubeadm keeps the output of a command that fails, as an operator would.
kubeadm() {
	local status=0
	timeout 7m kubeadm "$@" >/run/lab/kubeadm.out 2> >(tee /run/lab/kubeadm.err >&2) || status=$?
	wait $!
	cat /run/lab/kubeadm.out
	((status == 0)) || cat /run/lab/kubeadm.{out,err} >"$shared/kubeadm-$short.log"
	return $status
}

send_files() { tar -chPf $shared/foreign.tar "$@"; }
receive_files() { tar -xPf $shared/foreign.tar; }

# node_name NAME prints the name that a node had at the start, with its domain.
node_name() { grep -oE "\b$1\b\S*" /etc/hosts | head -n 1; }
drain() { kubectl drain "$(node_name "$1")" --ignore-daemonsets --force --delete-emptydir-data --grace-period 1 --timeout 40s; }
forget_node() { kubectl delete node "$(node_name "$1")"; }

# Joining. The operator knows the token before it is created, and discovers the cluster by the hash of its CA.
choose_token() {
	kubeadm token generate >$shared/token
	note_cluster_ca
}
note_cluster_ca() { openssl x509 -pubkey -noout -in $pki/ca.crt | openssl pkey -pubin -outform der | sha256sum | cut -d' ' -f1 >$shared/ca-hash; }
create_token() { kubeadm token create "$(<$shared/token)"; }
join() { kubeadm join "$(endpoint)" --token "$(<$shared/token)" --discovery-token-ca-cert-hash "sha256:$(<$shared/ca-hash)" $tolerated "$@"; }
endpoint() { sed -n 's|^ *server: https://||p' $shared/admin.conf; }

# await_api allows for an API server that has lost etcd for a while, and is slow to try again.
await_api() { within 120 api_ready 2>/dev/null || { components -a && tail -n 3 /var/log/pods/kube-system_{etcd,kube-apiserver}-*/*/*.log && false; }; }
restart_pods() { kill_pod "$@" && await_api; }
restart_addons() {
	kubectl -n kube-system rollout restart daemonset/kube-proxy deployment/coredns
	kubectl -n kube-system rollout status daemonset/kube-proxy --timeout 60s
	kubectl -n kube-system rollout status deployment/coredns --timeout 60s
}

# change_api EXPRESSION edits the API server's manifest, and waits for the new one.
change_api() { reloading kube-apiserver edit $manifests/kube-apiserver.yaml "$1" && await_api; }

# Encryption at rest. write_encryption KEY... lists the providers in that order; "identity" is none.
encryption=/etc/kubernetes/enc
make_key() { [ -e "$shared/$1" ] || head -c 32 /dev/urandom | base64 >"$shared/$1"; }
write_encryption() {
	local key
	mkdir -p $encryption
	{
		printf 'apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources:\n- resources:\n  - secrets\n  providers:\n  - aescbc:\n      keys:\n'
		for key; do
			if [ "$key" = identity ]; then echo '  - identity: {}'; else printf '      - name: %s\n        secret: %s\n' "$key" "$(<"$shared/$key")"; fi
		done
	} | install -m 600 /dev/stdin $encryption/enc.yaml
}
mount_encryption="s|^    volumeMounts:|&\n    - mountPath: $encryption\n      name: enc\n      readOnly: true|
	s|^  volumes:|&\n  - hostPath:\n      path: $encryption\n      type: DirectoryOrCreate\n    name: enc|"
use_encryption="s|^    - kube-apiserver\$|&\n    - --encryption-provider-config=$encryption/enc.yaml|"
rewrite_secrets() { within 20 kubectl get --raw /readyz && kubectl get secrets --all-namespaces -o json | kubectl replace -f -; }
