package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/analyzetest"
	"coldplane/cmd/coldplane/internal/cli"
	"coldplane/cmd/coldplane/internal/timeline"
	"coldplane/report"
)

const (
	runtimeAndAPI   = "../../../testdata/recovered/runtime-and-api.tar.zst"
	kubeletAndFiles = "../../../testdata/recovered/kubelet-and-files.tar.zst"
	oneOfThree      = "../../../testdata/recovered/one-of-three.tar.zst"
	restoredAlone   = "../../../testdata/demo"
)

func storyOf(t *testing.T, args ...string) []report.Outage {
	t.Helper()
	code, out, errs := command(t, append([]string{"timeline", "--summary", "-o", "json"}, args...)...)
	var s timeline.Story
	if err := json.Unmarshal([]byte(out), &s); code != exitOK || err != nil {
		t.Fatalf("%q: exit %d, %v: %s", args, code, err, errs)
	}
	return s.Incidents
}

func TestPastIncidents(t *testing.T) {
	at := func(clock string) time.Time {
		when, err := time.Parse(time.DateTime, "2026-12-30 "+clock)
		if err != nil {
			t.Fatal(err)
		}
		return when
	}
	for input, faults := range map[string][]struct{ what, from, to, cause, repair string }{
		runtimeAndAPI: {
			{"the sandbox image is wrong", "23:18:35", "23:21:01", "pause:3.9 could not be pulled", ""},
			{"the runtime's binary is wrong", "23:25:36", "23:28:01", "could not start etcd on \\S+ fork/exec /opt/bin/crun", "config.toml written"},
			{"etcd is frozen", "23:32:37", "23:34:15", "process of etcd .* was frozen", ""},
			{"the authorization webhook is stopped", "23:40:26", "23:44:07", "authorization webhook http://127.0.0.1:9099/", "kube-apiserver.yaml written"},
		},
		kubeletAndFiles: {
			{"the kubelet is stopped", "23:18:05", "23:19:16", "service of kubelet .* was stopped", "kubelet was started"},
			{"a CA file has another owner", "23:33:35", "23:35:27", "until this change: /etc/kubernetes/pki/front-proxy-ca.crt got another owner", "written"},
			{"the load balancer has no backend", "23:41:02", "23:42:09", ":7443, which may be a load balancer", "kubelet.conf"},
		},
		oneOfThree: {
			{"a mount is wrong", "23:26:57", "23:28:13", "kube-controller-manager.yaml on cp2 was changed", "kube-controller-manager.yaml written"},
			{"a CA file is removed", "23:33:46", "23:35:13", "was missing.*front-proxy-ca.crt", "front-proxy-ca.crt written"},
		},
	} {
		all := storyOf(t, input)
		for _, f := range faults {
			i := slices.IndexFunc(all, func(o report.Outage) bool { return o.Overlaps(at(f.from), at(f.to)) })
			if i < 0 || all[i].To == nil {
				t.Errorf("%s: not told as over", f.what)
				continue
			}
			o, cause, repair := all[i], "", ""
			if o.Cause != nil {
				cause = o.Cause.Text
			}
			if m := o.Repair(); m != nil {
				repair = m.Text
			}
			if off := max(o.From.Sub(at(f.from)).Abs(), o.To.Sub(at(f.to)).Abs()); off > 20*time.Second {
				t.Errorf("%s: told from %s to %s", f.what, o.From, o.To)
			}
			if !regexp.MustCompile(f.cause).MatchString(cause) || (f.cause == "") != (cause == "") || !strings.Contains(repair, f.repair) || (f.repair == "") != (repair == "") {
				t.Errorf("%s: the cause is %q, and the repair %q", f.what, cause, repair)
			}
		}
	}
}

// The kubelet keeps no log of the API servers before the last change of their manifest.
// The runtime dates the exits after the boot, and the kernel's log of that boot shows no shutdown.
func TestPowerCutBeginsWhenTheMachineFellSilent(t *testing.T) {
	all := storyOf(t, corpusDir+"/vm-power-cut/cp1.tar.zst")
	if o := all[len(all)-1]; o.Cause == nil || o.Cause.Text != "cp1 lost power or crashed, and booted again." || o.From.Format(time.TimeOnly) != "22:17:29" {
		t.Errorf("it began at %s, and the cause is %+v", o.From, o.Cause)
	}
}

