# What the lab's own scripts and the scenarios can use. A plan's shell has none of it.
export KUBECONFIG=/etc/kubernetes/admin.conf
PATH=$PATH:/run/lab/bin:/run/lab/etcd
manifests=/etc/kubernetes/manifests
pki=/etc/kubernetes/pki
shared=/run/lab/shared # the same directory on every node
on_host='--ns 1 --nslist net' # keeps pgrep and pkill to the node's own network, which no workload has

etcdctl() {
	local tls=(--cacert $pki/etcd/ca.crt --cert $pki/etcd/healthcheck-client.crt --key $pki/etcd/healthcheck-client.key)
	local ssl=/etc/ssl/etcd/ssl
	[ ! -d $ssl ] || tls=(--cacert $ssl/ca.pem --cert "$ssl/admin-${HOSTNAME%%.*}.pem" --key "$ssl/admin-${HOSTNAME%%.*}-key.pem")
	/run/lab/etcd/etcdctl "${tls[@]}" ${etcd_endpoint:+--endpoints $etcd_endpoint} --command-timeout 20s "$@"
}

# within SECONDS COMMAND... repeats a command until it succeeds.
within() {
	local end=$((SECONDS + $1))
	until "${@:2}"; do ((SECONDS < end)) && sleep 1 || return; done
}

# peer_url NAME prints the IPv4 peer URL of a control plane node.
peer_url() { echo "https://10.77.0.1${1:2:1}:2380"; }

# member_id TEXT prints the id of the etcd member whose name or address has TEXT.
member_id() { etcdctl member list | grep -F "$1" | cut -d, -f1; }

# allow_ssh lets root of every node log in to this one, once make_ssh_key has run on any.
make_ssh_key() { ssh-keygen -q -t ed25519 -N '' -f $shared/ssh-key; }
allow_ssh() {
	mkdir -p -m 700 /root/.ssh /run/sshd
	install -m 600 $shared/ssh-key /root/.ssh/id_ed25519
	cp $shared/ssh-key.pub /root/.ssh/authorized_keys
	echo "* $(cat $shared/ssh-key.pub)" >/root/.ssh/known_hosts
	grep -q ^sshd: /etc/passwd || echo sshd:x:990:65534::/run/sshd:/usr/sbin/nologin >>/etc/passwd
	systemd-run --quiet --unit sshd /usr/sbin/sshd -D -f /dev/null -h /root/.ssh/id_ed25519 -o 'Subsystem sftp internal-sftp'
}

# components is crictl ps without the workloads, whose containers can have the same names.
components() { crictl ps --label io.kubernetes.pod.namespace=kube-system "$@"; }

# running NAME and stopped NAME ask about a component's container.
running() { [ -n "$(components -q --name "^$1\$")" ]; }
stopped() { ! running "$1"; }

