package propose

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/diagnosis/observe/mask"
	"coldplane/internal/diagnosis/observe/owner"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/gist"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
)

// What the errors of a past outage name.

// culprits find the thing at fault in the words of Kubernetes and the runtimes. Each format takes the component and that thing.
var culprits = []struct {
	pattern  *lazyregexp.Regexp
	format   string
	mendedIn string
	atStart  bool
}{
	{lazyregexp.New(`Internal Server Error: "/[^"]*": Post "([^"?]+)`), msg.Const("The requests of %s failed, because kube-apiserver could not use its authorization webhook %s."), "kube-apiserver.yaml", false},
	{lazyregexp.New(`clusterrole\.rbac\.authorization\.k8s\.io "([^"]+)" not found`), msg.Const("The requests of %s were forbidden, because the ClusterRole %s was missing."), "", false},
	{lazyregexp.New(`(?:pull(?:ing| and unpack)?|sandbox) image "([^"]+)"`), msg.Const("The kubelet could not start %s, because the image %s could not be pulled."), "", true},
}

// ofErrors offers what each error names. One that kept the component from running is clearer than any that it lived with.
func (t outage) ofErrors() (out []cause.Lead) {
	const fatal = 10 // more than any weight
	if t.absent() {
		starts := t.newErrors(func(f observe.Failure) bool {
			return f.Starting() && f.Component == t.Component && !f.Canceled && !strings.Contains(f.Text, "CrashLoopBackOff")
		})
		for _, f := range append(starts, t.lastWords()...) {
			l, words := t.meaning(f), f.Run.Words()
			if l.Clarity = fatal; l.Text == "" && f.Fatal() && (namesCulprit(f) || words != nil && reason.ClassOf(words.Reason).NamesCause()) {
				l = stated(f.Path, msg.Sprintf("On %s, %s did not start: %s.", t.Node, component.Called(t.Component), f.Gist()), f.Evidence)
				l.Clarity = fatal - 1
			}
			if l.Text != "" {
				out = append(out, l)
			}
		}
	}
	for _, f := range t.lastingErrors() {
		l := t.meaning(f)
		if l.Clarity, l.Inconclusive = f.Weight(), l.Text == ""; !l.Inconclusive {
			out = append(out, l)
		} else if f.Concrete() { // what says less has this error as its cause
			l.Basis = cause.Inferred
			out = append(out, l)
		}
	}
	return out
}

// meaning returns the zero Lead for an error that does not say what was wrong.
func (t outage) meaning(f observe.Failure) (l cause.Lead) {
	who, said := t.Name(), f.Gist()
	for _, c := range culprits {
		if m := c.pattern.FindStringSubmatch(syserr.Unquote(f.Text)); m != nil && c.atStart == f.Starting() {
			l = stated(m[1], msg.Sprintf(c.format, who, m[1]), f.Evidence)
			l.Things = append(l.Things, c.mendedIn)
			return l
		}
	}
	for _, m := range conditions {
		if slices.Contains(m.steps, f.Step) && !f.Starting() {
			return stated(f.Target(), msg.Sprintf(m.was, who, said), f.Evidence)
		}
	}
	switch {
	case f.Starting() && f.Count > 1 && !f.Unanswered():
		return stated(f.Target(), msg.Sprintf("The kubelet could not start %s: %s.", who, said), f.Evidence)
	case f.Starting():
	case f.Step == syserr.Admission && f.Name != "":
		l = stated(f.Name, msg.Sprintf("The %s %s refused the requests of %s: %s.", f.Type, f.Name, who, said), f.Evidence)
	case f.Step == syserr.TLS: // only one end of a handshake says why it fails
		if all := t.newErrors(func(f observe.Failure) bool { return f.Reason == reason.CertificateExpired }); all != nil {
			l = stated("", msg.Sprintf("A certificate had expired or was not yet valid, so the TLS connections of %s failed: %s.", who, all[0].Gist()), all[0].Evidence)
		}
	case f.Step != "" && f.Unanswered():
		l = t.otherEnd(f)
	case f.Step == syserr.Storage:
		l = stated("etcd.yaml", msg.Sprintf("The etcd database had reached its quota (NOSPACE), so the writes of %s were refused.", who), f.Evidence)
		l.At.Component = component.EtcdCluster
	}
	return l
}

