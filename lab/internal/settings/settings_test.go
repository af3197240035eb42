package settings

import (
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/lab/internal/help"
	"coldplane/lab/internal/verdict"
)

func wantChanges(t *testing.T, all []change, want ...string) {
	t.Helper()
	var got []string
	script := functions
	for _, c := range all {
		got, script = append(got, string(c.Kind)+" "+c.Setting+"="+c.To), script+c.script+"\n"
	}
	slices.Sort(got)
	if slices.Sort(want); !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
	if out, err := exec.Command("bash", "-nc", script).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

func TestFlags(t *testing.T) {
	flags := help.Parse(`
      --authorization-mode strings   Plug-ins. Comma-delimited list of: AlwaysDeny,RBAC,Node.
      --client-ca-file string        A file.
      --controllers strings          A list. All controllers: job, ttl (default [*])
      --etcd-prefix string           A prefix. (default "/registry")
      --etcd-servers strings         Servers.
      --event-ttl duration           A time. (default 1m40s)
      --leader-elect                 Elect. (default true)
      --profiling                    Profile. (default true)
      --token-auth-file string       A file.
`)
	arguments := []string{"--authorization-mode=Node,RBAC", "--client-ca-file=/pki/ca.crt", "--tls-cert-file=/pki/api.crt", "--tls-key=/pki/api.key", "--etcd-servers=https://127.0.0.1:2379"}
	wantChanges(t, flagChanges("kube-apiserver", flags, arguments, nil),
		"choice --authorization-mode=Node", "choice --authorization-mode=RBAC", "choice --authorization-mode=Node,RBAC,AlwaysDeny",
		"path --client-ca-file=/pki/api.crt", "choice --controllers=*,-job", "choice --controllers=*,-ttl", "name --etcd-prefix=/registry2",
		"address --etcd-servers=https://10.77.0.99:2379", "address --etcd-servers=https://127.0.0.1:2389",
		"number --event-ttl=1s", "number --event-ttl=2h46m40s", "switch --profiling=false")
}

func TestFields(t *testing.T) {
	effective := document{"maxPods": 110.0, "clusterDNS": []any{"10.96.0.10"}, "authorization": document{"mode": "Webhook"}, "conntrack": document{"min": 1.0}}
	all := fieldChanges(change{script: "set_kubelet"}, effective, document{"authorization": document{"kept": true}})
	wantChanges(t, all, "number maxPods=1", "number maxPods=11000", "address clusterDNS=10.77.0.99", "address clusterDNS=127.0.0.1", "choice authorization.mode=AlwaysAllow")
	want := "set_kubelet 'authorization:\n  kept: true\n  mode: AlwaysAllow\n'"
	if !slices.ContainsFunc(all, func(c change) bool { return c.script == want }) {
		t.Errorf("no change has the script %q", want)
	}
}

func TestCorefile(t *testing.T) {
	all := corefileChanges(".:53 {\n    kubernetes cluster.local {\n       pods insecure\n    }\n    loop\n}\n")
	wantChanges(t, all, "address server=.:63", "switch kubernetes=removed", "name kubernetes=cluster.local2",
		"switch pods=removed", "choice pods=disabled", "choice pods=verified", "switch loop=removed")
	if want := "'.:53 {\n    loop\n}\n'"; !strings.HasSuffix(all[1].script, want) {
		t.Errorf("got %q, want %q", all[1].script, want)
	}
}

func TestObjects(t *testing.T) {
	wantChanges(t, objectChanges("ConfigMap coredns kube-system\nFlowSchema high \n"),
		"object kube-system/coredns=deleted", "object kube-system/coredns=emptied", "object high=deleted")
}

func TestDrawsAreDeterministic(t *testing.T) {
	draw := func(seed uint64) (drawn []change) {
		all := append(objectChanges("Node w1\nRole a b\n"), change{Source: "etcd", Kind: path}, change{Source: "etcd", Kind: number})
		slices.SortFunc(all, func(a, b change) int { return strings.Compare(a.String()+string(a.Kind), b.String()+string(b.Kind)) })
		for _, s := range plan(seed, 30, time.Minute, false) {
			for _, st := range s.Steps {
				c := st.pick(all)
				if drawn = append(drawn, c); (st.kind == object || st.kind == path) && c.Kind != st.kind {
					t.Errorf("a step for %s draws %s", st.kind, c)
				}
			}
		}
		return drawn
	}
	if len(draw(7)) != 30 || !reflect.DeepEqual(draw(7), draw(7)) || reflect.DeepEqual(draw(7), draw(8)) {
		t.Error("the draws do not depend on the seed alone")
	}
}

func TestAnswers(t *testing.T) {
	binding := change{Source: "ClusterRoleBinding", Setting: "system:kube-scheduler", Kind: object}
	for _, c := range []struct {
		change
		headline string
		want     bool
	}{
		{change{Setting: "--etcd-prefix"}, "kube-apiserver has --etcd-prefix=/registry2", true},
		{change{Setting: "--etcd-servers"}, "--etcd-servers-overrides is wrong", false},
		{change{Setting: "--cert-file"}, "--peer-cert-file is wrong", false},
		{change{Setting: "--name"}, "The name does not resolve", false},
		{change{Setting: "authentication.x509.clientCAFile"}, "The kubelet's clientCAFile: wrong CA", true},
		{change{Source: "kubelet", Setting: "port"}, "The kubelet does not answer on port 10250", false},
		{change{Source: "kubelet", Setting: "port"}, "The kubelet's configuration sets port to 10260", true},
		{change{Source: "coredns", Setting: "kubernetes"}, "The Corefile has no kubernetes plugin", true},
		{binding, "The cluster role binding system:kube-scheduler is missing", true},
		{binding, "system:kube-scheduler may not list pods", false},
	} {
		if got := verdict.Says(c.headline, c.thing()...); got != c.want {
			t.Errorf("%q names %s: %t", c.headline, c.Setting, got)
		}
	}
}
