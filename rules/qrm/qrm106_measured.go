package qrm

import (
	"strconv"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/metrics"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var (
	fioSyncs = lazyregexp.New(`^\s*sync percentiles \(([num])sec\):`)
	fio99    = lazyregexp.New(`99\.00th=\[ *(\d+)\]`)
)

// fioUnits are what fio counts in, as it likes.
var fioUnits = map[string]time.Duration{"n": time.Nanosecond, "u": time.Microsecond, "m": time.Millisecond}

// measured reports a disk whose syncs somebody measured, with fio or by etcd's metrics.
func measured(p *analyze.Pass) {
	n := p.Node()
	if n == nil {
		return
	}
	if m, err := metrics.OnNode.Try(p, n); err == nil {
		if s, ok := m.SlowestSync(); ok {
			slowSyncs(p, msg.Text("etcd's metrics"), time.Duration(s.Below*float64(time.Second)), analyze.See(s.Ref, s.Text))
		}
	}
	for f, lines := range n.Saved() {
		var unit time.Duration
		for i, line := range lines {
			if m := fioSyncs.FindStringSubmatch(line); m != nil {
				unit = fioUnits[m[1]]
			} else if m := fio99.FindStringSubmatch(line); m != nil && unit > 0 {
				v, _ := strconv.Atoi(m[1])
				slowSyncs(p, "fio", time.Duration(v)*unit, analyze.See(f.Line(i+1), strings.TrimSpace(line)))
				unit = 0
			}
		}
	}
}

func slowSyncs(p *analyze.Pass, by msg.Text, took time.Duration, see analyze.Evidence) {
	most := ms(p.Param("measured"))
	if took < most {
		return
	}
	sev := report.Medium
	if took >= 10*most {
		sev = report.High
	}
	p.Report(analyze.Finding{Subject: "etcd disk", Severity: sev, Confidence: report.Probable, Evidence: []analyze.Evidence{see},
		Text: msg.Sprintf("The disk is too slow for etcd. According to %s, 1 in 100 syncs takes %s or more. etcd recommends less than 10 ms.", by, msg.Duration(took))})
}
