package recovery

import (
	"math"
	"path"
	"slices"
	"strings"

	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// editUnseen changes one flag of a manifest that the input lacks.
type editUnseen struct {
	node      *node
	component report.ComponentName
	line      string // an extended regular expression for the flag, without its dashes
	script    string // sed's commands for that line, to be put in double quotes
}

var (
	rightName  = runbook.Blank{Name: "FLAG_NAME", What: msg.Text("the name of the flag that was meant, without its leading dashes")}
	rightValue = runbook.Blank{Name: "FLAG_VALUE", What: msg.Text("the right value of the flag")}

	refusedName   = lazyregexp.New(`(?:unknown flag|flag provided but not defined): --?(\w[\w-]*)( \S)?`)
	refusedValue  = lazyregexp.New(`invalid (?:argument|value|boolean value) .* for (?:\\?"(?:-\w, )?-|flag )?-(\w[\w-]*)`)
	refusedGate   = lazyregexp.New(`(?:unrecognized feature gate:|cannot set feature gate) (\w+)`)
	refusedPlugin = lazyregexp.New(`(?:unknown admission plugin:?|admission-plugins plugin) \\?"?(\w+)(?:\\?"|$)`)
)

// fixPastedFlag takes the flag from the error with which a static pod exits.
func fixPastedFlag(c *cluster, root *report.Finding) *plan {
	n := c.where(root)
	if n == nil || !n.pasted || root.Kind != report.Fault || c.setsUp(n) || c.ran(n, otherDistribution) {
		return nil
	}
	of := c.failedPod(root)
	if of == "" {
		return nil
	}
	for _, e := range root.Evidence {
		if p := (editUnseen{node: n, component: of}).against(e.Excerpt); p != nil {
			return p
		}
	}
	if root.Reason == reason.WrongEndpoint && of == component.APIServer && strings.Contains(root.Message, "--etcd-servers") {
		p := editUnseen{node: n, component: of}.setValue("etcd-servers")
		p.note = msg.Sentences(msg.Text("For an etcd on the same node, kubeadm writes https://127.0.0.1:2379."), p.note)
		return p
	}
	return nil
}

// failedPod is the static pod that a finding or the first of its effects is about, or "".
func (c *cluster) failedPod(root *report.Finding) report.ComponentName {
	of := root.Component
	for _, f := range c.findings() {
		if of == component.Cluster && f.Reason == root.Reason && c.follows(f, root) {
			of = f.Component
		}
	}
	if !slices.Contains(staticpod.Components(), string(of)) {
		return ""
	}
	return of
}

// against returns the plan for an error, or nil. The version is not known, so the newest tables say what was meant.
func (a editUnseen) against(text string) *plan {
	newest := releases.NearestMinor(string(a.component), math.MaxInt)
	if m := refusedGate.FindStringSubmatch(text); m != nil {
		p, _, _ := releases.GateOf(string(a.component), m[1], newest)
		if meant := releases.MeantGateOf(string(a.component), m[1], newest); p == releases.Never && meant != "" {
			return a.renameItem("feature-gates", m[1], meant)
		}
		return a.removeItem("feature-gates", m[1])
	}
	if m := refusedPlugin.FindStringSubmatch(text); m != nil {
		const plugins = "(en|dis)able-admission-plugins"
		p, _ := releases.AdmissionPlugin(m[1], newest)
		if meant := releases.MeantPlugin(m[1], newest); p == releases.Never && meant != "" {
			return a.renameItem(plugins, m[1], meant)
		} else if p == releases.Removed {
			return a.removeItem(plugins, m[1])
		}
		return nil
	}
	if m := refusedValue.FindStringSubmatch(text); m != nil {
		return a.setValue(m[1])
	}
	if m := refusedName.FindStringSubmatch(text); m != nil {
		return a.correctName(m[1], m[2] != "", newest)
	}
	return nil
}

// correctName removes only a flag that some release has had. Any other may be a vital one, misspelled.
func (a editUnseen) correctName(flag string, spaced bool, minor int) *plan {
	of, file := string(a.component), string(a.component)+".yaml"
	presence, _ := releases.Flag(of, flag, minor)
	near := releases.Closest(of, flag, minor)
	stable, graduated := strings.CutPrefix(flag, "experimental-")
	if p, _ := releases.Flag(of, stable, minor); graduated && p == releases.Present {
		presence, near = releases.Never, []string{stable}
	}
	switch {
	case presence == releases.Present && spaced:
		return a.plan(msg.Sprintf("Change %s to %s in %s", "--"+flag+" VALUE", "--"+flag+"=VALUE", file), flag+" ", "s/(--"+flag+`)[ =]+/\1=/`)
	case presence == releases.Present:
		return nil
	case presence == releases.Removed:
		p := a.plan(msg.Sprintf("Remove --%s from %s", flag, file), flag+"(=|$)", "d")
		p.note = msg.Sentences(msg.Sprintf("What --%s was meant to set is lost.", flag), p.note)
		return p
	case len(near) == 1:
		return a.plan(msg.Sprintf("Change --%s to --%s in %s", flag, near[0], file), flag+"(=|$)", "s/--"+flag+"/--"+near[0]+"/")
	}
	p := a.plan(msg.Sprintf("Correct the name of --%s in %s", flag, file), flag+"(=|$)", "s/--"+flag+"/--"+rightName.Value()+"/", rightName)
	p.note = msg.Sentences(msg.Text("Delete its line only if it was newly added. It may stand for a vital flag, such as --data-dir or --authorization-mode."), p.note)
	return p
}

func (a editUnseen) setValue(flag string) *plan {
	return a.plan(msg.Sprintf("Correct the value of --%s in %s.yaml", flag, a.component), flag+"=", "s|=.*|="+rightValue.Value()+"|", rightValue)
}

func (a editUnseen) renameItem(flag, item, meant string) *plan {
	return a.plan(msg.Sprintf("Change %s to %s in %s", item, meant, a.component+".yaml"), flag+`=.*\b`+item+`\b`, `s/\b`+item+`\b/`+meant+"/")
}

func (a editUnseen) removeItem(flag, item string) *plan {
	p := a.plan(msg.Sprintf("Remove %s from %s.yaml", item, a.component), flag+`=.*\b`+item+`\b`, `{s/(\w+:)?\b`+item+`\b(=\w+)?,?//;s/,$//;/=$/d}`)
	p.note = msg.Sentences(msg.Sprintf("What %s was meant to enable or enforce is lost. If it is misspelled, correct it instead.", item), p.note)
	return p
}

func (a editUnseen) plan(title msg.Text, line, script string, blanks ...runbook.Blank) *plan {
	a.line, a.script = line, script
	return &plan{title: title, actions: []action{a}, blanks: blanks,
		note: msg.Text("If the kubeadm-config ConfigMap has the flag, change it there too, or the next upgrade brings it back.")}
}

// commands are the guard that the file has the flag once, and the edit.
func (a editUnseen) commands(file string) (guard, edit string) {
	line := "^ *- --" + a.line
	return runbook.Guard(`test "$(grep -cE '`+line+`' `+file+`)" = 1`, "the manifest differs: run coldplane analyze /"), `sed -i -E "/` + line + "/" + a.script + `" ` + file
}

func (s kubeadmScript) editUnseen(a editUnseen) bool {
	file := path.Join(s.StaticPods, string(a.component)) + ".yaml"
	guard, edit := a.commands(file)
	s.require(a.node, guard)
	checked := a.component
	if checked == component.Etcd { // its certificates and address are not known
		checked = component.APIServer
	}
	return s.serves(a.node, checked, msg.Sprintf("Edit %s. Then %s restarts.", file, a.component), s.mkdir(a.node), s.keep(file), edit)
}