func TestAStartThatWasNotSeenIsUnknown(t *testing.T) {
	files := storedFiles(t, runtimeAndAPI)
	delete(files, "journal/containerd.log")
	all := storyOf(t, analyzetest.Write(t, files))
	if len(all) != 4 || all[1].Cause == nil || !strings.Contains(all[1].Cause.Text, "/opt/bin/crun") {
		t.Errorf("got %+v", all)
	}
}

func TestSinceAndUntilSelectAnIncident(t *testing.T) {
	for _, args := range [][]string{
		{"--since", "23:33", "--until", "23:34"},
		{"--since", "08:33", "--until", "08:34", "--timezone", "Asia/Seoul"},
		{"--since", "2026-12-30 18:33", "--until", "23:34Z", "--timezone", "-05:00"},
	} {
		if all := storyOf(t, append(args, runtimeAndAPI)...); len(all) != 1 || all[0].Cause == nil || all[0].Cause.Component != "etcd" {
			t.Errorf("%q selects %+v", args, all)
		}
	}
	_, out, _ := command(t, "analyze", runtimeAndAPI, "--until", "23:22")
	if first, _, _ := strings.Cut(out, "\n"); !strings.HasPrefix(first, "OK  The control plane has recovered.") || !strings.Contains(out, "pause:3.9") {
		t.Errorf("the report is\n%s", out)
	}
}

func TestSummary(t *testing.T) {
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{restoredAlone}, exitOK, `(?s)^ONGOING .*snapshot of etcd was saved.*etcd was down: it was stopped.*etcd restored from a snapshot.*different data`},
		{[]string{oneOfThree}, exitOK, `(?s)^RECOVERED .*23:33:48 to 23:35:11 UTC.*failure.*repair.*recovery.*earlier incident`},
		{[]string{oneOfThree, "--timezone", "asia/seoul", "--until", "08:36"}, exitOK, `(?s)2026-12-31 08:33:48 to 08:35:11 KST.*--until is 2026-12-31 08:36:00\+09:00`},
		{[]string{oneOfThree, "-o", "md"}, exitOK, `(?s)^# Post-mortem.*## Impact.*\| kube-apiserver on cp2 \|.*## Cause.*## Timeline.*## Evidence.*## What is not known`},
		{[]string{oneOfThree, "--until", "23:19"}, exitOK, "No incident was found in that period. The input has \\d incidents"},
		{[]string{"../../../testdata/corpus/lived-in-healthy"}, exitOK, "^No incident was found in the input"},
		{[]string{"../../../testdata/corpus/containerd-2-recovered"}, exitOK, `(?s)^RECOVERED .*19:34:27 to 19:35:50 UTC.*kube-controller-manager.yaml on cp1 was changed`},
		{[]string{"../../../testdata/corpus/scheduler-dead-proxy"}, exitOK, `(?s)^ONGOING .*since 2026-12-26 19:35:37 UTC.*HTTPS_PROXY added.*earlier incidents`},
		{[]string{"../../../testdata/corpus/scheduler-dead-proxy", "--until", "19:35"}, exitOK, `(?s)^RECOVERED .*to 19:35:16 UTC`},
		{[]string{"../../../testdata/corpus/harmless-webhook-deleted"}, exitOK, `(?s)webhook gone.lab.test refused.*repair +ValidatingWebhookConfiguration gone deleted`},
		{[]string{"../../../testdata/corpus/apiserver-stopped-while-starting"}, exitOK, `Cause: +A certificate had expired`},
		{[]string{"../../../testdata/corpus/member-corrupt"}, exitOK, `^ONGOING +The API is down on 1 of 3 servers`},
		{[]string{restoredAlone, "--timezone", "Mars"}, exitUsage, `unknown time zone "Mars"`},
		{[]string{restoredAlone, "--node", "cp1"}, exitUsage, "does not take"},
	} {
		if code, out, errs := command(t, append([]string{"timeline", "--summary"}, c.args...)...); code != c.code || !regexp.MustCompile(c.want).MatchString(out+errs) {
			t.Errorf("%q: exit %d:\n%s%s", c.args, code, out, errs)
		}
	}
	if _, out, _ := command(t, "timeline", "--summary", "--anonymize", "-o", "md", kubeletAndFiles); strings.Contains(out, "lab.test") {
		t.Errorf("a name is left:\n%s", out)
	}
}

