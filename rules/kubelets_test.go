package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/bundle/hostfacts"
	"coldplane/report"
)

// The API server logs nothing about a kubelet that it cannot call, so the kubelet's own node has to show that.
func TestKubeletThatCannotBeCalled(t *testing.T) {
	opening := func(port string) []hostfacts.Chain {
		return []hostfacts.Chain{{Program: "nft", Family: "inet", Table: "inet filter", Name: "input", Hook: "input", Policy: hostfacts.VerdictDrop, Rules: []hostfacts.Rule{
			{Verdict: hostfacts.VerdictAccept, Matches: []hostfacts.Match{{Field: hostfacts.FieldState, Values: []string{"established"}}}},
			{Verdict: hostfacts.VerdictAccept, Matches: []hostfacts.Match{{Field: hostfacts.FieldDestinationPort, Values: []string{"2379-2380", "6443", port}}}},
		}}}
	}
	for name, c := range map[string]struct {
		setting, listensOn string
		port               int
		firewall           []hostfacts.Chain
		want               string // in the headline; "" if nothing is wrong
	}{
		"another port that is open":      {"port: 10260", "0.0.0.0", 10260, opening("10260"), ""},
		"another port behind a firewall": {"port: 10260", "0.0.0.0", 10260, opening("10250"), "port 10260, which the kubelet's configuration sets"},
		"its own address":                {"address: 10.0.0.12", "10.0.0.12", 10250, nil, ""},
		"the loopback address":           {"address: 127.0.0.1", "127.0.0.1", 10250, nil, "sets address to 127.0.0.1"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, "ha")
			s.base(s.now.Add(-time.Second))
			s.readyNodes()
			n := s.nodes["cp2"]
			for i, o := range s.objects {
				if strings.Contains(o, "{name: cp2, uid") {
					s.objects[i] = strings.Replace(o, "status:\n", fmt.Sprintf("status:\n  daemonEndpoints: {kubeletEndpoint: {Port: %d}}\n", c.port), 1)
				}
			}
			s.edit(n, "var/lib/kubelet/config.yaml", "kind: KubeletConfiguration\n", "kind: KubeletConfiguration\n"+c.setting+"\n")
			s.lay()
			s.laid = true
			for _, node := range s.nodes {
				s.json(node, hostfacts.InterfacesPath, []hostfacts.Interface{{Name: "eth0", Up: true, Addresses: []string{node.ip + "/24"}}})
			}
			s.json(n, hostfacts.SocketsPath, []hostfacts.Socket{{Proto: "tcp", Address: c.listensOn, Port: c.port, PID: 900, Comm: "kubelet"},
				{Proto: "tcp", Address: n.ip, Port: 6443}, {Proto: "tcp", Address: n.ip, Port: 2379}, {Proto: "tcp", Address: n.ip, Port: 2380}})
			if c.firewall != nil {
				s.json(n, hostfacts.RulesetPath, c.firewall)
			}
			r := s.report("")
			if c.want == "" && slices.ContainsFunc(r.Findings, func(f report.Finding) bool { return f.Rule == "DEP101" }) {
				t.Errorf("a kubelet that can be called is reported:\n%s", story(r))
			} else if f := r.HeadlineFinding(); c.want != "" && (f == nil || f.Node != "cp2" || !strings.Contains(f.Message, c.want)) {
				t.Errorf("the headline lacks %q:\n%s", c.want, story(r))
			}
		})
	}
}