// lastWords are the errors with which it exited, unless they only say that it lost its Lease.
func (t outage) lastWords() (out []observe.Failure) {
	add := func(f observe.Failure, source observe.Source) {
		f.First, f.Last, f.Source = t.From, t.To, source
		out = append(out, f)
	}
	for _, x := range slices.Backward(t.Processes) {
		w := x.Run.Words()
		if w == nil || w.Orderly || !x.Near(t.Period, 0) || x.From.Before(t.From.Add(-state.Lag)) && x.To.Sub(t.From) > state.Lag || x.Run.LostLease() {
			continue
		}
		if add(observe.OfLine(t.Component, x.Run, w.Line, w.Text), observe.FromExit); w.Earlier != nil {
			add(observe.OfLine(t.Component, x.Run, *w.Earlier, w.Earlier.Text()), observe.FromLog)
		}
	}
	// The ends of only the last runs in a log are kept, and after a repair these are the runs that worked.
	for _, f := range t.Host.Logs.Where(func(st *scan.Stat) bool {
		return st.Program == state.Emitter(t.Component) && st.Sig.Effect == signature.Fatal
	}) {
		for _, h := range f.Hits {
			if at := (logs.At{Stream: f.Stream, Stat: f.Stat, Hit: h}); t.Has(t.Host.At(h.Time)) && f.Stat.Sig.Reason != reason.LeaseLost {
				text := gist.Of(at.Excerpt())
				add(observe.Failure{Node: t.Node, Component: t.Component, Error: syserr.Parse(text), Text: text, Evidence: at.See()}, observe.FromExit)
			}
		}
	}
	return out
}

// lastingErrors are its own system errors that lasted for a good part of the outage, the most telling first.
func (t outage) lastingErrors() []observe.Failure {
	all := t.newErrors(func(f observe.Failure) bool {
		return f.Component == t.Component && f.Owner == owner.Own && !f.Starting() && f.Reason != reason.LeaseLost
	})
	lasting := slices.DeleteFunc(slices.Clone(all), func(f observe.Failure) bool {
		var alike []state.Period
		for _, o := range all {
			if o.Step == f.Step && o.Target() == f.Target() {
				alike = append(alike, state.During(o))
			}
		}
		return f.Step == "" || !slices.ContainsFunc(state.Joined(alike, state.Lag), func(p state.Period) bool { return p.Has(f.First) && p.Length() >= min(t.Length()/4, state.Shortest) })
	})
	slices.SortStableFunc(lasting, func(a, b observe.Failure) int { return cmp.Compare(b.Weight(), a.Weight()) })
	return lasting
}

// newErrors returns the errors of a component that came and went with its outage, and that it does not log while it works.
// The longest comes first.
func (t outage) newErrors(of func(observe.Failure) bool) (out []observe.Failure) {
	const early, late = 20 * time.Second, 45 * time.Second
	usual := map[string]bool{}
	for _, f := range t.Host.Failures {
		if of(f) && !state.During(f).Near(t.Period, 0) && state.Working(t.At(f.First).State) && state.Working(t.At(f.Last.Add(state.Instant)).State) {
			usual[template(f)] = true
		}
	}
	for _, f := range t.Host.Failures {
		if of(f) && state.During(f).Near(t.Period, 0) && t.From.Sub(f.First) <= early && f.Last.Sub(t.To) <= late && !usual[template(f)] {
			out = append(out, f)
		}
	}
	slices.SortStableFunc(out, func(a, b observe.Failure) int { return cmp.Compare(b.Length(), a.Length()) })
	return out
}

func template(f observe.Failure) string { return string(f.Component) + mask.String(f.Text) }
