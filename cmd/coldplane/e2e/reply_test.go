package e2e

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/analyzetest"
	"coldplane/internal/tools/testenv"
)

// An answer is what a command must and must not print, however its lines are wrapped.
type answer struct{ has, lacks []string }

func (a answer) check(t *testing.T, args ...string) {
	t.Helper()
	_, out, errs := command(t, args...)
	text := strings.Join(strings.Fields(out+errs), " ")
	for _, s := range a.has {
		if !strings.Contains(text, s) {
			t.Errorf("%q lacks %q:\n%.2000s", args, s, text)
		}
	}
	for _, s := range a.lacks {
		if i := strings.Index(text, s); i >= 0 {
			t.Errorf("%q has %q: %.400s", args, s, text[max(0, i-200):])
		}
	}
}

// attachment writes pairs of a name and a text into a directory.
func attachment(t *testing.T, pairs ...string) string {
	t.Helper()
	files := map[string][]byte{}
	for i := 0; i < len(pairs); i += 2 {
		files[pairs[i]] = []byte(pairs[i+1])
	}
	return analyzetest.Write(t, files)
}

// everyHalfMinute repeats lines from 10:00 on, with the time as RFC 3339 for $T and as klog has it for $K.
func everyHalfMinute(lines string, from, to int) string {
	var b strings.Builder
	for i := from; i < to; i++ {
		at := time.Date(2026, 3, 2, 10, 0, 30*i, 0, time.UTC)
		b.WriteString(strings.NewReplacer("$T", at.Format(time.RFC3339), "$K", at.Format("0102 15:04:05.000000")).Replace(lines))
	}
	return b.String()
}

func TestReplyCountsEveryLine(t *testing.T) {
	const undecrypted = `E$K 1 cacher.go:478] failed to list *core.Secret: unable to transform key "/registry/secrets/a/b": no matching prefix found` + "\n"
	for n, want := range map[int]string{7: "logged 7 times", 700: "logged 700 times"} {
		answer{has: []string{want}}.check(t, "analyze", attachment(t, "kube-apiserver.log", everyHalfMinute(undecrypted, 0, n)))
	}
	const hook = `W$K 1 dispatcher.go:225] Failed calling webhook, failing closed a.example.com: failed calling webhook "a.example.com": context deadline exceeded` + "\n"
	two := everyHalfMinute(hook, 0, 200) + everyHalfMinute(strings.ReplaceAll(hook, "a.example", "b.example"), 200, 300) + everyHalfMinute(hook, 300, 500)
	answer{has: []string{"logged at least 256 times"}}.check(t, "analyze", attachment(t, "kube-apiserver.log", two), "-o", "wide")
}

func TestReplyHasTheWholeCrashLoop(t *testing.T) {
	const (
		start = `$T n1 k3s[7]: time="$T" level=info msg="Starting k3s v1.33.5+k3s1 (abcdef)"` + "\n"
		fatal = `$T n1 k3s[7]: time="$T" level=fatal msg="the widget is bent"` + "\n"
		exit  = "$T n1 systemd[1]: k3s.service: Main process exited, code=exited, status=1/FAILURE\n"
		plain = "I$K 1 server.go:150] Version: v1.34.1\nI$K 1 a.go:1] x\nI$K 1 a.go:1] x\nError: the widget is bent\n"
	)
	for name, files := range map[string][]string{
		"rotated":     {"var/log/syslog.1", everyHalfMinute(start+fatal+exit, 0, 50), "var/log/syslog", everyHalfMinute(start+fatal+exit, 50, 99)},
		"only fatal":  {"k3s.log", everyHalfMinute(fatal, 0, 99)},
		"plain error": {"kube-apiserver.log", everyHalfMinute(plain, 0, 99)},
	} {
		t.Run(name, func(t *testing.T) {
			answer{has: []string{"98 restarts", "03-02 10:00:"}}.check(t, "analyze", attachment(t, files...))
		})
	}
	silent := everyHalfMinute(strings.ReplaceAll(exit, "k3s", "kubelet"), 0, 99)
	answer{has: []string{"Since: 2026-03-02 10:00:00"}}.check(t, "analyze", attachment(t, "kubelet.log", silent))
}

func TestReplyLeavesOutTheEndOfAQuietLog(t *testing.T) {
	const stale = `$T stderr F I$K 1 garbagecollector.go:787] "failed to discover some groups" groups="map[metrics.k8s.io/v1beta1:stale GroupVersion discovery]"` + "\n"
	for end, want := range map[int]answer{5: {has: []string{"ADM201"}}, 1000: {has: []string{"Control plane"}, lacks: []string{"ADM201"}}} {
		want.check(t, "analyze", attachment(t,
			"var/log/pods/kube-system_kube-controller-manager-cp1_1/kube-controller-manager/0.log", everyHalfMinute(stale, 0, 5),
			"var/log/pods/kube-system_kube-apiserver-cp1_2/kube-apiserver/0.log", everyHalfMinute("$T stderr F I$K 1 a.go:1] quota added\n", 0, end)))
	}
}

