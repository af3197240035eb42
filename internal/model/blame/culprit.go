package blame

import (
	"cmp"
	"path"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/releases"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var (
	unknownFlag = lazyregexp.New(`unknown (?:shorthand )?flag|flag provided but not defined`)
	unreadable  = lazyregexp.New(`no such file|permission denied|is a directory|not a directory|does not exist`)
	secretKey   = lazyregexp.New(`(?i)secret|token|password|key$|-data$`)
)

func (c candidate) culprit(m *message, suspect bool) Culprit {
	out := Culprit{Suspect: suspect, Args: report.Args{Flag: c.Name}}
	switch f := c.file; {
	case f == nil, c.directory():
		c.invalidFlag(&out, m)
	case !suspect && m.has(f.path) && (unreadable.MatchString(m.text) || f.File == nil && f.parent != nil):
		c.unreadableFile(&out)
	case f.fresh, c.field != nil, f.parent != nil, c.change == nil, !c.change.had && !f.pem:
		c.invalidFile(&out, m)
	default: // the flag was pointed at another file
		c.invalidFlag(&out, m)
	}
	if suspect || c.logged && out.Args.Change.Flag != "" {
		out.Args.Change = report.Change{}
	}
	if s := c.partner; s != nil {
		out.What = msg.List([]msg.Text{out.What, msg.Plain(short(s.text()))}, 0)
		out.Evidence = append(out.Evidence, analyze.Context(s.Ref, s.text()))
	}
	if ch := c.change; ch != nil && !ch.ref.IsZero() {
		was := "no --" + c.Name
		if ch.had {
			was = masked("--" + c.Name + "=" + ch.was)
		}
		out.Evidence = append(out.Evidence, analyze.Expect(ch.ref, was))
	}
	return out
}

func (c candidate) invalidFlag(out *Culprit, m *message) {
	flag, where := "--"+c.Name, place(c.Ref)
	out.Reason, out.What = reason.InvalidFlagValue, msg.Plain(short(c.text()))
	out.Evidence = []analyze.Evidence{analyze.See(c.Ref, c.text())}
	if c.file != nil {
		out.Args.Path = c.file.hostPath
	}
	if !c.logged {
		out.Where = msg.Sprintf("The flag is set in %s.", where)
	}
	if c.logged || !Editable(c.node, c.Ref) {
		where = msg.Sprintf("the configuration of %s", c.program)
	}
	out.Args.Change = c.revert()
	step := look.Do(msg.Sprintf("In %s, correct or remove %s.", where, flag))
	switch ch := c.change; {
	case c.removed:
		out.Reason, out.What = reason.MissingFlag, msg.Sprintf("the missing flag %s", flag)
		out.Where = msg.Sprintf("The flag is not set in %s.", base(c.Ref))
		out.Evidence[0].Excerpt = "no " + flag
		step = look.Do(msg.Sprintf("In %s, add %s.", where, flag))
		if !perNode.MatchString(c.Name) {
			step = look.Do(msg.Sprintf("In %s, add %s.", where, masked(flag+"="+ch.was)))
		}
	case unknownFlag.MatchString(m.text):
		out.Reason, out.What = reason.UnknownFlag, msg.Sprintf("the unknown flag %s", out.What)
		step = look.Do(msg.Sprintf("In %s, remove %s.", where, flag))
		out.Args.Change = UnknownFlag(c.node, c.program, c.minor(), c.Flag)
		if near := cmp.Or(out.Args.Change.Value, releases.Nearest(c.program, c.Name, c.minor())); near != "" && near != c.Name && out.Args.Change.Op != report.RemoveFlag {
			step = look.Do(msg.Sprintf("In %s, change %s to %s.", where, flag, "--"+near))
		}
	case meant(c.Name, c.Value, m.text) != "":
		value := meant(c.Name, c.Value, m.text)
		step = look.Do(msg.Sprintf("In %s, change %s to %s.", where, c.Value, value))
		if !c.logged {
			out.Args.Change = SetFlag(c.node, c.Flag, value)
		}
	case ch != nil && ch.had && ch.weight == recent:
		step = look.Do(msg.Sprintf("In %s, correct %s. It was %s before.", where, flag, masked(flag+"="+ch.was)))
	case ch == nil || ch.had:
		step = look.Do(msg.Sprintf("In %s, correct %s.", where, flag))
	case c.file == nil && !c.repeated && len(c.List()) < 2: // the other items of a list may matter
		out.Args.Change = RemoveFlag(c.node, c.Flag)
	}
	out.Fix = []report.Step{step}
}

