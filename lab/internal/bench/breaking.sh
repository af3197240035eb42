# What the ways of breaking use. Each change notes how it is undone, and repair undoes all in reverse.
address=$(hostname -I | cut -d' ' -f1)
api() { kubectl --kubeconfig $shared/super-admin.conf --server https://$address:6443 --request-timeout 20s "$@"; }

undo() { mkdir -p $undo_dir && echo "$*" >>$undo_dir/steps; }
repair() {
	[ -e $undo_dir/steps ] || return 0
	local step
	while step=$(tail -n 1 $undo_dir/steps) && [ -n "$step" ]; do
		(eval "$step") || return
		sed -i '$d' $undo_dir/steps
	done
	rm -r $undo_dir
}
repair_all() { local undo_dir && for undo_dir in /run/lab/undo/{2,1,0}; do repair || return; done; }

# keep FILE notes the content, owner and mode of a file, or that there is none.
keep() {
	if [ ! -e "$1" ]; then undo "rm -f $1" && return; fi
	mkdir -p $undo_dir
	local copy
	copy=$(mktemp -p $undo_dir) && cat "$1" >"$copy"
	undo "cat $copy >$1 && chown $(stat -Lc %u:%g "$1") $1 && chmod $(stat -Lc %a "$1") $1"
}
change() { keep "$1" && edit "$1" "$2"; }

# restart PROGRAM ends a program, and does not wait until it is back.
restart() {
	if ! is_pod "$1"; then systemctl daemon-reload && { systemctl reset-failed "$1" || true; } && systemctl restart --no-block "$1" && return; fi
	pkill $on_host -x "${1:0:15}" || return 0
	timeout 8 pidwait $on_host -x "${1:0:15}" || pkill $on_host -KILL -x "${1:0:15}" || true
}

# restarting PROGRAM COMMAND... makes a change that the program notices only when it starts.
restarting() { undo "restart $1" && "${@:2}" && restart "$1"; }

# reconfigure PROGRAM FILE EXPRESSION edits a program's manifest or another of its files.
reconfigure() { if [[ $2 = $manifests/* ]]; then change "$2" "$3"; else restarting "$1" change "$2" "$3"; fi; }

# in_container PROGRAM YAML adds a field to the container of a static pod.
in_container() { change "$manifests/$1.yaml" "s|^    image: .*|&\n    $2|"; }

# drop_in UNIT NAME SETTING adds a drop-in and restarts the unit.
drop_in() {
	local file=/etc/systemd/system/$1.service.d/$2.conf
	mkdir -p "${file%/*}"
	undo "restart $1" && keep "$file"
	printf '[Service]\n%s\n' "$3" >"$file"
	restart "$1"
}

# in_runtime TABLE KEY VALUE [TOML] changes a setting of containerd. A file that lacks the table gets it, after TOML.
in_runtime() {
	local file=/etc/containerd/config.toml
	undo restart containerd && keep $file
	if grep -qF "[$1]" $file; then
		edit $file "/^ *\[$1\]/,/^ *$2 = /s|^( *$2 = )[^ ]*|\1$3|"
	else
		printf '%b\n[%s]\n  %s = %s\n' "${4-}" "$1" "$2" "$3" >>$file
	fi
	restart containerd
}

# recreate PROGRAM removes a pod's sandbox, as a reboot does.
recreate() {
	sleep 5
	undo "restart $1"
	timeout 30 crictl pods -q --namespace kube-system --name "^$1-" | xargs -r timeout 30 crictl rmp --force || true
	restart "$1"
}

# filter TABLE HOOKS RULE adds a packet filter rule.
filter() {
	local hook
	nft add table inet "$1" && undo "nft delete table inet $1 2>/dev/null || true"
	for hook in ${2//,/ }; do
		nft add chain inet "$1" "$hook" "{ type filter hook $hook priority 0; }"
		nft add rule inet "$1" "$hook" "$3"
	done
}

# haproxy_at PORT LINES starts a proxy on this node, in place of an earlier one at that port.
haproxy_at() {
	systemctl stop "haproxy-$1" 2>/dev/null || true
	printf 'global\n maxconn 500\ndefaults\n timeout connect 2s\n timeout client 1h\n timeout server 1h\nlisten front\n bind :%s\n %b\n' "$1" "$2" >"/run/haproxy-$1.cfg"
	systemd-run --quiet --collect --unit "haproxy-$1" /usr/sbin/haproxy -db -f "/run/haproxy-$1.cfg"
	undo "systemctl stop haproxy-$1 2>/dev/null || true"
}

# create reads objects, and creates them until the repair.
create() {
	mkdir -p $undo_dir
	local file
	file=$(mktemp -p $undo_dir) && cat >"$file"
	api create -f "$file" && undo "api delete --ignore-not-found -f $file"
}

# remove KIND NAME deletes an object until the repair.
remove() {
	mkdir -p $undo_dir
	local file
	file=$(mktemp -p $undo_dir) && api get "$1" "$2" -o yaml | sed '/^  resourceVersion:/d; /^  uid:/d' >"$file"
	api delete "$1" "$2" && undo "api delete --ignore-not-found -f $file && api create -f $file"
}

# own_disk PROGRAM DIRECTORY moves a directory to the spare disk.
own_disk() {
	undo "restart $1; paused $1 from_own_disk $2"
	paused "$1" to_own_disk "$2"
	restart "$1"
}
to_own_disk() { cp -a "$1/." /run/lab/spare && mount --bind /run/lab/spare "$1" && umount /run/lab/spare; }
from_own_disk() { mount --bind "$1" /run/lab/spare && umount --lazy "$1" && find "$1" -mindepth 1 -delete && cp -a /run/lab/spare/. "$1" && find /run/lab/spare -mindepth 1 -delete; }

# paused PROGRAM COMMAND... runs a command while a program does not run.
paused() {
	if is_pod "$1"; then systemctl kill --signal STOP kubelet && restart "$1"; else systemctl stop "$1"; fi
	local status=0
	"${@:2}" || status=$?
	if is_pod "$1"; then systemctl kill --signal CONT kubelet; else systemctl start --no-block "$1"; fi
	return $status
}

# fill DIRECTORY takes every free block of its file system.
fill() {
	undo "rm -f $1/.filler*"
	local size n=0
	for size in 1G 64M 4M 256K 16K 4K; do while fallocate -l $size "$1/.filler$((n += 1))" 2>/dev/null; do :; done; done
}

# The functions are what users of the cluster would notice, as seen from this node.
functions="healthy settled node_reports controllers_lead scheduler_leads kubelet_answers discovery_works writes_work runtime_answers apis_available data_kept"
node_reports() { renewed kube-node-lease "$HOSTNAME" $(($(date +%s) - 25)); }
controllers_lead() { renewed kube-system kube-controller-manager $(($(date +%s) - 12)); }
scheduler_leads() { renewed kube-system kube-scheduler $(($(date +%s) - 12)); }
kubelet_answers() { kubectl get --raw "/api/v1/nodes/$HOSTNAME/proxy/healthz"; }
discovery_works() { kubectl api-resources >/dev/null; }
writes_work() { kubectl create configmap check --dry-run=server; }
runtime_answers() { timeout 10 crictl info >/dev/null; }
apis_available() { local all && all=$(kubectl get apiservices --no-headers) && ! grep -w False <<<"$all"; }
data_kept() { kubectl get configmap marker; }

# functions_work succeeds if all functions do.
functions_work() {
	kubectl() { timeout 10 /usr/bin/kubectl "$@"; }
	local function
	for function in $functions; do $function || return; done
}

# working_functions prints the name of each function that succeeds.
working_functions() {
	kubectl() { GOMAXPROCS=1 GOGC=400 timeout 10 /usr/bin/kubectl "$@"; }
	echo -8 2>/dev/null >/proc/self/autogroup || true # all checks together would get only one node's share of the CPU
	export -f $(compgen -A function)
	export manifests pki shared address on_host
	local function
	for function in $functions; do { ! timeout ${function_limit:-25} bash -c $function &>/dev/null || echo $function; } & done
	wait
}
