package e2e

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"coldplane/report"
)

func (r pasteResult) plan() string {
	switch {
	case r.Recovery != nil:
		return r.Recovery.Plan
	case len(r.Verdict.Do) > 0 && r.Verdict.Do[0].Command == "sudo coldplane collect":
		return "collect"
	}
	return ""
}

func (r pasteResult) advice() (text string) {
	for _, s := range r.Verdict.Do {
		text += s.Text + "\n" + s.Command + "\n"
	}
	return text
}

var afterRecording = time.Date(2027, 1, 2, 15, 15, 0, 0, time.UTC)

func TestEverydayTerminalsGetTheirPlans(t *testing.T) {
	c := pasteCheck{t, afterRecording}
	for _, f := range txtar.Parse(readFile(t, "../../../testdata/everyday.txtar")).Files {
		want, r := strings.Fields(f.Name), c.analyze(string(f.Data))
		if r.Verdict.Claim != report.ClaimRootCause || string(r.HeadlineFinding().Reason) != want[1] || r.plan() != want[2] {
			t.Errorf("%s: plan %q for %s: %s", f.Name, r.plan(), r.HeadlineFinding().Reason, r.Verdict.Summary)
		}
	}
}

const cannotListen = "listen tcp 10.0.0.5:2380: bind: cannot assign requested address\n"

func TestAdviceForOnePastedError(t *testing.T) {
	const (
		refused = "$ kubectl get nodes\nThe connection to the server 10.0.0.5:6443 was refused - did you specify the right host or port?\n"
		expired = "Unable to connect to the server: x509: certificate has expired or is not yet valid: current time 2027-01-02T10:00:00Z is "
		drivers = `kubelet cgroup driver: "systemd" is different from docker cgroup driver: "cgroupfs"` + "\n"
		exited  = "$ crictl ps -a | grep etcd\n8d6f6ec0c1da2   499038711c081   3 minutes ago   Exited   etcd   16   c9a80c0d59849\n"
	)
	c := pasteCheck{t, afterRecording}
	for _, x := range []struct{ text, plan, has, lacks string }{
		{refused, "", "sudo coldplane analyze /", "kubeadm reset"},
		{refused + "$ swapon --show\n$ date\n", "", "check-expiration", "swapon"},
		{expired + "after 2027-01-01T10:00:00Z\n", "renew-certificates", "phase kubeconfig kubelet", "/var/lib/etcd"},
		{expired + "before 2027-03-01T10:00:00Z\n", "", "clock", "certs renew"},
		{"The connection to the server localhost:8080 was refused\n" + drivers, "configure-runtime", "daemon.json", "crictl"},
		{"[ERROR Swap]: running with swap on is not supported\n", "swap-off", "run the kubeadm command again", "restart kubelet"},
		{exited + "$ grep SystemdCgroup /etc/containerd/config.toml\n  SystemdCgroup = false\n", "configure-runtime", "SystemdCgroup = true", "docker"},
		{exited + "$ crictl logs 8d6f\nflag provided but not defined: -data-dri\n", "fix-flag", "s/--data-dri/--data-dir/", "/var/lib/etcd"},
		{"$ crictl logs 77aa\nError: unknown flag: --web-port\n", "", "sudo coldplane analyze /", "sed"},
		{`error retrieving resource lock kube-system/plndr-cp-lock: leases.coordination.k8s.io "plndr-cp-lock" is forbidden` + "\n", "", "super-admin.conf", "kubeadm reset"},
		{"$ journalctl -u etcd\nJan 02 10:00:00 cp1 etcd[7]: open /var/lib/etcd/.touch: no space left on device\n", "", "df -h", "defrag"},
		{"Error from server: etcdserver: request timed out\n", "", "endpoint health", "SystemdCgroup"},
		{"Error from server: etcdserver: leader changed\n", "", "endpoint health", "SystemdCgroup"},
		{"Error from server: etcdserver: mvcc: database space exceeded\n", "collect", "etcdctl defrag", "kubeadm reset"},
		{"E0102 09:20:01.412301 1 run.go:74] \"command failed\" err=\"enable-admission-plugins plugin \\\"PodSecurityPolicy\\\" is unknown\"\n", "fix-flag", "kube-apiserver.yaml", "kube-scheduler"},
		{`E0102 09:20:01.412301 1873 kubelet.go:2902] "Container runtime network not ready" networkReady="reason:NetworkPluginNotReady"` + "\n", "", "/etc/cni/net.d", "commands below"},
		{cannotListen, "move-address", "ip address add 10.0.0.5/", "/var/lib/etcd"},
		{"$ journalctl -u k3s\n" + cannotListen, "", "old address", "kubeadm init"},
		{"$ kubeadm certs check-expiration\napiserver <invalid>\n$ kubeadm certs renew apiserver\n$ kubectl get nodes\n" + expired + "after 2027-01-01T10:00:00Z\n", "renew-certificates", "Restart", "kubeadm reset"},
	} {
		r := c.analyze(x.text)
		c.holds(fmt.Sprintf("want %+v, got plan %q and\n%s", x, r.plan(), r.advice()), r.plan() == x.plan && strings.Contains(r.advice(), x.has) && !strings.Contains(r.advice(), x.lacks), r)
	}
}

