package e2e

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze/analyzetest"
	"coldplane/cmd/coldplane/internal/timeline"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

func TestSameCulpritInEachWrapper(t *testing.T) {
	const fatal = `E0531 23:59:00.000000       1 run.go:72] "command failed" err="--event-ttl excludes widgets"`
	const manifest = "etc/kubernetes/manifests/kube-apiserver.yaml"
	for file, text := range map[string]string{
		"crictl/logs/kube-apiserver.log":                                      fatal,
		"var/log/pods/kube-system_kube-apiserver-cp1_u1/kube-apiserver/0.log": "2026-05-31T23:59:00.000000000Z stderr F " + fatal,
		"kube-apiserver-json.log":                                             fmt.Sprintf(`{"log":%q,"stream":"stderr","time":"2026-05-31T23:59:00Z"}`, fatal+"\n"),
		"journal.log":                                                         "2026-05-31T23:59:00+00:00 cp1 kube-apiserver[1]: " + fatal,
		"cut.log":                                                             "cp1 kube-apiserver[1]: " + fatal,
		"terminal.txt":                                                        "root@cp1:~# kubectl logs kube-apiserver-cp1\n" + strings.Replace(fatal, " err=", "\n  err=", 1),
		"mail.txt":                                                            "> root@cp1:~# kubectl logs kube-apiserver-cp1\n> " + fatal,
	} {
		files, err := analyzetest.Base("single")
		if err != nil {
			t.Fatal(err)
		}
		files[manifest] = []byte(strings.Replace(string(files[manifest]), "    - kube-apiserver\n", "    - kube-apiserver\n    - --event-ttl=2h\n", 1))
		files[file] = []byte(text + "\n")
		r := reportOf(t, analyzetest.Write(t, files), "--as-of", "2026-06-01T00:00:00Z")
		if f := r.HeadlineFinding(); r.Verdict.Claim != report.ClaimRootCause || f.Args.Flag != "event-ttl" || f.Evidence[0].Path != manifest {
			t.Errorf("%s: %s", file, r.Verdict.Summary)
		}
	}
}

func TestLoggedCauseHasTheEditOfItsEffect(t *testing.T) {
	r := reportOf(t, analyzetest.Write(t, map[string][]byte{
		"etc/rancher/rke2/config.yaml":               []byte("etcd-arg:\n- quota-backend-bytes=4GB\n"),
		"var/lib/rancher/rke2/server/db/etcd/config": []byte("name: cp1-a\nquota-backend-bytes: 4GB\n"),
		"var/log/pods/kube-system_etcd-cp1_u1/etcd/4.log": []byte(`2026-05-31T23:59:00.0Z stderr F {"level":"warn","ts":"2026-05-31T23:59:00.000Z","caller":"etcdmain/etcd.go:75",` +
			`"msg":"failed to verify flags","error":"json: cannot unmarshal string into Go struct field configYAML.quota-backend-bytes of type int64"}` + "\n"),
	}))
	if steps := fmt.Sprint(r.Verdict.Do); !strings.Contains(steps, "4294967296") || !strings.Contains(steps, "/etc/rancher/rke2/config.yaml") {
		t.Errorf("%s: the steps lack the value or the file: %s", r.Verdict.Summary, steps)
	}
}

// checkStoryAgrees fails unless an ongoing incident has the cause and the start of the verdict.
func checkStoryAgrees(t *testing.T, name string, r *report.Report) {
	t.Helper()
	s, err := timeline.Filter{}.Story(r)
	if err != nil || len(s.Incidents) == 0 || r.Verdict.Incident != report.IncidentOngoing || r.Verdict.Claim == report.ClaimWillFail {
		return // an input without times has no story
	}
	told, want := s.Incidents[len(s.Incidents)-1], ""
	if r.Verdict.Claim == report.ClaimRootCause {
		want = *r.Verdict.Headline
	}
	if in, _ := report.Fact[report.Incident](r, report.FactIncident); told.To != nil || !told.From.Equal(in.From) || cmp.Or(told.Cause, &report.Cause{}).Finding != want {
		t.Errorf("%s: analyze says %q since %s, and the story %+v", name, r.Verdict.Summary, in.From, told)
	}
}

func TestSlowStoriesAgreeWithVerdicts(t *testing.T) {
	for _, dir := range strings.Fields("cases real lab field foreign misread faults threads faults2 threads2 faults3 threads3 k3s") {
		t.Run(dir, func(t *testing.T) {
			t.Parallel()
			archives, _ := filepath.Glob(filepath.Join(testenv.Shared(t, dir), "*.tar.zst"))
			folders, _ := filepath.Glob(filepath.Join(testenv.Shared(t, dir), "*", "expected.json"))
			for _, input := range append(archives, folders...) {
				checkStoryAgrees(t, input, reportOf(t, strings.TrimSuffix(input, "expected.json")))
			}
		})
	}
}

func TestPastedFailures(t *testing.T) {
	const at = "2026-05-31T23:50:00+0000 cp1 "
	exit := func(unit, line string) string {
		return at + "systemd[1]: Started " + unit + ".service.\n" + at + unit + "[9]: " + line + "\n" + at + "systemd[1]: " + unit + ".service: Main process exited, code=exited, status=1/FAILURE\n"
	}
	k3sUp := at + `k3s[9]: time="2026-05-31T23:50:00Z" level=info msg="Starting k3s v1.31.4+k3s1 (a562d090)"` + "\n" + at + `k3s[9]: time="2026-05-31T23:50:00Z" level=info msg="k3s is up and running"` + "\n"
	analyze := func(log string) *report.Report {
		return reportOf(t, analyzetest.Write(t, map[string][]byte{"terminal.txt": []byte(log), "etc/default/kubelet": []byte("KUBELET_EXTRA_ARGS=--network-plugin=cni\n")}))
	}
	r := analyze(exit("kubelet", `E0531 23:50:00.000000       9 run.go:72] "command failed" err="failed to parse kubelet flag: unknown flag: --network-plugin"`))
	if !strings.Contains(fmt.Sprint(r.Verdict.Do), "/etc/default/kubelet") {
		t.Errorf("the kubelet's flag is not traced to its file: %s", r.Verdict.Summary)
	}
	r = analyze(exit("k3s", `time="2026-05-31T23:50:00Z" level=fatal msg="starting kubernetes: preparing server: creating storage endpoint: building kine: Error 1045 (28000): Access denied for user 'k3s'"`))
	if r.Verdict.Claim != report.ClaimRootCause {
		t.Errorf("a refused login is no cause: %s", r.Verdict.Summary)
	}
	r = analyze(k3sUp + "root@cp1:~# kubectl get nodes\nThe connection to the server 127.0.0.1:6443 was refused - did you specify the right host or port?\n")
	if r.Verdict.Control == report.Alive {
		t.Errorf("the control plane is up although kubectl fails: %s", r.Verdict.Summary)
	}
}
