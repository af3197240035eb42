package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle/bundletest"
	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/tools/testenv"
)

// servedNode is a node root with a database and a log. Revision 2 has only the pod.
func servedNode(t *testing.T) string {
	db, err := storetest.Build(`object
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: default, uid: u1}
spec: {containers: [{name: app, image: web}]}
status: {phase: Pending}
end
object
apiVersion: v1
kind: Secret
metadata: {name: db, namespace: default}
data: {password: cGxhbnRlZA==}
end
object
apiVersion: v1
kind: Event
metadata: {name: web.1, namespace: default}
involvedObject: {kind: Pod, name: web, namespace: default, uid: u1}
message: no node is free
end
`)
	if err != nil {
		t.Fatal(err)
	}
	root := t.TempDir()
	bundletest.Write(t, root, map[string]string{
		"var/lib/etcd/member/snap/db":           string(db),
		"var/log/pods/default_web_u1/app/0.log": "2026-01-01T00:00:00Z stdout F listening\n",
	})
	return root
}

func TestServe(t *testing.T) {
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	node := servedNode(t)
	c := exec.Command(clitest.Program(t), "serve", node, "--kubeconfig", kubeconfig, "--rev", "2")
	stop := clitest.StartServer(t, c)
	if fi, err := os.Stat(kubeconfig); err != nil || fi.Mode() != 0o600 {
		t.Errorf("the kubeconfig: %v, %v", fi, err)
	}
	client := clitest.ClientOf(t, kubeconfig)
	if !strings.HasPrefix(client.Server, "https://127.0.0.1:") {
		t.Errorf("the server is %s", client.Server)
	}
	for path, want := range map[string]int{"pods/web/log": 200, "secrets/db": 404, "pods?watch=1": 200} {
		r := client.Do(t, "/api/v1/namespaces/default/"+path, "")
		defer r.Body.Close() // an open watch must not delay the end
		if r.StatusCode != want {
			t.Errorf("%s: %s", path, r.Status)
		}
	}
	if code, _, errs := storeCommand(t, "serve", node, "--kubeconfig", kubeconfig); code != exitUsage || !strings.Contains(errs, "in use") || clitest.ClientOf(t, kubeconfig).Token != client.Token {
		t.Errorf("a second server: exit code %d, %s", code, errs)
	}
	stop()
	if _, err := os.Stat(kubeconfig); !os.IsNotExist(err) || c.ProcessState.ExitCode() != exitInterrupted {
		t.Errorf("at the end: %v, and of the kubeconfig %v", c.ProcessState, err)
	}
}

func TestServeRefuses(t *testing.T) {
	node, dir := servedNode(t), t.TempDir()
	const precious = "apiVersion: v1\nkind: Config\nclusters: [{name: prod}]\nusers: [{name: admin}]\n"
	bundletest.Write(t, dir, map[string]string{"config": precious})
	for args, want := range map[string]string{
		"NODE":                                  "--kubeconfig FILE is required",
		"NODE --kubeconfig DIR/config":          "did not write it",
		"NODE --kubeconfig NODE/k":              "inside the input",
		"NODE --kubeconfig DIR/no/k":            "existing, writable directory",
		"NODE --kubeconfig DIR/k --port 70000":  "invalid --port",
		"NODE --kubeconfig DIR/k --rev 99":      "the latest revision is 4",
		"DIR/no-such-input --kubeconfig DIR/k2": "no-such-input",
	} {
		code, _, errs := storeCommand(t, strings.Fields(strings.NewReplacer("NODE", node, "DIR", dir).Replace("serve "+args))...)
		if code != exitUsage || !strings.Contains(errs, want) {
			t.Errorf("%s: exit code %d, want %q in %s", args, code, want, errs)
		}
	}
	left, _ := os.ReadDir(dir)
	if text, _ := os.ReadFile(filepath.Join(dir, "config")); string(text) != precious || len(left) != 1 {
		t.Errorf("left are %v, and the config is %q", left, text)
	}
}

func TestServeToKubectl(t *testing.T) {
	kubectl := testenv.Tool(t, "kubectl")
	home := t.TempDir()
	kubeconfig := filepath.Join(home, "kubeconfig")
	stop := clitest.StartServer(t, exec.Command(clitest.Program(t), "serve", servedNode(t), "--kubeconfig", kubeconfig))
	for args, want := range map[string]string{
		"get all":                  "pod/web   0/1     Pending",
		"describe pod web":         "no node is free",
		"describe secret db":       "password:",
		"get events.events.k8s.io": "no node is free",
		"get deployments":          "No resources found",
		"logs web":                 "listening",
		"auth can-i list pods":     "yes",
		"auth can-i delete pods":   "no - ",
		"delete pod web":           "read-only",
		"config set-context --current --namespace=default": "modified",
	} {
		c := exec.Command(kubectl, append([]string{"--kubeconfig", kubeconfig}, strings.Fields(args)...)...)
		c.Env = []string{"HOME=" + home}
		if out, _ := c.CombinedOutput(); !strings.Contains(string(out), want) {
			t.Errorf("kubectl %s: want %q in\n%s", args, want, out)
		}
	}
	stop()
	if _, err := os.Stat(kubeconfig); !os.IsNotExist(err) {
		t.Errorf("the kubeconfig that kubectl rewrote is left: %v", err)
	}
}