# logged NAME PATTERN looks in the logs of a component's containers, or of a service.
logged() { grep -qsE -- "$2" /var/log/pods/kube-system_"$1"-*/*/*.log || journalctl -q -u "$1" | grep -qE -- "$2"; }

# crashed NAME succeeds once a component's container has been restarted and has failed.
crashed() { components -a --state exited --name "^$1\$" -o json | grep -q '"attempt": *[1-9]'; }

# serves PORT PATH succeeds if this node answers with success there.
serves() { curl -fsSk -m 5 -o /dev/null "https://127.0.0.1:$1$2"; }
api_ready() { serves 6443 /readyz; }
api_down() { ! api_ready; }

# kill_pod NAME... ends the containers of components; the kubelet starts new ones.
kill_pod() { local IFS='|' && components -q --name "^($*)\$" | xargs -r -n 1 -P 4 crictl stop --timeout 15; }

# edit FILE EXPRESSION applies sed without leaving a temporary file beside a manifest, and
# fails if nothing changes.
edit() {
	sed -E "$2" "$1" >/run/lab/edited
	if cmp -s "$1" /run/lab/edited; then echo "$2 does not change $1" >&2 && return 1; fi
	cat /run/lab/edited >"$1"
}

# add_flag NAME FLAG adds a flag to a component's manifest.
add_flag() { edit "$manifests/$1.yaml" "s|^    - $1\$|&\n    - $2|"; }

# set_flag NAME FLAG=VALUE does the same, in the place of any other value of that flag.
set_flag() { edit "$manifests/$1.yaml" "/^    - ${2%%=*}=/d; s|^    - $1\$|&\n    - $2|"; }

# expire_certificates makes all that kubeadm renews on this node expire.
expire_certificates() {
	lab expire $pki/{apiserver*,front-proxy-client}.crt /etc/kubernetes/{*admin,controller-manager,scheduler}.conf
	[ ! -d $pki/etcd ] || lab expire $pki/etcd/{server,peer,healthcheck-client}.crt
}

# fetch_kubeadm_config saves kubeadm-config for this node, and write_manifests lets kubeadm write all four from that, as an upgrade does.
kubeadm_config=$shared/kubeadm-$HOSTNAME.yaml
fetch_kubeadm_config() {
	local config
	config=$(kubectl -n kube-system get configmap kubeadm-config --request-timeout 10s -o 'jsonpath={.data.ClusterConfiguration}') || return
	printf '%s\n---\n%s\nkind: InitConfiguration\nlocalAPIEndpoint: {advertiseAddress: %s}\n' \
		"$config" "$(grep ^apiVersion: <<<"$config")" "10.77.0.1${HOSTNAME:2:1}" >"$kubeadm_config"
}
write_manifests() {
	kubeadm init phase etcd local --config "$kubeadm_config"
	kubeadm init phase control-plane all --config "$kubeadm_config"
}

# configure_data_dir DIRECTORY puts it into kubeadm-config, and data_dir_configured succeeds if that names the hostPath of etcd's manifest.
configure_data_dir() {
	kubectl -n kube-system get configmap kubeadm-config -o yaml | sed "s|dataDir: .*|dataDir: $1|" | kubectl replace -f -
	fetch_kubeadm_config
}
data_dir_configured() { fetch_kubeadm_config && grep -x " *path: $(sed -n 's/^ *dataDir: //p' "$kubeadm_config")" $manifests/etcd.yaml; }

# stop_etcd and start_etcd work for a service, and for a static pod, whose kubelet pauses in between.
stop_etcd() {
	if [ -e /etc/etcd.env ]; then systemctl stop etcd; else systemctl kill --signal STOP kubelet && kill_pod etcd; fi
}
start_etcd() {
	if [ -e /etc/etcd.env ]; then systemctl start --no-block etcd; else systemctl kill --signal CONT kubelet; fi
}

# corrupt_database overwrites the start of a stopped etcd's database.
corrupt_database() { dd if=/dev/urandom of=/var/lib/etcd/member/snap/db bs=4096 count=64 conv=notrunc status=none; }

# destroy_data overwrites all of a stopped etcd's database and write-ahead log.
destroy_data() { shred --iterations 1 --exact /var/lib/etcd/member/{snap/db,wal/*.wal}; }

# overwrite_in FILE OLD NEW replaces a text with one of the same length.
overwrite_in() {
	local at
	for at in $(grep -abo -- "$2" "$1" | cut -d: -f1); do
		printf %s "$3" | dd of="$1" bs=1 seek="$at" conv=notrunc status=none
	done
}
overwrite_in_database() { overwrite_in /var/lib/etcd/member/snap/db "$@"; }

# compact drops all of etcd's history.
compact() { etcdctl compact --physical "$(etcdctl endpoint status -w fields | sed -n 's/^"Revision" : //p')"; }

# create_shop makes the namespace shop with objects of five types, and shop_uids prints their UIDs.
create_shop() {
	kubectl create -f - <<-'END'
		{"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": "widgets.example.com"},
		 "spec": {"group": "example.com", "scope": "Namespaced", "names": {"plural": "widgets", "kind": "Widget"},
		  "versions": [{"name": "v1", "served": true, "storage": true,
		   "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}
	END
	kubectl wait --for condition=Established --timeout 1m crd/widgets.example.com
	kubectl create namespace shop
	kubectl -n shop create deployment web --image registry.example/web:1 --replicas 0
	kubectl -n shop create service clusterip web --tcp 80:8080
	kubectl -n shop create secret generic web --from-literal motto=undeleted
	kubectl create -f - <<-'END'
		{"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "web"},
		 "spec": {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/srv/web"}}}
		{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"namespace": "shop", "name": "web"},
		 "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}
		{"apiVersion": "example.com/v1", "kind": "Widget", "metadata": {"namespace": "shop", "name": "web"}, "spec": {"color": "green"}}
	END
	kubectl -n shop wait --for 'jsonpath={.status.phase}=Bound' --timeout 1m pvc/web
}
shop_uids() { kubectl -n shop get namespace/shop {deployment,service,secret,pvc,widget}/web -o 'jsonpath={range .items[*]}{.metadata.uid}{"\n"}{end}'; }

# shop_is_back succeeds if the objects of create_shop have their content.
shop_is_back() {
	local values='{.items[0].spec.template.spec.containers[0].image} {.items[1].spec.ports[0].targetPort} {.items[2].data.motto} {.items[3].spec.resources.requests.storage} {.items[4].spec.color}'
	kubectl -n shop get {deployment,service,secret,pvc,widget}/web -o "jsonpath=$values" | grep -Fx "registry.example/web:1 8080 $(printf undeleted | base64) 1Gi green"
}

# create_configmaps NAMESPACE NAME makes NAME-1 to NAME-100, each with 2 KiB that begin with "value-of-" and its name.
create_configmaps() {
	local i
	for i in {1..100}; do
		printf '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"%s"},"data":{"value":"value-of-%s:%s"}}\n' "$2-$i" "$2-$i" "$(head -c 1536 /dev/urandom | base64 -w0)"
	done | kubectl -n "$1" create -f - >/dev/null
}

# churn THOUSANDS writes 4 KiB to the ConfigMaps default/busy-N so many thousand times, and compacts after each thousand.
churn() {
	local i
	for ((i = 1; i <= $1 * 10; i++)); do
		curl -fsS --fail-early --cacert $pki/ca.crt --cert $pki/apiserver-kubelet-client.crt --key $pki/apiserver-kubelet-client.key \
			-X PATCH -H 'Content-Type: application/merge-patch+json' -d "{\"data\":{\"value\":\"$(head -c 3072 /dev/urandom | base64 -w0)\"}}" \
			'https://api.lab.test:6443/api/v1/namespaces/default/configmaps/busy-[1-100]' >/dev/null
		((i % 10)) || compact >/dev/null
	done
}

# recoverable LABEL prints how many values of the ConfigMaps shop/lost-N coldplane undelete finds, with and without the log.
recoverable() {
	local copy input status found=()
	copy=$(mktemp -d)
	cp -a /var/lib/etcd/member "$copy"
	cp "$copy/member/snap/db" "$copy.db"
	for input in "$copy" "$copy.db"; do
		status=0
		coldplane undelete configmaps "$input" -n shop >/run/lab/found 2>/run/lab/said || status=$?
		case $status in 0 | 1 | 3) ;; *) cat /run/lab/said && return 1 ;; esac
		found+=("$(grep -oE 'value-of-lost-[0-9]+:' /run/lab/found | sort -u | wc -l)")
	done
	rm -r "$copy" "$copy.db"
	echo "recoverable after $1: ${found[0]} of 100 with the log, ${found[1]} from the database alone"
}

# purge_log makes an etcd service purge the first segment of its log. The writes that fill it are
# conflicts, which leave the database as it is.
purge_log() {
	local value
	value=$(head -c 750000 /dev/urandom | base64 -w0)
	cp /etc/etcd.env /run/lab/etcd.env
	printf '\nETCD_SNAPSHOT_COUNT=10\nETCD_MAX_WALS=1\n' >>/etc/etcd.env
	systemctl restart etcd
	until compgen -G '/var/lib/etcd/member/wal/0000000000000002-*.wal'; do
		etcdctl txn <<<$'mod("filler") = "1"\n\nput filler '"$value"$'\n\n' >/dev/null
	done
	while compgen -G '/var/lib/etcd/member/wal/0000000000000000-*.wal' >/dev/null; do sleep 1; done
	cp /run/lab/etcd.env /etc/etcd.env
	systemctl restart etcd
}

# accounted_for LABEL prints how many of the ConfigMaps shop/lost-N coldplane undelete exports, without and with the backup.
# It fails unless the rest are named as lost, with exit code 1.
accounted_for() {
	local copy backup status found named
	copy=$(mktemp -d)
	cp -a /var/lib/etcd/member "$copy"
	for backup in "" /var/backups/etcd-snapshot.db; do
		status=0
		coldplane undelete configmaps "$copy" $backup -n shop >/run/lab/found 2>/run/lab/said || status=$?
		found=$(grep -cE 'value-of-lost-[0-9]+:' /run/lab/found || true)
		named=$(grep -cE '^# (Lost|Not readable): ConfigMap shop/lost-' /run/lab/found || true)
		echo "recoverable after $1${backup:+, with the backup}: $found of 100, $named named as lost, exit code $status"
		((found + named == 100 && status <= 1 && (named == 0 || status == 1))) || { cat /run/lab/said && return 1; }
	done
	rm -r "$copy"
}

# fill_quota history|live writes until etcd raises its alarm: one ConfigMap again and again, or many.
fill_quota() {
	local i
	for ((i = 0; i < 200; i++)); do
		head -c 700000 /dev/urandom | base64 -w0 >/run/lab/filler
		if [ "$1" = live ] || [ $i = 0 ]; then
			kubectl create configmap "filler-$i" --from-file=/run/lab/filler || break
		else
			printf '{"data":{"filler":"%s"}}' "$(cat /run/lab/filler)" >/run/lab/patch
			kubectl patch configmap filler-0 --type merge --patch-file /run/lab/patch || break
		fi
	done
	etcdctl alarm list | grep NOSPACE
}

# healthy succeeds if every part of this node's control plane works.
healthy() {
	systemctl is-active containerd && systemctl is-active kubelet && curl -fsS -m 5 -o /dev/null http://127.0.0.1:10248/healthz &&
		api_ready && serves 10257 /healthz && serves 10259 /healthz && etcdctl endpoint health --cluster
}

# settled succeeds if the API server shows this node and its static pods as ready, and there are leaders.
settled() {
	local objects
	objects=$(kubectl get -n kube-system pods,nodes,leases --no-headers) || return
	echo "$objects"
	[ "$(grep -c "^pod/.*-$HOSTNAME *1/1 *Running" <<<"$objects")" = "$(ls $manifests | wc -l)" ] &&
		grep -q "^node/$HOSTNAME *Ready" <<<"$objects" &&
		[ "$(grep -c '^lease[^ ]*/kube-' <<<"$objects")" = 2 ]
}

