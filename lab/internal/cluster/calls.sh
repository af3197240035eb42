
# What works for the users of a lived-in cluster, by the lab's own calls. They are made on the worker.
# Those about pods, Services and DNS need neither the API nor the kubelet nor containerd.

# from_caller ARGUMENTS... runs the application's client in the pod that keeps calling it.
from_caller() {
	local pid
	pid=${caller:-$(caller_pid)} && nsenter --target "$pid" --net --mount /usr/local/bin/app "$@"
}
caller_pid() { pgrep -of '^app call http://web'; }

# ten_times COMMAND... succeeds if all of ten calls do. Each may go to another endpoint.
ten_times() {
	local i succeeded caller=$(caller_pid)
	succeeded=$(for i in {1..10}; do "$@" & done | grep -c ' ok ' || true)
	echo "$succeeded of 10 calls"
	[ "$succeeded" = 10 ]
}

# pods_run succeeds if both pods of the application answer at their own addresses.
pods_run() {
	local pid address answered=0
	for pid in $(pgrep -f '^app serve'); do
		address=$(nsenter --target "$pid" --net ip -4 -brief address show eth0 | grep -oP '[\d.]+(?=/)')
		! from_caller get "http://$address:8080/" >/dev/null || ((++answered))
	done
	echo "$answered of 2 pods answer"
	((answered >= 2))
}

services_work() { ten_times from_caller get "http://$(cat $shared/service-address)/"; }
dns_works() { ten_times from_caller resolve web.store.svc.cluster.local.; }

# as_user is kubectl at the control plane endpoint, with a copy of the first admin.conf.
as_user() { GOMAXPROCS=1 GOGC=400 timeout 40 kubectl --kubeconfig $shared/admin.conf "$@"; }
kubectl_works() { as_user --request-timeout 5s get --raw /api/v1/namespaces/store >/dev/null && echo "a read succeeds"; }

# new_pods_start succeeds if a new Job completes, which takes the controller manager, the scheduler and a kubelet.
# The Job is deleted, unless $keep_traces is set.
new_pods_start() {
	local job status=0
	job=$(as_user --request-timeout 5s create --validate=false -o name -f - <<-'END'
		{"apiVersion": "batch/v1", "kind": "Job", "metadata": {"namespace": "store", "generateName": "new-", "labels": {"attempt": "yes"}},
		 "spec": {"ttlSecondsAfterFinished": 40, "template": {"spec": {"restartPolicy": "Never",
		  "containers": [{"name": "new", "image": "registry.example/app:1", "args": ["resolve", "localhost"]}]}}}}
	END
	) || return
	as_user -n store wait --for condition=Complete --timeout 30s "$job" || status=$?
	[ -n "${keep_traces-}" ] || as_user --request-timeout 5s -n store delete --wait=false "$job" >/dev/null || true
	return $status
}

applications_work() { pods_run && services_work && dns_works && kubectl_works && new_pods_start; }

# recorded_calls prints the time and the result of each call that the caller has made by the Service's name.
recorded_calls() { cat /var/log/pods/store_caller-*/caller/*.log | cut -d' ' -f4- | sort; }

# what_works prints a line about each function, and the caller's last calls.
what_works() {
	local check said answer
	for check in pods_run services_work dns_works kubectl_works new_pods_start; do
		said=$($check 2>&1) && answer=yes || answer=no
		printf '%s %-14s %-3s %s\n' "$(date -u +%FT%TZ)" $check $answer "$(tail -n 1 <<<"$said")"
	done
	printf '\nThe last calls by name:\n%s\n' "$(recorded_calls | tail -n 20)"
}

# trouble_shows succeeds once the background trouble has begun.
trouble_shows() {
	local pods
	pods=$(as_user -n staging get pods --no-headers) || return
	echo "$pods"
	grep -qE '^crashing.*(CrashLoopBackOff|Error)' <<<"$pods" && grep -qE '^unpullable.*(ErrImagePull|ImagePullBackOff)' <<<"$pods" &&
		grep -q '^unschedulable.*Pending' <<<"$pods" && grep -q '^etcd-0 *1/1' <<<"$pods" &&
		grep -q '401 Unauthorized' /var/log/pods/staging_unauthorized-*/*/*.log
}