func TestOnePastedKlogErrorHeadsTheReport(t *testing.T) {
	c := pasteCheck{t, afterRecording}
	for line, want := range map[string]string{
		`kubelet.go:1] "The widget broke" err="it is bent"`: `kubelet logged "The widget broke: it is bent"`,
		`widget.go:1] "The widget broke" err="it is bent"`:  "it is bent",
	} {
		r := c.analyze("E0102 09:20:01.412301    1873 " + line + "\n")
		c.holds("want a headline with "+want, r.HeadlineFinding() != nil && strings.Contains(r.HeadlineFinding().Message, want), r)
	}
}

func TestAnExcerptWithErrorsIsNotOK(t *testing.T) {
	const serves = "I0102 09:20:00.000000       1 controller.go:615] quota admission added evaluator for: deployments.apps\n"
	const fails = `E0102 09:20:05.000000       1 status.go:71] "Unhandled Error" err="every write is rejected by the widget"` + "\n"
	_, out, _ := command(t, "analyze", pasteCheck{T: t}.folder(serves+fails))
	if first, _, _ := strings.Cut(out, "Control plane:"); strings.HasPrefix(first, "OK") || !strings.Contains(first, "widget") {
		t.Error(out)
	}
}

func TestScriptWithABlankRefusesToStart(t *testing.T) {
	_, script, _ := command(t, "analyze", pasteCheck{T: t}.folder(cannotListen), "-o", "script")
	head, _, found := strings.Cut(script, "# --- The plan ---") // no step may run on this machine
	if !found {
		t.Fatal("no plan in", script)
	}
	if out, err := exec.Command("bash", "-c", head).CombinedOutput(); err == nil || !strings.Contains(string(out), "Fill in NEW_ADDRESS") {
		t.Errorf("%v: %s", err, out)
	}
	if out, err := exec.Command("bash", "-c", strings.Replace(head, "NEW_ADDRESS=''", "NEW_ADDRESS=10.0.0.6", 1)).CombinedOutput(); err != nil {
		t.Errorf("filled in: %v: %s", err, out)
	}
}

func TestLaterPasteOutranksACollectedContainer(t *testing.T) {
	const text = rootPrompt + "date\nSat Jan  2 15:00:00 UTC 2027\n" + rootPrompt + "crictl ps -a | grep scheduler\n8d6f6ec0c1da2   499038711c081   3 minutes ago   Exited   kube-scheduler   6   c9a80c0d59849\n"
	c := pasteCheck{t, afterRecording}
	r := c.beside([]string{corpusDir + "/untouched-one/cp1.tar.zst"}, text)
	c.holds("the scheduler is down", r.Verdict.Incident == report.IncidentOngoing && strings.Contains(r.Verdict.Summary, "scheduler"), r)
}

func TestFirstScreenIsForAnOutage(t *testing.T) {
	if code, out, _ := command(t); code != exitOK || strings.Count(out, "\n") > 24 || !strings.HasPrefix(out, "In an outage") {
		t.Errorf("exit code %d:\n%s", code, out)
	}
}
