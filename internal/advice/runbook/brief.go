package runbook

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"coldplane/internal/advice/shell"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// briefs are the steps as the default report shows them: with plain commands, unless one of them has no such form.
func briefs(all []*source) []report.BriefStep {
	out := make([]report.BriefStep, len(all))
	if len(all) > 0 && (all[0].plan.Outline || !addPlainCommands(out, all)) {
		clear(out)
	} else if len(all) > 0 {
		withoutWorkDir(out, all[0].plan.Work)
	}
	for i, s := range all {
		out[i].Main = s.mainCommand()
		out[i].Minor = !s.changes() && s.step.Gone == nil && s.step.Role != Manual && s.step.Role != Review
	}
	return out
}

// addPlainCommands gives a step its check only if that has to wait, or if nothing else shows that the plan has worked.
func addPlainCommands(out []report.BriefStep, all []*source) bool {
	exports, shown := map[string][]string{}, false
	for i, s := range all {
		node, b := s.step.Node, &out[i]
		if s.step.Role == Preconditions {
			exports[node] = s.exports()
			continue
		}
		lines, ok := s.plainCommands()
		if !ok || s.guards() {
			return false
		}
		check, typed := s.plainCheck()
		followed := slices.ContainsFunc(all[i+1:], (*source).changes)
		waits := s.step.Check.seconds > 0 && s.step.Role != Summary
		if waits && followed && !typed {
			return false
		}
		switch {
		case !typed, !waits && (followed || shown):
		case lines == nil && !followed && i > 0 && all[i-1].step.Node == node && all[i-1].changes() && all[i-1].step.Check.seconds == s.step.Check.seconds:
			out[i-1].Check, out[i-1].Expect, shown = check.Command, check.Expect, true // it shows more
		default:
			b.Check, b.Expect, shown = check.Command, check.Expect, true
		}
		if s.called()["crictl"] {
			lines, exports[node] = append(exports[node], lines...), nil
		}
		b.Command = strings.Join(lines, "\n")
	}
	return true
}

// withoutWorkDir puts the backups into root's home, if the plan's directory would hold nothing else.
func withoutWorkDir(steps []report.BriefStep, work string) {
	simpler := slices.Clone(steps)
	for i := range simpler {
		lines := slices.DeleteFunc(strings.Split(simpler[i].Command, "\n"), func(line string) bool { return line == "mkdir -p -m 700 "+work })
		for k, line := range lines {
			if strings.HasPrefix(line, `\cp -p --backup=numbered `) {
				lines[k] = strings.Replace(line, " "+work+"/", " "+path.Dir(work)+"/", 1)
			}
		}
		if simpler[i].Command = strings.Join(lines, "\n"); strings.Contains(simpler[i].Command+simpler[i].Check, work) {
			return
		}
	}
	copy(steps, simpler)
}

func (s *source) exports() (lines []string) {
	for _, x := range s.statements {
		if x.kind == export {
			lines = append(lines, x.text)
		}
	}
	return lines
}

// mayAsk matches the commands that Red Hat's aliases make ask before they overwrite. They would take the next line as the answer.
var mayAsk = lazyregexp.New(`^(cp|mv|rm) `)

