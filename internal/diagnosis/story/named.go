package story

import (
	"cmp"
	"net"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/diagnosis/observe/mask"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var (
	// authorizerCall is the answer of the API server's authorization filter if a request of its own has failed.
	authorizerCall = lazyregexp.New(`Internal Server Error: "/[^"]*": Post "([^"?]+)`)
	missingRole    = lazyregexp.New(`clusterrole\.rbac\.authorization\.k8s\.io "([^"]+)" not found`)
)

func (f failure) template() string { return string(f.Component) + mask.String(f.Text) }

// whyFailing finds what the errors of a component name that last for a good part of its trouble.
func (c *cluster) whyFailing(t trouble) *cause {
	all := t.newErrors(t.ownErrors)
	lasting := slices.DeleteFunc(slices.Clone(all), func(f failure) bool {
		var alike []period
		for _, o := range all {
			if o.Step == f.Step && o.Target() == f.Target() {
				alike = append(alike, o.period)
			}
		}
		return f.Step == "" || !slices.ContainsFunc(joined(alike, lag), func(p period) bool { return p.has(f.From) && p.length() >= min(t.length()/4, shortest) })
	})
	slices.SortStableFunc(lasting, func(a, b failure) int { return cmp.Compare(b.Weight(), a.Weight()) })
	for _, f := range lasting {
		if why := c.explain(t, f); why != nil {
			return why
		} else if f.Weight() > syserr.Vague+1 { // what says less has this error as its cause
			return nil
		}
	}
	if why := c.probesFiltered(t); why != nil {
		return why
	}
	if t.Component != component.Kubelet || slices.ContainsFunc(t.broken(t.period), func(s span) bool { return s.text == noHeartbeat }) {
		return c.hung(t.lane, t.period, nil)
	}
	// A kubelet that sends its heartbeats runs, so it was waiting for the runtime.
	if runtime, last := t.node.lane(component.Runtime), t.at(t.To.Add(-instant)); runtime != nil && last.text == wasBlocked && t.length() > gracePeriod+change.OnsetError {
		return c.hung(runtime, t.period, last.evidence)
	}
	return nil
}

// probesFiltered holds if the kubelet could not connect to a process on its own node that ran all the time.
func (c *cluster) probesFiltered(t trouble) *cause {
	for _, f := range c.probeFailures(t.lane) {
		if t.has(f.From) && (f.Step == syserr.Route || f.Step == syserr.Listen && f.length() >= shortest) && f.Server != "" && t.ranThrough(around(f.From, shortest/2, f.length())) {
			return &cause{Subject: t.Subject, grounds: report.GroundsElimination, evidence: []analyze.Evidence{f.Evidence}, about: f.Server,
				text: msg.Sprintf("A packet filter kept the kubelet's probes from reaching %s, where %s ran: %s.", f.Server, t.name(), f.Gist())}
		}
	}
	return nil
}

// explain words an error that names what was wrong. It returns nil for any other.
func (c *cluster) explain(t trouble, f failure) *cause {
	why := &cause{Subject: t.Subject, grounds: report.GroundsNamed, evidence: []analyze.Evidence{f.Evidence}, about: f.Target()}
	who, said := t.name(), f.Gist()
	if m := authorizerCall.FindStringSubmatch(syserr.Unquote(f.Text)); m != nil {
		why.Subject, why.about, why.mended = report.Subject{Component: component.Extensions}, m[1], []string{"kube-apiserver.yaml"}
		why.text = msg.Sprintf("kube-apiserver could not use its authorization webhook %s, and so failed the requests of %s: %s.", m[1], who, said)
		return why
	}
	switch f.Step {
	case syserr.Exists:
		why.text = msg.Sprintf("A file that %s needs was missing, or was no usable file: %s.", who, said)
	case syserr.Permission, syserr.Writable, syserr.Device:
		why.text = msg.Sprintf("A file that %s needs could not be read or written: %s.", who, said)
	case syserr.OpenFiles, syserr.Watches, syserr.Processes, syserr.Memory:
		why.text = msg.Sprintf("A limit was too low for %s: %s.", who, said)
	case syserr.Bind, syserr.Flags, syserr.Platform:
		why.text = msg.Sprintf("A setting kept %s from starting: %s.", who, said)
	case syserr.Space:
		why.text = msg.Sprintf("A file system that %s writes to had no space or no inodes left: %s.", who, said)
	case syserr.Resolve:
		why.text = msg.Sprintf("The name %s did not resolve for %s.", host(f.Server), who)
	case syserr.Proxy:
		why.text = msg.Sprintf("The requests of %s went to a proxy (HTTPS_PROXY) that did not pass them on: %s.", who, said)
	case syserr.Admission:
		if f.Name == "" {
			return nil
		}
		why.text = msg.Sprintf("The %s %s refused the requests of %s: %s.", f.Type, f.Name, who, said)
		why.kind = map[string]string{"webhook": "WebhookConfiguration", "policy": "AdmissionPolicy"}[f.Type]
	case syserr.Storage:
		why.Subject = report.Subject{Component: component.EtcdCluster}
		why.text = msg.Sprintf("The etcd database had reached its quota (NOSPACE), so the writes of %s were refused.", who)
	case syserr.CRI:
		why.text = msg.Sprintf("The container runtime on %s did not serve the CRI, because that plugin was disabled or had failed to load: %s.", t.Node, said)
		return c.withRepair(why, t.node.lane(component.Runtime), t.period)
	case syserr.Authorization:
		return c.forbidden(t, f, why)
	case syserr.Fairness:
		return c.throttled(t, why)
	case syserr.Listen, syserr.Route, syserr.Answer:
		return c.unreached(t, f, why)
	case syserr.TLS:
		return cmp.Or(c.expired(t), c.untilReplaced(t, f))
	case syserr.Authentication, syserr.Content:
		return c.untilReplaced(t, f)
	default:
		return nil
	}
	return why
}

