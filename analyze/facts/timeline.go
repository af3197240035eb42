package facts

import (
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/pki"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// maxEvents bounds the entries other than changes and crashes. The incident's end matters
// more than its beginning, so the oldest go first.
const maxEvents = 5000

// perText is how many occurrences of one text of one stream become entries:
// the first and the last ones; the rest is counted in the last entry.
const perText = 6

// silence is how long a node may write nothing before the timeline calls it a gap.
const silence = 10 * time.Minute

// Timeline merges what has a time, over all nodes, in order.
func Timeline(e *analyze.Engine) []report.Event {
	t := &teller{e: e}
	for _, n := range e.Set().All() {
		c, first := e.Ctx(n), len(t.events)
		t.logs(c, n)
		t.containers(c, n, t.crashes(c))
		t.nodeChanges(c)
		if !n.CollectedAt.IsZero() {
			t.add(n.CollectedAt, n.Name, "collection", msg.Text("evidence collected"), n.Ref("/"))
		}
		t.right(n, first)
	}
	t.certificates(e.Ctx(nil))
	t.store(e.Ctx(nil))
	t.objectChanges(e.Ctx(nil))
	slices.SortStableFunc(t.events, func(a, b report.Event) int { return a.Time.Compare(b.Time) })
	lasting := func(e report.Event) bool { return e.Change != nil || e.Kind == report.EventCrash }
	excess := -maxEvents
	for _, e := range t.events {
		if !lasting(e) {
			excess++
		}
	}
	t.events = slices.DeleteFunc(t.events, func(e report.Event) bool {
		if lasting(e) {
			return false
		}
		excess--
		return excess >= 0
	})
	if t.events == nil {
		t.events = []report.Event{}
	}
	return t.events
}

type teller struct {
	e      *analyze.Engine
	events []report.Event
}

func (t *teller) add(at time.Time, node, source string, text msg.Text, ref bundle.Ref) {
	if at.IsZero() {
		return
	}
	ev := report.Event{Time: at.UTC(), Node: node, Source: source, Text: t.e.Render(text)}
	if !ref.IsZero() {
		e := analyze.ToEvidence(ref, "", report.RoleContext)
		ev.Ref = &e
	}
	t.events = append(t.events, ev)
}

// addAbout adds an entry about a component other than its source.
func (t *teller) addAbout(c report.ComponentName, at time.Time, node, source string, text msg.Text, ref bundle.Ref) {
	if !at.IsZero() {
		t.add(at, node, source, text, ref)
		t.events[len(t.events)-1].Component = c
	}
}

// kind says what the entry just added tells of the story.
func (t *teller) kind(k string) {
	if n := len(t.events); n > 0 {
		t.events[n-1].Kind = k
	}
}

// gap adds a stretch in which nothing was written.
func (t *teller) gap(from, until time.Time, node, source string, text msg.Text, ref bundle.Ref) {
	if from.IsZero() || !until.After(from) {
		return
	}
	t.add(from, node, source, text, ref)
	u := until.UTC()
	t.events[len(t.events)-1].Kind, t.events[len(t.events)-1].Until = report.EventGap, &u
}

func (t *teller) logs(c *analyze.Ctx, n *bundle.Node) {
	l, err := logs.OnNode.Get(c)
	if err != nil {
		return
	}
	for _, f := range l.Where(func(st *scan.Stat) bool { return st.Sig.Timeline != "" }) {
		hits := f.Stat.Hits
		name := f.Stream.Component
		if name == "" {
			if name = f.Stat.Program.String(); !f.Stat.Program.Known() { // of several in one process
				name = f.Stream.File.Name()
			}
		}
		for i, h := range hits {
			if len(hits) > perText && i >= perText/2 && i < len(hits)-perText/2 {
				continue
			}
			at := logs.At{Stream: f.Stream, Stat: f.Stat, Hit: h}
			text := msg.Plain(f.Stat.Sig.Means)
			if v := values(at); v != "" {
				text = msg.Sprintf("%s (%s)", text, v)
			}
			if len(hits) > perText && i == len(hits)-perText/2 || i == len(hits)-1 && f.Count > len(hits) {
				text = msg.Sprintf("%s (%d times in total)", text, f.Count)
			}
			if h.Time.IsZero() {
				continue
			}
			t.add(h.Time, n.Name, name, text, at.Ref())
			switch f.Stat.Sig.Timeline {
			case signature.TimelineFailure:
				t.kind(report.EventMark)
			case signature.TimelineRecovery:
				t.kind(report.EventOver)
			}
		}
	}
	gaps := l.Silences(silence)
	for _, g := range gaps[max(0, len(gaps)-maxGaps):] {
		t.gap(g.From, g.To, n.Name, "logs", msg.Text("nothing was logged on this node"), n.Ref("/"))
	}
}

// maxGaps bounds the gaps shown of one node; the newest stay.
const maxGaps = 20

// values joins the fields of an occurrence that say which one it was.
func values(at logs.At) string {
	var out []string
	for _, f := range at.Stat.Fields() {
		if v := at.Value(f); v != "" && len(v) < 120 && len(out) < 4 {
			out = append(out, f+" "+v)
		}
	}
	return strings.Join(out, ", ")
}

func (t *teller) containers(c *analyze.Ctx, n *bundle.Node, crashed map[*cri.Container]bool) {
	v, err := cri.OnNode.Get(c)
	if err != nil {
		return
	}
	for _, x := range v.Containers {
		if x.Namespace != "kube-system" && signature.Named(x.Name) == 0 {
			continue
		}
		t.addAbout(report.ComponentName(x.Name), x.Began(), n.Name, "runtime", msg.Sprintf("container %s started, attempt %d", x.Name, max(x.Attempt, 0)), x.Where())
		if x.State == cri.Exited && !crashed[x] {
			t.addAbout(report.ComponentName(x.Name), x.FinishedAt, n.Name, "runtime", containerExit(x), x.Where())
		}
	}
	type reading struct {
		pod  string
		seen time.Time
	}
	told := map[reading]bool{}
	for _, x := range v.Sandboxes {
		if r := (reading{x.Pod, x.ConfigSeen}); x.ConfigSource == "file" && !told[r] {
			told[r] = true
			t.addAbout(component.Named(x.Pod), x.ConfigSeen, n.Name, "kubelet", msg.Sprintf("static pod %s read from its manifest", x.Pod), x.Ref)
		}
	}
}

// certificates are the crossings of validity near the time of the evidence.
func (t *teller) certificates(c *analyze.Ctx) {
	asOf := c.AsOf().Time
	if asOf.IsZero() {
		return
	}
	for _, n := range t.e.Set().Nodes {
		f, err := pki.Files.Get(t.e.Ctx(n))
		if err != nil {
			continue
		}
		began := map[time.Time]int{} // entry of those that are valid from one moment on
		for _, cr := range f.Credentials {
			cert := cr.Cert()
			if cert == nil {
				continue
			}
			if cert.NotAfter.Before(asOf) && asOf.Sub(cert.NotAfter) < 90*24*time.Hour {
				t.add(cert.NotAfter, n.Name, "certificate", msg.Sprintf("%s expired", cr.Name()), cr.Ref())
			}
			if !cert.NotBefore.Before(asOf) || asOf.Sub(cert.NotBefore) >= 7*24*time.Hour {
				continue
			}
			// That is not when it was made: kubeadm dates it back.
			if i, ok := began[cert.NotBefore]; ok {
				t.events[i].Text = t.e.Render(msg.Sprintf("%s, %s", t.events[i].Text, cr.Name()))
				continue
			}
			began[cert.NotBefore] = len(t.events)
			t.add(cert.NotBefore, n.Name, "certificate", msg.Sprintf("became valid: %s", cr.Name()), cr.Ref())
		}
	}
}
