# The ways to slow a cluster down. Each takes a level from 1 to 5, and prints what the report must name.
address=$(hostname -I | cut -d' ' -f1)
server=https://$address:6443
admin=(--cacert $pki/ca.crt --cert $pki/apiserver-kubelet-client.crt --key $pki/apiserver-kubelet-client.key)

undo() { echo "$*" >>/run/lab/undo-slow; }
speed_up() { [ ! -e /run/lab/undo-slow ] || { bash /run/lab/undo-slow 2>/dev/null || true; } && rm -f /run/lab/undo-slow; }

# pick LEVEL VALUE... prints the value for a level.
pick() { shift "$1" && echo "$1"; }

# cgroup_of PROGRAM CONTROLLER prints a directory of cgroup v1.
cgroup_of() { echo "/sys/fs/cgroup/$2$(grep -E "[:,]$2[:,]" "/proc/$(pgrep -xn "$1")/cgroup" | cut -d: -f3-)"; }

throttle_disk() {
	local file device
	file=$(cgroup_of etcd blkio)/blkio.throttle.$1 device=$(findmnt -rno MAJ:MIN -T /var/lib/etcd)
	undo "echo $device 0 >$file"
	echo "$device $2" >"$file"
	basename "$(readlink "/sys/dev/block/$device")"
}
disk_iops() { throttle_disk write_iops_device "$(pick "$1" 40 20 10 6 3)"; }
disk_bandwidth() { throttle_disk write_bps_device "$(pick "$1" 200000 100000 50000 25000 12000)"; }

# The quota is the pod's, so that it outlasts a restart of the container.
limit_cpu() {
	local pod
	pod=$(dirname "$(cgroup_of "$1" cpu)")
	undo "echo -1 >$pod/cpu.cfs_quota_us"
	echo "$3" >"$pod/cpu.cfs_period_us"
	echo $(($2 * $3 / 1000)) >"$pod/cpu.cfs_quota_us"
	echo "$1"
}
cpu_etcd() { limit_cpu etcd "$(pick "$1" 20 14 10 7 5)" "$(pick "$1" 100000 100000 100000 200000 200000)"; }
cpu_apiserver() { limit_cpu kube-apiserver "$(pick "$1" 40 28 20 14 10)" 100000; }

peer_narrow() {
	undo tc qdisc delete dev eth0 root
	tc qdisc replace dev eth0 root tbf rate "$(pick "$1" 500 250 130 70 35)kbit" burst 4k latency 800ms
	echo "$HOSTNAME"
}
peer_lossy() {
	undo nft delete table inet lossy
	nft -f - <<-END
		add table inet lossy
		flush table inet lossy
		add chain inet lossy input { type filter hook input priority 0; }
		add rule inet lossy input ip saddr 10.77.0.0/24 iifname eth0 numgen random mod 100 < $(pick "$1" 12 20 28 36 45) drop
	END
	echo "$HOSTNAME"
}

# lister UNIT NAME CURL-OPTION... lists all pods for ever, as a service account with a user agent of that name.
lister() {
	systemd-run --quiet --collect --unit "$1" --property Restart=always --property StandardOutput=null \
		curl -s --cacert $pki/ca.crt -H "@$shared/$2.header" -A "$2/v1.4.2 (linux/amd64)" "${@:3}" "$server/api/v1/pods?timeoutSeconds=[600-999999]"
}
client_default() {
	undo "systemctl stop lister-$1"
	lister "lister-$1" "$client" --parallel --parallel-max "$(pick "$1" 4 6 10 14 20)"
	echo "$client"
}
client_traced() {
	local verbosity="curl -fsS -m 30 -o /dev/null ${admin[*]} -X PUT $server/debug/flags/v -d"
	$verbosity 2
	client_default "$1"
	undo "$verbosity 0"
}

# populate PODS NAME... creates pods that no scheduler takes, and service accounts that may list them.
populate() {
	local name pod
	kubectl create namespace apps
	for name in "${@:2}"; do
		kubectl -n apps create serviceaccount "$name"
		kubectl create clusterrolebinding "$name" --clusterrole view --serviceaccount "apps:$name"
		echo "Authorization: Bearer $(kubectl -n apps create token "$name" --duration 6h)" >"$shared/$name.header"
	done
	pod='{"metadata":{"generateName":"web-"},"spec":{"schedulerName":"none","serviceAccountName":"'$2'","containers":[{"name":"web","image":"registry.example/web:1","env":['
	pod+=$(printf '{"name":"OPTION_%s","value":"on"},' {1..60})'{"name":"LAST"}]}]}}'
	curl -fsS "${admin[@]}" --json "$pod" --parallel --parallel-max 4 "$server/api/v1/namespaces/apps/pods?fieldManager=lab-[1-$1]" >/dev/null
}

# writes COUNT is what curl needs to create that many small objects.
writes() { echo -s -m 10 "${admin[@]}" --json '{"metadata":{"generateName":"w-"}}' -o /dev/null "$server/api/v1/namespaces/apps/configmaps?fieldManager=w-[1-$1]"; }

# everyday_load starts clients that do no harm: one writes twice a second, the other lists all pods twice a minute.
everyday_load() {
	systemd-run --quiet --unit writer curl --rate 2/s -A deployer/v2 $(writes 999999)
	lister modest-lister "$1" --rate 2/m
}

# latency prints the mean time of a write through this node, in milliseconds.
latency() { { timeout 12 curl --rate 2/s -w '%{stderr}%{time_total}\n' $(writes 10) 2>&1 || echo 10; } | awk '{ sum += $1 } END { printf "%d\n", 1000 * sum / NR }'; }
