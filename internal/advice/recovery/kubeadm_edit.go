package recovery

import (
	"path"
	"reflect"

	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

func (s kubeadmScript) editFile(a editFile) bool {
	n, file := a.node, a.changes[0].Path
	e, ok := edited(n, file, a.changes...)
	if !ok || len(e.script) == 0 {
		return ok && (s.early || n.rewritten[file] != "") // an earlier step has made that change
	}
	text := msg.Sprintf("Edit %s. Then %s restarts.", file, a.component)
	if s.early && a.changes[0] == n.dropForce() {
		text = msg.Sprintf("%s. Otherwise etcd drops the other members when it starts.", titleOf(a.changes[0]))
	} else if s.early {
		text = msg.Sprintf("%s.", titleOf(a.changes[0]))
	}
	n.noteEdits(a.component, a.changes)
	return s.rewrite(rewrite{n, a.component, file, e, msg.Sentences(text, a.lost())})
}

func (s kubeadmScript) rewrite(a rewrite) bool {
	n, effect := a.node, ""
	commands, done := []string{s.mkdir(n), "mv --backup=numbered " + shell.Quote(a.file) + " " + s.work + "/"}, s.movedAway(a.file)
	if a.edit == nil {
		s.remove(n, a.file)
	} else {
		commands, done = append(commands[:1], s.keep(a.file), a.edit.sed("-i", a.file)), s.wasEdited(a.file)
		effect = s.inEffect(n, a.component, a.file, a.edit)
	}
	if !s.early {
		if !s.reloading(n, a.component, a.file, a.text, effect, commands) {
			return false
		}
	} else if s.add(n, a.text, done, commands...); s.unit(n, a.component) != "" {
		s.last().Commands = append(s.last().Commands, "systemctl daemon-reload")
	}
	if s.early && effect != "" {
		s.on(n).awaited = append(s.on(n).awaited, pendingEffect{a.component, effect})
	}
	return a.edit == nil || s.editInPlace(n, a.file, a.edit)
}

// A pendingEffect is a condition for the step that waits for a component after an early edit.
type pendingEffect struct {
	of        report.ComponentName
	condition string
}

// reloading adds a step whose commands change a file of a component, and that has the component read it. effect may be "".
func (s kubeadmScript) reloading(n *node, c report.ComponentName, file string, text msg.Text, effect string, commands []string) bool {
	reload, ok := s.reload(n, c, file)
	if !ok {
		return false
	}
	healthy := s.probe(n, c)
	if c == component.Etcd { // it is not healthy without quorum, or while an alarm is set
		healthy = etcdAnswers
	}
	if byKubelet := path.Dir(file) == s.manifests(n) && len(reload) <= 1; byKubelet && effect == "" && !n.is(c, health.Down) {
		s.byKubelet(c)
	}
	if c == component.Etcd {
		ok = s.ask(n, text, healthy, append(commands, reload...)...)
	} else {
		ok = s.add(n, text, healthy, append(commands, reload...)...)
	}
	if ok && effect != "" && s.last().Node == n.name {
		s.last().Check = s.last().Check.After(effect)
	}
	return ok
}

// reload are the commands that make a component read one of its files again. Without any, the kubelet replaces its pod.
func (s kubeadmScript) reload(n *node, c report.ComponentName, file string) (commands []string, ok bool) {
	switch unit := s.unit(n, c); {
	case path.Dir(file) == s.manifests(n):
		return s.replacePod(n, c), true
	case unit != "" && c == component.Etcd: // its start waits for quorum
		return []string{"systemctl daemon-reload", "systemctl restart --no-block " + unit}, true
	case unit != "":
		return []string{"systemctl daemon-reload", "systemctl restart " + unit}, true
	}
	return stopContainers(s.listContainers(c)), n.pod(c) != nil
}

// movedAway checks that a file is in the work directory, and no longer in its place.
func (s *script) movedAway(file string) check {
	return holds([]string{"ls " + s.kept(file), "test ! -e " + shell.Quote(file)}, "moved")
}

// moveAside also replaces the pod, if the file that it takes away is the one that the kubelet runs.
func (s kubeadmScript) moveAside(a moveAside) bool {
	n := a.node
	text := msg.Sprintf("Move %s out of the manifest directory. The kubelet reads every file there, whatever its name.", path.Base(a.file))
	commands := []string{s.mkdir(n), "mv --backup=numbered " + shell.Quote(a.file) + " " + s.work + "/"}
	s.remove(n, a.file)
	switch c := a.replaces(); {
	case s.early:
		return s.add(n, text, s.movedAway(a.file), commands...)
	case c != "":
		return s.reloading(n, c, a.file, msg.Sentences(text, msg.Sprintf("Then %s restarts.", c)), "", commands)
	}
	return s.add(n, text, s.movedAway(a.file), append(commands, restartKubelet)...)
}

// replaces is the component that runs with another manifest afterwards, or "".
func (a moveAside) replaces() report.ComponentName {
	for _, c := range a.node.components() {
		if rival := a.node.pods.Rival(string(c)); rival != nil && rival.File().Origin == a.file && !reflect.DeepEqual(rival.Pod, a.node.pod(c).Pod) {
			return c
		}
	}
	return ""
}