func host(server string) string {
	name, _, err := net.SplitHostPort(server)
	if err != nil {
		return server
	}
	return name
}

// repairs returns the changes of some types that were made to a component's files during its trouble, and were not its start.
func (c *cluster) repairs(t trouble, types ...string) (out []report.Event) {
	for _, e := range c.changes {
		if slices.Contains(types, e.Change.Type) && e.Time.Sub(t.From) > change.OnsetError && !e.Time.After(t.To.Add(instant)) &&
			(e.Change.Type == change.Object || e.Node == t.Node && (e.Component == t.Component || e.Component == "")) {
			out = append(out, e)
		}
	}
	return out
}

func (c *cluster) replacedFiles(t trouble) (names []string, seen []analyze.Evidence) {
	for _, e := range c.repairs(t, change.File, change.Certificate, change.Unit) {
		names, seen = append(names, e.Change.Names...), append(seen, cited([]report.Evidence{*e.Ref})...)
	}
	return names, seen
}

// untilReplaced holds if an error that names no file lasted until files of its component were written.
func (c *cluster) untilReplaced(t trouble, f failure) *cause {
	files, seen := c.replacedFiles(t)
	if len(files) == 0 {
		return nil
	}
	return &cause{Subject: t.Subject, grounds: report.GroundsElimination, evidence: fewLines([]analyze.Evidence{f.Evidence}, seen), about: files[0],
		text: msg.Sprintf("Until a change of %s, %s failed with: %s.", msg.List(files, 3), t.name(), f.Gist())}
}

// expired holds if a certificate was called expired on the node for just the time of a trouble with TLS.
func (c *cluster) expired(t trouble) *cause {
	all := t.newErrors(func(f failure) bool { return f.Reason == reason.CertificateExpired })
	if len(all) == 0 {
		return nil
	}
	return c.withRepair(&cause{Subject: t.Subject, grounds: report.GroundsNamed, evidence: []analyze.Evidence{all[0].Evidence},
		text: msg.Sprintf("A certificate had expired or was not yet valid, so the TLS connections of %s failed: %s.", t.name(), all[0].Gist())}, t.lane, t.period)
}

// withRepair adds the files of a provider whose change ended a failure.
func (c *cluster) withRepair(why *cause, provider *lane, in period) *cause {
	if provider != nil {
		if files, seen := c.replacedFiles(trouble{provider, in}); len(files) > 0 {
			why.text, why.evidence = msg.Sentences(why.text, msg.Sprintf("That ended with a change of %s.", msg.List(files, 3))), fewLines(why.evidence, seen)
			why.mended = append(why.mended, files...)
		}
	}
	return why
}

// forbidden finds the role or binding that a client lacked: the error names it, or it was created to end the error.
func (c *cluster) forbidden(t trouble, f failure, why *cause) *cause {
	if m := missingRole.FindStringSubmatch(syserr.Unquote(f.Text)); m != nil {
		why.text, why.about = msg.Sprintf("The ClusterRole %s was missing, so the requests of %s were forbidden.", m[1], t.name()), m[1]
		return why
	}
	for _, e := range c.repairs(t, change.Object) {
		if strings.HasSuffix(e.Change.Kind, "RoleBinding") && e.Change.Action == "created" && len(e.Change.Names) == 1 && path.Base(e.Change.Names[0]) == f.Name {
			why.text, why.about = msg.Sprintf("The %s %s was missing, so the requests of %s were forbidden.", e.Change.Kind, e.Change.Names[0], t.name()), e.Change.Names[0]
			why.grounds, why.evidence = report.GroundsElimination, append(why.evidence, cited([]report.Evidence{*e.Ref})...)
			return why
		}
	}
	return c.untilReplaced(t, f)
}

// throttled finds the flow control object whose change ended the rejections. A server that is merely busy rejects requests too.
func (c *cluster) throttled(t trouble, why *cause) *cause {
	for _, e := range c.repairs(t, change.Object) {
		if kind := e.Change.Kind; kind == "FlowSchema" || kind == "PriorityLevelConfiguration" {
			why.text = msg.Sprintf("API priority and fairness rejected the requests of %s, until the %s %s was %s.", t.name(), kind, msg.List(e.Change.Names, 3), e.Change.Action)
			why.grounds, why.about, why.evidence = report.GroundsElimination, e.Change.Names[0], append(why.evidence, cited([]report.Evidence{*e.Ref})...)
			return why
		}
	}
	return nil
}

