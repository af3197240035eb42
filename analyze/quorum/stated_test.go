package quorum

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"coldplane/analyze"
	"coldplane/bundle/bundletest"
)

func TestStatedMembers(t *testing.T) {
	second := 0
	line := func(msg, fields string) string {
		second++
		return fmt.Sprintf(`{"level":"info","ts":"2026-05-31T23:00:%02dZ","caller":"a/b.go:1","msg":%q%s}`+"\n", second, msg, fields)
	}
	start := func() string {
		return line("starting an etcd server", `,"name":"cp1","initial-advertise-peer-urls":["https://10.0.0.11:2380"]`) +
			line("restarting local member", `,"cluster-id":"f1","local-member-id":"a1"`)
	}
	config := func(s string) string { return line("a1 switched to configuration "+s, "") }
	serving := func() string { return line("ready to serve client requests", "") }
	env := func(list string) string {
		return "ETCD_NAME=cp1\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://10.0.0.11:2380\nETCD_INITIAL_CLUSTER=" + list + "\n"
	}
	const two = "cp1=https://10.0.0.11:2380,cp2=https://10.0.0.12:2380"
	const three = two + ",cp3=https://[fd00::13]:2380"
	for _, c := range []struct {
		name  string
		files map[string]string
		want  []string // nil: the members stay unknown
	}{
		{"raft configuration in decimal", map[string]string{"etcd.log": start() + config("voters=(161 162) learners=(163)") +
			line("added remote peer", `,"remote-peer-id":"a2","remote-peer-urls":["https://10.0.0.12:2380"]`) + serving(), "etc/etcd.env": env(two)},
			[]string{"a3 [] learner", "cp1 (a1) [https://10.0.0.11:2380]", "cp2 (a2) [https://10.0.0.12:2380]"}},
		{"later changes", map[string]string{"etcd.log": start() + config("voters=(a1 a2)") + serving() + line("removed member", `,"removed-remote-peer-id":"a2"`) +
			line("added member", `,"added-peer-id":"a4","added-peer-peer-urls":["https://10.0.0.14:2380"]`)},
			[]string{"10.0.0.14 (a4) [https://10.0.0.14:2380]", "cp1 (a1) [https://10.0.0.11:2380]"}},
		{"crash while replaying old changes", map[string]string{"etcd.log": start() + config("voters=(a1 a2)") + serving() + start() + config("voters=(a1)")},
			[]string{"a2 []", "cp1 (a1) [https://10.0.0.11:2380]"}},
		{"excerpt without a whole list", map[string]string{"etcd.log": start() + line("added member", `,"added-peer-id":"a4"`) + serving()}, nil},
		{"initial cluster", map[string]string{"etc/etcd.env": env(three), "etcd.log": serving()},
			[]string{"cp1 [https://10.0.0.11:2380]", "cp2 [https://10.0.0.12:2380]", "cp3 [https://[fd00::13]:2380]"}},
		{"initial cluster of a second node", map[string]string{"etc/etcd.env": env(two), "etcd.log": serving()}, nil},
		{"initial cluster without a peer of the log", map[string]string{"etc/etcd.env": env(three),
			"etcd.log": line("prober detected unhealthy status", `,"remote-peer-id":"a9","error":"dial tcp 10.0.0.19:2380: i/o timeout"`)}, nil},
		{"k3s", map[string]string{"journal.txt": `May 31 23:00:00 cp3 k3s[9]: time="2026-05-31T23:00:00Z" level=info msg="Adding member cp3-c=https://10.0.0.13:2380 ` +
			`to etcd cluster [cp2-b=https://10.0.0.12:2380 cp1-a=https://10.0.0.11:2380]"` + "\n"},
			[]string{"cp1-a [https://10.0.0.11:2380]", "cp2-b [https://10.0.0.12:2380]"}},
		{"a saved list comes first", map[string]string{"etc/etcd.env": env(three), "etcdctl/member-list.txt": "a, started, cp9, https://10.0.0.19:2380, https://10.0.0.19:2379, false\n"},
			[]string{"cp9 (a) [https://10.0.0.19:2380]"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var got []string
			if v, err := Joined.Get(analyze.New(t.Context(), bundletest.Open(t, c.files), analyze.Options{}).Ctx(nil)); err == nil {
				for _, m := range v.Clusters[0].Members {
					s := fmt.Sprint(m.Label(), " ", m.PeerURLs)
					if m.Learner {
						s += " learner"
					}
					got = append(got, s)
				}
			}
			if d := cmp.Diff(c.want, got); d != "" {
				t.Error(d)
			}
		})
	}
}
