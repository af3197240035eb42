package cap

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/space"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "CAP113", Name: "hot-keys", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Medium, report.Info},
	Component:  component.EtcdCluster, Reason: reason.HotKeys, Latent: true,
	Doc: analyze.Doc{
		Title: "A few keys receive most of the writes to etcd",
		Why: "Every update is stored as a new revision until the next compaction. One controller in a loop can write more than all others together and overload " +
			"etcd's disk, even with very little live data.",
		Fix:   "Fix the controller that writes the most, or lengthen its resync or lease period.",
		Since: "v0.1",
	},
	Params: []analyze.Param{
		{Name: "rate", Default: 60, Unit: "writes per minute", Source: "a leader election lease makes about 30"},
		{Name: "share", Default: 0.5, Unit: "ratio", Source: "share of all updates to existing objects, excluding leases"},
		{Name: "floor", Default: 500, Unit: "updates in ten minutes", Source: "fewer updates are not significant; the API server keeps ten minutes of history"},
		{Name: "window", Default: 2, Unit: "minutes", Source: "shorter histories give low confidence"},
	},
	Needs: []analyze.Need{objects.Cluster},
	Run:   hotKeys,
})

// isLease reports the keys that are renewed all the time by design.
func isLease(s *objects.Set, key string) bool {
	return byDesign(etcdstore.Classify(s.Store.Prefix, []byte(key)).Type)
}

// byDesign reports types that are renewed all the time by design.
func byDesign(t string) bool { return t == "leases" || t == "masterleases" || t == "peerserverleases" }

// locks are leader election locks kept in Endpoints and ConfigMaps, as before
// Leases: renewed all the time by design too, unless more than most times.
type locks []etcdstore.KeyStats

// leaderAnnotation holds the election record (client-go resourcelock).
const leaderAnnotation = "control-plane.alpha.kubernetes.io/leader"

func electionLocks(s *objects.Set, most float64) (out locks) {
	for _, k := range s.Store.Busiest {
		if t := etcdstore.Classify(s.Store.Prefix, []byte(k.Key)).Type; t != "services/endpoints" && t != "configmaps" || float64(k.Writes) > most {
			continue
		}
		if v, ok := s.Store.Latest(k.Key); ok {
			if r, err := s.Store.Load(v, mib); err == nil && bytes.Contains(r.Value, []byte(leaderAnnotation)) {
				out = append(out, k)
			}
		}
	}
	return out
}

// of is how often the locks of a type were renewed.
func (l locks) of(typ string) (n int64) {
	for _, k := range l {
		if strings.Contains(k.Key, "/"+typ+"/") {
			n += int64(k.Writes) - 1
		}
	}
	return n
}

func hotKeys(p *analyze.Pass) error {
	s, ok := objects.Cluster.In(p)
	if !ok {
		return nil
	}
	st := s.Store
	span, dated := s.History()
	locks := electionLocks(s, span.Minutes()*p.Param("rate"))
	rewrites := func(t etcdstore.TypeStats) int64 { return max(t.Writes-t.Live-locks.of(t.Type), 0) }
	types := slices.Clone(st.Types)
	slices.SortStableFunc(types, func(a, b etcdstore.TypeStats) int { return cmp.Compare(b.Writes, a.Writes) })
	var all, base int64
	// What was created once, an Event for example, is no churn: only writes that
	// replaced or removed an object count.
	for _, t := range types {
		all += t.Writes
		if !byDesign(t.Type) {
			base += rewrites(t)
		}
	}
	if all == 0 {
		return nil
	}
	sev, confidence := report.Info, report.Certain
	if span.Minutes() < p.Param("window") {
		confidence = report.Possible
	}
	var words []msg.Text
	var args report.Args // about what the first words name
	enough := float64(base) >= p.Param("floor")*max(1, span.Minutes()/10)
	for _, t := range types {
		if !byDesign(t.Type) && enough && ratio(rewrites(t), base) > p.Param("share") {
			sev, args = report.Medium, about(t.Type)
			words = append(words, msg.Sprintf("%s receives %.0f%% of all updates (excluding leases)", t.Type, 100*ratio(rewrites(t), base)))
		}
	}
	var ev []analyze.Evidence
	for _, k := range st.Busiest {
		if len(ev) == 10 || k.Writes < 2 {
			break
		}
		rate := ""
		if dated && span > 30*time.Second {
			r := float64(k.Writes) / span.Minutes()
			rate = fmt.Sprintf(", %.1f per minute", r)
			if r > p.Param("rate") && !isLease(s, k.Key) && float64(k.Writes) >= p.Param("floor")/5 {
				sev, args = report.Medium, cmp.Or(args, about(etcdstore.Classify(st.Prefix, []byte(k.Key)).Type))
				words = append(words, msg.Sprintf("%s is written %.0f times per minute", k.Key, r))
			}
		}
		writer := ""
		if h, ok := head(s, k); ok && len(space.LastWriters(h)) > 0 {
			writer = ", last written by " + strings.Join(space.LastWriters(h), " or ")
		}
		ev = append(ev, analyze.Context(keyRef(s, k), fmt.Sprintf("%d revisions, %s%s%s", k.Writes, size(k.RecBytes), rate, writer)))
	}
	if !enough && sev == report.Info && float64(all) < p.Param("floor") {
		return nil
	}
	for i, t := range types {
		if i == 5 || t.Writes == 0 {
			break
		}
		ev = append(ev, analyze.Context(keyRef(s, example(s, t)), fmt.Sprintf("%s: %d revisions since the compaction, %.0f%%", t.Type, t.Writes, 100*ratio(t.Writes, all))))
	}
	if len(ev) == 0 {
		return nil
	}
	if len(words) == 0 {
		words = append(words, msg.Sprintf("%s receives the most writes (%.0f%%)", types[0].Type, 100*ratio(types[0].Writes, all)))
	}
	others := msg.Text("")
	if len(words) > 1 {
		others = msg.Sprintf("In addition, %s.", msg.List(words[1:min(len(words), 5)], 0))
	}
	total := msg.Sprintf("The stored history has %d writes.", all)
	if dated {
		total = msg.Sprintf("The stored history has %d writes in %s.", all, msg.Duration(span))
	}
	ev[0].Role = report.RoleSubject
	p.Report(analyze.Finding{
		Node: s.DB.File.Node, Subject: "write rate", Severity: sev, Confidence: confidence, Evidence: ev, Args: args,
		Text: msg.Sentences(msg.Sprintf("In etcd, %s.", words[0]), others, total),
	})
	return nil
}
