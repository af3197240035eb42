package story

import (
	"slices"
	"time"

	"coldplane/internal/diagnosis/observe/owner"
	"coldplane/internal/model/component"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var (
	apiService     = lazyregexp.New(`\bv\d\w*\.[a-z0-9-]+(?:\.[a-z0-9-]+)+\b`)
	staleDiscovery = lazyregexp.New(`stale GroupVersion discovery: ([a-z0-9.-]+)/(v\d\w*)`)
)

// extension returns the APIService that an error of the API server or of discovery calls unavailable, or "".
func (f failure) extension() string {
	if m := staleDiscovery.FindStringSubmatch(f.Text); m != nil {
		return m[2] + "." + m[1]
	} else if f.Owner == owner.Extension && f.Component == component.APIServer {
		return apiService.FindString(f.Text)
	}
	return ""
}

// extensionOutages are the times in which an aggregated API failed, up to a change of its APIService that the errors did not outlast.
func (c *cluster) extensionOutages() []burst {
	const resync = 35 * time.Second // the controllers repeat their discovery every 30 seconds
	var all []failure
	for _, n := range c.nodes {
		all = append(all, slices.DeleteFunc(slices.Clone(n.failures), func(f failure) bool { return f.extension() == "" })...)
	}
	slices.SortStableFunc(all, func(a, b failure) int { return a.From.Compare(b.From) })
	out := burstsApart(all, resync)
	for i, b := range out {
		for _, e := range c.changes {
			if around(b.To, 0, resync).has(e.Time) && slices.Contains(e.Change.Names, b.main().extension()) {
				out[i].To = e.Time
			}
		}
	}
	return out
}

// paintExtensions paints an aggregated API that failed and came back. Nothing shows one to work, and one that stays away is the verdict's.
func (c *cluster) paintExtensions() {
	for _, b := range c.extensionOutages() {
		if b.length() >= shortest && b.From.Sub(c.From) > pause && c.To.Sub(b.To) > 2*time.Minute {
			c.function(report.FunctionExtensions).paint(span{period: b.period, state: report.SpanFailing, text: msg.Plain(b.main().Gist()), evidence: b.evidence()})
		}
	}
}

// extensionDown is the cause of an incident that is mostly such a time.
func (c *cluster) extensionDown(in incident) *cause {
	for _, b := range c.extensionOutages() {
		if service := b.main().extension(); b.within(in.period).length() >= in.length()/2 && len(c.function(report.FunctionExtensions).broken(in.period)) > 0 {
			return &cause{Subject: report.Subject{Component: component.Extensions}, grounds: report.GroundsNamed, evidence: b.evidence(), about: service,
				text: msg.Sprintf("The aggregated API %s was unavailable.", service)}
		}
	}
	return nil
}
