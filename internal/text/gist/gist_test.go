package gist

import (
	"cmp"
	"strings"
	"testing"
	"unicode/utf8"
)

// lines has what Of returns for each; want is empty if that is the line itself.
var lines = []struct{ name, line, want string }{
	{"CRI and JSON", `2026-05-12T08:40:21.096956Z stderr F {"level":"warn","ts":"x","caller":"a.go:1","msg":"dial failed","peer":"a1","try":3,"urls":["a","b"],"error":"no \"route\"","stacktrace":"a\n\tb"}`,
		`dial failed: no "route" peer=a1 try=3 urls=["a","b"]`},
	{"cut JSON", `{"level":"fatal","msg":"the \"line\" was cu…`, `the "line" was cu…`},
	{"journal and klog", `May 31 23:59:01 cp1 kubelet[915]: E0531 23:59:01.533999     915 run.go:72] "command failed" pod="a/b" err="swap" why="it is on"`, `command failed: swap pod=a/b why="it is on"`},
	{"Docker", `{"log":"I0531 23:59:01.533999       1 a.go:7] ready\n","stream":"stderr"}`, "ready"},
	{"k0s", `May 31 23:59:01 cp1 k0s[7]: time="2026-05-31 23:59:01" level=info msg="{\"level\":\"fatal\",\"msg\":\"cannot start\",\"error\":\"open \\\"/db\\\": permission denied\"}" component=etcd`,
		`cannot start: open "/db": permission denied component=etcd`},
	{"unhandled", `"Unhandled Error" err="k8s.io/client-go/informers/factory.go:160: Failed to watch *v1.Pod: Get \"https://lb:6443/api/v1/pods?limit=500&resourceVersion=0\": EOF" logger="UnhandledError"`,
		`Failed to watch *v1.Pod: Get "https://lb:6443/api/v1/pods": EOF`},
	{"gRPC", `2026/05/31 23:59:01 WARNING: [core] [Channel #1 SubChannel #2]grpc: addrConn.createTransport failed to connect to {Addr: "[::1]:2379", BalancerAttributes: {"<%!p(k={})>": "v" }}. Err: connection error: desc = "transport: Error while dialing: dial tcp [::1]:2379: i/o timeout"`,
		"failed to connect to [::1]:2379: dial tcp [::1]:2379: i/o timeout"},
	{"old gRPC", `grpc: addrConn.createTransport failed to connect to {https://etcd:2379  <nil> 0 <nil>}. Err :connection error: desc = "transport: authentication handshake failed: x509: signed by \"ca\" only". Reconnecting...`,
		`failed to connect to https://etcd:2379: authentication handshake failed: x509: signed by "ca" only`},
	{"status", `"List failed" err="rpc error: code = Unavailable desc = connection error: desc = \"no socket\"" why="a b"`, `List failed: no socket why="a b"`},
	{"talosctl", `10.0.0.1: {"level":"warn","msg":"server error"}`, "10.0.0.1: server error"},
	{"object dump", `"Unable to write event" err="EOF" event="&Event{Name:a, Count:1}"`, "Unable to write event: EOF"},
	{"two lines", `I0531 23:59:01.5 1 a.go:7] one ⏎ I0531 23:59:01.6 1 a.go:8] two`, "one ⏎ two"},
	{"text after the fields", `level=error msg=failed and more`, "failed and more"},
	{"status alone", `rpc error: code = Unimplemented desc = `, ""},
	{"selector", `Get "https://lb/api/v1/nodes?fieldSelector=metadata.name%3Dcp1&limit=500": EOF`, ""},
	{"other JSON", `{"health":"false"}`, ""},
	{"quoted name", `"cp1" not found`, ""},
	{"flag", `--etcd-servers=https://127.0.0.1:2380`, ""},
}

func TestOf(t *testing.T) {
	for _, c := range lines {
		if got, want := Of(c.line), cmp.Or(c.want, c.line); got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", c.name, got, want)
		}
	}
}

func TestElideKeepsWhatFailed(t *testing.T) {
	essential := []string{"cannot sync", "kube-system/etcd-cp1", "10.0.0.1:2379", `"my-lease"`, "/var/lib/etcd/member", "no space left on device", "giving up"}
	got := Of(strings.Join(essential, strings.Repeat(" 말 noise ", 200)))
	rest := got
	for _, want := range essential {
		var ok bool
		if _, rest, ok = strings.Cut(rest, want); !ok || len(got) > Max {
			t.Fatalf("%q is missing or out of order in these %d bytes: %s", want, len(got), got)
		}
	}
}

// Wherever a line is cut off and whatever the limit, the result is bounded and splits no character.
func TestAnyLength(t *testing.T) {
	for _, c := range lines {
		line := c.line + strings.Repeat("말", 30)
		for n := range line {
			if got := Elide(line, n); len(got) > n || !utf8.ValidString(got) {
				t.Fatalf("%s, elided to %d bytes: %q", c.name, n, got)
			}
			if got := Of(line[:n]); !utf8.ValidString(got) {
				t.Fatalf("%s, cut at %d: %q", c.name, n, got)
			}
		}
	}
}