func (c candidate) invalidFile(out *Culprit, m *message) {
	f := c.file
	where := msg.Plain(f.hostPath)
	switch at := c.field; {
	case at != nil:
		where = msg.Sprintf("%s, line %d", f.hostPath, at.Line)
		out.Evidence = []analyze.Evidence{analyze.See(f.Line(at.Line), excerpt(at, m))}
	case f.fresh:
		out.Evidence = []analyze.Evidence{analyze.See(f.Ref(), "modified "+bundle.FormatTime(f.ModTime))}
	case f.File != nil:
		out.Evidence = []analyze.Evidence{analyze.See(f.Ref(), "")}
	}
	out.Reason, out.Args.Path = reason.InvalidConfigFile, f.hostPath
	if out.What = where; c.Name != "" {
		out.Where = msg.Sprintf("The file is loaded through --%s.", c.Name)
		out.Evidence = append(out.Evidence, analyze.Evidence{Ref: c.Ref, Excerpt: c.text()})
	}
	out.Fix = []report.Step{look.Do(msg.Sprintf("Correct %s. The file is read again when %s restarts.", where, c.program))}
	if at := c.field; at != nil && Successor[at.Value] != "" {
		out.Args.Change = report.Change{Op: report.ReplaceText, Path: f.hostPath, Line: at.Line, Old: at.Value, Value: Successor[at.Value]}
		out.Fix = []report.Step{look.Do(msg.Sprintf("In %s, line %d, change %s to %s.", f.hostPath, at.Line, at.Value, Successor[at.Value]))}
	}
	if out.Suspect {
		out.Fix = []report.Step{look.Do(msg.Sprintf("Check the last change to %s, and undo it if it is wrong.", f.hostPath))}
	}
}

func (c candidate) unreadableFile(out *Culprit) {
	f, at := c.file, analyze.See(c.Ref, c.text())
	out.Reason, out.Args.Path, out.Evidence = reason.FileUnreadable, f.hostPath, []analyze.Evidence{at}
	if f.parent != nil {
		at = analyze.See(f.parent.Line(f.namedAt.Line), f.namedAt.Key()+": "+f.namedAt.Value)
		out.Evidence = []analyze.Evidence{at, analyze.Context(c.Ref, c.text())}
	}
	out.What = msg.Sprintf("the unreadable file %s", f.path)
	out.Where = msg.Sprintf("The path is set in %s (--%s).", place(at.Ref), c.Name)
	out.Fix = []report.Step{look.Do(msg.Sprintf("Check that %s exists and is a readable file, or correct the path in %s.", f.hostPath, place(at.Ref)))}
	if f.parent == nil {
		out.Args.Change = c.revert()
		if !Editable(c.node, c.Ref) {
			out.Fix[0] = look.With(msg.Sprintf("Check that %s exists and is a readable file, or correct %s.", f.hostPath, "--"+c.Name), out.Fix[0])
		}
	}
	if f.unmounted {
		out.Fix = append(out.Fix, look.Do(msg.Sprintf("Add a hostPath volume and a volumeMount for %s to the pod. No volume covers it.", f.path)))
	}
}

// excerpt shows a field. It shows only a value that the component has logged itself, and never a secret.
func excerpt(f *field, m *message) string {
	if key := f.Key(); key == "" {
		return ""
	} else if secretKey.MatchString(key) || !m.has(f.Value) {
		return key + ":"
	}
	return short(scan.Redact(f.Key() + ": " + f.Value))
}

func (s *setting) text() string { return masked(s.Text()) }

// masked hides the value of a flag that holds a secret.
func masked(flag string) string {
	if name, value, _ := strings.Cut(flag, "="); redact.SecretFlag(name) && !path.IsAbs(value) {
		return name + "=" + redact.Marker
	}
	return scan.Redact(flag)
}

func short(s string) string {
	const most = 100
	if len(s) > most {
		return strings.ToValidUTF8(s[:most], "") + "…"
	}
	return s
}

func base(r bundle.Ref) string { return path.Base(cmp.Or(r.Origin, r.Path)) }

func place(r bundle.Ref) msg.Text { return msg.Sprintf("%s, line %d", base(r), r.Line) }
