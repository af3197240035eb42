package bun

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/component"
	"coldplane/internal/look"
	"coldplane/internal/reason"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "BUN104", Name: "evidence-cut-off", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Info},
	Component:  component.Evidence, Reason: reason.EvidenceIncomplete,
	Latent: true,
	Doc: analyze.Doc{
		Title: "Logs are cut off, unreadable or of unknown time",
		Why:   "What is missing at the beginning of a log may hold the cause; what ends early may hide that something still goes on. Times without a zone or year place events wrongly between nodes.",
		Fix:   "Collect the rotated files too (/var/log/pods/*/*/*.log.*), and journals with journalctl -o export, which carries exact times.",
		Links: []string{"https://kubernetes.io/docs/concepts/cluster-administration/logging/#log-rotation"},
		Since: "v0.1",
	},
	Needs: []analyze.Need{logs.OnNode},
	Run:   cutOff,
})

func cutOff(p *analyze.Pass) error {
	n, _ := logs.OnNode.In(p)
	if len(n.Unread) > 0 {
		p.Report(analyze.Finding{Subject: "older journals", Severity: report.Info, Message: fmt.Sprintf("%d older journal files were not read", len(n.Unread)),
			Evidence: []analyze.Evidence{analyze.See(n.Unread[0].Ref(), "journald's own format")},
			Fix:      []report.Step{look.Host("If the incident began earlier, export these journals and add the result as journal/units.export.", n.JournalCommand())}})
	}
	if len(n.Beyond) > 0 {
		p.Report(analyze.Finding{Subject: "further log files", Severity: report.Info, Message: fmt.Sprintf("%d log files were not read, the oldest (%s)", len(n.Beyond), logs.MaxFiles),
			Evidence: []analyze.Evidence{analyze.See(n.Beyond[0].Ref(), "not read")}})
	}
	for _, s := range n.Streams {
		name := s.File.Origin
		if s.Err != nil {
			what := "the log cannot be read: " + s.Err.Error()
			if m := (*bundle.MissingError)(nil); errors.As(s.Err, &m) && m.Detail != "" {
				what = m.Detail
			}
			p.Report(analyze.Finding{Subject: name, Severity: report.Info, Message: what,
				Evidence: []analyze.Evidence{analyze.See(s.File.Ref(), string(bundle.ReasonOf(s.Err)))}})
			continue
		}
		r := s.Result
		what := ""
		switch {
		case r.Broken != "":
			what = "reading ended early: " + r.Broken
		case r.Limited:
			what = "only the first " + bundle.FormatBytes(r.Bytes) + " were read (limit " + scan.MaxBytes.Name + ")"
		case r.Cut > r.Bytes/10:
			what = fmt.Sprintf("%s in %d over-long lines were not read (limit %s)", bundle.FormatBytes(r.Cut), r.Long, scan.MaxLine.Name)
		case r.NULs > 4096:
			what = fmt.Sprintf("%s of NUL bytes inside, as after a power loss", bundle.FormatBytes(r.NULs))
		case r.NoYear:
			what = "its times have no year and nothing tells it"
		case r.ZoneAssumed && len(r.Stats) > 0:
			what = "its times have no zone; they were taken for UTC and may be off by hours"
		}
		if what == "" {
			continue
		}
		p.Report(analyze.Finding{Subject: name, Severity: report.Info, Message: what, Evidence: []analyze.Evidence{analyze.See(s.File.Ref(), what)}})
	}
	for _, by := range []signature.Emitter{signature.Etcd, signature.APIServer} {
		if at, ok := inTheMiddle(n, by); ok {
			p.Report(analyze.Finding{Subject: "beginning of the log of " + by.String(), Severity: report.Info,
				Message:  "the log of " + by.String() + " begins at " + bundle.FormatTime(at.Time) + " in the middle of the trouble: what led to it is in older logs",
				Evidence: []analyze.Evidence{at.See()}, ObservedAt: at.Time})
		}
	}
	if now, ok := p.AsOf(p.Node()); ok {
		if end, s := n.End(); s != nil && now.Sub(end) > time.Hour {
			p.Report(analyze.Finding{Subject: "end of the logs", Severity: report.Info, Message: fmt.Sprintf("the newest log line is %s older than the collection", bundle.FormatDuration(now.Sub(end))),
				Evidence: []analyze.Evidence{analyze.See(s.File.Ref(), "last line "+bundle.FormatTime(end))}, ObservedAt: end})
		}
	}
	return nil
}

// inTheMiddle finds the complaint with which a program's logs begin although the
// program started before them. A few pasted lines always begin so and say nothing.
func inTheMiddle(n *logs.Node, by signature.Emitter) (logs.At, bool) {
	var begin, end time.Time
	for _, s := range n.Of(by) {
		if r := s.Result; !r.First.IsZero() {
			if begin.IsZero() || r.First.Before(begin) {
				begin = r.First
			}
			if r.Last.After(end) {
				end = r.Last
			}
		}
	}
	if end.Sub(begin) < 10*time.Minute {
		return logs.At{}, false
	}
	early := func(at logs.At) bool { return !at.Time.IsZero() && at.Time.Sub(begin) < time.Minute }
	if slices.ContainsFunc(n.Hits(by, "etcd-starting", "version-announced"), early) {
		return logs.At{}, false
	}
	complaints := n.Hits(by, "peer-unhealthy", "cluster-id-mismatch", "cluster-id-refused", "etcd-no-leader", "raft-election-started", "peer-connection-rejected", "client-connection-rejected", "grpc-transport-failed")
	i := slices.IndexFunc(complaints, early)
	if i < 0 {
		return logs.At{}, false
	}
	return complaints[i], true
}
