package change

import (
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/internal/model/health"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// sameBoot is how far the kernel's log and the process table may disagree about one boot.
const sameBoot = 2 * time.Minute

// boots are the starts of the machine since the installation, with the kernel if that changed.
func boots(c *analyze.Ctx, times Times) (out []Change) {
	add := func(x Change) {
		if x.Time.After(times.installed) {
			x.Type, x.Component = Boot, component.Host
			out = append(out, x)
		}
	}
	if l, err := logs.OnNode.Get(c); err == nil {
		var last logs.At
		for i, at := range l.Events(signature.Kernel, event.Booted) {
			x := Change{Time: at.Time, Source: "kernel", Ref: at.Ref(), after: lastEnd(l, last.Time, at.Time)}
			if i > 0 {
				x.Fields = versionField("kernel", last.Value("kernel"), at.Value("kernel"))
			}
			if i == 0 || at.Stream == last.Stream || at.Time.Sub(last.Time) > sameBoot { // several logs may hold the line
				add(x)
			}
			last = at
		}
	}
	h, _ := health.OnNode.Get(c) // always there
	if !slices.ContainsFunc(out, func(x Change) bool { return x.Time.Sub(h.Booted).Abs() <= sameBoot }) {
		add(Change{Time: h.Booted, Source: "host", Ref: c.Node().Ref("/")})
	}
	return out
}

// lastEnd tells a power cut from a shutdown, by the event that shows it. It is "" if the logs show neither.
func lastEnd(l *logs.Node, previous, boot time.Time) report.Reason {
	between := func(what report.Reason, from, to time.Time) bool {
		return slices.ContainsFunc(l.Events(signature.Systemd, what), func(at logs.At) bool { return !at.Time.Before(from) && !at.Time.After(to) })
	}
	switch {
	case between(event.ShutDown, previous, boot):
		return event.ShutDown
	case between(event.UncleanShutdown, boot, boot.Add(sameBoot)):
		return event.UncleanShutdown
	}
	return ""
}

// AfterPowerCut reports a boot that followed no shutdown.
func (c Change) AfterPowerCut() bool { return c.after == event.UncleanShutdown }

func versionField(name, from, to string) []report.ChangedField {
	if from == "" || to == "" || from == to {
		return nil
	}
	return []report.ChangedField{{Name: name, Op: changed, From: from, To: to}}
}

// versions are the starts at which a program announced another version than the time before.
func versions(c *analyze.Ctx) (out []Change) {
	l, err := logs.OnNode.Get(c)
	if err != nil {
		return nil
	}
	for _, p := range health.Programs {
		var starts []logs.At
		for _, f := range l.Where(func(st *scan.Stat) bool {
			return st.Sig.Effect == signature.Start && (st.Sig.By == p.By || st.Program == p.By && p.By.Known() && st.Sig.By != logs.Server)
		}) {
			for _, h := range f.Stat.Hits {
				starts = append(starts, logs.At{Stream: f.Stream, Stat: f.Stat, Hit: h})
			}
		}
		logs.SortHits(starts)
		last := ""
		for _, at := range starts {
			v := announced(at)
			if v == "" || at.Time.IsZero() {
				continue
			}
			if fields := versionField("version", last, v); fields != nil {
				out = append(out, Change{Changed: report.Changed{Type: Version, Fields: fields}, Time: at.Time, Component: p.Component, Source: string(p.Component), Ref: at.Ref()})
			}
			last = v
		}
	}
	return out
}

var kubernetesVersion = lazyregexp.New(`\bv1\.\d+\.\d+[\w.+-]*`)

// announced is the version in a program's first line, or "".
func announced(at logs.At) string {
	for _, field := range at.Stat.Fields() {
		if v := at.Value(field); v != "" && strings.HasSuffix(strings.ToLower(field), "version") {
			return v
		}
	}
	return kubernetesVersion.FindString(at.Excerpt())
}
