package diagnosis

import (
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/gist"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// tell begins the words and the evidence of a finding with the edit.
func (x edit) tell(e *analyze.Engine, f *report.Finding, seen bool) {
	text := msg.Sprintf("The failure of %s began when %s.", x.breaks(f), x.clause())
	if !seen {
		text = msg.Sprintf("There has been a fault in %s since %s.", x.breaks(f), x.clause())
	} else if f.Reason == reason.NoSpaceAlarm { // it runs, and the alarm outlasts the edit
		text = msg.Sprintf("etcd rejects all writes (NOSPACE), because its database has exceeded the quota since %s.", x.clause())
	}
	if text = msg.Sentences(text, msg.Plain(f.Message)); x.by.seen != nil {
		text = msg.Sentences(text, msg.Sprintf(`The error is "%s".`, gist.Of(x.by.text)))
	}
	at := *x.event.Ref
	at.Role = report.RoleSubject
	if f.Kind != report.Fault || x.grounds == report.GroundsElimination {
		f.Confidence = report.Probable
	}
	f.Kind, f.Grounds, f.Message, f.WithoutGuess = report.Fault, x.grounds, e.Render(text), ""
	f.Evidence = slices.Concat([]report.Evidence{at}, f.Evidence, x.by.seen)
}

// breaks names what fails with a finding that the edit has brought about.
func (x edit) breaks(f *report.Finding) msg.Text {
	if f.Reason == reason.ServiceAccountKeyDiffers || f.Reason == reason.TokensRefused {
		return msg.Text("service account tokens")
	}
	programs := components{component.Runtime, component.Kubelet, component.Server, component.Etcd, component.APIServer, component.ControllerManager, component.Scheduler}
	for _, c := range (components{f.Component, x.of()}) {
		if slices.Contains(programs, c) {
			return component.Called(c)
		} else if words := functionWords[c]; words != "" {
			return words
		}
	}
	return msg.Text("the control plane")
}

// functionWords name what is no program.
var functionWords = map[report.ComponentName]msg.Text{
	component.EtcdCluster: msg.Plain("etcd"),
	component.Endpoint:    msg.Text("access to the API"),
	component.Client:      msg.Text("access to the API"),
	component.Node:        msg.Text("the node"),
	component.Nodes:       msg.Text("the nodes"),
	component.Pods:        msg.Text("new pods"),
	component.Credentials: msg.Text("certificate signing"),
	component.DNS:         msg.Text("cluster DNS"),
	component.Services:    msg.Text("new and changed Services"),
}

// place names the file or the object.
func (x edit) place() string {
	if x.event.Change.Type == change.Manifest {
		return path.Base(x.name)
	}
	return strings.TrimSpace(x.event.Change.Kind + " " + x.name)
}

// clause says what was done, and when.
func (x edit) clause() msg.Text {
	switch at := bundle.FormatTime(x.event.Time); {
	case x.field == nil && x.event.Change.Action == "deleted":
		return msg.Sprintf("%s was deleted, at %s", x.place(), at)
	case x.field == nil:
		return msg.Sprintf("%s was changed, at %s", x.place(), at)
	case x.field.Op == "removed":
		return msg.Sprintf("%s was removed from %s, at %s", x.field.Name, x.place(), at)
	case x.field.To == "":
		return msg.Sprintf("%s was set in %s, at %s", x.field.Name, x.place(), at)
	case x.isFlag():
		return msg.Sprintf("%s was set in %s, at %s", x.field.Name+"="+x.field.To, x.place(), at)
	default:
		return msg.Sprintf("%s was set to %s in %s, at %s", x.field.Name, x.field.To, x.place(), at)
	}
}
