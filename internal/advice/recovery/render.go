package recovery

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/planfiles"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Seconds that a check may take to succeed.
const (
	soon = 30
	// The kubelet looks at its manifests every 20 seconds, and waits up to five minutes
	// before it starts a crashing container again.
	kubeletWait = 300
)

// A script collects the steps of a plan, with what each node's shell already has.
type script struct {
	*cluster
	plan  *plan
	work  string          // directory for backups and drafts, on every node
	stamp planfiles.Stamp // marks what is set aside
	steps []runbook.Step
	has   map[*node]*session

	harmless bool // atOnce has written it
	early    bool // the action that is being written is ahead

	edits    []bundle.Edit                // of the nodes' files, in their order
	replaced map[int]report.ComponentName // the pod that the kubelet replaces, by the index of the step
	bindings []string                     // that new certificates need
}

// A session is the state of one node's shell.
type session struct {
	work     bool    // the directory exists
	etcdctl  string  // the function as it is defined
	snapshot bool    // a snapshot was saved in the directory
	config   *string // the options with which kubeadm's configuration was last written there
	saved    bool    // the credentials were copied there

	parked    bool   // its manifests were taken out
	hold      string // the drop-in that keeps its etcd or server from starting
	apiServer bool   // it runs again, ahead of the controllers

	awaited []pendingEffect

	// These go into its preflight check.
	reads      []string // files that the evidence lists and does not hold
	unchanged  []string // conditions that files have the values which edits replace
	conditions []string
	edited     []string // files
	role       bool     // of k3s or RKE2 is among them
}

func newScript(c *cluster) *script {
	stamp := c.newStamp()
	return &script{cluster: c, plan: &plan{}, stamp: stamp, work: stamp.Dir(), has: map[*node]*session{}}
}

// newStamp is later than that of every plan which has run on the nodes, so that none overwrites another's files.
func (c *cluster) newStamp() planfiles.Stamp {
	stamp := planfiles.At(*cmp.Or(c.report.AsOf, c.report.ExpiryAsOf, &time.Time{}))
	for _, n := range c.filter(func(n *node) bool { return n.files != nil }) {
		earlier := []string{n.earlier.Aside}
		for _, h := range n.earlier.Holds {
			earlier = append(earlier, h.File.Origin)
		}
		for _, d := range n.dirs {
			earlier = append(earlier, d.Path)
		}
		for _, f := range n.files.Glob(planfiles.Any.Dir()) {
			earlier = append(earlier, f.Origin)
		}
		for _, file := range earlier {
			if used := planfiles.Of(file); used >= stamp {
				stamp = used.Next()
			}
		}
	}
	return stamp
}

// render returns the steps of all actions, or none.
func render(c *cluster, p *plan) []report.Step {
	s, ok := c.write(p)
	if !ok || !s.harmless && !s.frame() {
		return nil
	}
	steps := (&runbook.Plan{Work: s.work, Nodes: s.describeNodes(), Steps: s.steps, Blanks: p.blanks, Outline: s.needsGuards(), Harmless: s.harmless, Untested: c.Rancher()}).Render()
	if c.Rancher() && len(steps) > 0 {
		c.addNote(&steps[0], msg.Sprintf("This plan follows the documentation and source code of %s. The coldplane project has not run it.", c.Title))
	}
	note := msg.Sentences(p.note, p.warnings)
	if slices.ContainsFunc(ofType[renew](p.actions), func(a renew) bool { return a.node.pasted && !c.ran(a.node, alphaCerts) }) {
		note = msg.Sentences(note, msg.Text("Before Kubernetes 1.20, write kubeadm alpha certs and kubeadm alpha kubeconfig."))
	}
	for _, b := range p.blanks {
		note = msg.Sentences(note, msg.Sprintf("Fill in a blank first: set the shell variable %s to %s.", b.Name, b.What))
	}
	if note != "" && len(steps) > 0 {
		c.addNote(&steps[0], note)
	}
	if p.stalledBy != "" && len(steps) > 0 {
		c.addNote(&steps[len(steps)-1], msg.Sprintf("The control plane does not work until %s is fixed too. Collect and analyze again for that plan.", p.stalledBy))
	}
	return steps
}