// unreached looks at the other end of a connection that failed.
func (c *cluster) unreached(t trouble, f failure, why *cause) *cause {
	provider := c.provider(f)
	switch socket := strings.HasPrefix(f.Server, "/"); {
	case f.Server == "" && provider == nil:
		return nil
	case provider == nil:
		return c.wrongAddress(t, f, why)
	case !provider.ranThrough(f.within(t.period)) && !(socket && provider.ranThrough(t.inner())):
		return nil
	case f.Step == syserr.Answer:
		return c.hung(provider, t.period, []analyze.Evidence{f.Evidence})
	case socket:
		why.text = msg.Sprintf("Nothing listened at %s, which %s calls, although %s ran.", f.Server, t.name(), provider.name())
		if before := why.text; c.withRepair(why, provider, t.period).text == before {
			return nil
		}
	case provider.node != t.node && f.Step == syserr.Route:
		why.text = msg.Sprintf("A packet filter or the network kept %s from reaching %s, where %s ran: %s.", t.name(), f.Server, provider.name(), f.Gist())
	default:
		why.text = msg.Sprintf("A packet filter kept %s from reaching %s, where %s ran: %s.", t.name(), f.Server, provider.name(), f.Gist())
	}
	why.grounds = report.GroundsElimination
	return why
}

// wrongAddress is for an address that nothing is configured with now, while what the client needs was working.
func (c *cluster) wrongAddress(t trouble, f failure, why *cause) *cause {
	needed := map[report.ComponentName]report.ComponentName{component.APIServer: component.Etcd}[t.Component]
	if strings.HasPrefix(f.Server, "/") {
		needed = component.Runtime
	}
	provider := t.node.lane(cmp.Or(needed, component.APIServer))
	files, _ := c.replacedFiles(t)
	if provider == nil || len(provider.broken(t.inner())) > 0 && !provider.ranThrough(t.inner()) || len(files) == 0 && f.Step != syserr.Listen {
		return nil
	}
	if why.text = msg.Sprintf("Nothing listened at %s, which %s called, while %s ran.", f.Server, t.name(), provider.name()); f.Step != syserr.Listen {
		why.text = msg.Sprintf("The load balancer or other address %s, which %s called, did not lead to %s: %s.", f.Server, t.name(), provider.name(), f.Gist())
	}
	if needed == component.Runtime {
		return c.otherSocket(t, f, why, provider)
	}
	return c.withRepair(why, t.lane, t.period)
}

// otherSocket holds if the runtime said that it listened elsewhere, or the kubelet's files were changed to end the error.
func (c *cluster) otherSocket(t trouble, f failure, why *cause, runtime *lane) *cause {
	for _, at := range slices.Backward(t.node.logs.Events(signature.Containerd, event.Listening)) {
		if socket := at.Value("address"); t.node.at(at.Time).Before(t.inner().From) && strings.HasSuffix(socket, ".sock") {
			if strings.TrimPrefix(socket, "/var") == strings.TrimPrefix(f.Server, "/var") {
				return nil
			}
			why.text, why.evidence = msg.Sentences(why.text, msg.Sprintf("It listened at %s.", socket)), append(why.evidence, at.See())
			return c.withRepair(c.withRepair(why, runtime, t.period), t.lane, t.period)
		}
	}
	if before := why.text; c.withRepair(why, t.lane, t.period).text == before {
		return nil
	}
	return why
}

// ranThrough reports that one process of a component, which had become ready, ran for the whole of a period.
func (l *lane) ranThrough(in period) bool {
	return slices.ContainsFunc(l.lives, func(x life) bool {
		log := x.run.Log
		starting := log != nil && log.Started && (l.Component == component.Etcd || l.Component == component.APIServer) && (!log.Ready || x.ready.After(in.From))
		return !x.From.After(in.From) && (!x.ended || x.To.After(in.To) && (x.asked.IsZero() || x.asked.After(in.To))) && !starting
	})
}

// hung holds if a process that others waited for logged nothing at all, and then went on.
func (c *cluster) hung(l *lane, in period, seen []analyze.Evidence) *cause {
	silent := period{From: in.From.Add(change.OnsetError)}
	for _, s := range l.node.logs.Of(emitter(l.Component)) {
		for _, active := range s.Result.Activity {
			if from := l.node.at(active.From); l.node.at(active.To).After(silent.From) && (silent.To.IsZero() || from.Before(silent.To)) {
				silent.To = from
			}
		}
	}
	if silent.length() < shortest*2/3 || !around(in.To, shortest/2, retry).has(silent.To) || !l.ranThrough(silent.inner()) {
		return nil
	}
	return &cause{Subject: l.Subject, grounds: report.GroundsElimination, evidence: fewLines(seen, l.at(silent.From).evidence), about: l.Node + string(l.Component),
		text: msg.Sprintf("The process of %s was frozen or blocked. It did not exit, but it answered nothing and logged nothing.", l.name())}
}
