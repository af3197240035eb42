// Tablegen makes the tables of the package analyze/releases from the source of
// Kubernetes and etcd: it reads modules, it never builds or runs them.
//
//	go run ./internal/tools/tablegen [-add v1.38.0]
//
// It needs a module proxy. The tables are reviewed and committed; neither the
// build nor the tests of coldplane run it.
package main

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// lifecycles are further versions of k8s.io/api whose lifecycle comments know
// types that are gone from the listed releases.
var lifecycles = []string{"v0.19.16", "v0.20.15", "v0.21.14"}

func main() {
	out := flag.String("out", "analyze/releases/data", "directory of the tables")
	file := flag.String("list", "internal/tools/tablegen/releases.txt", "the releases to read")
	add := flag.String("add", "", "also read this release, and add it to the list")
	flag.Parse()
	if err := run(*out, *file, *add); err != nil {
		fmt.Fprintln(os.Stderr, "tablegen:", err)
		os.Exit(1)
	}
}

// run changes the list only after the tables are written.
func run(out, file, add string) error {
	l, err := readList(file)
	if err != nil {
		return err
	}
	if add != "" {
		if l, err = l.with(add); err != nil {
			return err
		}
	}
	if err := generate(out, l); err != nil {
		return err
	}
	return l.write(file)
}

func generate(out string, l list) error {
	t := newTables()
	for _, v := range lifecycles { // first, because later releases win
		dir, err := download("k8s.io/api", v)
		if err != nil {
			return err
		}
		if err := t.lifecycleDir(dir); err != nil {
			return err
		}
	}
	for _, v := range l.of(ofKubernetes) {
		minor, err := minorOf(v)
		if err != nil {
			return err
		}
		t.newest = minor
		r := &release{version: v, minor: minor, dirs: map[string]string{}}
		if r.k8s, err = download("k8s.io/kubernetes", v); err != nil {
			return err
		}
		for _, m := range staging {
			dir, err := download("k8s.io/"+m, "v0"+strings.TrimPrefix(v, "v1"))
			if err != nil { // not every patch is served; flags and gates do not change within a minor
				if dir, err = download("k8s.io/"+m, fmt.Sprintf("v0.%d.0", minor)); err != nil {
					return err
				}
			}
			r.dirs[m] = dir
		}
		for _, f := range []func(*release) error{t.flags, t.gates, t.plugins, t.kinds, t.storage, t.lifecycle, t.kubeadm} {
			if err := f(r); err != nil {
				return fmt.Errorf("%s: %w", v, err)
			}
		}
	}
	for _, v := range l.of(ofEtcd) {
		minor, err := minorOf(v)
		if err != nil {
			return err
		}
		dir, err := download("go.etcd.io/etcd/server/v3", v)
		if err != nil {
			return err
		}
		if err := t.etcdFlags(dir, minor); err != nil {
			return err
		}
		if err := t.etcdGates(dir, minor); err != nil {
			return err
		}
	}
	return t.write(out, l)
}

// A release is one version of Kubernetes with its modules on disk.
type release struct {
	version string
	minor   int
	k8s     string            // k8s.io/kubernetes
	dirs    map[string]string // staging modules
}

var staging = []string{
	"api", "apiserver", "component-base", "client-go", "controller-manager", "cloud-provider", "apiextensions-apiserver", "kube-aggregator",
}

func minorOf(v string) (int, error) {
	p := strings.Split(strings.TrimPrefix(v, "v"), ".")
	if len(p) != 3 {
		return 0, fmt.Errorf("%q is no version", v)
	}
	return strconv.Atoi(p[1])
}

// download returns the directory of a module version.
func download(module, version string) (string, error) {
	c := exec.Command("go", "mod", "download", "-json", module+"@"+version)
	c.Dir = os.TempDir()
	c.Stderr = os.Stderr
	b, failed := c.Output() // it prints why it has failed as JSON, too
	var x struct{ Dir, Error string }
	if err := json.Unmarshal(b, &x); err != nil {
		return "", fmt.Errorf("download %s %s: %w", module, version, cmp.Or(failed, err))
	}
	if x.Dir == "" {
		return "", fmt.Errorf("download %s %s: %s", module, version, x.Error)
	}
	return x.Dir, nil
}

// write writes the tables, each with the versions it was made from.
func (t *tables) write(out string, l list) error {
	k8s, etcd := "Kubernetes "+strings.Join(l.of(ofKubernetes), " "), "etcd "+strings.Join(l.of(ofEtcd), " ")
	files := map[string][]string{
		"flags.txt":      {"Command-line flags by component. Minors of 1.N (etcd: 3.N) that register the flag.", k8s + "; " + etcd},
		"types.txt":      {"Types of the flags that take a number or a duration, by component and minors. int, uint and float have 64 bits.", k8s + "; " + etcd},
		"etcd-gates.txt": {"Feature gates of etcd. MINORS:STAGE:DEFAULT[:locked]", etcd},
		"gates.txt":      {"Feature gates. MINORS:STAGE:DEFAULT[:locked]", k8s},
		"admission.txt":  {"Admission plugins kube-apiserver knows, by minors of 1.N.", k8s},
		"kinds.txt":      {"Kinds the API server of a minor can decode out of the store (registered types, served or not).", k8s},
		"removed.txt":    {"API versions with their lifecycle: introduced, deprecated, removed (as announced, or earlier), replacement.", k8s + "; k8s.io/api " + strings.Join(lifecycles, " ")},
		"kubeadm.txt":    {"What kubeadm of a release installs and reads.", k8s},
	}
	for name, head := range files {
		lines := t.lines(name)
		slices.Sort(lines)
		text := "# Code generated by internal/tools/tablegen; DO NOT EDIT.\n# " + head[0] + "\n# Made from: " + head[1] + "\n" + strings.Join(lines, "\n") + "\n"
		if err := os.WriteFile(filepath.Join(out, name), []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// ranges renders sorted minors as "22-27,30".
func ranges(ms []int) string {
	ms = slices.Clone(ms)
	slices.Sort(ms)
	ms = slices.Compact(ms)
	var out []string
	for i := 0; i < len(ms); {
		j := i
		for j+1 < len(ms) && ms[j+1] == ms[j]+1 {
			j++
		}
		if i == j {
			out = append(out, strconv.Itoa(ms[i]))
		} else {
			out = append(out, fmt.Sprintf("%d-%d", ms[i], ms[j]))
		}
		i = j + 1
	}
	return strings.Join(out, ",")
}
