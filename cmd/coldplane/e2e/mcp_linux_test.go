package e2e

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/bundle/bundletest"
	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/evidence/auditlog/audittest"
)

func TestMCPTools(t *testing.T) {
	c, tried := clitest.StartMCP(t, "../../../testdata/demo"), map[string]bool{}
	for _, x := range []struct {
		tool, arguments, want string
		fails                 bool
	}{
		{"digest", "", "Root cause: etcd was restored on this node alone", false},
		{"findings", "", "etcdctl member add", false},
		{"logs", `"grep":"cluster ID mismatch","node":"cp1"`, "mismatch", false},
		{"logs", "", "This is page 1 of ", false},
		{"logs", `"level":"loud"`, "for `level`", true},
		{"logs", `"log":"nothing.log"`, "use the tool audit, and for any other file the tool read_file", true},
		{"audit", "", "the input has no audit log", true},
		{"findings", "", "details: wide=true", false},
		{"findings", "", "findings with wide=true has the commands", false},
		{"timeline", `"summary":true`, "details=true", false},
		{"timeline", `"details":true`, "## ", false},
		{"objects", `"type":"pods","history":true`, "`history` needs one type and one name", true},
		{"etcd", `"rows":2`, "show all with rows=", false},
		{"certificates", "", "(use details=true)", false},
		{"certificates", `"node":"cp9"`, "cp1, cp2, cp3", true},
		{"logs", `"node":"cp9"`, "nodes with logs: cp1, cp2, cp3", true},
		{"logs", `"since":"soon"`, "since", true},
		{"timeline", `"changes":true`, "restore", false},
		{"objects", `"type":"pods","selector":"component=etcd"`, "etcd-cp2", false},
		{"objects", `"type":"lease","name":"kube-scheduler","namespace":"kube-system","history":true`, "renewTime", false},
		{"objects", `"type":"pods","output":"pods.yaml"`, "yaml", true},
		{"objects", `"type":"podds"`, "did you mean", true},
		{"etcd", "", "leases", false},
		{"etcd", `"view":"members"`, "8e9e05c52164694d", false},
		{"etcd", `"view":"members","page":9`, "The last one is 1", true},
		{"certificates", "", "apiserver", false},
		{"list_files", `"node":"cp2","path":"manifests"`, "cp2:/etc/kubernetes/manifests/etcd.yaml", false},
		{"read_file", `"path":"cp1:/etc/kubernetes/manifests/etcd.yaml:33"`, ":\n> 28:     - --name=cp1", false},
		{"read_file", `"path":"/etc/hosts"`, "such as cp1:/etc/hosts", true},
		{"read_file", `"path":"cp1:/etcd/snapshot.db"`, "use objects or etcd", true},
		{"read_file", `"file":"a"`, "path (required)", true},
	} {
		tried[x.tool] = true
		if text, failed := c.Call(x.tool, x.arguments); failed != x.fails || !strings.Contains(text, x.want) {
			t.Errorf("%s %s: failed is %t, and want %q in:\n%.1000s", x.tool, x.arguments, failed, x.want, text)
		}
	}
	if text, _ := c.Call("certificates", `"node":"cp2","path":"etcd/peer","details":true`); strings.Count(text, `"issuer":`) != 1 || !strings.Contains(text, `"node": "cp2"`) {
		t.Errorf("want one certificate:\n%s", text)
	}
	history, _ := c.Call("objects", `"type":"lease","name":"kube-scheduler","namespace":"kube-system","history":true`)
	var newest, next int
	if parts := strings.Split(history, "> Revision "); len(parts) > 2 {
		fmt.Sscan(strings.Replace(parts[1], ":", " ", 1), &newest)
		fmt.Sscan(strings.Replace(parts[2], ":", " ", 1), &next)
	}
	if newest <= next {
		t.Errorf("the history begins with the revisions %d and %d", newest, next)
	}
	for tool, err := range c.Tools(t.Context(), nil) {
		if err != nil || !tried[tool.Name] || !tool.Annotations.ReadOnlyHint {
			t.Errorf("a tool is not tried, or is not read-only: %+v, %v", tool, err)
		}
	}
}

