package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"coldplane/internal/evidence/distro"
)

// evidenceDirs are where a running system keeps what is evidence. Below its own
// root everything else may be written to.
var evidenceDirs = []string{"/etc/kubernetes", "/var/lib/etcd", "/var/lib/kubelet", "/var/log", "/etc/containerd", "/etc/crio",
	"/etc/rancher", distro.K3s.DataDir, distro.RKE2.DataDir, "/etc/k0s", distro.K0s.DataDir}

// keepInputs refuses a command line that has something written into what it reads.
func keepInputs(c *cobra.Command, args []string) error {
	switch c.Name() { // types and names are no inputs
	case "get":
		_, args = splitGetArgs(args)
	case "undelete":
		_, args = splitUndeleteArgs(args)
	}
	reads := slices.Concat(args, strings.Split(strings.Join(args, ","), ","), flagValues(c, "identity", "cluster", "config", "domains", "encryption-config"))
	writes := flagValues(c, "out", "spool", "kubeconfig")
	for _, o := range flagValues(c, "output") {
		if formatOfFile(o) != "" { // see checkFormat
			writes = append(writes, o)
		}
	}
	for _, r := range flagValues(c, "report") {
		_, file, _ := strings.Cut(r, "=")
		writes = append(writes, file)
	}
	for _, out := range writes {
		for _, in := range reads {
			if out != "" && out != "-" && writesInto(in, out) {
				return refuseInto(in, out)
			}
		}
	}
	return nil
}

func flagValues(c *cobra.Command, names ...string) (values []string) {
	c.Flags().Visit(func(f *pflag.Flag) {
		if slices.Contains(names, f.Name) {
			values = append(values, valuesOf(f)...)
		}
	})
	return values
}

func valuesOf(f *pflag.Flag) []string {
	if list, ok := f.Value.(pflag.SliceValue); ok {
		return list.GetSlice()
	}
	return []string{f.Value.String()}
}

// writesInto reports whether an output is an input, or lies below an input that is
// a directory: evidence is never written to. Files are compared, not their names.
func writesInto(in, out string) bool {
	if sameFile(in, string(filepath.Separator)) {
		return slices.ContainsFunc(evidenceDirs, func(d string) bool { return !sameFile(d, in) && writesInto(d, out) })
	}
	dir, name := filepath.Split(out)
	for _, p := range []string{resolved(out), filepath.Join(resolved(dir), name)} { // a link is followed or replaced
		for ; p != filepath.Dir(p); p = filepath.Dir(p) {
			if p == in || sameFile(in, p) {
				return true
			}
		}
	}
	return false
}

func sameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(x, y)
}

// resolved is the absolute path of a file that may not exist yet, as the kernel finds it:
// ".." leads up from where a link ends, also one in the working directory's name.
func resolved(p string) string {
	if wd, err := os.Getwd(); err == nil && !filepath.IsAbs(p) {
		p = wd + string(filepath.Separator) + p
	}
	if r, err := filepath.EvalSymlinks(p); err == nil {
		return r
	}
	dir, name := filepath.Split(p)
	if d, err := filepath.EvalSymlinks(dir); err == nil {
		return filepath.Join(d, name)
	}
	return filepath.Clean(p)
}

// dirOf is the directory that a file of this name is made in.
func dirOf(name string) string {
	if dir, _ := filepath.Split(name); strings.Contains(dir, "..") {
		return resolved(dir)
	}
	return filepath.Dir(name)
}

// refuseInto is the error for an output that would be written into an input.
func refuseInto(in, out string) error {
	if fi, err := os.Stat(in); err == nil && fi.IsDir() && !sameFile(in, out) {
		return usagef("choose a location outside the input", "%s is inside the input %s, which coldplane never modifies", out, in)
	}
	return usagef("choose another name for the output", "%s is an input and would be overwritten", out)
}
