package recovery

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/internal/advice/look"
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
	steps []report.Step
	has   map[*node]*session
}

// A session is the state of one node's shell.
type session struct {
	work     bool   // the directory exists
	etcdctl  string // the function as it is defined
	snapshot bool   // a snapshot was saved in the directory
	config   bool   // kubeadm's configuration was written there
	saved    bool   // the credentials were copied there

	parked    bool   // its manifests were taken out
	hold      string // the drop-in that keeps its etcd or server from starting
	apiServer bool   // it runs again, ahead of the controllers

	// These go into its preflight check.
	reads      []string // files that the evidence lists and does not hold
	unchanged  []string // conditions that files have the values which edits replace
	conditions []string
	role       bool // of k3s or RKE2 is among them
}

func newScript(c *cluster) *script {
	stamp := c.newStamp()
	return &script{cluster: c, plan: &plan{}, stamp: stamp, work: stamp.Dir(), has: map[*node]*session{}}
}

// newStamp is later than that of every plan which has run on the nodes, so that none overwrites another's files.
func (c *cluster) newStamp() planfiles.Stamp {
	stamp := planfiles.At(*cmp.Or(c.report.AsOf, &time.Time{}))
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
	s, actions := newScript(c), p.actions
	s.plan = p
	switch {
	case !guarded(actions):
		return nil
	case c.Rancher():
		return renderRancher(s, actions)
	case !c.Kubeadm:
		return nil
	}
	d := kubeadmScript{s}
	if p.stalledBy == "" && d.atOnce(actions) {
		return s.steps
	}
	for _, a := range actions {
		if !s.futile(a) && !isType[awaitCalm](a) && !d.render(a) {
			return nil
		}
	}
	if len(s.steps) == 0 {
		return nil
	}
	if last := &s.steps[len(s.steps)-1]; p.stalledBy != "" {
		*last = look.With(msg.Sentences(cmp.Or(last.Message, msg.Plain(last.Text)), msg.Sprintf("The control plane does not work until %s is fixed too. Collect and analyze again for that plan.", p.stalledBy)), *last)
	} else if s.mayHaveQuorum() {
		s.verify(actions)
	}
	return s.frame()
}

func (s *script) on(n *node) *session {
	if s.has[n] == nil {
		s.has[n] = &session{}
	}
	return s.has[n]
}

// A check is a command that changes nothing, with what it prints once a step has worked.
type check struct {
	command, expect string
	wait            int
}

// add appends a step. A command that fails stops those after it.
func (s *script) add(n *node, text msg.Text, c check, commands ...string) bool {
	commands = slices.DeleteFunc(commands, func(c string) bool { return c == "" })
	s.steps = append(s.steps, look.With(text, report.Step{Node: n.name, Command: strings.Join(commands, " &&\n"), Check: c.command, Expect: c.expect, WaitSeconds: c.wait}))
	return true
}

// addChecks appends a step that is made of preconditions, and of commands that they depend on.
func (s *script) addChecks(n *node, text msg.Text, commands ...string) bool {
	return s.add(n, text, check{command: `echo "$checked"`, expect: "passed"},
		slices.Concat([]string{`checked= && fail() { echo "STOP: $1" >&2; false; }`}, commands, []string{"checked=passed"})...)
}

// precondition is a condition for addChecks, with what to print if it does not hold.
func precondition(condition, otherwise string) string {
	return "{ " + condition + " || fail " + shell.Quote(otherwise) + "; }"
}

// show gives the last step the diff of an edit, and has the preflight check look for the old values.
func (s *script) show(n *node, file string, e *edit) bool {
	s.steps[len(s.steps)-1].Diff = strings.Join(e.diff, "\n")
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
	return check{command: "find " + shell.Quote(file) + " -size +0", expect: file}
}

// printsNothing checks that a command succeeds without output. A pipe into wc would hide its failure.
func printsNothing(command, word string, wait int) check {
	return check{"out=$(" + command + `) && test -z "$out" && echo ` + word, word, wait}
}

// holds checks that all of some conditions do.
func holds(conditions []string, word string, wait int) check {
	return check{strings.Join(conditions, " && ") + " && echo " + word, word, wait}
}

// lacks is the condition that a command succeeds and does not print a text.
func lacks(command, text string) string {
	return "out=$(" + command + ") && [[ $out != *" + shell.Quote(text) + "* ]]"
}

func active(unit string) check { return check{"systemctl is-active " + unit, "active", soon} }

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
			check{command: get + ` -o jsonpath='{.webhooks[?(@.name=="` + a.webhook + `")].failurePolicy}'`, expect: "Ignore"},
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
			printsNothing(s.Kubectl()+" get"+nodes+" -o name", "deleted", soon),
			s.mkdir(a.via), s.Kubectl()+" get"+nodes+" -o yaml > "+s.kept("nodes.yaml"), s.Kubectl()+" delete"+nodes)
	}
	return s.renderObjects(a) || s.renderEtcdctl(a)
}
