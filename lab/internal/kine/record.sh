place=var/lib/rancher/k3s/server/db
mkdir db

# start_kine FLAG... replaces the running kine. It compacts every 10 seconds, where k3s does so every 5 minutes.
start_kine() {
	[ -z "${kine-}" ] || { kill -KILL "$kine" && wait "$kine"; } || true
	kine --listen-address 127.0.0.1:2379 --metrics-bind-address 0 --compact-interval 10s "$@" >>kine.log 2>&1 &
	kine=$!
}

# churn HUNDREDS BYTES writes to each of the ConfigMaps shop/busy-N so many times.
churn() {
	local i
	for ((i = 0; i < $1; i++)); do
		api '/api/v1/namespaces/shop/configmaps/busy-[1-100]' -X PATCH -H 'Content-Type: application/merge-patch+json' \
			-d "{\"data\":{\"value\":\"$(openssl rand -hex $(($2 / 2)))\"}}" >/dev/null
	done
}

caught_up() { [ "$(sqlite3 db/state.db "SELECT (SELECT max(id) FROM kine) - prev_revision FROM kine WHERE name = 'compact_rev_key'")" -lt 1100 ]; }

# keep STATE saves the files where k3s has them, with what kubectl says.
keep() {
	mkdir -p "$1/cp1/$place" "$1/kubectl"
	for type in namespaces configmaps secrets deployments services clusterroles customresourcedefinitions widgets; do
		kubectl get $type -A -o json >"$1/kubectl/$type"
	done
	kill -STOP "$kine"
	cp db/state.db db/state.db-wal "$1/cp1/$place"
	cp kine.log "$1/cp1"
	kill -CONT "$kine"
}

start_kine
start_apiserver --etcd-compaction-interval 0
kubectl create namespace shop
kubectl create -f - <<-'END'
	{"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": "widgets.example.com"},
	 "spec": {"group": "example.com", "scope": "Namespaced", "names": {"plural": "widgets", "kind": "Widget"},
	  "versions": [{"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": {"type": "object"}}}]}}
END
printf '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"busy-%d"}}\n' {1..100} | kubectl -n shop create -f -
kubectl -n shop create deployment web --image registry.example/web:1
churn 15 200
echo '{"apiVersion": "example.com/v1", "kind": "Widget", "metadata": {"name": "web"}}' | kubectl -n shop create -f -
await caught_up

# One secret is current, one is only in old_value and in history, and one is of a deleted object.
for name in current replaced deleted; do
	kubectl -n shop create secret generic $name --from-literal "password=$(openssl rand -hex 12 | tee -a secrets)"
done
kubectl -n shop patch secret replaced -p '{"stringData":{"password":"new"}}'
kubectl -n shop delete secret deleted
keep healthy

# The two limits stand in for a table of many gigabytes on a slow disk. A reader that never ends keeps the -wal file from restarting.
start_kine --compact-timeout 1ms --slow-sql-threshold 20ms
began=$SECONDS
await api /readyz
sqlite3 db/state.db < <(echo 'BEGIN; SELECT count(*) FROM kine;' && sleep infinity) &
reader=$!
churn 110 30000
while ((SECONDS - began < 660)); do churn 1 30000 && sleep 20; done
keep stalled

kill $reader
start_kine --compact-timeout 1m
await api /readyz
await caught_up
keep compacted
rm -r db
