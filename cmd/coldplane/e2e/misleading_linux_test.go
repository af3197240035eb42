package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/report"
)

// answers checks a command's exit code, and that its output holds a text.
func (c changed) answers(code int, text string, args ...string) {
	c.Helper()
	if got, out, errs := coldplane(c.T, args...); got != code || !strings.Contains(out+errs, text) {
		c.Errorf("%v: exit %d, want %d and %q:\n%.2000s%s", args, got, code, text, out, errs)
	}
}

func TestDiffComparesLikeWithLike(t *testing.T) {
	c := change(t)
	at := func(name string) string { return filepath.Join(c.root, name) }
	c.answers(0, `"gone": []`, "diff", incident, c.root, "--rules", "RST,QRM112", "--fail-on", "none", "-o", "json")
	c.answers(exitUsage, "nothing", "diff", "-q", c.root, c.root+","+at("nothing"))

	c.answers(0, "", "analyze", incident, "--fail-on", "none", "-o", "json", "--out", at("all.json"))
	c.answers(0, "", "analyze", incident, "--fail-on", "none", "-o", "json", "--out", at("pki.json"), "--rules", "PKI")
	c.answers(0, `"new": []`, "diff", at("pki.json"), at("all.json"), "--rules", "PKI", "-o", "json")

	c.write("monday.db", c.read(cp2DB))
	c.write("tuesday.db", c.read(cp2DB))
	c.answers(0, "Nothing differs", "diff", at("monday.db"), at("tuesday.db"), "--fail-on", "info")
}

func TestEveryCommandTellsOfDamage(t *testing.T) {
	c := change(t)
	b, err := os.ReadFile(c.bundle())
	c.must(err)
	c.write("../altered.tar", strings.Replace(string(b), "--data-dir", "--date-dir", 1))
	c.answers(exitIncomplete, "is altered", "inspect", filepath.Join(c.root, "../altered.tar"), "--cat", cp2Etcd)

	c.write("etcdctl/alarm-list.json", "{}")
	c.answers(0, "", "certs", c.root, "--strict", "--fail-on", "none")

	db := c.read(cp2DB)
	c.write(cp2DB, db[:len(strings.TrimRight(db, "\x00"))/2])
	c.answers(0, "is damaged", "etcd", "history", c.root)
	c.answers(0, `"state": "undetermined"`, "analyze", c.root, "--rules", "CAP105", "-o", "json")

	c.store("object\napiVersion: v1\nkind: Pod\nmetadata: {name: a, namespace: kube-system, labels: {k8s-app: kube-dns}}\nspec: {nodeName: a}\nstatus: {phase: Running}\nend\n" +
		"put /registry/pods/kube-system/b value=junk")
	c.says("HAV401", report.Unknown, c.root)
	c.store("put /registry/a/b\nput /registry/a/c rev=9") // all pages are sound, and revisions are lost
	c.says("HAV401", report.Unknown, c.root)
}

func TestConfigIsOnePlainDocument(t *testing.T) {
	c := change(t)
	for text, why := range map[string]string{"domains: {a: &x [cp1], b: *x}": "aliases", "rules: [PKI]\n---\nrules: [CAP]": "more than one"} {
		c.write("../c.yaml", text)
		c.answers(exitUsage, why, "analyze", c.root, "--config", filepath.Join(c.root, "../c.yaml"))
	}
}

func TestOddArguments(t *testing.T) {
	c := change(t)
	c.write("coldplane/MANIFEST.json", "kind: Pod")
	c.replace(cp2Etcd, "- etcd\n", "- etcd\n    - -pOneWord\n    - --client-secret\n    - /OneWord\n    - --config-file=/coldplane/MANIFEST.json\n")
	c.write("etc/default/kubelet", "A=--v=2 --password /OneWord\n")
	c.replace(cp2Etcd, "image: ", "image: a:OtherWord@")
	c.holds(c.bundle(), map[string]bool{"OneWord": false, "OtherWord": false})
}

func TestOverwrittenValuesAreNotBelieved(t *testing.T) {
	c := change(t)
	c.replace(cp2Etcd, "- etcd\n", "- etcd\n    - --some-flag=abc\n")
	if _, out, _ := coldplane(t, "diff", c.root, c.bundle(), "-o", "json"); strings.Contains(out, `/--some-flag"`) || !strings.Contains(out, "may not be shown") {
		t.Errorf("%.3000s", out)
	}
	c.must(os.RemoveAll(filepath.Join(c.root, "kubeadm-config.yaml")))
	for arg, code := range map[string]int{"{name: v, value: '1'}": 0, "{name: other, value: '7'}": exitUsage} {
		c.store("object\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: kubeadm-config, namespace: kube-system}\ndata:\n  ClusterConfiguration: |\n" +
			"    apiVersion: kubeadm.k8s.io/v1beta4\n    kind: ClusterConfiguration\n    apiServer: {extraArgs: [" + arg + "]}\nend")
		c.answers(0, "extraArgs", "kubeadm-config", c.root)
		c.answers(code, `value: "1"`, "kubeadm-config", c.bundle())
	}
}
