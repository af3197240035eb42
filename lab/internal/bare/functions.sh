set -o pipefail
token=$(openssl rand -hex 16)

api() { curl -fsSk -H "Authorization: Bearer $token" "https://127.0.0.1:6443$1" "${@:2}"; }
kubectl() { command kubectl --server https://127.0.0.1:6443 --insecure-skip-tls-verify --token "$token" "$@"; }

# await COMMAND... repeats a command until it succeeds, for five minutes at most.
await() {
	local end=$((SECONDS + 300))
	until "$@" >/dev/null 2>&1; do
		((SECONDS < end)) || { tail -n 3 ./*.log >&2 && echo "gave up on: $*" >&2 && return 1; }
		sleep 1
	done
}

# start_apiserver FLAG... starts an API server on the store at 127.0.0.1:2379.
start_apiserver() {
	echo "$token,admin,admin,system:masters" >tokens
	openssl genrsa -out sa.key 2048
	kube-apiserver $APISERVER_FLAGS --cert-dir certs --token-auth-file tokens --authorization-mode RBAC "$@" >kube-apiserver.log 2>&1 &
	await api /readyz
}
