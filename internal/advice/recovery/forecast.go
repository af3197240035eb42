package recovery

import (
	"maps"
	"slices"
	"strings"

	"coldplane/bundle"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/model/forecast"
	"coldplane/report"
)

// This file analyzes the nodes as a plan would leave them. The steps record their edits as they are written.

// place records that a file has some content after the step. An edit leaves dots for a value that it does not show.
func (s *script) place(n *node, file, content string) {
	content = strings.ReplaceAll(content, "=...\n", "="+masked.Unknown+"\n")
	s.edits = append(s.edits, bundle.Edit{Node: n.files, Origin: file, Content: []byte(content)})
}

// remove records that a file is gone after the step.
func (s *script) remove(n *node, file string) {
	s.edits = append(s.edits, bundle.Edit{Node: n.files, Origin: file, Removed: true})
}

// editInPlace records the edit that the last step makes. Later steps begin with its result.
func (s *script) editInPlace(n *node, file string, e *edit) bool {
	if n.rewritten[file] != "" { // the preflight check would not find the values that the earlier edit has set
		e.old = nil
	}
	if s.show(n, file, e); n.rewritten == nil {
		n.rewritten = map[string]string{}
	}
	n.rewritten[file] = e.result()
	s.place(n, file, e.result())
	return true
}

// A draft is a plan as it would be written now.
type draft struct {
	*script
	ok bool

	forecasted    bool
	before, after []report.Finding
}

// draft writes a plan without keeping the flags that it edits.
func (c *cluster) draft(p *plan) *draft {
	for _, n := range c.nodes {
		defer func(before map[flagOf]string) { n.edited = before }(maps.Clone(n.edited))
	}
	s, ok := c.write(p)
	return &draft{script: s, ok: ok}
}

// forecast runs the rules on the edited files, and on the present ones in the same way. Only what differs is due to the plan.
func (d *draft) forecast() {
	if d.forecasted || len(d.edits) == 0 || !d.ok || len(d.rules) == 0 {
		return
	}
	d.forecasted = true
	run := func(edits []bundle.Edit) []report.Finding {
		found, _, _ := d.engine.Ctx(nil).SupposeEdits(edits, d.rules, forecast.FromFiles()...) // it fails only if the analysis was canceled
		return slices.DeleteFunc(found, func(f report.Finding) bool {
			return !f.Severity.AtLeast(report.Medium) || f.Confidence == report.Possible
		})
	}
	if d.baseline == nil {
		d.baseline = new(run(nil))
	}
	d.before, d.after = *d.baseline, run(d.edits)
}

// brings returns the findings that the nodes would have only after the plan.
func (d *draft) brings() (out []*report.Finding) {
	d.forecast()
	for i, f := range d.after {
		if !forecast.IsAmong(d.before, f) && !d.reissues(&f) {
			out = append(out, &d.after[i])
		}
	}
	return out
}

// ends reports that the plan's edits remove a finding of the report.
func (d *draft) ends(f *report.Finding) bool {
	d.forecast()
	has := func(list []report.Finding) bool {
		return slices.ContainsFunc(list, func(o report.Finding) bool { return o.ID == f.ID })
	}
	return has(d.before) && !has(d.after)
}

// reissues reports a finding about a credential that the plan replaces. No forecast has its new content.
func (d *draft) reissues(f *report.Finding) bool {
	n, file := d.where(f), issuedName(f.Args.Path)
	return slices.ContainsFunc(d.plan.actions, func(a action) bool {
		switch a := unwrapped(a).(type) {
		case reissue:
			return a.node == n && a.file == file
		case renew:
			return a.node == n && issuedFiles[file].phase != "" && slices.Contains(expiry, f.Reason)
		case reissueKubelet:
			return a.node == n && ofKubelet(f)
		case readdressCertificates:
			return issuedFiles[file].phase != ""
		}
		return false
	})
}

// startsUnit goes by the commands, so that no action can be forgotten.
func (d *draft) startsUnit(n *node, unit string) bool {
	u, _ := usageOf(d.codeOn(n)) // a plan that is not valid in bash is dropped later
	return unit != "" && slices.Contains(u.starts, unit)
}
