package campaign

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"coldplane/lab/internal/help"
	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/verdict"
)

func TestParseHelp(t *testing.T) {
	const text = `Generic flags:
      --event-ttl duration   Amount of time to retain events. (default 1h0m0s)
  -v, --v Level              number for the log level
      --profiling            Enable profiling
                             via web interface (default true)
  --snapshot-count '10000'
    Number of committed transactions to trigger a snapshot to disk.
`
	var got [][3]string
	for _, f := range help.Parse(text) {
		got = append(got, [3]string{f.Name, f.Type, f.Default})
	}
	want := [][3]string{{"event-ttl", "duration", "1h0m0s"}, {"v", "Level", ""}, {"profiling", "bool", "true"}, {"snapshot-count", "int", "10000"}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSeedDecidesTheMistakes(t *testing.T) {
	values := func(seed uint64) []value {
		return generator{rand.New(rand.NewPCG(seed, 0))}.values(help.Flag{Name: "event-ttl", Type: "duration"}, "")
	}
	if a, b := values(1), values(1); !reflect.DeepEqual(a, b) || reflect.DeepEqual(a, values(2)) {
		t.Errorf("seed 1 gives %v and %v, seed 2 gives %v", a, b, values(2))
	}
}

func TestClassify(t *testing.T) {
	trial := Trial{Component: "etcd", Flag: "key-file", Kind: File, Path: "/pki/server.key"}
	for _, c := range []struct {
		name, kind, reason, flag, path, message string
		outcome                                 Outcome
		want                                    verdict.Outcome
	}{
		{name: "its flag", flag: "key-file", outcome: Refused, want: verdict.Right},
		{name: "its file", path: "/pki/server.key", outcome: Refused, want: verdict.Right},
		{name: "one of a pair", flag: "cert-file", message: "--cert-file=a and --key-file=b are not a key pair.", outcome: Refused, want: verdict.Right},
		{name: "only quoted", flag: "name", message: `etcd exited because of --name=a. It logged "--key-file=b".`, outcome: Refused, want: verdict.Wrong},
		{name: "a longer flag", message: "etcd exited with --key-file-x", outcome: Refused, want: verdict.NotFound},
		{name: "another reason", kind: "fault", reason: "DiskFull", outcome: Refused, want: verdict.Wrong},
		{name: "it serves", flag: "name", outcome: Served, want: FalseIncident},
		{name: "it serves with a damaged file", path: "/pki/server.key", outcome: Served, want: Latent},
	} {
		f := runner.Finding{ID: "f", Component: "etcd", Kind: c.kind, Reason: c.reason, Message: c.message}
		f.Args = fmt.Appendf(nil, `{"flag": %q, "path": %q}`, c.flag, c.path)
		r := &runner.Report{Findings: []runner.Finding{f}}
		r.Verdict.Incident, r.Verdict.Headline, r.Verdict.Claim = "ongoing", "f", "root-cause"
		if got := classify(trial, c.outcome, r); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}