func TestReplyToRanchersCollector(t *testing.T) {
	const forbidden = `Error from server (Forbidden): pods is forbidden: User "system:node:n1" cannot list resource "pods" in API group "" at the cluster scope` + "\n"
	const journal = `2026-03-02T10:00:00Z n1 rke2[9]: time="2026-03-02T10:00:00Z" level=info msg="rke2 is up and running"` + "\n"
	collected := func(files ...string) string {
		return attachment(t, append(files, "systeminfo/hostname", "n1\n", "journald/rke2-server", journal)...)
	}
	printed := func(month string) string {
		return "Certificate:\n    Not Before: Jan  6 08:00:00 2025 GMT\n    Not After : " + month + "  6 08:00:00 2026 GMT\n    Subject: CN=kube-apiserver\n"
	}
	answer{lacks: []string{"[PKI206", "kubeadm-", "check-expiration", "etc/kubernetes"}}.check(t, "analyze", collected("rke2/kubectl/pods", forbidden), "-o", "wide")
	answer{has: []string{"[PKI206"}}.check(t, "analyze", collected("rke2/kubectl/pods", forbidden, "terminal.txt", strings.ReplaceAll(forbidden, "pods", "secrets")))
	for _, file := range []string{"rke2/certs/server/serving-kube-apiserver.crt", "k3s/certs/agent/client-kube-proxy.crt", "kubeadm/pki/server/peer.crt"} {
		answer{[]string{"2026-12-06"}, []string{"BAD", "unused", "PKI"}}.check(t, "certs", collected(file, printed("Dec")))
		answer{has: []string{"PKI102 n1"}}.check(t, "certs", collected(file, printed("Mar")))
		answer{has: []string{"PKI101 n1"}}.check(t, "certs", collected(file, printed("Feb")))
	}
	answer{has: []string{"BAD"}}.check(t, "certs", attachment(t, "etc/kubernetes/pki/apiserver.crt", printed("Dec")))
}

func TestReplyListsNoBootstrapKubeconfig(t *testing.T) {
	answer{[]string{"kubelet.crt (CA)"}, []string{"bootstrap-kubelet.conf"}}.check(t, "certs", "../../../testdata/corpus/untouched-one")
}

func TestReplyToAPastedEncryptionConfig(t *testing.T) {
	const key = "MDEyMzQ1Njc4OWFiY2RlZg=="
	const good = "kind: EncryptionConfiguration\nresources:\n- providers:\n  - aescbc:\n      keys:\n      - name: k\n        secret: " + key + "\n"
	for text, want := range map[string]string{
		strings.Replace(good, "      keys", "\tkeys", 1):      "line 5: a tab",
		strings.Replace(good, "keys", "\u00a0keys", 1):        "line 5: a no-break space",
		strings.Replace(good, "secret: ", "secret:\u00a0", 1): "line 7: a no-break space",
		strings.Replace(good, "secret: ", "  secret:", 1):     `aescbc key "k"`,
		strings.Replace(good, "secret: ", "secret: @", 1):     "invalid YAML",
		"```yaml\n" + good + "```\n":                          "line 1: a Markdown code fence",
	} {
		file := filepath.Join(attachment(t, "enc.yaml", text), "enc.yaml")
		answer{[]string{want}, []string{key[:8]}}.check(t, "undelete", "../../../testdata/demo", "-n", "shop", "--encryption-config", file)
	}
}

func TestReplyFromSavedEtcdctl(t *testing.T) {
	dir := attachment(t,
		"etcdctl/members.txt", "8e9e05c52164694d, started, n1, https://192.0.2.1:2380, https://192.0.2.1:2379, false\n",
		"etcdctl/status.txt", "https://192.0.2.1:2379, 8e9e05c52164694d, 3.5.9, 20 MB, true, false, 4, 900, 900, \n",
		"etcdctl/health.txt", "https://192.0.2.2:2379 is unhealthy: failed to commit proposal: context deadline exceeded\n")
	answer{has: []string{"saved etcdctl output", "8e9e05c52164694d n1 voter"}}.check(t, "etcd", "members", dir)
	answer{has: []string{"8e9e05c52164694d 3.5.9 leader", "192.0.2.2:2379: unhealthy"}}.check(t, "etcd", "status", dir)
	answer{has: []string{"no etcd database found"}}.check(t, "etcd", "top", dir)
}

func TestSlowReplyToOtherToolsBundles(t *testing.T) {
	dir := testenv.Shared(t, "foreign") + "/"
	wrong := []string{"etcd reads its configuration", "etcd reads its settings", "-sha256-", "coldplane collect", "one member at a time"}
	answer{[]string{"Update OpenShift", "etcd/logs/current.log:82"}, wrong}.check(t, "analyze", dir+"must-gather-metal.tar.zst")
	answer{[]string{"add a must-gather"}, wrong}.check(t, "analyze", dir+"insights.tar.zst")
	answer{[]string{"oc adm must-gather"}, wrong}.check(t, "analyze", dir+"insights.tar.zst", "-o", "wide")
	answer{has: []string{"in 2 days (CN=kubevirt.io", "belongs to an add-on"}}.check(t, "analyze", dir+"harvester.tar.zst")
}

func TestReplySaysWhyStrictFails(t *testing.T) {
	answer{has: []string{"--strict: ", "for lack of data from: ", "probe"}}.check(t, "analyze", "../../../testdata/corpus/untouched-one", "--strict")
}