// addNote adds sentences to a step that every form of the plan shows.
func (c *cluster) addNote(step *report.Step, note msg.Text) {
	*step = look.With(msg.Sentences(cmp.Or(step.Message, msg.Plain(step.Text)), note), *step)
	step.Text = c.engine.Render(step.Message)
	if step.Brief.Note != "" {
		note = msg.Sentences(msg.Plain(step.Brief.Note), note)
	}
	step.Brief.Note = c.engine.Render(note)
}

// write turns a plan's actions into steps, and reports whether it could.
func (c *cluster) write(p *plan) (s *script, ok bool) {
	s = newScript(c)
	s.plan = p
	ok = s.writeActions()
	for _, n := range c.nodes {
		n.rewritten = nil
	}
	return s, ok
}

func (s *script) writeActions() bool {
	p, actions := s.plan, s.plan.actions
	switch {
	case !guarded(actions):
		return false
	case s.Rancher():
		return writeForRancher(s, actions)
	case !s.Kubeadm:
		return false
	}
	d := kubeadmScript{s}
	if s.harmless = p.stalledBy == "" && d.atOnce(actions); s.harmless {
		return true
	}
	for _, a := range actions {
		if !s.futile(a) && !isType[awaitCalm](a) && !d.render(a) {
			return false
		}
	}
	if len(s.steps) == 0 {
		return false
	}
	if p.stalledBy == "" && s.mayHaveQuorum() {
		for _, name := range s.bindings {
			d.createBinding(createBinding{cmp.Or(s.admin(), s.nodesInUse()[0]), name})
		}
		s.verify(actions)
	}
	s.proveRestarts()
	return true
}

func (s *script) on(n *node) *session {
	if s.has[n] == nil {
		s.has[n] = &session{}
	}
	return s.has[n]
}

type check = runbook.Check

// prints checks that a command succeeds and prints a text.
func prints(command, text string) check { return check{Command: command, Expect: text} }

// add appends a step. A command that fails stops those after it.
func (s *script) add(n *node, text msg.Text, c check, commands ...string) bool {
	commands = slices.DeleteFunc(commands, func(c string) bool { return c == "" })
	s.steps = append(s.steps, runbook.Step{Text: text, Node: n.name, Commands: commands, Check: c})
	return true
}

func (s *script) last() *runbook.Step { return &s.steps[len(s.steps)-1] }

// as gives the last step a role.
func (s *script) as(role runbook.Role) bool {
	s.last().Role = role
	return true
}

// notEmpty is the guard that a file has content.
func notEmpty(file string) string {
	return runbook.Guard("test -s "+shell.Quote(file), file+" is missing or empty")
}

// show gives the last step the diff of an edit, and has the preflight check look for the old values.
func (s *script) show(n *node, file string, e *edit) bool {
	s.last().Diff, s.on(n).edited = strings.Join(e.diff, "\n"), append(s.on(n).edited, file)
	for _, c := range e.unchanged(file) {
		if !slices.Contains(s.on(n).unchanged, c) {
			s.on(n).unchanged = append(s.on(n).unchanged, c)
		}
	}
	return true
}

// mkdir makes the work directory, if no earlier step on the node has.
func (s *script) mkdir(n *node) string {
	if s.on(n).work {
		return ""
	}
	s.on(n).work = true
	return "mkdir -p -m 700 " + s.work
}

// kept is the place of a file in the work directory, as a shell word.
func (s *script) kept(file string) string { return shell.Quote(s.work + "/" + path.Base(file)) }

// keep copies files into the work directory. An earlier copy stays.
func (s *script) keep(files ...string) string {
	return "cp -p --backup=numbered " + quoted(files) + " " + s.work + "/"
}

