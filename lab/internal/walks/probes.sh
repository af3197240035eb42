# The probes of a walk. They write nothing to the cluster, and have credentials that no action expires.

# credentials KUBECONFIG prints its certificate and key.
credentials() { sed -nE 's/^ *client-(certificate|key)-data: //p' "$1" | base64 -d; }
keep_credentials() {
	credentials /etc/kubernetes/super-admin.conf >$shared/probe-api.pem
	cat $pki/etcd/healthcheck-client.{crt,key} >$shared/probe-etcd.pem
}

ask_api() { curl -fsk -m 3 --cert $shared/probe-api.pem "https://127.0.0.1:6443$1"; }
ask_etcd() {
	command etcdctl --endpoints https://127.0.0.1:2379 --insecure-skip-tls-verify \
		--cert $shared/probe-etcd.pem --key $shared/probe-etcd.pem --command-timeout 2s "$@"
}

# probe SECONDS prints a line for each fact about this node. A lease counts if it was renewed lately, and after that time.
probe() {
	set +e
	systemctl is-active --quiet kubelet && echo kubelet
	[ -e $manifests/kube-apiserver.yaml ] && echo api-manifest
	pgrep -x etcd >/dev/null && echo etcd && probe_etcd
	probe_api "$1"
	return 0
} 2>/dev/null

probe_etcd() {
	local keys status markers=(get --prefix --keys-only /registry/configmaps/default/walk-marker-)
	keys=$(ask_etcd "${markers[@]}" --consistency s) || return
	echo reads
	sed -n 's|.*/|marker |p' <<<"$keys"
	ask_etcd "${markers[@]}" >/dev/null || return
	echo quorum
	status=$(ask_etcd endpoint status -w json)
	[[ $status =~ \"member_id\":([0-9]+) && $status = *\"leader\":${BASH_REMATCH[1]},* ]] && echo leader
	[[ $status = *alarm:* ]] && echo alarm
	ask_etcd member list | awk -F', ' '$6 == "false" {print "voter"}'
}

probe_api() {
	local name at
	ask_api /api/v1/namespaces/kube-system >/dev/null || return
	echo api
	credentials $KUBECONFIG >/run/lab/admin.pem
	curl -fs -m 3 -o /dev/null --cacert $pki/ca.crt --cert /run/lab/admin.pem "https://$HOSTNAME:6443/api/v1/namespaces/kube-system" && echo admin
	for name in kube-controller-manager kube-scheduler; do
		[[ $(ask_api /apis/coordination.k8s.io/v1/namespaces/kube-system/leases/$name) =~ \"renewTime\":\ *\"([^\"]+) ]] || return
		at=$(date -d "${BASH_REMATCH[1]}" +%s)
		((at >= $1 && at > EPOCHSECONDS - 12)) || return
	done
	echo leases
}
