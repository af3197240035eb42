// Oracle asks the real programs of several releases and keeps their answers.
//
// It builds kubeadm from the source module of each version, runs its init
// phases for a few configurations in an empty root, and stores the static-pod
// manifests as text. The tests of coldplane compare their own rendering with
// them. It needs a module proxy, root (for --rootfs) and several minutes per
// version; coldplane itself and its tests never run it.
//
//	go run . -out ../analyze/kubeadm/render/testdata/oracle v1.28.15 v1.34.4
//
// With -defaults FILE it builds nothing but a program that prints the flags of the
// control plane's components, and keeps the default values that all versions share.
//
//	go run . -defaults ../analyze/releases/data/defaults.txt -work /tmp/oracle v1.28.15 v1.37.2 v3.7.3
//
// A module proxy may lack one staging module of a patch release. -staging takes
// another patch of it: k8s.io/kube-proxy=v0.31.11 for v1.31.14, whose kubeadm
// reads from it no more than the types of kube-proxy's configuration.
package main

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

func main() {
	out := flag.String("out", "", "directory for VERSION/SCENARIO/*.yaml")
	work := flag.String("work", "", "directory kept for the built programs")
	staging := flag.String("staging", "", "MODULE=VERSION,...: staging modules of another patch, each for releases of its own minor")
	only := flag.Bool("build-only", false, "build kubeadm, run nothing")
	table := flag.String("defaults", "", "write the defaults of flags to this file instead")
	flag.Parse()
	if *out == "" && *table == "" && !*only || *work == "" || flag.NArg() == 0 {
		fmt.Fprintln(os.Stderr, "usage: oracle -out DIR -work DIR VERSION...")
		os.Exit(2)
	}
	dir, err := filepath.Abs(*work) // kubeadm runs in a directory of its own below it
	if err != nil {
		fmt.Fprintln(os.Stderr, "oracle:", err)
		os.Exit(1)
	}
	*work = dir
	if *table != "" {
		if err := defaults(*work, *table, flag.Args(), strings.Split(*staging, ",")); err != nil {
			fmt.Fprintln(os.Stderr, "oracle:", err)
			os.Exit(1)
		}
		return
	}
	for _, v := range flag.Args() {
		bin, err := build(*work, v, strings.Split(*staging, ","))
		if err == nil && !*only {
			err = generate(bin, *out, *work, v)
		}
		if err != nil {
			fmt.Fprintf(os.Stderr, "oracle: %s: %v\n", v, err)
			os.Exit(1)
		}
	}
}

var stagingRequire = regexp.MustCompile(`(?m)^\s*(k8s\.io/[a-z-]+) v0\.0\.0(\s|$)`)

const kubeadm = `package main

import (
	"os"

	"k8s.io/kubernetes/cmd/kubeadm/app"
)

func main() {
	if err := app.Run(); err != nil {
		os.Exit(1)
	}
}
`

// build makes kubeadm of a version and returns its path.
func build(work, version string, others []string) (string, error) {
	mod, err := kubernetesMod(version, others)
	if err != nil {
		return "", err
	}
	x := "k8s.io/component-base/version"
	return link(filepath.Join(work, version), "kubeadm", mod, kubeadm,
		fmt.Sprintf("-X %s.gitVersion=%s -X %s.gitMajor=1 -X %s.gitMinor=%s", x, version, x, x, minorOf(version)))
}

// kubernetesMod is the go.mod of a program that uses a release of Kubernetes. Its
// staging modules carry the same number with a leading 0; others replaces some of them.
func kubernetesMod(version string, others []string) (string, error) {
	src, err := command(os.TempDir(), "go", "mod", "download", "-json", "k8s.io/kubernetes@"+version)
	if err != nil {
		return "", err
	}
	m := regexp.MustCompile(`"GoMod": "([^"]+)"`).FindStringSubmatch(src)
	if m == nil {
		return "", fmt.Errorf("no go.mod in %q", src)
	}
	mod, err := os.ReadFile(m[1])
	if err != nil {
		return "", err
	}
	staging := "v0" + strings.TrimPrefix(version, "v1")
	other := map[string]string{}
	for _, o := range others {
		if m, v, ok := strings.Cut(o, "="); ok && minorOf(v) == minorOf(version) {
			other[m] = v
		}
	}
	text := "require k8s.io/kubernetes " + version + "\n"
	seen := map[string]bool{}
	for _, r := range stagingRequire.FindAllStringSubmatch(string(mod), -1) {
		if !seen[r[1]] {
			seen[r[1]] = true
			text += "replace " + r[1] + " => " + r[1] + " " + cmp.Or(other[r[1]], staging) + "\n"
		}
	}
	return text, nil
}

// link builds a program of one file in a directory of its own, unless it is there.
func link(dir, name, mod, prog, flags string) (string, error) {
	bin := filepath.Join(dir, name)
	if _, err := os.Stat(bin); err == nil {
		return bin, nil
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	for file, text := range map[string]string{"go.mod": "module " + name + "\n\ngo 1.26.0\n\n" + mod, "main.go": prog} {
		if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o644); err != nil {
			return "", err
		}
	}
	if _, err := command(dir, "go", "mod", "tidy"); err != nil {
		return "", err
	}
	_, err := command(dir, "go", "build", "-trimpath", "-p", "1", "-ldflags", "-s -w "+flags, "-o", bin, ".")
	return bin, err
}

// minorOf is the second number of a version.
func minorOf(version string) string {
	parts := strings.SplitN(version, ".", 3)
	if len(parts) < 2 {
		return ""
	}
	return parts[1]
}

func command(dir, name string, args ...string) (string, error) {
	c := exec.Command(name, args...)
	c.Dir = dir
	c.Env = append(os.Environ(), "GOWORK=off", "CGO_ENABLED=0")
	c.Stderr = os.Stderr
	b, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w", name, strings.Join(args, " "), err)
	}
	return string(b), nil
}
