package rules_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/report"
	"coldplane/rules"
)

// refusalTime is the time in the samples of the server's records.
var refusalTime = time.Date(2026, 5, 31, 23, 59, 0, 0, time.UTC)

// refusals returns the records of a data file that have a report.
func refusals(t *testing.T, file string) []signature.Signature {
	t.Helper()
	text, err := os.ReadFile("../analyze/logs/signature/data/" + file)
	if err != nil {
		t.Fatal(err)
	}
	records, err := signature.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(records, func(s signature.Signature) bool { return len(s.Reports) == 0 })
}

// serverLine is a line of the journal, some time before refusalTime.
func serverLine(before time.Duration, writer, text string) string {
	at := refusalTime.Add(-before)
	text = strings.Replace(text, refusalTime.Format(time.RFC3339), at.Format(time.RFC3339), 1)
	return fmt.Sprintf("%s cp1 %s: %s\n", at.Format("2006-01-02T15:04:05-0700"), writer, text)
}

// serverJournal is a run of k3s.service that ends with a fatal record's sample, or repeats a lasting one's for so long.
func serverJournal(s signature.Signature, lasting time.Duration) string {
	const start = `time="2026-05-31T23:59:00Z" level=info msg="Starting k3s v1.31.4+k3s1 (a562d090)"`
	if s.Effect == signature.Fatal {
		return serverLine(time.Second, "k3s[812]", start) + serverLine(0, "k3s[812]", s.Sample) +
			serverLine(0, "systemd[1]", "k3s.service: Main process exited, code=exited, status=1/FAILURE") +
			serverLine(0, "systemd[1]", "k3s.service: Failed with result 'exit-code'.")
	}
	journal := serverLine(lasting+time.Second, "k3s[812]", start)
	for before := lasting; before >= 0; before -= 10 * time.Second {
		journal += serverLine(before, "k3s[812]", s.Sample)
	}
	return journal
}

func refusalReport(t *testing.T, name, log string) *report.Report {
	t.Helper()
	set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, map[string][]byte{name: []byte(log)})}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	r, err := rules.Evaluate(t.Context(), set, rules.Options{Options: analyze.Options{AsOf: refusalTime.Add(time.Minute)}})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func wantRefusal(t *testing.T, r *report.Report, s signature.Signature) {
	t.Helper()
	want := s.Reports[slices.IndexFunc(s.Reports, func(r signature.Report) bool {
		return r.With == nil || slices.ContainsFunc(r.With, func(word string) bool { return strings.Contains(strings.ToLower(s.Sample), strings.ToLower(word)) })
	})].Says
	says := func(f report.Finding) bool { return strings.Contains(f.Message, want) }
	f := r.HeadlineFinding()
	if f == nil || !says(*f) {
		t.Errorf("the headline lacks %q. Summary: %s", want, r.Verdict.Summary)
		for _, f := range r.Findings {
			t.Logf("%s, %s %s: %s", f.Rule, f.Severity, f.Kind, f.Message)
		}
	}
}

func TestRefusalsOfTheServer(t *testing.T) {
	for _, s := range refusals(t, "server.yaml") {
		t.Run(s.Name, func(t *testing.T) {
			wantRefusal(t, refusalReport(t, "journal.log", serverJournal(s, 5*time.Minute)), s)
		})
	}
}

// A node that starts before its server logs some of these errors in passing.
func TestRefusalsThatPass(t *testing.T) {
	running := serverLine(-time.Second, "k3s[812]", `time="2026-05-31T23:59:00Z" level=info msg="containerd is now running"`)
	for _, s := range refusals(t, "server.yaml") {
		if s.Effect != signature.Lasting {
			continue
		}
		t.Run(s.Name, func(t *testing.T) {
			for _, f := range refusalReport(t, "journal.log", serverJournal(s, 30*time.Second)+running).Findings {
				if f.Severity.AtLeast(report.High) {
					t.Errorf("%s: %s", f.Rule, f.Message)
				}
			}
		})
	}
}

func TestRefusalsOfKubeadm(t *testing.T) {
	for _, s := range refusals(t, "kubeadm-refusals.yaml") {
		t.Run(s.Name, func(t *testing.T) {
			session := "root@cp1:~# kubeadm join --config kubeadm.yaml\n" + s.Sample + "\nTo see the stack trace of this error execute with --v=5 or higher\n"
			wantRefusal(t, refusalReport(t, "terminal.txt", session), s)
		})
	}
}

func TestAServerNamesTheSettingsThatDiffer(t *testing.T) {
	const at = `time="2026-05-31T23:59:00Z" `
	var journal string
	for before, settings := range [][]string{{"ClusterIPRanges.slice[0].IP.slice[13]", "secrets-encryption"}, {"egress-selector-mode"}} {
		ago := time.Duration(before) * time.Minute
		run := serverLine(ago+time.Second, "k3s[812]", at+`level=info msg="Starting k3s v1.31.4+k3s1 (a562d090)"`)
		for _, s := range settings {
			run += serverLine(ago, "k3s[812]", at+`level=warning msg="critical configuration mismatched: `+s+`"`)
		}
		journal = run + serverLine(ago, "k3s[812]", at+`level=fatal msg="starting kubernetes: preparing server: failed to validate server configuration: critical configuration value mismatch between servers"`) +
			serverLine(ago, "systemd[1]", "k3s.service: Main process exited, code=exited, status=1/FAILURE") + journal
	}
	r := refusalReport(t, "journal.log", journal)
	if f := r.HeadlineFinding(); f == nil || !strings.Contains(f.Message, "The log names ClusterIPRanges and secrets-encryption.") {
		t.Errorf("the headline is %+v", f)
	}
}

func TestAPullFromARegistryThatIsNotTrusted(t *testing.T) {
	for cause, want := range map[string]string{
		"tls: failed to verify certificate: x509: certificate signed by unknown authority": "does not trust the CA of the registry",
		"dial tcp 192.0.2.1:443: i/o timeout":                                              "kubeadm cannot pull the images of the control plane.",
	} {
		r := refusalReport(t, "terminal.txt", "root@cp1:~# kubeadm init\nerror execution phase preflight: [preflight] Some fatal errors occurred:\n"+
			"\t[ERROR ImagePull]: failed to pull image images.example/kube-apiserver:v1.33.1: failed to pull image images.example/kube-apiserver:v1.33.1: failed to pull and unpack image "+
			`"images.example/kube-apiserver:v1.33.1": failed to resolve reference "images.example/kube-apiserver:v1.33.1": failed to do request: Head "https://images.example/v2/kube-apiserver/manifests/v1.33.1": `+cause+"\n")
		if f := r.HeadlineFinding(); f == nil || !strings.Contains(f.Message, want) {
			t.Errorf("%s: the headline is %+v", cause, f)
		}
	}
}
