# What the users of a cluster expect of it, besides the functions of the bench. A check
# leaves what it has created, as a user's attempt would, until tidy_attempts.
export keep_traces=yes
function_limit=45
if [ "${HOSTNAME%%.*}" = w1 ]; then
	export KUBECONFIG=$shared/admin.conf
	functions="node_reports kubelet_answers runtime_answers nodes_ready pods_run services_work dns_works kubectl_works new_pods_start new_namespace_serves csr_signed"
elif [ -e $shared/cluster-uid ]; then
	functions+=" api_ready same_cluster token_accepted secrets_readable"
fi

# reloading NAME COMMAND... changes a manifest, and waits until the old container has ended.
reloading() {
	local old
	old=$(container_id "$1")
	"${@:2}" && within 60 replaced "$1" "$old"
}
replaced() { [ -z "$2" ] || [ "$(container_id "$1")" != "$2" ]; }

# here is kubectl at this node's own API server.
here() { kubectl --server "https://$address:6443" --request-timeout 8s "$@"; }
cluster_uid() { here get namespace kube-system -o 'jsonpath={.metadata.uid}'; }

# note_cluster makes this the cluster that the checks expect, with one Secret.
note_cluster() {
	cluster_uid >$shared/cluster-uid
	data_kept || kubectl create configmap marker
	: >$shared/secrets
	write_secret
}

# write_secret writes a Secret through this node, and expects it from then on.
write_secret() {
	local name=written-$RANDOM$RANDOM
	here --request-timeout 3s create secret generic $name --from-literal "name=$name" && echo $name >>$shared/secrets
}

same_cluster() { [ "$(cluster_uid)" = "$(<$shared/cluster-uid)" ] && here get configmap marker; }

secrets_readable() {
	local names
	names=$(<$shared/secrets)
	[ "$(here get secret $names -o 'go-template={{define "s"}}{{.data.name | base64decode}}{{"\n"}}{{end}}{{range .items}}{{template "s" .}}{{else}}{{template "s" .}}{{end}}')" = "$names" ] &&
		here get secrets --all-namespaces
}

# token_accepted succeeds if every API server accepts a service account's token from this one.
token_accepted() {
	local token server
	token=$(here create token default) || return
	for server in $(here get endpointslice kubernetes -o 'jsonpath={.endpoints[*].addresses[0]}'); do
		curl -fsSk -m 5 -H "Authorization: Bearer $token" "https://$server:6443/api" || return
	done
}

# nodes_ready succeeds if this node is registered, and all are Ready and have a range for pods.
nodes_ready() {
	local all
	all=$(kubectl get nodes -o 'jsonpath={range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status} {.spec.podCIDR}{"\n"}{end}') &&
		grep "^$HOSTNAME " <<<"$all" && ! grep -v ' True .*/' <<<"$all"
}

# new_namespace_serves succeeds if a Deployment in a new namespace answers by the name of its Service.
new_namespace_serves() {
	local name=team-$RANDOM$RANDOM
	kubectl create --validate=false -f - <<-END || return
		{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "$name", "labels": {"attempt": "yes"}}}
		{"apiVersion": "v1", "kind": "Service", "metadata": {"namespace": "$name", "name": "hello"},
		 "spec": {"selector": {"app": "hello"}, "ports": [{"port": 80, "targetPort": 8080}]}}
		{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"namespace": "$name", "name": "hello"},
		 "spec": {"selector": {"matchLabels": {"app": "hello"}}, "template": {"metadata": {"labels": {"app": "hello"}},
		  "spec": {"containers": [{"name": "hello", "image": "registry.example/app:1", "args": ["serve", ":8080"]}]}}}}
	END
	sleep 2
	within 30 from_caller get "http://hello.$name.svc.cluster.local./"
}

# csr_signed succeeds if an approved request for a client certificate gets one.
csr_signed() {
	local name=user-$RANDOM$RANDOM request
	request=$(openssl req -config /dev/null -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /dev/null -subj /CN=$name | base64 -w0)
	kubectl create --validate=false -f - <<-END || return
		{"apiVersion": "certificates.k8s.io/v1", "kind": "CertificateSigningRequest", "metadata": {"name": "$name", "labels": {"attempt": "yes"}},
		 "spec": {"request": "$request", "signerName": "kubernetes.io/kube-apiserver-client", "usages": ["client auth"]}}
	END
	kubectl certificate approve $name && as_user wait --for 'jsonpath={.status.certificate}' --timeout 20s csr/$name
}

tidy_attempts() { kubectl --request-timeout 10s -n store delete --wait=false -l attempt jobs,namespaces,csr; }

# hand_out_kubeconfig gives the user this node's admin.conf. An outdated copy would be a fault that no bundle holds.
hand_out_kubeconfig() { [ ! -s /etc/kubernetes/admin.conf ] || cp /etc/kubernetes/admin.conf $shared/admin.conf; }
