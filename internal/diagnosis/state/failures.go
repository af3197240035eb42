package state

import (
	"cmp"
	"net"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/model/component"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// During is the time from the first occurrence of an error to its last.
func During(f observe.Failure) Period { return Period{f.First, f.Last} }

// datedFailures are the node's failures on the corrected clock, the oldest first.
func (n *Host) datedFailures() (out []observe.Failure) {
	writers := map[signature.Emitter]report.ComponentName{}
	for _, p := range Programs {
		writers[Emitter(p)] = p
	}
	spells := observe.Spells(n.Logs, writers)
	order := make([]*observe.Failure, 0, len(spells)) // a Failure is too large to sort in place
	for i := range spells {
		f := &spells[i]
		f.First, f.Last = n.At(f.First), n.At(f.Last)
		if f.Vital && f.Beats == 1 && f.Pause > Retry { // it was tried in between, and succeeded
			first := *f
			first.Last, f.First = f.First, f.Last
			order = append(order, &first)
		}
		order = append(order, f)
	}
	slices.SortStableFunc(order, func(a, b *observe.Failure) int { return a.First.Compare(b.First) })
	out = slices.Grow(out, len(order))
	for _, f := range order {
		out = append(out, *f)
	}
	return out
}

var overran = lazyregexp.New(`took too long.*\bactual=\W*([\dhms.]+)`)

// blockedFor is how long the kubelet's main loop waited, if that is what it reports.
func blockedFor(f observe.Failure) (d time.Duration) {
	if m := overran.FindStringSubmatch(f.Evidence.Excerpt); m != nil {
		d, _ = time.ParseDuration(m[1]) // zero if it is none
	}
	return d
}

// Retry is the longest that a client which keeps failing stays silent. A kubelet sends a heartbeat every ten seconds, and waits as long for the answer.
const Retry = 22 * time.Second

// A Burst is the errors that follow each other without a pause.
type Burst struct {
	Period
	failures []observe.Failure
}

// bursts groups the failures that are wanted. One error alone shows no length.
func bursts(all []observe.Failure, wanted func(observe.Failure) bool) []Burst {
	var chosen []observe.Failure
	for _, f := range all {
		if wanted(f) {
			chosen = append(chosen, f)
		}
	}
	return burstsApart(chosen, Retry)
}

func burstsApart(all []observe.Failure, longestPause time.Duration) (out []Burst) {
	for _, f := range all {
		if last := len(out) - 1; last >= 0 && out[last].Near(During(f), longestPause) {
			out[last].Period, out[last].failures = out[last].With(During(f)), append(out[last].failures, f)
		} else {
			out = append(out, Burst{During(f), []observe.Failure{f}})
		}
	}
	return slices.DeleteFunc(out, func(b Burst) bool { return b.Length() < 5*time.Second })
}

// Main is the error that lasted longest.
func (b Burst) Main() observe.Failure {
	return slices.MaxFunc(b.failures, func(x, y observe.Failure) int { return cmp.Compare(x.Length(), y.Length()) })
}

func (b Burst) Evidence() []analyze.Evidence {
	lines := []analyze.Evidence{b.failures[0].Evidence, b.Main().Evidence}
	for _, f := range b.failures {
		lines = append(lines, f.Evidence)
	}
	return FewLines(lines)
}

// Provider returns the lane of the component that serves an address or a socket for a client, or nil.
func (tl *Timeline) Provider(f observe.Failure) *Lane {
	host, port, _ := net.SplitHostPort(f.Server)
	loopback := host == "localhost" || net.ParseIP(host).IsLoopback()
	for _, need := range tl.needs {
		own := need.Node == f.Node && need.Component == f.Component
		fits := need.Target == f.Server && (need.Node == f.Node || !loopback && port != "") ||
			loopback && need.ProviderNode == f.Node && strings.HasSuffix(need.Target, ":"+port) ||
			f.Server == "" && f.Vital && own && (need.Provider == component.Runtime) == f.CallsRuntime()
		if i := slices.IndexFunc(tl.Hosts, func(n *Host) bool { return n.Name == need.ProviderNode }); fits && i >= 0 && need.Kind == report.NeedConnection {
			return tl.Hosts[i].Lane(need.Provider)
		}
	}
	return nil
}
