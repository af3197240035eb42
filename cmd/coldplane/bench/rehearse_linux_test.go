package bench

import (
	"testing"

	"coldplane/cmd/coldplane/internal/clitest"
)

// drillByHand restores $1, and counts its objects but the events. Like the drill, it works in memory and without a watch cache.
const drillByHand = `set -eo pipefail
PATH=$3:$4:$PATH HOME=$2
ip link set lo up && mount -t tmpfs tmpfs "$2" && cd "$2"
etcdutl snapshot restore "$1" --data-dir data
etcd --data-dir data &
openssl genrsa -out sa.key 2048
echo token,admin,admin,system:masters >tokens
kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certs --token-auth-file tokens --advertise-address 192.0.2.1 --watch-cache=false \
  --service-cluster-ip-range 10.96.0.0/16 --service-account-issuer https://lab.test --service-account-key-file sa.key --service-account-signing-key-file sa.key &
until curl -fsk --noproxy '*' -H 'Authorization: Bearer token' https://127.0.0.1:6443/readyz; do kill -0 $!; sleep 0.1; done
k() { kubectl --server https://127.0.0.1:6443 --insecure-skip-tls-verify --token token "$@"; }
k get namespaces,secrets,configmaps,pods,leases -A --chunk-size=0 --no-headers | wc -l
k create namespace drill`

// BenchmarkDrill runs a restore drill beside the same steps by hand.
func BenchmarkDrill(t *testing.B) {
	dirs, db := clitest.RealPrograms(t), peerFile(t, "valid")
	timeInTurn(t, "drill of the valid database", []*peer{
		{name: "by hand", args: []string{"unshare", "--user", "--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child", "bash", "-c", drillByHand, "bash", db, t.TempDir(), dirs[0], dirs[1]}},
		{name: "coldplane rehearse", args: clitest.Rehearse(t, db).Args},
	})
}