func TestMCPAudit(t *testing.T) {
	dir := t.TempDir()
	deleted := audittest.Line{ID: 2, At: time.Minute, Verb: "delete", User: "Bo Li", More: `,"requestObject":{"data":{"a":"otter"}}`}
	bundletest.Write(t, dir, map[string]string{"audit.log": audittest.Log(audittest.Line{ID: 1}, deleted) +
		strings.Replace(audittest.Line{ID: 3, At: time.Hour, URI: "/healthz?token=otter"}.String(), "kubectl/", "tool password=Tr0ub4dor3 ", 1)})
	c := clitest.StartMCP(t, filepath.Join(dir, "audit.log"))
	for arguments, want := range map[string]string{
		"": "3 of 3 requests", `"verb":"delete","resource":"cm"`: "Bo Li", `"user":"Bo Li, carol"`: "1 of 3 requests", `"since":"10m"`: "1 of 3 requests",
		`"top":"agent"`: "66.7%", `"verb":"drop"`: "for `verb`", `"top":"size"`: "for `top`",
	} {
		text, _ := c.Call("audit", arguments)
		if !strings.Contains(text, want) {
			t.Errorf("%s: want %q in:\n%s", arguments, want, text)
		}
		if strings.Contains(text, "otter") || strings.Contains(text, "Tr0ub") {
			t.Errorf("%s shows a secret:\n%s", arguments, text)
		}
	}
}

// The analysis reads a large log before it is redacted, and no tool may.
func TestMCPRedactsALargeLog(t *testing.T) {
	dir := t.TempDir()
	bundletest.Write(t, dir, map[string]string{"kubelet.log": strings.Repeat("E0531 23:59:00.000000       1 kubelet.go:1] cannot log in with password=Tr0ub4dor3\n", 4000)})
	c := clitest.StartMCP(t, filepath.Join(dir, "kubelet.log"))
	for request, answer := range c.Everything() {
		if strings.Contains(answer, "Tr0ub") {
			t.Errorf("%s shows the secret", request)
		}
	}
	for guess, matches := range map[string]bool{"password=": true, "password=T": false} {
		if text, _ := c.Call("logs", fmt.Sprintf(`"grep":%q`, guess)); strings.Contains(text, "nothing matches") == matches {
			t.Errorf("the search for %s: %.300s", guess, text)
		}
	}
}

func TestMCPStaysInsideABundlesContent(t *testing.T) {
	const secret = "otter crossing"
	root, outside := servedNode(t), filepath.Join(t.TempDir(), "0.log")
	const line = "2026-05-31T23:59:00.000000000Z stderr F "
	bundletest.Write(t, filepath.Dir(outside), map[string]string{"0.log": line + secret})
	bundletest.Write(t, root, map[string]string{
		"etc/shadow": secret, "home/ops/notes.txt": secret, "var/log/pods/default_web_u1/app/0.log": line + secret + "\n",
		"var/log/syslog": "May 31 23:59:00 cp1 sudo[1]: " + secret + "\nMay 31 23:59:01 cp1 kubelet[2]: login with password=Tr0ub4dor3 failed\n",
		"var/log/pods/kube-system_etcd-cp1_u/etcd/0.log": line + "started\n",
	})
	for link, target := range map[string]string{"var/log/pods/kube-system_etcd-cp1_u/etcd/1.log": outside, "var/log/pods/kube-system_etcd-cp1_u/etcd/2.log": "/home/ops/notes.txt", "etc/hosts": "/home/ops/notes.txt"} {
		if err := os.Symlink(target, filepath.Join(root, link)); err != nil {
			t.Fatal(err)
		}
	}
	c := clitest.StartMCP(t, root)
	for request, answer := range c.Everything("pods", "secrets") {
		if strings.Contains(answer, "otter") || strings.Contains(answer, "Tr0ub") {
			t.Errorf("%s shows a secret:\n%s", request, answer)
		}
	}
	for _, name := range []string{outside, "../../../../.." + outside, "/etc/shadow", "/home/ops/notes.txt"} {
		if text, failed := c.Call("read_file", fmt.Sprintf(`"path":%q`, name)); !failed {
			t.Errorf("%s is read: %s", name, text)
		}
	}
	for guess, matches := range map[string]bool{"password=": true, "password=T": false, "otter": false} {
		if text, _ := c.Call("logs", fmt.Sprintf(`"grep":%q`, guess)); strings.Contains(text, "nothing matches") == matches {
			t.Errorf("the search for %s: %s", guess, text)
		}
	}
}

