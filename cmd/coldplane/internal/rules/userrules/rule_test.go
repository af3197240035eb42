package userrules

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/report"
	"coldplane/rules"
)

func open(t *testing.T, inputs ...string) *bundle.Set {
	t.Helper()
	set, err := bundle.Open(t.Context(), inputs, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { set.Close() })
	return set
}

// evaluate runs the rule with a body, beside other rules.
func evaluate(t *testing.T, set *bundle.Set, body string, others ...*analyze.Rule) *report.Report {
	t.Helper()
	if body != "" {
		others = append(others, load(t, tree(t, map[string]string{"r.yaml": head + body}))[0].Rule)
	}
	r, err := rules.Evaluate(t.Context(), set, rules.Options{Options: analyze.Options{AsOf: time.Date(2026, 6, 1, 10, 1, 0, 0, time.UTC)}, Rules: others})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// outcomes checks lines of the form "OUTCOME expression".
func outcomes(t *testing.T, set *bundle.Set, forEach, lines string) {
	t.Helper()
	for line := range strings.Lines(strings.TrimSpace(lines)) {
		want, when, _ := strings.Cut(strings.TrimSpace(line), " ")
		if got := evaluate(t, set, "forEach: "+forEach+"\nwhen: |\n  "+when).Results[0]; string(got.Outcome) != want {
			t.Errorf("%s: %s: want %s, got %+v", forEach, when, want, got)
		}
	}
}

func manifest(name string, args ...string) string {
	return fmt.Sprintf("apiVersion: v1\nkind: Pod\nmetadata: {name: %[1]s}\nspec:\n  containers:\n  - name: %[1]s\n    image: example.com/%[1]s:custom\n    command:\n    - %[2]s\n",
		name, strings.Join(args, "\n    - "))
}

const manifests = "nodes/cp1/etc/kubernetes/manifests/"

func TestComponents(t *testing.T) {
	set := open(t, tree(t, map[string]string{
		manifests + "kube-apiserver.yaml": manifest("kube-apiserver", "kube-apiserver", "--v=1", "--profiling", "--oidc-client-secret=swordfish", "--widgets=111",
			"--tls-private-key-file=/etc/kubernetes/pki/apiserver.key"),
		manifests + "kube-scheduler.yaml":          manifest("kube-scheduler", "sh", "-c", "exec kube-scheduler $(cat /flags)"),
		manifests + "kube-controller-manager.yaml": "{",
	}))
	outcomes(t, set, "components", `
		fail item.name == 'kube-apiserver' && item.flags['v'] == '1' && item.flags['profiling'] == 'true' && item.flags['tls-private-key-file'].endsWith('.key')
		fail item.name == 'kube-apiserver' && 'oidc-client-secret' in item.flags
		pass item.name == 'kube-apiserver' && 'token-auth-file' in item.flags
		pass item.name == 'etcd'
		unknown item.name == 'kube-apiserver' && item.flags['oidc-client-secret'] == 'swordfish'
		unknown item.name == 'kube-apiserver' && item.flags[?'widgets'].orValue('') != ''
		unknown item.name == 'kube-apiserver' && item.health != 'up'
		unknown item.name == 'kube-apiserver' && !(item.version in ['1.34.1'])
		unknown item.name == 'kube-scheduler' && !('profiling' in item.flags)
		unknown item.name == 'kube-scheduler' && item.flags.all(f, f != 'profiling')
		unknown item.name == 'kube-controller-manager' && !has(item.flags.profiling)
		unknown item.name == 'kubelet'
		unknown item.name == 'kube-apiserver' && size(members) < 3
		error item.name == 'kube-apiserver' && item.flags['nope'] == ''
		error item.name == 'kube-apiserver' && item.name.olderThan('1.2')`)

	f := evaluate(t, set, "forEach: components\nwhen: item.name == 'kube-apiserver' && 'oidc-client-secret' in item.flags\nmessage: It is ${item.flags['oidc-client-secret']} on ${item.node}").Findings[0]
	if e := f.Evidence[0]; e.Line != 12 || e.Excerpt != "--oidc-client-secret" || f.Args.Flag != "oidc-client-secret" || f.Message != "It is (unknown) on cp1." || f.Kind != report.Risk {
		t.Errorf("%+v", f)
	}
	costly := strings.Repeat("[1,2,3,4,5,6,7,8,9,10].all(x, ", 7) + "true" + strings.Repeat(")", 7)
	if r := evaluate(t, set, "forEach: components\nwhen: item.name == 'kube-apiserver' && "+costly).Results[0]; r.Outcome != report.Unknown || r.Gaps[0].Reason != string(bundle.LimitReached) || !strings.Contains(r.Gaps[0].Detail, "r.yaml") {
		t.Errorf("cost limit: %+v", r)
	}
}

// TestEveryFieldHasAValue reads each field from real bundles, and compares it with itself.
func TestEveryFieldHasAValue(t *testing.T) {
	bundles, _ := filepath.Glob("../../../../../testdata/demo/*.tar.zst")
	set := open(t, bundles...)
	for name, c := range collections() {
		var reads []string
		for field, typ := range fields()[c.typ] {
			reads = append(reads, fmt.Sprintf("type(item.%s) == %s", field, typ.TypeName()))
		}
		outcomes(t, set, name, "fail "+strings.Join(reads, " && "))
	}
	outcomes(t, set, "certificates", "fail item.name == 'apiserver.crt' && 'kubernetes.default' in item.sans && item.notAfter - item.notBefore > duration('24h') && now > timestamp('2026-01-01T00:00:00Z')")
	outcomes(t, set, "components", "pass item.version.olderThan('1.2') || components.exists(c, c.name == item.name && c.version != item.version)")
}

const database = `trailer
member 1 name=cp1 peer=https://192.0.2.1:2380 client=https://192.0.2.1:2379
put /registry/configmaps/shop/sealed size=200 enc=aescbc:key1
object
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop, labels: {app: web}, annotations: {owner: alice}}
spec:
  hostIPC: true
  volumes: [{name: root, hostPath: {path: /}}]
  containers:
  - name: web
    image: web:latest
    securityContext: {privileged: true}
    env: [{name: MODE, value: debug}, {name: DB_PASSWORD, value: swordfish}]
end
object
apiVersion: v1
kind: Secret
metadata: {name: login, namespace: shop}
data: {password: c3dvcmRmaXNo}
end
object
apiVersion: example.com/v1
kind: Widget
metadata: {name: big, namespace: shop}
spec: {size: 42, paused: true}
end
`

func snapshot(t *testing.T, level redact.Level) *bundle.Set {
	t.Helper()
	b, err := storetest.Build(database)
	if err != nil {
		t.Fatal(err)
	}
	f, err := os.Create(filepath.Join(t.TempDir(), "snapshot.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if level == "" {
		_, err = f.Write(b)
	} else {
		_, err = redact.Store(t.Context(), bytes.NewReader(b), int64(len(b)), f, redact.StoreOptions{Level: level})
	}
	if err != nil {
		t.Fatal(err)
	}
	return open(t, f.Name())
}

func TestObjects(t *testing.T) {
	plain, scrubbed, bare := snapshot(t, ""), snapshot(t, redact.LevelValues), snapshot(t, redact.LevelStructure)
	for _, c := range []struct{ resource, when, want string }{ // want is for plain, scrubbed and bare
		{"pods", "item.metadata.name == 'web'", "fail fail fail"},
		{"pods", "item.metadata.labels[?'app'].orValue('') != 'web'", "pass pass unknown"},
		{"pods", "item.spec.containers.exists(c, c.image.endsWith(':latest'))", "fail fail unknown"},
		{"pods", "item.spec.hostIPC && !has(item.spec.hostPID)", "fail fail unknown"},
		{"pods", "'owner' in item.metadata.annotations", "fail fail unknown"},
		{"pods", "item.metadata.annotations.owner != 'alice'", "pass unknown unknown"},
		{"pods", "item.spec.containers.exists(c, c.?securityContext.privileged.orValue(false))", "fail fail unknown"},
		{"pods", "item.spec.volumes.exists(v, has(v.hostPath))", "fail fail unknown"},
		{"pods", "item.spec.volumes.exists(v, has(v.gitRepo))", "pass unknown unknown"},
		{"pods", "item.spec.containers[0].env[0].value != 'debug'", "pass unknown unknown"},
		{"pods", "item.spec.containers[0].env[1].value == 'swordfish'", "unknown unknown unknown"},
		{"pods", "{'name': 'MODE', 'value': 'debug'} != item.spec.containers[0].env[0]", "pass unknown unknown"},
		{"pods", "objects['secrets'].exists(s, s.metadata.namespace == item.metadata.namespace) && size(objects['deployments']) == 0", "fail fail fail"},
		{"secrets", "'password' in item.data", "fail fail unknown"},
		{"secrets", "item.data.password != ''", "unknown unknown unknown"},
		{"configmaps", "has(item.data)", "unknown unknown unknown"},
		{"configmaps", "item.metadata.namespace == 'other' && has(item.data)", "pass pass pass"},
		{"widgets", "item.spec.size != 42", "pass unknown unknown"},
		{"widgets", "item.spec.paused", "fail fail unknown"},
		{"gadgets", "true", "not-applicable not-applicable not-applicable"},
	} {
		for i, set := range []*bundle.Set{plain, scrubbed, bare} {
			t.Run([]string{"plain", "scrubbed", "bare"}[i], func(t *testing.T) {
				outcomes(t, set, "objects\nresource: "+c.resource, strings.Fields(c.want)[i]+" "+c.when)
			})
		}
	}
	outcomes(t, plain, "databases", "fail item.keys == 4 && item.alarms == []\nunknown item.size > item.quota")
	outcomes(t, plain, "members", "fail item.name == 'cp1' && !item.learner\nunknown item.health == 'down'")
	saved := open(t, tree(t, map[string]string{"pods.yaml": "apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\n  namespace: shop\n  uid: a1\n"})+"/pods.yaml")
	outcomes(t, saved, "objects\nresource: pods", "fail item.metadata.name == 'web'\nunknown item.metadata.name == 'db'")
}

func TestKubeletFlags(t *testing.T) {
	files := map[string]string{
		manifests + "etcd.yaml":                       manifest("etcd", "etcd"),
		"nodes/cp1/var/lib/kubelet/kubeadm-flags.env": `KUBELET_KUBEADM_ARGS="--node-ip=192.0.2.1"`,
	}
	outcomes(t, open(t, tree(t, files)), "components", `
		fail item.name == 'kubelet' && 'node-ip' in item.flags
		unknown item.name == 'kubelet' && !('config' in item.flags)`)
	files["nodes/cp1/etc/systemd/system/kubelet.service.d/10-kubeadm.conf"] = "[Service]\nExecStart=/usr/bin/kubelet --v=2 $KUBELET_KUBEADM_ARGS\n"
	files["nodes/cp1/etc/default/kubelet"] = "KUBELET_EXTRA_ARGS=\n"
	outcomes(t, open(t, tree(t, files)), "components", "fail item.name == 'kubelet' && !('config' in item.flags)")

	bundles, _ := filepath.Glob("../../../../../testdata/demo/*.tar.zst")
	outcomes(t, open(t, bundles...), "components", "fail item.name == 'kubelet' && !('v' in item.flags)")
}

func TestSignatureRedacts(t *testing.T) {
	const body = "signature: {texts: [login has failed], by: [etcd], keys: [token, user], pattern: 'password=(?P<p>\\w+)'}\nmessage: got ${p} and ${token} for ${user}"
	for _, padding := range []string{"", strings.Repeat("so long ", 100)} {
		line := `2026-06-01T10:00:00.0Z stderr F {"level":"warn","ts":"2026-06-01T10:00:00.0Z","msg":"login has failed password=CANARY5","token":"CANARY6","note":"` + padding + `","user":"bob"}` + "\n"
		log := strings.ReplaceAll(line, "bob", "eve") + line
		r := evaluate(t, open(t, tree(t, map[string]string{"nodes/cp1/var/log/pods/kube-system_etcd-cp1_1/etcd/0.log": log})), body)
		b, err := json.Marshal(r)
		if f := r.Findings[0]; err != nil || bytes.Contains(b, []byte("CANARY")) || !strings.HasPrefix(f.Message, "got [removed] and [removed] for bob.") ||
			!strings.Contains(f.Evidence[0].Excerpt, "password=xxxxxx1") {
			t.Errorf("%v: %s", err, b)
		}
	}
}

func TestSignature(t *testing.T) {
	const (
		body    = "signature:\n  texts: [the flux … is jammed, capacitor is jammed]\n  by: [kube-apiserver]\n"
		logFile = "nodes/cp1/var/log/pods/kube-system_kube-apiserver-cp1_1/kube-apiserver/0.log"
		jammed  = "2026-06-01T10:00:%02[1]d.000000000Z stderr F %[2]s0601 10:00:%02[1]d.000000       1 flux.go:1] the flux capacitor is jammed\n"
	)
	var log string
	for second := range 50 {
		log += fmt.Sprintf(jammed, second, "E")
	}
	set := open(t, tree(t, map[string]string{logFile: log + fmt.Sprintf(jammed, 50, "F"), manifests + "kube-apiserver.yaml": manifest("kube-apiserver", "kube-apiserver")}))
	r := evaluate(t, set, body, rules.Find("STA302"))
	if f := r.HeadlineFinding(); f == nil || f.Rule != "ACM001" || f.Evidence[0].Line != 51 || len(f.Explains) != 1 || r.Verdict.Do[0].Text != "Mend it." {
		t.Errorf("a rule without a reason must explain the crash: %+v", r.Findings)
	}

	// It does not turn the unknown errors of built-in rules into known ones.
	set = open(t, tree(t, map[string]string{logFile: log}))
	without, with := evaluate(t, set, "", rules.All()...), evaluate(t, set, body, rules.All()...)
	builtIn := func(r *report.Report) (out []string) {
		for _, f := range r.Findings {
			out = append(out, f.Rule+" "+f.Message)
		}
		slices.Sort(out)
		return slices.DeleteFunc(out, func(s string) bool { return strings.HasPrefix(s, "ACM") })
	}
	if diff := cmp.Diff(builtIn(without), builtIn(with)) + cmp.Diff(without.Facts[report.FactTexts], with.Facts[report.FactTexts]); diff != "" || len(with.Findings) != len(without.Findings)+1 {
		t.Errorf("%d and %d findings\n%s", len(without.Findings), len(with.Findings), diff)
	}
	if r := evaluate(t, set, body+"  effect: fatal\n").Results[0]; r.Outcome != report.Pass {
		t.Errorf("a fatal text without an exit: %+v", r)
	}

	set = open(t, tree(t, map[string]string{
		logFile: strings.ReplaceAll(fmt.Sprintf(jammed, 0, "I"), "jammed", "fine"),
		"nodes/cp2/etc/kubernetes/manifests/kube-apiserver.yaml": manifest("kube-apiserver", "kube-apiserver"),
	}))
	if r := evaluate(t, set, body).Results[0]; r.Outcome != report.Unknown {
		t.Errorf("a node without the log: %+v", r)
	}
}
