# What the actions of a walk use.
parked=/root/parked
snapshot=/var/backups/etcd-snapshot.db
control_plane='kube-scheduler kube-controller-manager kube-apiserver etcd'

kubectl() { timeout 20 kubectl "$@"; }
write_marker() { kubectl create configmap "$1" --from-literal written=yes; }
save_snapshot() { etcdctl snapshot save $snapshot && cp $snapshot $shared/snapshot.db; }

# restore DIRECTORY [FLAG...] restores the last snapshot, and restore_as_member does so with the member options.
restore() {
	cmp -s $shared/snapshot.db $snapshot || cp $shared/snapshot.db $snapshot
	etcdutl snapshot restore $snapshot --data-dir "$@"
}
restore_as_member() {
	restore "$@" --name $HOSTNAME --initial-advertise-peer-urls "$(peer_url $HOSTNAME)" --initial-cluster "$(<$shared/members)"
}
note_members() { etcdctl member list | awk -F', ' '{print $3 "=" $4}' | paste -sd, >$shared/members; }

# halt NAME... is kill_pod for an operator who does not wait long.
halt() { local IFS='|' && components -q --name "^($*)\$" | xargs -r -n 1 -P 4 crictl stop --timeout 3 || true; }
restart_kubelet() { systemctl restart kubelet && sleep 4; } # until it has acted on the manifests

park() {
	local name
	mkdir -p $parked
	for name; do mv "$manifests/$name.yaml" $parked/; done
	sleep 2 # the kubelet reads the directory every second
	halt "$@"
}
unpark() { [ ! -d $parked ] || find $parked -name '*.yaml' -exec mv -t $manifests {} +; }

# applying COMMAND... waits for a new etcd if the command changes the manifest of one that runs.
# The kubelet may ignore the change. If not, it first waits for an API server that has lost its etcd.
applying() {
	local manifest pid log
	manifest=$(cat $manifests/etcd.yaml 2>&1) || true
	pid=$(pgrep -xo etcd) || true
	log=$(etcd_log)
	"$@"
	[ -n "$pid" ] && [ "$manifest" != "$(cat $manifests/etcd.yaml 2>&1)" ] || return 0
	within 20 test ! -e "/proc/$pid" && within 90 etcd_log_is_not "$log" || true
}
etcd_log() { ls -t /var/log/containers | grep -m 1 ^etcd- || true; }
etcd_log_is_not() { case $(etcd_log) in "" | "$1") false ;; esac; }

etcd_manifest() { if [ -e $manifests/etcd.yaml ]; then echo $manifests/etcd.yaml; else echo $parked/etcd.yaml; fi; }
edit_etcd() { applying edit "$(etcd_manifest)" "$1"; }
host_path() { sed -nE 's#^      path: (/(var|data)/)#\1#p' "$(etcd_manifest)"; }
set_host_path() { edit_etcd "s#( path: )/(var|data)/.*#\1$1#"; }
set_mount_path() { edit_etcd "s#(mountPath: )/(var|data)/.*#\1$1#"; }
set_data_dir() { edit_etcd "s#(--data-dir=).*#\1$1#"; }

expire_certificates() {
	lab expire $pki/{apiserver*,front-proxy-client,etcd/server,etcd/peer,etcd/healthcheck-client}.crt /etc/kubernetes/{*admin,controller-manager,scheduler}.conf
	halt $control_plane
}
renew() { local name && for name; do kubeadm certs renew "$name" --config "$kubeadm_config"; done; }