// Each incident of the corpus has its mark among the changes, and a story that begins and ends as the verdict does and fits a small terminal.
func TestSlowCorpusStories(t *testing.T) {
	dirs, _ := filepath.Glob("../../../testdata/corpus/*/cp1.tar.zst")
	for _, dir := range append(dirs, restoredAlone+"/") {
		_, out, _ := command(t, "analyze", "-o", "json", filepath.Dir(dir))
		r := parseReport(t, []byte(out))
		checkStoryAgrees(t, dir, r)
		s, err := timeline.Filter{}.Story(r)
		changes, errChanges := timeline.Filter{Changes: true}.Apply(r)
		var text strings.Builder
		if err != nil || errChanges != nil || s.Write(&text, "text", 80) != nil {
			t.Fatal(dir, err, errChanges)
		}
		ongoing := r.Verdict.Incident == report.IncidentOngoing && r.Verdict.Claim != report.ClaimWillFail
		if strings.HasPrefix(text.String(), "ONGOING") != ongoing || ongoing && changes.Onset == nil || strings.Count(text.String(), "\n") > 25 {
			t.Errorf("%s: the incident is %s, its mark %v, and the story\n%s", dir, r.Verdict.Incident, changes.Onset, &text)
		}
		if in, _ := report.Fact[report.Incident](r, report.FactIncident); ongoing && !strings.Contains(strings.Join(strings.Fields(text.String()), " "), in.From.Format(time.DateTime)) {
			t.Errorf("%s: analyze says since %s, and the story\n%s", dir, in.From, &text)
		}
		lanes, _ := report.Fact[[]report.Lane](r, report.FactStates)
		for _, l := range lanes {
			at := *s.From
			for _, span := range l.Spans {
				if !span.From.Equal(at) || !span.To.After(at) || span.Text == "" {
					t.Errorf("%s: %s has the span %+v after %s", dir, l.Subject, span, at)
				}
				at = span.To
			}
		}
	}
}

func TestErrorsAndStoredTypesOnANarrowTerminal(t *testing.T) {
	const width = 80
	onTerminal := func(args ...string) string {
		var out, errs strings.Builder
		if code := cli.Run(t.Context(), cli.Console{In: strings.NewReader(""), Out: &out, Err: &errs, Now: time.Now, Getenv: func(string) string { return "" }, Width: width}, args); code != exitOK {
			t.Fatalf("%q: exit %d: %s", args, code, &errs)
		}
		return out.String()
	}
	_, unwrapped, _ := command(t, "logs", restoredAlone, "--errors")
	wrapped := onTerminal("logs", restoredAlone, "--errors")
	if !slices.Equal(strings.Fields(wrapped), strings.Fields(unwrapped)) {
		t.Errorf("a word is broken or lost:\n%s", wrapped)
	}
	for line := range strings.Lines(wrapped) {
		if len(strings.Fields(line)) > 1 && len(strings.TrimRight(line, "\n")) > width {
			t.Errorf("too long: %s", line)
		}
	}
	if top := onTerminal("etcd", "top", "../../../testdata/corpus/nospace"); !strings.Contains(top, "\nnodes ") || strings.Contains(top, "\nminions") {
		t.Errorf("the types are\n%s", top)
	}
}

func TestSummaryOfErrorsWithoutAnOutage(t *testing.T) {
	log := "2026-12-20T09:00:00Z stderr F I1220 09:00:00.000000       1 secure_serving.go:211] Serving securely on [::]:6443\n"
	for minute := range 40 {
		text := "I1220 10:%02[1]d:00.000000       1 handler.go:1] Adding GroupVersion v1 to ResourceManager"
		if minute < 15 {
			text = `W1220 10:%02[1]d:00.000000       1 logging.go:55] [core] grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379", }. ` +
				`Err: connection error: desc = "error reading server preface: remote error: tls: expired certificate"`
		}
		log += fmt.Sprintf("2026-12-20T10:%02[1]d:00Z stderr F "+text+"\n", minute)
	}
	path := filepath.Join(t.TempDir(), "kube-apiserver.log")
	if err := os.WriteFile(path, []byte(log), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, out, errs := command(t, "timeline", "--summary", path); !strings.Contains(out, "errors that have ended") || !strings.Contains(out, "expired certificate") {
		t.Errorf("got %s%s", out, errs)
	}
}

// The controller manager had too few file descriptors and failed its probes. The kubelet has deleted that run's log.
func TestALogThatIsGoneIsNoSilence(t *testing.T) {
	all := storyOf(t, "../../../testdata/recovered/log-gone.tar.zst")
	if last := all[len(all)-1]; last.Summary != "No controller manager was working." || last.Cause != nil {
		t.Errorf("got %q with the cause %+v", last.Summary, last.Cause)
	}
}