// plainCommands stand alone, unless they follow a guard.
func (s *source) plainCommands() (lines []string, ok bool) {
	guarded := false
	for _, x := range s.statements {
		text := x.textOf(x.tree)
		switch {
		case x.kind == definition:
			continue
		case x.kind == guard:
			conditions, _ := x.guarded()
			text = strings.Join(conditions, " && ")
		case guarded:
			text = x.text
		}
		if text, ok = s.inlined(text); !ok {
			return nil, false
		} else if text == "" {
			continue
		}
		if mayAsk.MatchString(text) {
			text = `\` + text
		}
		if guarded {
			lines[len(lines)-1] += " &&"
		}
		lines, guarded = append(lines, text), guarded || x.kind == guard
	}
	return lines, true
}

func (s *source) plainCheck() (c Check, ok bool) {
	c = *cmp.Or(s.step.Check.plain, &s.step.Check)
	if strings.Contains(c.Command, "$(") || strings.HasPrefix(c.Command, "find ") && c.seconds == 0 { // a file alone does not show that a plan has worked
		return c, false
	}
	c.Command, ok = s.inlined(c.Command)
	return c, ok
}

// inlined replaces the calls of functions with what a person would type. ok is false if there is no such command.
func (s *source) inlined(text string) (_ string, ok bool) {
	x, ok := parse(text)
	if !ok {
		return "", text == ""
	}
	for _, c := range x.calls() {
		_, shared := fromLibrary(c.words[0])
		if _, own := s.defined[c.words[0]]; shared || own {
			plain, ok := s.plainCall(c.words[0], c.words[1:])
			if !ok {
				return "", false
			}
			return s.inlined(text[:c.start] + plain + text[c.end:])
		}
	}
	return text, true
}

func (s *source) plainCall(function string, args []string) (_ string, ok bool) {
	switch function {
	case "running":
		return shell.Kubeadm.Running(args...), true
	case "stop_containers":
		return strings.Join(args, " ") + " | xargs -r crictl stop --timeout 10", true
	case "note_containers", "note_service":
		return "", true
	}
	f, ok := s.defined[function]
	if !ok || len(f.body()) != 1 {
		return "", false
	}
	wrapped, ok := strings.CutSuffix(f.body()[0], `"$@"`)
	return wrapped + strings.Join(args, " "), ok
}

// mainCommands name a call by a template of regexp.Expand. The first that matches tells most about a step.
var mainCommands = [][2]string{
	{`(k3s|rke2)'? (server --cluster-reset|certificate rotate)`, "$1 $2"},
	{`^(coldplane|etcdutl) snapshot restore`, "$0"},
	{`^rescue `, "coldplane rescue"},
	{`^(without_probes )?etcdctl \S+ defrag`, "etcdctl compact, etcdctl defrag"},
	{`^etcdctl member update`, "$0"},
	{`^etcdctl (member|snapshot|alarm) \w+`, "$0"},
	{`^kubeadm ((?:alpha )?certs renew|upgrade node|kubeconfig user|init phase (?:kubeconfig kubelet|[\w-]+))`, "$0"},
	{`kubectl'? (?:-\S+ \S+ )*(patch|scale|create|delete|replace|rollout restart|certificate approve|config view) `, "kubectl $1"},
	{`^sed .*--force-new-cluster=true`, "etcd --force-new-cluster"},
	{`^fetch `, "scp"},
	{`^(mount|swapoff|hostname|openssl pkey|kill -CONT|\w+ -dc) `, "$1"},
	{`^cp -a`, "cp -a"},
	{`(?i)^sed -e .*initial.cluster.state`, "etcd --initial-cluster-state=existing"},
	{`^sed -e`, "sed"},
	{`^(set_aside|mv) `, "mv"},
	{`^(sed|chown) `, "$1"},
	{`^stop_containers `, "crictl stop"},
	{`crictl .*rmp`, "crictl rmp"},
	{`^systemctl ((re)?start|enable --now)`, "$0"},
	{`^systemctl stop`, "$0"},
	{`kubectl'? (?:-\S+ \S+ )*(get|describe) `, "kubectl $1"},
	{`^(cp|rm|install) `, "$1"},
}

var mainPatterns = sync.OnceValue(func() (all []*regexp.Regexp) {
	for _, c := range mainCommands {
		all = append(all, regexp.MustCompile(c[0]))
	}
	return all
})

func (s *source) mainCommand() string {
	var lines []string
	for _, x := range s.statements {
		for _, c := range x.calls() {
			if x.kind == command && s.changes() {
				lines = append(lines, strings.Join(c.words, " "))
			}
		}
	}
	for i, pattern := range mainPatterns() {
		if at := slices.IndexFunc(lines, pattern.MatchString); at >= 0 {
			name := string(pattern.ExpandString(nil, mainCommands[i][1], lines[at], pattern.FindStringSubmatchIndex(lines[at])))
			if name == "mv" && s.called()["stop_containers"] { // moving a manifest alone may stop nothing
				name += ", crictl stop"
			}
			return name
		}
	}
	return ""
}
