package redacted

import (
	"strings"
	"testing"

	"coldplane/bundle"
	"coldplane/internal/evidence/distro"
)

func TestMaskLongTextWithoutACommand(t *testing.T) {
	const kept = "etcd_server_has_leader 0\nerror: it has expired\n"
	got := (&node{layout: distro.Kubeadm.Default()}).maskTerminal(bundle.Ref{}, strings.Repeat("the pin is otter\n", 50_001)+kept)
	if strings.Contains(got, "otter") || !strings.HasSuffix(got, kept) {
		t.Errorf("the text ends with %q", got[len(got)-100:])
	}
}

func TestMaskTerminal(t *testing.T) {
	const prompt, logged = "ops@cp1:~$ ", "E0531 23:59:00.000000 1 run.go:1] command failed\n"
	for _, c := range []struct{ typed, output, kept string }{
		{"kubectl get secret db -o jsonpath={.data.a} | base64 -d", "otter", "base64"},
		{"sudo cat /etc/kubernetes/tokens.csv", "otter,ops,1\n" + logged, logged},
		{"etcdctl --cacert ca.crt \\\n  get /registry/configmaps/a/b", "otter\nError: context deadline exceeded\n", "deadline exceeded"},
		{"env | sort", "A=otter\n", "A="},
		{"cat /etc/rancher/k3s/config.yaml", "vendor-pin: otter\nnode-ip: 10.0.0.7\n", "node-ip: 10.0.0.7"},
		{"grep = /etc/kubernetes/manifests/etcd.yaml", "    - --pin=otter\n    - --data-dir=/srv/etcd\n", "--data-dir=/srv/etcd"},
		{"kubectl get pod a -o yaml", "kind: Pod\nspec:\n  containers:\n  - image: nginx\n    env:\n    - {name: A, value: otter}\n", "image: nginx"},
		{"vault read a", "{\"pin\":\"otter\"}\n", "<withheld>"},
		{"./pin", "the pin is otter\nerror: it has expired\n", "error: it has expired"},
		{"otter", "-bash: otter: command not found\n", "<withheld>"},
		{"systemctl status etcd", "● etcd.service - etcd\n   └─12 /bin/backup -k otter\n", "etcd.service"},
		{"true", "On Monday, otter wrote:\n", "wrote:"},
		{"tail /var/log/syslog", "any words\n", "any words"},
	} {
		text := prompt + c.typed + "\n" + c.output + prompt + "kubectl get nodes\ncp1 NotReady <none> 9d v1.34.3\n"
		if got := (&node{layout: distro.Kubeadm.Default()}).maskTerminal(bundle.Ref{}, text); strings.Contains(got, "otter") || !strings.Contains(got, c.kept) || !strings.HasSuffix(got, "@cp1:~$ kubectl get nodes\ncp1 NotReady <none> 9d v1.34.3\n") {
			t.Errorf("want %q and no secret in:\n%s", c.kept, got)
		}
	}
}
