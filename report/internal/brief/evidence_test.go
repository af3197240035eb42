package brief

import (
	"testing"

	"coldplane/report"
)

func TestQuote(t *testing.T) {
	for excerpt, want := range map[string]string{
		`2026-05-12T08:40:21.096956Z stderr F {"level":"warn","ts":"x","caller":"a.go:1","msg":"dial failed","peer":"a1","error":"no \"route\""}`: `dial failed: no "route" peer=a1`,
		`{"level":"fatal","msg":"the line was cu…`:                                                               "the line was cu…",
		`May 31 23:59:01 cp1 kubelet[915]: E0531 23:59:01.533999     915 run.go:72] "command failed" err="swap"`: `"command failed" err="swap"`,
		`{"log":"I0531 23:59:01.533999       1 a.go:7] ready\n","stream":"stderr"}`:                              "ready",
		`{"health":"false"}`:                    `{"health":"false"}`,
		`--etcd-servers=https://127.0.0.1:2380`: `--etcd-servers=https://127.0.0.1:2380`,
	} {
		if got := Quote(excerpt); got != want {
			t.Errorf("%s\ngot  %s\nwant %s", excerpt, got, want)
		}
	}
}

func TestPlace(t *testing.T) {
	for want, e := range map[string]report.Evidence{
		"/etc/kubernetes/manifests/etcd.yaml:9": {Node: "cp1", Path: "nodes/cp1/etc/kubernetes/manifests/etcd.yaml", Line: 9},
		"cp2:etcd/0.log:116":                    {Node: "cp2", Path: "var/log/pods/kube-system_etcd-cp2_0002/etcd/0.log", Line: 116, Offset: 29555},
		"snapshot.db members/a1":                {Path: "snapshot.db", Key: "members/a1", Revision: 7},
	} {
		if got := Place(e, "cp1"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
