package e2e

import (
	"encoding/base64"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/url"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"coldplane/bundle/bundletest"
	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/tools/plant"
)

// credentialFiles are files with a secret in the place of %s.
var credentialFiles = map[string]string{
	"etc/kubernetes/admin.conf":                          "kind: Config\nusers:\n- name: ops\n  user:\n    token: '%s'\n",
	"etc/kubernetes/known_tokens.csv":                    "%s,ops,1001\n",
	"etc/containerd/config.toml":                         "[auth]\npassword = \"%s\"\n",
	"etc/systemd/system/containerd.service.d/proxy.conf": "[Service]\nEnvironment=\"HTTPS_PROXY=http://ops:%s@proxy:3128\"\n",
	"var/lib/kubelet/config.json":                        `{"auths":{"registry.example.org":{"auth":"%s"}}}`,
}

// plantedNode returns a node whose programs have logged every case, and have each exited with one.
func plantedNode(t *testing.T, r *rand.Rand) (root string, cases []plant.Case, needed []string) {
	root, cases = servedNode(t), plant.Marked(r)
	files := map[string]string{"etc/hostname": "cp1\n"}
	for _, name := range slices.Sorted(maps.Keys(credentialFiles)) {
		secret := plant.Secret(r, true, true)
		stored := secret
		if strings.HasSuffix(name, ".json") {
			stored = base64.StdEncoding.EncodeToString([]byte("ops:" + secret))
		} else if strings.Contains(name, "proxy") {
			stored = url.QueryEscape(secret)
		}
		files[name] = fmt.Sprintf(credentialFiles[name], stored)
		for _, q := range plant.Quotations(secret) {
			cases = append(cases, plant.Case{Secret: q[min(8, len(q)/4):], Text: "cannot use " + q + " here"})
		}
	}
	r.Shuffle(len(cases), func(i, j int) { cases[i], cases[j] = cases[j], cases[i] })
	programs := []string{"etcd", "kube-apiserver", "kube-scheduler", "kube-controller-manager"}
	for i, c := range cases {
		format, program := plant.Formats[r.IntN(len(plant.Formats))], programs[i%len(programs)]
		harmless, part := plant.Needed(r)
		needed = append(needed, part)
		text := plant.Formats[1].Wrap(harmless) + "\n" + format.Wrap(c.Text)
		run := i / len(programs) % 2
		files[fmt.Sprintf("var/log/pods/kube-system_%s-cp1_u/%[1]s/%d.log", program, run)] += plant.Frames[run].Wrap(text) + "\n"
		files["var/log/pods/default_web_u1/app/0.log"] += plant.Frames[0].Wrap(text) + "\n"
		files["var/log/syslog"] += plant.Frames[2+run].Wrap(text) + "\n"
	}
	bundletest.Write(t, root, files)
	return root, cases, needed
}

func TestSlowNoCommandShowsAPlantedSecret(t *testing.T) {
	root, cases, needed := plantedNode(t, rand.New(rand.NewPCG(55, 4)))
	// check wants all that is needed from an output that has the whole logs.
	check := func(what, output string, whole bool) {
		for _, c := range cases {
			if part := plant.Remnant(output, c.Secret); part != "" {
				t.Errorf("%s shows %s of %q", what, part, c.Text)
			}
		}
		for _, part := range needed {
			if whole && !strings.Contains(output, part) {
				t.Errorf("%s lacks %s", what, part)
			}
		}
	}
	run := func(line string, input string) string {
		code, out, errs := command(t, append(strings.Fields(line), input)...)
		if code == exitUsage || out == "" {
			t.Fatalf("%s: exit code %d, %s", line, code, errs)
		}
		return out + errs
	}
	for _, format := range []string{"text", "wide", "json"} {
		check("logs "+format, run("logs -o "+format, root), true)
		for _, view := range []string{"--errors", "--level error", "--grep cannot -C 1", "--grep 7"} {
			check("logs "+view+" "+format, run("logs "+view+" -o "+format, root), false)
		}
	}
	for _, format := range []string{"text", "json", "yaml", "csv", "markdown"} {
		check("timeline "+format, run("timeline -o "+format, root), false)
	}
	dir, reports := t.TempDir(), ""
	formats := []string{"csv", "digest", "html", "json", "junit", "markdown", "sarif", "wide", "yaml"}
	for _, format := range formats {
		reports += " --report " + format + "=" + filepath.Join(dir, format)
	}
	check("analyze", run("analyze"+reports, root), false)
	for _, format := range formats {
		check("analyze "+format, string(readFile(t, filepath.Join(dir, format))), false)
	}
	if wide := run("render -o wide", filepath.Join(dir, "json")); !strings.Contains(wide, "xxx") {
		t.Errorf("the report quotes no planted line:\n%s", wide)
	}
	collected, _ := exec.Command(clitest.Program(t), "collect", "--root", root, "--compress", "none", "--low-priority=false", "-o", "-").CombinedOutput() // it lacks manifests
	check("collect", string(collected), true)

	for request, answer := range clitest.StartMCP(t, root).Everything() {
		check(request, answer, request == "logs ")
	}

	kubeconfig := filepath.Join(dir, "kubeconfig")
	clitest.StartServer(t, exec.Command(clitest.Program(t), "serve", root, "--kubeconfig", kubeconfig))
	response := clitest.ClientOf(t, kubeconfig).Do(t, "/api/v1/namespaces/default/pods/web/log", "")
	defer response.Body.Close()
	served, _ := io.ReadAll(response.Body) // check fails on a part
	check("serve", string(served), true)
}