// exists checks that a file is there and not empty.
func exists(file string) check {
	return prints("find "+shell.Quote(file)+" -size +0", file)
}

// printsNothing checks that a command succeeds without output. A pipe into wc would hide its failure.
func printsNothing(command, word string) check {
	return prints("out=$("+command+`) && test -z "$out" && echo `+word, word)
}

// holds checks that all of some conditions do.
func holds(conditions []string, word string) check {
	return prints(strings.Join(conditions, " && ")+" && echo "+word, word)
}

// lacks is the condition that a command succeeds and does not print a text.
func lacks(command, text string) string {
	return "out=$(" + command + ") && [[ $out != *" + shell.Quote(text) + "* ]]"
}

func active(unit string) check {
	return prints("systemctl is-active "+unit, "active").Until(soon, unit)
}

func quoted[S ~string](list []S) string {
	var out []string
	for _, w := range list {
		out = append(out, shell.Quote(string(w)))
	}
	return strings.Join(out, " ")
}

// braced writes files of one directory as a shell word with braces, where their names allow it.
func braced(files []string) string {
	var names []string
	for _, f := range files {
		name, ok := strings.CutSuffix(path.Base(f), ".yaml")
		if !ok || len(files) == 1 || path.Dir(f) != path.Dir(files[0]) || shell.Object(name) != name {
			return quoted(files)
		}
		names = append(names, name)
	}
	return shell.Quote(path.Dir(files[0])) + "/{" + strings.Join(names, ",") + "}.yaml"
}

func join[S ~string](list []S) string { return strings.Join(strs(list), ", ") }

func strs[S ~string](list []S) (out []string) {
	for _, w := range list {
		out = append(out, string(w))
	}
	return out
}

// edited works out changes of a file of a node.
func edited(n *node, file string, changes ...report.Change) (*edit, bool) {
	text := n.read(file)
	if text == "" {
		return nil, false
	}
	e, ok := newEdit(text, changes...)
	return e, ok && (len(e.script) == 0 || staysValid(file, text, e.result(), len(changes)))
}

// renderAPI writes the actions that only talk to the API server.
func (s *script) renderAPI(a action) bool {
	switch a := a.(type) {
	case ignoreWebhook:
		kind, name, _ := strings.Cut(a.resource, "/")
		if shell.Object(kind) != kind || shell.Object(name) != name || shell.Object(a.webhook) != a.webhook {
			return false
		}
		get := s.Kubectl() + " get " + a.resource
		return s.add(a.node, msg.Sprintf("Set failurePolicy: Ignore on the webhook %s. Requests then pass without its checks, so set it back to Fail when its pods are ready.", a.webhook),
			prints(get+` -o jsonpath='{.webhooks[?(@.name=="`+a.webhook+`")].failurePolicy}'`, "Ignore"),
			s.mkdir(a.node), get+" -o yaml > "+s.kept("webhook.yaml"),
			s.Kubectl()+" patch "+a.resource+` -p '{"webhooks":[{"name":"`+a.webhook+`","failurePolicy":"Ignore"}]}'`)
	case decompress:
		return s.decompress(a)
	case deleteNodes:
		if slices.ContainsFunc(a.names, func(name string) bool { return shell.Object(name) != name }) {
			return false
		}
		nodes := " node " + quoted(a.names) + " --ignore-not-found"
		return s.add(a.via, msg.Sprintf("Delete the Node objects of the lost machines (%s). Wipe each machine before it joins the cluster again.", join(a.names)),
			printsNothing(s.Kubectl()+" get"+nodes+" -o name", "deleted").Until(soon, "the deletion"),
			s.mkdir(a.via), s.Kubectl()+" get"+nodes+" -o yaml > "+s.kept("nodes.yaml"), s.Kubectl()+" delete"+nodes)
	}
	return s.renderObjects(a) || s.renderEtcdctl(a)
}
