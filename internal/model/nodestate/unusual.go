package nodestate

import (
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/hostfacts"
	"coldplane/bundle/redact"
	"coldplane/report"
)

//go:embed defaults.txt
var defaults string

var usual = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(?:` + strings.Join(lines(defaults), "|") + `)$`) })

// unusual writes the fields that are known and differ from the defaults.
func (f fields) unusual() (out []string) {
	for _, name := range keys(f, nil) {
		setting := name + "=" + f[name]
		if f[name] != unknown && !usual().MatchString(setting) {
			out = append(out, strings.TrimSuffix(setting, "="+report.Present))
		}
	}
	return out
}

// Settings returns what a node's configuration files set beyond the defaults, the newest file first. It leaves out those of skip.
func Settings(c *analyze.Ctx, skip []string) (out []analyze.Evidence) {
	const perItem = 8
	var all []item
	for _, name := range keys(configurationFiles(c), nil) {
		if !slices.Contains(skip, name) {
			all = append(all, readFile(c, name))
		}
	}
	slices.SortStableFunc(all, func(a, b item) int { return b.modified.Compare(a.modified) })
	var rest []analyze.Evidence // of long files, which must not crowd the others out
	for _, x := range all {
		for i, some := range slices.Collect(slices.Chunk(x.fields.unusual(), perItem)) {
			if seen := analyze.Context(x.ref, strings.Join(some, "; ")); i < 2 {
				out = append(out, seen)
			} else {
				rest = append(rest, seen)
			}
		}
	}
	return append(out, rest...)
}

// Host describes a machine, with one item for each kind of thing.
func Host(c *analyze.Ctx) (out []analyze.Evidence) {
	add := func(t table, keep func(name string, x item) bool) {
		var ref bundle.Ref
		var all []string
		for _, name := range keys(t, nil) {
			if x := t[name]; keep == nil || keep(name, x) {
				if own := (fields{name: x.value}).unusual(); own != nil {
					ref, all = x.ref, append(all, strings.Join(append(own, x.fields.unusual()...), " "))
				}
			}
		}
		if all != nil {
			out = append(out, analyze.Context(ref, strings.Join(all, "; ")))
		}
	}
	add(units(c), func(_ string, x item) bool { return x.value != "active" || x.fields["UnitFileState"] != "enabled" })
	add(tableOf(c, host.Mounts, addFileSystem), nil)
	add(firewall(c), func(name string, _ item) bool { return !strings.Contains(name, "KUBE-") })
	add(sysctls(c), nil)
	add(interfaces(c), nil)
	add(routes(c), nil)
	add(timers(c), nil)
	add(cronFiles(c), nil)
	add(listeners(c), nil)
	add(machine(c), func(name string, _ item) bool { return name != BootID && name != "ID" })
	return out
}

// addFileSystem adds a file system that is nearly full, or that may hold files of the control plane.
func addFileSystem(t table, m hostfacts.Mount, ref bundle.Ref) {
	full := m.Available < m.Size/5 || m.InodesFree < m.Inodes/10
	ours := m.MountPoint == "/" || strings.HasPrefix(m.MountPoint, "/var") || strings.HasPrefix(m.MountPoint, "/etc") || strings.HasPrefix(m.MountPoint, "/opt")
	if m.Size > 0 && !transientMount.MatchString(m.MountPoint) && (full && !m.ReadOnly || ours) {
		t[m.MountPoint] = item{value: m.FSType + " " + redact.String(m.Options), ref: ref,
			fields: fields{"size": bundle.FormatBytes(m.Size), "available": bundle.FormatBytes(m.Available), "inodesFree": fmt.Sprint(m.InodesFree)}}
	}
}

// Unapplied returns the flags in which the process of a static pod differs from its manifest.
func Unapplied(c *analyze.Ctx, pod *staticpod.Pod) (out []analyze.Evidence) {
	process, file := processes(c)[pod.Component()], readFile(c, pod.File().Origin)
	if process.fields == nil || file.fields == nil || pod.Scripted() {
		return nil
	}
	for _, d := range compareFields(process.fields, file.fields) {
		if strings.HasPrefix(d.Name, "--") {
			out = append(out, analyze.Context(process.ref, fmt.Sprintf("%s %s: process=%q %s=%q", pod.Component(), d.Name, d.A, pod.File().Name(), d.B)))
		}
	}
	return out
}
