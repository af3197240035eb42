package main

import (
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"coldplane/bundle/bundletest"
)

// An mcpClient is the SDK's client, connected to the built program in its sandbox.
type mcpClient struct {
	*mcp.ClientSession
	t      testing.TB
	server *exec.Cmd
}

func startMCP(t testing.TB, args ...string) mcpClient {
	t.Helper()
	server := exec.Command(program(t), append([]string{"mcp"}, args...)...)
	session, err := mcp.NewClient(&mcp.Implementation{Name: "test"}, nil).Connect(t.Context(), &mcp.CommandTransport{Command: server}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := session.Close(); err != nil {
			t.Errorf("the server did not end well: %v", err)
		}
	})
	return mcpClient{session, t, server}
}

// call takes the arguments as JSON without its braces.
func (c mcpClient) call(tool, arguments string) (text string, failed bool) {
	c.t.Helper()
	result, err := c.CallTool(c.t.Context(), &mcp.CallToolParams{Name: tool, Arguments: json.RawMessage("{" + arguments + "}")})
	if err != nil {
		c.t.Fatalf("%s %s: %v", tool, arguments, err)
	}
	return result.Content[0].(*mcp.TextContent).Text, result.IsError
}

func (c mcpClient) allPages(tool, arguments string) string {
	var all strings.Builder
	for page := 1; ; page++ {
		text, _ := c.call(tool, strings.TrimSuffix(fmt.Sprintf(`"page":%d,%s`, page, arguments), ","))
		if all.WriteString(text + "\n"); !strings.HasSuffix(text, "or narrow it.") {
			return all.String()
		}
	}
}

// everything yields all that the tools say of an input, by the request.
func (c mcpClient) everything(types ...string) iter.Seq2[string, string] {
	requests := [][2]string{{"digest"}, {"findings", `"wide":true`}, {"logs"}, {"logs", `"errors":true`}, {"timeline"}, {"timeline", `"summary":true`},
		{"etcd"}, {"etcd", `"view":"history"`}, {"etcd", `"view":"members"`}, {"etcd", `"view":"status"`}, {"certificates", `"details":true`}, {"list_files"}}
	for _, typ := range types {
		for _, deleted := range []bool{false, true} {
			requests = append(requests, [2]string{"objects", fmt.Sprintf(`"type":%q,"output":"json","deleted":%t`, typ, deleted)})
		}
	}
	for _, m := range regexp.MustCompile(`(?m)^> (\S*:/\S+)`).FindAllStringSubmatch(c.allPages("list_files", ""), -1) {
		requests = append(requests, [2]string{"read_file", fmt.Sprintf(`"path":%q`, m[1])})
	}
	return func(yield func(string, string) bool) {
		for _, r := range requests {
			if !yield(r[0]+" "+r[1], c.allPages(r[0], r[1])) {
				return
			}
		}
	}
}

func TestMCPTools(t *testing.T) {
	c, tried := startMCP(t, "../../testdata/demo"), map[string]bool{}
	for _, x := range []struct {
		tool, arguments, want string
		fails                 bool
	}{
		{"digest", "", "Root cause: etcd was restored on this node alone", false},
		{"findings", "", "Check the preconditions", false},
		{"logs", `"grep":"cluster ID mismatch","node":"cp1"`, "mismatch", false},
		{"logs", "", "page=2", false},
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
		if text, failed := c.call(x.tool, x.arguments); failed != x.fails || !strings.Contains(text, x.want) {
			t.Errorf("%s %s: failed is %t, and want %q in:\n%.1000s", x.tool, x.arguments, failed, x.want, text)
		}
	}
	for tool, err := range c.Tools(t.Context(), nil) {
		if err != nil || !tried[tool.Name] || !tool.Annotations.ReadOnlyHint {
			t.Errorf("a tool is not tried, or is not read-only: %+v, %v", tool, err)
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
	c := startMCP(t, root)
	for request, answer := range c.everything("pods", "secrets") {
		if strings.Contains(answer, "otter") || strings.Contains(answer, "Tr0ub") {
			t.Errorf("%s shows a secret:\n%s", request, answer)
		}
	}
	for _, name := range []string{outside, "../../../../.." + outside, "/etc/shadow", "/home/ops/notes.txt"} {
		if text, failed := c.call("read_file", fmt.Sprintf(`"path":%q`, name)); !failed {
			t.Errorf("%s is read: %s", name, text)
		}
	}
	for guess, matches := range map[string]bool{"password=": true, "password=T": false, "otter": false} {
		if text, _ := c.call("logs", fmt.Sprintf(`"grep":%q`, guess)); strings.Contains(text, "nothing matches") == matches {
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
	for _, answer := range startMCP(t, dir).everything("pods", "secrets") {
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
	c := startMCP(t, filepath.Join(dir, "cp1.tar.zst"))
	for _, tool := range []string{"digest", "logs"} {
		if text, failed := c.call(tool, ""); !failed || !strings.Contains(text, "cp1.tar.zst") {
			t.Errorf("%s: %s", tool, text)
		}
	}
}

func TestMCPRedactsWhatWasAddedToABundle(t *testing.T) {
	const manifest = "etc/kubernetes/manifests/etcd.yaml"
	dir, files := t.TempDir(), entries(t, "../../testdata/demo/cp1.tar.zst")
	maps.DeleteFunc(files, func(name, _ string) bool { return strings.HasPrefix(name, "the header of ") })
	files[manifest] = strings.Replace(files[manifest], "    - etcd\n", "    - etcd\n    - --vendor-pin=otter\n", 1)
	files["notes.txt"], files["etcdctl/get.txt"], files["host/mine.json"] = "otter", "/registry/a\notter\n", `{"a":"otter"}`
	bundletest.Write(t, dir, files)
	c := startMCP(t, dir)
	for _, name := range []string{manifest, "notes.txt", "etcdctl/get.txt", "host/mine.json"} {
		if text, failed := c.call("read_file", fmt.Sprintf(`"path":%q`, name)); failed == (name == manifest) || strings.Contains(text, "otter") {
			t.Errorf("%s: %s", name, text)
		}
	}
	if text, _ := c.call("digest", ""); !strings.Contains(text, "--vendor-pin") || strings.Contains(text, "otter") {
		t.Error(text)
	}
}

func TestMCPDoesNotShowWhatAnEmptyFileGetsLater(t *testing.T) {
	const log = "var/log/pods/kube-system_etcd-cp1_u/etcd/0.log"
	root := servedNode(t)
	bundletest.Write(t, root, map[string]string{log: ""})
	c := startMCP(t, root)
	c.call("digest", "")
	bundletest.Write(t, root, map[string]string{log: "password=Tr0ub4dor3\n"})
	if text, failed := c.call("read_file", `"path":"`+log+`"`); failed || strings.Contains(text, "Tr0ub") {
		t.Error(text)
	}
}
