// Package nodestate compares two collections of a machine, for diff and the timeline. It leaves out
// what only one of them collected, counters, and what comes and goes with pods.
package nodestate

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/bundle/archive"
	"coldplane/bundle/redact"
	"coldplane/report"
)

// A Difference is one thing that changed. Its values are free of secrets.
type Difference struct {
	report.NodeChange
	Modified time.Time // the thing's own time in the second collection, if it has one
	Ref      bundle.Ref
}

// An item is one thing as a collection has it. Its zero value is a thing that does not exist.
type item struct {
	value    string
	details  []string // are shown with the value if the other collection lacks the thing
	fields   fields   // nil if they are not known
	version  string   // differs if it has changed in any way; "" if that is not known
	modified time.Time
	ref      bundle.Ref
}

// alone is the value of a thing that was added or removed.
func (x item) alone() string { return strings.Join(append([]string{x.value}, x.details...), ", ") }

// fields are settings by name.
type fields map[string]string

// add keeps all values of a name, in their order.
func (f fields) add(name, value string) { f[name] = strings.TrimPrefix(f[name]+", "+value, ", ") }

// A table is the things of one kind by name. It is nil if they were not collected.
type table map[string]item

// unknown is a value that the collector could not tell.
const unknown = "\x00"

var sources = []struct {
	what report.Property
	read func(*analyze.Ctx) table
	// byName: the collector asks for a list of names, which depends on its version.
	byName bool
}{
	{report.PropSysctl, sysctls, true},
	{report.PropMount, mounts, false},
	{report.PropDisk, disks, false},
	{report.PropInterface, interfaces, false},
	{report.PropRoute, routes, false},
	{report.PropFirewall, firewall, false},
	{report.PropFirewall, acceptingRules, true},
	{report.PropUnit, units, true},
	{report.PropProcess, processes, true},
	{report.PropTimer, timers, false},
	{report.PropCron, cronFiles, false},
	{report.PropMachine, machine, true},
	{report.PropListener, listeners, false},
}

// Compare lists what changed from the node of a to that of b, and the kinds of things that only one of them has.
func Compare(a, b *analyze.Ctx) (out []Difference, oneSided []report.Property) {
	sameCollector := collector(a.Node()) == collector(b.Node())
	out = packages(a, b)
	was, is := files(a, b, sameCollector)
	out = append(out, compare(report.PropFile, was, is, true)...)
	for _, s := range sources {
		if was, is := s.read(a), s.read(b); was != nil && is != nil {
			out = append(out, compare(s.what, was, is, sameCollector || !s.byName)...)
		} else if (was != nil || is != nil) && !slices.Contains(oneSided, s.what) {
			oneSided = append(oneSided, s.what)
		}
	}
	edited := map[report.Delta]bool{}
	for i := range out {
		d := &out[i]
		d.Node = b.Node().Name
		switch d.What {
		case report.PropFile:
			for _, f := range d.Fields {
				edited[f] = true
			}
		case report.PropProcess: // it follows its manifest
			d.Minor = d.A == d.B && !slices.ContainsFunc(d.Fields, func(f report.Delta) bool { return !edited[f] })
		case report.PropListener: // it follows its process, unless another has taken the port
			d.Minor = d.A == "" || d.B == ""
		}
	}
	return out, oneSided
}

// collector is the program that made a node's bundle. It is zero for raw files.
func collector(n *bundle.Node) archive.Tool {
	for _, in := range n.Inputs() {
		if v := in.Verification; v != nil && v.Header != nil {
			return v.Header.Tool
		}
	}
	return archive.Tool{}
}

// compare takes what a table lacks for absent only if both are complete.
func compare(what report.Property, was, is table, complete bool) (out []Difference) {
	for _, name := range keys(was, is) {
		a, b := was[name], is[name]
		if !complete && (a.value == "" || b.value == "") {
			continue
		}
		if a.value == unknown || b.value == unknown {
			continue
		}
		d := Difference{NodeChange: report.NodeChange{What: what, Delta: report.Delta{Name: name, A: a.value, B: b.value}}, Modified: b.modified, Ref: cmp.Or(b.ref, a.ref)}
		if a.value == "" || b.value == "" {
			d.A, d.B = a.alone(), b.alone()
		}
		if a.fields != nil && b.fields != nil {
			d.Fields = compareFields(a.fields, b.fields)
		}
		if d.A != d.B || len(d.Fields) > 0 || a.version != b.version && a.version != "" && b.version != "" {
			out = append(out, d)
		}
	}
	return out
}

func compareFields(was, is fields) (out []report.Delta) {
	shown := func(s string) string { return string(redact.Display([]byte(s))) }
	for _, name := range keys(was, is) {
		if a, b := was[name], is[name]; a != unknown && b != unknown && !mayEqual(a, b) {
			out = append(out, report.Delta{Name: shown(name), A: shown(a), B: shown(b)})
		}
	}
	return out
}

// mayEqual also holds for a value and its mask, because collectors of two versions keep different values.
func mayEqual(a, b string) bool {
	masks := func(mask, value string) bool {
		for i := range len(mask) {
			if mask[i] != value[i] && mask[i] != 'x' && mask[i] != '1' {
				return false
			}
		}
		return strings.Count(mask, "xx") > strings.Count(value, "xx")
	}
	return a == b || len(a) == len(b) && (masks(a, b) || masks(b, a))
}

// keys are those of both maps, sorted.
func keys[M ~map[string]V, V any](a, b M) []string {
	all := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(all)
	return slices.Compact(all)
}
