package logs

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"coldplane/internal/model/syserr"
	"coldplane/internal/text/gist"
	"coldplane/internal/text/lazyregexp"
)

// A row is a distinct error, with those that have the same cause in other words.
type row struct {
	*group
	verdict
	message string
	cause   string
	score   int
	similar []*row
}

// rank returns the errors that match the query, the most telling first.
func (t *tally) rank() []*row {
	groups := slices.SortedFunc(maps.Values(t.groups), func(a, b *group) int { return a.order - b.order })
	verdicts, troubled := map[*history]verdict{}, map[string]bool{}
	for _, g := range groups {
		for _, h := range g.history {
			v := h.judge(g.level)
			if verdicts[h] = v; v.status <= statusBack && (v.lastWords || !v.always || len(g.history) == 1) {
				troubled[h.program.node] = true
			}
		}
	}
	var rows []*row
	for _, g := range groups {
		if g.count > 0 {
			rows = append(rows, newRow(g, verdicts, troubled))
		}
	}
	slices.SortStableFunc(rows, compareRows)
	rows = fold(rows)
	// What one program says next is most often a consequence, so the others are heard first.
	type speaker struct {
		status
		component string
	}
	said := map[speaker]int{}
	for _, r := range rows {
		k := speaker{r.status, r.sample.component}
		r.score -= min(said[k], 3)
		said[k]++
	}
	slices.SortStableFunc(rows, compareRows)
	return rows
}

func compareRows(a, b *row) int {
	return cmp.Or(cmp.Compare(a.status, b.status), b.score-a.score, a.onset.Compare(b.onset))
}

// newRow judges a group by the node on which it is worst, and by the nodes that are not troubled.
func newRow(g *group, verdicts map[*history]verdict, troubled map[string]bool) *row {
	r := &row{group: g, message: summary(g.sample.body)}
	r.status = statusKnown + 1
	for _, h := range g.history {
		if v := verdicts[h]; h.count > 0 && v.status < r.status {
			r.verdict = v
		}
	}
	for _, h := range g.history {
		if len(troubled) == 0 || troubled[h.program.node] || r.lastWords || r.steady && !r.always && verdicts[h].passing {
			continue
		}
		if r.status <= statusBack && verdicts[h].status > statusBack && r.steady && !r.always {
			r.status = statusBack // it has passed there
		} else {
			r.status = statusKnown
		}
	}
	if r.always && !r.lastWords && canceled.MatchString(r.message) { // the run has lived with it from its start
		r.status = statusKnown
	}
	e := syserr.Parse(r.message)
	r.cause, r.score = causeOf(r.message, e), r.weigh(e)
	return r
}

// weigh says how likely an error is to name a cause and not a consequence.
func (r *row) weigh(e syserr.Error) (score int) {
	switch {
	case e.Step == "" && r.level < levelError && !r.lastWords, canceled.MatchString(r.message):
	case e.Step == "", e.Step == syserr.Answer && e.Server == "": // unknown, or something was slow
		score = 2
	case e.Step == syserr.Answer:
		score = 3
	case e.Step == syserr.Listen, e.Step == syserr.Route, e.Step == syserr.Authorization: // also while a server restarts
		score = 4
	default: // a file, a limit, a certificate, a refusal
		score = 6
	}
	if c := r.sample.component; score > 2 && (c == "etcd" || c == "kube-apiserver" || c == "containerd") { // the others depend on them
		score++
	}
	if r.level < levelWarning {
		score -= 2
	}
	if killed.MatchString(r.message) {
		score = max(score, 5)
	}
	switch {
	case r.lastWords && e.Step != syserr.Answer && (r.young || r.level == levelFatal):
		score += 7
	case r.lastWords: // it may have given up on another program
		score += 2
	case r.always:
	case r.steady:
		score += 3
	}
	if len(r.message) > gist.Max*3/4 { // it quotes an object
		score--
	}
	if r.status >= statusStopped {
		for _, age := range []time.Duration{time.Minute, 5 * time.Minute, time.Hour} {
			if r.silence > age {
				score -= 2
			}
		}
	}
	return score
}

var (
	canceled       = lazyregexp.New(`(?:context|operation was) canceled|closed network connection`) // by the program itself
	killed         = lazyregexp.New(`(?i)TaskOOM|OOM.?kill`)
	trailingFields = lazyregexp.New(`(?: [\w./-]+=(?:"[^"]*"|\S*))+$`)
	quotedText     = lazyregexp.New(`"[^" ]*"`)
)

// causeOf returns what errors with one cause have in common: the innermost error, and what it names.
func causeOf(message string, e syserr.Error) string {
	port := e.Server[strings.LastIndexByte(e.Server, ':')+1:]
	thing := cmp.Or(e.Name, string(appendMasked(nil, []byte(e.Path))), port)
	if e.Step != "" && (thing != "" || e.Step != syserr.Flags && e.Step != syserr.Exists && e.Step != syserr.Content) {
		return fmt.Sprintln(e.Step, e.Reason, thing)
	}
	const telling = 30 // bytes
	text := quotedText.ReplaceAllString(trailingFields.ReplaceAllString(message, ""), "")
	text = strings.TrimRight(string(appendMasked(nil, []byte(text))), `" `)
	if i := strings.LastIndex(text[:max(0, len(text)-telling)], ": "); i >= 0 {
		return text[i+2:]
	}
	return text
}

// fold puts each row under the first that has its cause, or that the same process exited with.
// Current errors stay apart from those that are over or known.
func fold(rows []*row) []*row {
	type key struct {
		status
		cause string
		exit  *file
	}
	heads := map[key]*row{}
	return slices.DeleteFunc(rows, func(r *row) bool {
		keys := []key{{status: max(r.status, statusBack), cause: r.cause}}
		if r.lastWords {
			keys = append(keys, key{cause: r.sample.component, exit: r.sample.file})
		}
		for _, k := range keys {
			if head := heads[k]; head != nil {
				head.similar, head.score = append(head.similar, r), max(head.score, r.score-1)
				return true
			}
		}
		for _, k := range keys {
			heads[k] = r
		}
		return false
	})
}
