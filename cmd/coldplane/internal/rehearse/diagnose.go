//go:build linux

package rehearse

import (
	"bytes"
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/logs"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
	"coldplane/rules"
)

// diagnose analyzes the log of a program that has exited beside the node's files, as if that had happened on the node.
func (c *container) diagnose() error {
	c.step.fail(c.at("command"), "%s exits at its start.", c.name)
	var log bytes.Buffer
	for line := range strings.Lines(c.process.Log()) {
		fmt.Fprintf(&log, "%s stderr F %s", time.Now().UTC().Format(time.RFC3339Nano), line)
	}
	if err := c.evidence.write(fmt.Sprintf("/var/log/pods/kube-system_%s-%s_%032d/%[1]s/0.log", c.name, path.Base(c.Name), 0), log.Bytes()); err != nil {
		return err
	}
	set, err := bundle.Open(c.ctx, []string{string(c.evidence)}, bundle.Options{SpoolDir: c.dir})
	if err != nil {
		return err
	}
	defer set.Close()
	r, err := rules.Evaluate(c.ctx, set, rules.Options{Options: analyze.Options{Now: time.Now()}})
	if err != nil {
		return err
	}
	// The copy lacks the files of what was not started, so only findings about this exit count, and their causes.
	i := slices.IndexFunc(r.Findings, func(f report.Finding) bool {
		return string(f.Component) == c.name && f.Severity.AtLeast(report.High) && slices.ContainsFunc(f.Evidence, isLog)
	})
	if i >= 0 {
		f := &r.Findings[i]
		if len(f.ExplainedBy) > 0 {
			f = cmp.Or(r.Find(f.ExplainedBy[0]), f)
		}
		// The rest is the place in the copy and the error, which the step has apart.
		c.step.fail(c.placeOf(f), "%s", placeOrError.ReplaceAllString(f.Message, ""))
	}
	return nil
}

var placeOrError = lazyregexp.New(` (?:The flag is set in|Its last error) .*`)

func isLog(e report.Evidence) bool { return strings.HasPrefix(e.Path, "var/log/") }

// placeOf returns the user's own file and line for a finding about the copy.
func (c *container) placeOf(f *report.Finding) bundle.Ref {
	flag, inManifest := f.Args.Flag, c.at("command")
	if i := slices.IndexFunc(f.Evidence, func(e report.Evidence) bool { return !isLog(e) }); i >= 0 {
		e := f.Evidence[i]
		if file, err := c.Stat("/" + e.Path); err == nil && "/"+e.Path != manifestPath(c.name) {
			return file.Line(e.Line)
		} else if name, _, _ := strings.Cut(e.Excerpt, "="); strings.HasPrefix(name, "--") {
			flag = name[2:]
		} else if e.Pointer != "" {
			inManifest = c.pod.Ref(e.Pointer)
		}
	}
	return cmp.Or(c.placeOfFlag(flag), inManifest)
}

// placeOfFlag returns the line at which the user sets a flag, or zero.
func (c *container) placeOfFlag(flag string) bundle.Ref {
	given, set := c.pod.Setting(flag)
	if set && c.upgrading() {
		return cmp.Or(c.sourceOf(flag), given.Ref)
	}
	return given.Ref
}

// checkFiles adds what the ordinary rules find in the files, about all that the programs have not decided.
func (n *node) checkFiles() {
	selected, _ := rules.Select(rules.All(), []string{"STA1", "STA2", "PKI2", "DIR101", "ADM301", "ADM401"}) // they exist
	found, results, err := n.facts.Suppose(slices.DeleteFunc(selected, func(r *analyze.Rule) bool { return r.Symptom }), logs.OnNode.Unobserved(), cri.OnNode.Unobserved(),
		objects.Any.Unchanged(), objects.Cluster.Unchanged(), etcddb.OnNode.Unchanged())
	if err != nil {
		return // the command was interrupted
	}
	for _, r := range results {
		if r.Outcome == report.Errored {
			n.step(n.Name, r.Rule).doubt("This check of the files failed to run: %s", r.Detail)
		}
	}
	for _, f := range found {
		decided := slices.ContainsFunc(n.result.Steps, func(s *Step) bool {
			asked := f.Rule == "STA203" && s.Name == string(f.Component) && s.Outcome == Passed
			return s.Subject == n.Name && (s.Outcome == Failed || asked)
		})
		if decided || f.Node != n.Name && f.Node != "" || !f.Severity.AtLeast(report.High) || f.Confidence == report.Possible {
			continue
		}
		if switchedOff := f.Rule == "STA211" || f.Rule == "STA212"; switchedOff || f.Kind == report.Risk {
			n.result.Warnings = addOnce(n.result.Warnings, fmt.Sprintf("%s: %s [%s]", n.Name, f.Message, f.Rule))
		} else if step, at := n.step(n.Name, f.Rule), f.Evidence[0]; f.Rule == "STA203" && f.Confidence == report.Certain {
			step.fail(bundle.Ref{Path: at.Path, Line: at.Line}, "From the files alone: %s", f.Message)
		} else {
			step.doubt("From the files alone: %s", f.Message)
		}
	}
}
