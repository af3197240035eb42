set -f
etcd --data-dir etcd 2>etcd.log &
start_apiserver --allow-privileged --disable-admission-plugins ServiceAccount
cat >kubeconfig <<END
{apiVersion: v1, kind: Config, current-context: a, contexts: [{name: a, context: {cluster: a, user: a}}], users: [{name: a, user: {token: "$token"}}],
 clusters: [{name: a, cluster: {server: "https://127.0.0.1:6443", insecure-skip-tls-verify: true}}]}
END
sed -i '1i ---' kubeconfig
openssl req -x509 -key sa.key -subj /CN=lab.test -out ca.crt
touch empty
echo '{"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AuthenticationConfiguration"}' >authentication
echo '{"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AuthorizationConfiguration", "authorizers": [{"type": "RBAC", "name": "rbac"}]}' >authorization

# stays COMMAND... succeeds if a program still runs after 15 seconds.
stays() {
	timeout -s KILL 15 "$@"
	(($? == 137))
}

accepts() {
	case $1 in
	etcd) stays etcd --data-dir "$(mktemp -dp .)" --listen-client-urls http://127.0.0.1:12379 --advertise-client-urls http://127.0.0.1:12379 --listen-peer-urls http://127.0.0.1:12380 $2 ;;
	kube-apiserver) stays "$1" $APISERVER_FLAGS --cert-dir certs --secure-port 7443 $2 ;;
	kube-*) stays "$1" --kubeconfig kubeconfig --leader-elect-resource-name "lease-$RANDOM" $2 ;;
	scheduler-config)
		printf -- '---\n{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, clientConnection: {kubeconfig: kubeconfig}, %s}' "$2" >config
		stays kube-scheduler --config config
		;;
	pod) api '/api/v1/namespaces/kube-system/pods?dryRun=All' -H 'Content-Type: application/yaml' -d "{metadata: {name: a}, spec: {hostNetwork: true, containers: [{name: a, image: a, $3}], $2}}" ;;
	container) accepts pod 'volumes: [{name: v}]' "$2" ;;
	esac
}

while read -r first kind example; do
	if [[ $first == '#' ]]; then
		echo "# $kind $example"
	elif accepts "$kind" "$example" </dev/null >example.log 2>&1; then
		echo "accepted $kind $example"
	else
		echo "refused $kind $example"
	fi
done <examples
