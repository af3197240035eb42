package change

import (
	"cmp"
	"path"
	"strings"

	"coldplane/analyze/kubeadm/render"
	"coldplane/internal/model/event"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// How many names and fields a text spells out.
const (
	maxNames  = 4
	maxFields = 6
)

// Text says the change in one line.
func (c *Change) Text() msg.Text {
	if c.text != "" {
		return c.text
	}
	text := cmp.Or(c.request, c.what())
	if c.Estimated {
		text = msg.Sprintf("%s (time estimated)", text)
	}
	for _, b := range []struct{ baseline, format string }{
		{"", "%s: %s"},
		{lastRun, msg.Const("%s. Since its last good run: %s")},
		{backup, msg.Const("%s. Compared with its backup copy: %s")},
		{revision, msg.Const("%s. Since its previous revision: %s")},
		{byKubeadm, msg.Const("%s. Compared with what kubeadm writes: %s")},
	} {
		var fields []msg.Text
		for _, f := range c.Fields {
			if f.Baseline == b.baseline {
				fields = append(fields, fieldText(f))
			}
		}
		if len(fields) > maxFields {
			fields = append(fields[:maxFields], msg.Sprintf("%d more", len(fields)-maxFields))
		}
		if len(fields) > 0 {
			text = msg.Sprintf(b.format, text, msg.Join(fields, "; "))
		}
	}
	return text
}

func (c *Change) what() msg.Text {
	switch c.Type {
	case Installation:
		if c.Source == sourceStore {
			return msg.Text("cluster created")
		}
		return msg.Text("Kubernetes installed on this node")
	case Restore:
		if c.startedAt != 0 {
			return msg.Sprintf("etcd restored from a snapshot, and started at revision %d", c.startedAt)
		}
		return msg.Text("etcd restored from a snapshot")
	case Boot:
		switch c.after {
		case event.ShutDown:
			return msg.Text("machine booted after a shutdown")
		case event.UncleanShutdown:
			return msg.Text("machine booted after a power cut or crash")
		}
		return msg.Text("machine booted")
	case Version:
		return msg.Sprintf("%s started", c.Component)
	case Manifest:
		return done(msg.Sprintf("manifest %s", path.Base(c.Names[0])), c.Action)
	}
	subject := msg.List(c.Names, maxNames)
	if c.Kind != "" { // one argument, because --anonymize knows a name by the kind before it
		subject = msg.Plain(c.Kind + " " + subject.String())
	}
	if c.Client != "" {
		return msg.Sprintf("%s by %s", done(subject, c.Action), c.Client)
	}
	return done(subject, c.Action)
}

// doneFormats say each action and operation.
var doneFormats = map[string]string{
	created: msg.Const("%s created"), written: msg.Const("%s written"), deleted: msg.Const("%s deleted"),
	added: msg.Const("%s added"), removed: msg.Const("%s removed"), changed: msg.Const("%s changed"), set: msg.Const("%s set"),
	started: msg.Const("%s started"), stopped: msg.Const("%s stopped"),
	Reattributed: msg.Const("%s got another owner, mode or name"),
}

func done(subject msg.Text, action string) msg.Text {
	if format, ok := doneFormats[action]; ok {
		return msg.Sprintf(format, subject)
	}
	return msg.Join([]msg.Text{subject, msg.Plain(action)}, " ")
}

func fieldText(f report.ChangedField) msg.Text {
	from, to := render.Contrast(f.From, f.To)
	switch value := cmp.Or(to, from); {
	case value == "":
		return done(msg.Plain(f.Name), f.Op)
	case f.Op == changed:
		return msg.Sprintf("%s changed from %s to %s", f.Name, cmp.Or(from, `""`), cmp.Or(to, `""`))
	case f.Op == set:
		return msg.Plain(f.Name + "=" + value)
	case strings.HasPrefix(f.Name, "--"):
		return done(msg.Plain(f.Name+"="+value), f.Op)
	default:
		return done(msg.Plain(f.Name+" ("+value+")"), f.Op)
	}
}