# renewed NAMESPACE NAME SECONDS succeeds if a lease was renewed after a time, in seconds since 1970.
renewed() {
	local at
	at=$(kubectl get lease -n "$1" "$2" -o jsonpath='{.spec.renewTime}') && [ "$(date -d "${at:-@0}" +%s)" -gt "$3" ]
}

# working SECONDS succeeds if the node is healthy, and it and both leaders have written since a time.
working() {
	healthy && settled && renewed kube-node-lease "$HOSTNAME" "$1" &&
		renewed kube-system kube-controller-manager "$1" && renewed kube-system kube-scheduler "$1"
}

# container_id NAME prints the id of a component's running container.
container_id() { components -q --name "^$1\$"; }

# replacing NAME COMMAND... runs a command and waits until a component has a new container.
replacing() {
	local name=$1 old i
	old=$(container_id "$name")
	"${@:2}"
	for ((i = 0; i < 120; i++)); do
		case $(container_id "$name") in "" | "$old") sleep 1 ;; *) return ;; esac
	done
	return 1
}

# shut_down ends the node's programs as a shutdown does: first its services, then all containers at once.
shut_down() {
	systemctl stop kubelet containerd
	local programs='^(etcd|kube-apiserver|kube-controller|kube-scheduler)$' i
	pkill -TERM "$programs" || true
	for ((i = 0; i < 30; i++)); do pgrep "$programs" >/dev/null && sleep 1 || break; done
	journalctl --sync
}

containerd_2() { [[ $(containerd --version) = *containerd/v2* ]]; }

# cri_table runtime|images prints the table of those settings, as "containerd config default" names it.
cri_table() { if containerd_2; then echo "plugins.'io.containerd.cri.v1.$1'"; else echo 'plugins."io.containerd.grpc.v1.cri"'; fi; }

# change_address OLD NEW does what a new DHCP lease and a reboot do. The addresses are given by their last number.
change_address() {
	local routes
	routes=$(ip -4 route | grep ' via ')
	systemctl stop kubelet
	kill_pod etcd kube-apiserver kube-controller-manager kube-scheduler
	ip address del "10.77.0.$1/24" dev eth0
	ip address add "10.77.0.$2/24" dev eth0
	xargs -d '\n' -n 1 sh -c 'ip route replace $0' <<<"$routes"
	systemctl start kubelet
}