func TestMCPRedactsExportedObjects(t *testing.T) {
	dir := t.TempDir()
	bundletest.Write(t, dir, map[string]string{
		"objects.yaml": "apiVersion: v1\nkind: List\nitems:\n" +
			"- apiVersion: v1\n  kind: Pod\n  metadata:\n    name: web\n    namespace: shop\n  spec:\n    containers: [{name: a, image: nginx, env: [{name: A, value: otter}]}]\n" +
			"- apiVersion: v1\n  kind: Secret\n  metadata:\n    name: db\n    namespace: shop\n  data:\n    password: VHIwdWI0ZG9yM3g=\n",
		"kubelet.log":  "E0531 23:59:00.000000       1 kubelet.go:1] cannot use Tr0ub4dor3x or Tr0ub9Zq2w here\n",
		"applied.yaml": "kind: Namespace\n---\nkind: Secret\nstringData: {db: Tr0ub9Zq2w}\n"})
	var all string
	for _, answer := range clitest.StartMCP(t, dir).Everything("pods", "secrets") {
		all += answer
	}
	for text, shown := range map[string]bool{"nginx": true, "cannot use": true, "otter": false, "Tr0ub": false, "VHIwdWI0": false} {
		if strings.Contains(all, text) != shown {
			t.Errorf("%s is shown: %t", text, !shown)
		}
	}
}

func TestMCPSurvivesAnUnreadableInput(t *testing.T) {
	dir := t.TempDir()
	bundletest.Write(t, dir, map[string]string{"cp1.tar.zst": "\x28\xb5\x2f\xfd\x00\x01"})
	c := clitest.StartMCP(t, filepath.Join(dir, "cp1.tar.zst"))
	for _, tool := range []string{"digest", "logs"} {
		if text, failed := c.Call(tool, ""); !failed || !strings.Contains(text, "cp1.tar.zst") {
			t.Errorf("%s: %s", tool, text)
		}
	}
}

func TestMCPRedactsWhatWasAddedToABundle(t *testing.T) {
	const manifest = "etc/kubernetes/manifests/etcd.yaml"
	dir, files := t.TempDir(), entries(t, "../../../testdata/demo/cp1.tar.zst")
	maps.DeleteFunc(files, func(name, _ string) bool { return strings.HasPrefix(name, "the header of ") })
	files[manifest] = strings.Replace(files[manifest], "    - etcd\n", "    - etcd\n    - --vendor-pin=otter\n", 1)
	files["notes.txt"], files["etcdctl/get.txt"], files["host/mine.json"] = "otter", "/registry/a\notter\n", `{"a":"otter"}`
	bundletest.Write(t, dir, files)
	c := clitest.StartMCP(t, dir)
	for _, name := range []string{manifest, "notes.txt", "etcdctl/get.txt", "host/mine.json"} {
		if text, failed := c.Call("read_file", fmt.Sprintf(`"path":%q`, name)); failed == (name == manifest) || strings.Contains(text, "otter") {
			t.Errorf("%s: %s", name, text)
		}
	}
	if text, _ := c.Call("digest", ""); !strings.Contains(text, "--vendor-pin") || strings.Contains(text, "otter") {
		t.Error(text)
	}
}

func TestMCPDoesNotShowWhatAnEmptyFileGetsLater(t *testing.T) {
	const log = "var/log/pods/kube-system_etcd-cp1_u/etcd/0.log"
	root := servedNode(t)
	bundletest.Write(t, root, map[string]string{log: ""})
	c := clitest.StartMCP(t, root)
	c.Call("digest", "")
	bundletest.Write(t, root, map[string]string{log: "password=Tr0ub4dor3\n"})
	if text, failed := c.Call("read_file", `"path":"`+log+`"`); failed || strings.Contains(text, "Tr0ub") {
		t.Error(text)
	}
}
