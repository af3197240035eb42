package recovery_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"coldplane/report"
)

// acts match the sentences and commands that are about doing something, whether they order or forbid it.
var acts = map[string]*regexp.Regexp{
	"remove a member":     regexp.MustCompile(`(?i)\bremove\b[^.,]*\bmembers?\b|member remove|replace (this|the) member`),
	"add a member":        regexp.MustCompile(`(?i)\badd (a|the) member|member add`),
	"promote a member":    regexp.MustCompile(`(?i)member promote|^promote `),
	"restart etcd":        regexp.MustCompile(`(?i)\brestart\b[^.]*\b(etcd|members?)\b|etcd restarts|^stop\b[^.]*\betcd\b`),
	"start etcd":          regexp.MustCompile(`(?i)\bstart (etcd|it)($|[.,]| again| unless)|let etcd start`), // not on another directory
	"upgrade":             regexp.MustCompile(`(?i)(^|not |or |, |then )(continue the |run kubeadm )?upgrade (etcd|any|the|or|on|until|before)\b|kubeadm upgrade node$`),
	"restore etcd":        regexp.MustCompile(`(?i)\brestore (or force|in that case|(a|one|the|the newest) snapshot)|snapshot restore`),
	"force a new cluster": regexp.MustCompile(`(?i)force.(a.)?new.cluster`),
	"disarm an alarm":     regexp.MustCompile(`(?i)\bdisarm\b`),
	"defragment":          regexp.MustCompile(`(?i)\bdefrag(ment)?\b`),
	"renew certificates":  regexp.MustCompile(`(?i)\brenew\b[^.]*\bcertificate|certs renew`),
}

var (
	sentenceEnd = regexp.MustCompile(`\.( |$)|\n`)
	prohibition = regexp.MustCompile(`(?i)(^|, (and )?)(do not|never) `)
	condition   = regexp.MustCompile(` (before|until|unless|while|without|yet|in that case)\b`)
)

// contradictions are the acts that one part of a report orders and another forbids. The verdict
// and its root cause are one part. Within a part, a prohibition with a condition gives the order of its steps.
func contradictions(r *report.Report) (faults []string) {
	type said struct{ part, text string }
	var all []said
	root := "the verdict"
	if f := r.HeadlineFinding(); f != nil {
		root = f.Rule + " " + f.ID
	}
	steps := func(part string, steps []report.Step) {
		for _, s := range steps {
			all = append(all, said{part, s.Text + "\n" + s.Command})
		}
	}
	steps(root, r.Verdict.Do)
	for _, text := range r.Verdict.DoNot {
		all = append(all, said{root, text})
	}
	for _, f := range r.Findings {
		steps(f.Rule+" "+f.ID, f.Fix)
	}
	q, _ := report.Fact[report.Quorum](r, report.FactQuorum)
	for _, x := range q.Recovery {
		all = append(all, said{"the quorum", x.Text})
	}
	for name, act := range acts {
		var orders, forbids []said
		for _, s := range all {
			for _, sentence := range sentenceEnd.Split(s.text, -1) {
				at := prohibition.FindStringIndex(sentence)
				if at == nil && act.MatchString(sentence) {
					orders = append(orders, said{s.part, sentence})
				} else if at != nil {
					what := sentence[at[0]:]
					if end := condition.FindStringIndex(what); end != nil {
						what = what[:end[1]]
					}
					if act.MatchString(what) {
						forbids = append(forbids, said{s.part, sentence})
					}
				}
			}
		}
		for _, no := range forbids {
			for _, yes := range orders {
				if no.part != yes.part || !condition.MatchString(no.text) {
					faults = append(faults, fmt.Sprintf("%s: %s says %q, and %s says %q", name, no.part, no.text, yes.part, yes.text))
				}
			}
		}
	}
	return faults
}

func TestContradictionsAreFound(t *testing.T) {
	for _, c := range []struct{ first, second, want string }{
		{"Do not remove etcd members.", "Remove the old member cp2.", "remove a member"},
		{"Repair cp2. Do not restart, upgrade or reboot another member until then.", "Upgrade etcd to the latest patch.", "upgrade"},
		{"Do not disarm the alarm. Disarm it.", "", "disarm"},
		{"Do not disarm the alarm before you defragment. Disarm it.", "Defragment etcd.", ""},
	} {
		r := &report.Report{Findings: []report.Finding{{ID: "a", Fix: []report.Step{{Text: c.first}}}, {ID: "b", Fix: []report.Step{{Text: c.second}}}}}
		if got := strings.Join(contradictions(r), "\n"); !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%q and %q: %q, want %q", c.first, c.second, got, c.want)
		}
	}
}
