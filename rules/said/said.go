// Package said answers a rule's question from what programs write of the fault in their own logs.
//
// It is the way out for a log without the files that would prove the fault: a
// saved "crictl logs", a journal, the output of kubeadm. A rule names the texts
// as data in its Fallback; the engine asks only where the files left the question open.
package said

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/model/component"
	"coldplane/internal/model/episode"
	"coldplane/internal/text/gist"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A Line is a text with which a program names the fault of a rule.
type Line struct {
	IDs     []string           // signatures, events or reasons; any of them
	By      signature.Emitter  // who must have written it; 0: whoever may
	With    []string           // words of which one must be in the line, if any are given
	Without []string           // words that make the line be about something else
	Until   []string           // signatures that show, when written later, that it is over
	Past    time.Duration      // for a text that is logged once: how long it stays true; 0 if it is repeated while it lasts
	Lasting time.Duration      // it counts only when it went on for so long: it also happens in passing
	Sure    func(logs.At) bool // a line that shows by itself that it is nothing passing, whatever Lasting asks
	Run     time.Duration      // an unbroken run of it must have been so long: it also happens while a program starts or stops
	Over    Over               // other evidence that it is over
	Open    bool               // it counts only where the files left the question open
	Named   bool               // what With found ends with the subject's name, which stands for %s in Says
	Why     []string           // signatures of lines that say why; the newest that names the subject is quoted too
	Subject string
	// Kind, Reason and Component are those of the finding; empty ones are the rule's.
	Kind      report.FindingKind
	Reason    report.Reason
	Component report.ComponentName
	Severity  report.Severity
	Says      string // a whole sentence that states the fault; one that quotes the log follows
	Fix       []report.Step

	doubted bool // see Doubted
}

// An Over reports whether evidence other than the log shows that what a node's
// program last complained of at a time, zero if it gave none, is over.
type Over func(p *analyze.Pass, n *bundle.Node, last time.Time) bool

// Always is In for faults that files in order do not rule out: a program says
// what it was shown by others, whose files may not be here.
func Always(lines ...Line) *analyze.Fallback {
	f := In(lines...)
	f.Always = true
	return f
}

// In makes a rule's Fallback of texts. Every Line gives at most one finding a
// node, with its last and first occurrence.
func In(lines ...Line) *analyze.Fallback {
	return &analyze.Fallback{Needs: []analyze.Need{logs.OnNode}, Run: func(p *analyze.Pass) error {
		nodes := p.All()
		if p.Node() != nil {
			nodes = []*bundle.Node{p.Node()}
		}
		for _, n := range nodes {
			l, err := logs.OnNode.Try(p, n)
			if err != nil {
				continue
			}
			for i := range lines {
				lines[i].Look(p, n, l)
			}
		}
		return nil
	}}
}

// Look reports the fault if the logs of a node show that it lasts.
func (x *Line) Look(p *analyze.Pass, n *bundle.Node, l *logs.Node) {
	if x.Open && !p.Open() {
		return
	}
	all := countedOnce(l.Hits(x.By, x.IDs...))
	hits := slices.DeleteFunc(slices.Clone(all), func(h logs.At) bool { return !h.Kept() || !x.means(h) })
	if len(hits) == 0 {
		return
	}
	times, count := logs.SeenMessage(all), len(all) // of most lines only the count is kept, not the text
	if slices.ContainsFunc(all, func(h logs.At) bool { return h.Kept() && !x.means(h) }) {
		times, count = msg.Sprintf("at least %s", msg.Times(len(hits))), len(hits)
	}
	last := hits[len(hits)-1]
	if last.Time.Sub(hits[0].Time) < x.Lasting && !(dominates(last, count) && !n.Complete()) && !(x.Sure != nil && x.Sure(last)) {
		return
	}
	if x.Run > 0 && !slices.ContainsFunc(hits, func(h logs.At) bool {
		return slices.ContainsFunc(h.Stat.Episodes, func(e scan.Episode) bool { return e.To.Sub(e.From) >= x.Run })
	}) {
		return
	}
	v, worthReporting := x.judge(p, l, last)
	if !worthReporting || last.Stat.Sig.Effect == signature.Fatal && !l.EndedWith(last) {
		return
	}
	if x.doubted && (v.Over() || !l.EndedWith(last) && (count < 3 || last.Time.Sub(hits[0].Time) < 30*time.Second)) {
		return
	}
	if x.Over != nil && x.Over(p, n, last.Time) {
		return
	}
	says, subject := msg.Plain(x.Says), x.Subject
	if x.Named {
		i := slices.IndexFunc(x.With, func(w string) bool { return strings.Contains(last.Excerpt(), w) })
		subject = x.With[max(i, 0)]
		subject = subject[strings.LastIndexAny(subject, "= ")+1:]
		says = msg.Sprintf(x.Says, subject)
	} else if strings.Contains(x.Says, "%s") {
		if says = msg.Sprintf(x.Says, msg.Text("this machine")); n.Named {
			says = msg.Sprintf(x.Says, n.Machine())
		}
	}
	if peer := last.Value("peer"); peer != "" {
		says = msg.Sentences(says, msg.Sprintf("The peer is %s.", peer))
	}
	if files := last.Value("files"); files != "" {
		says = msg.Sentences(says, msg.Sprintf("The error names %s.", files))
	}
	if len(hits) == 1 {
		times = ""
	}
	judge, _ := episode.OnNode.Try(p, l.Node) // it has logs
	relapsed := judge.Relapsed(x.errorOf(p, last), all)
	began := hits[max(slices.IndexFunc(hits, func(h logs.At) bool { return !h.Time.Before(relapsed) }), 0)]
	f := analyze.Finding{
		Node: n, Subject: subject, Severity: x.Severity, Confidence: report.Probable, Fix: x.Fix, ObservedAt: began.Time,
		Kind: x.Kind, Reason: x.Reason, Component: x.Component, Reported: true,
		Text: msg.Sentences(says, QuoteMessage(last, times)), Evidence: []analyze.Evidence{last.See()},
	}
	x.classify(p, &f, began, last)
	if len(x.Why) > 0 {
		for _, h := range slices.Backward(l.Hits(0, x.Why...)) {
			if h.Kept() && strings.Contains(h.Excerpt(), subject) {
				f.Text = msg.Sentences(f.Text, msg.Sprintf(`The logged cause is "%s".`, cmp.Or(h.Value("output"), Words(h))))
				f.Evidence = append(f.Evidence, analyze.Context(h.Ref(), h.Excerpt()))
				break
			}
		}
	}
	if first := hits[0]; first.Excerpt() != last.Excerpt() {
		f.Evidence = append(f.Evidence, analyze.Context(first.Ref(), first.Excerpt()))
	}
	if v.Over() {
		f.EndedAt = last.Time
		f.Text = msg.Sentences(f.Text, msg.Sprintf("It stopped at %s and did not recur in the next %s.", bundle.FormatTime(last.Time), msg.Duration(v.Calm)))
	}
	p.Report(f)
}

// countedOnce drops the hits of a signature that matches the same lines as another.
func countedOnce(hits []logs.At) []logs.At {
	type place struct {
		stream *logs.Stream
		line   int
	}
	first, again := map[place]*scan.Stat{}, map[*scan.Stat]int{}
	for _, h := range hits {
		if at := (place{h.Stream, h.Line}); first[at] == nil {
			first[at] = h.Stat
		} else if first[at] != h.Stat {
			again[h.Stat]++
		}
	}
	return slices.DeleteFunc(hits, func(h logs.At) bool { return again[h.Stat] == len(h.Stat.Hits) })
}

// classify fills in the typed fields that the line itself gives.
func (x *Line) classify(p *analyze.Pass, f *analyze.Finding, first, last logs.At) {
	if f.Kind == "" && p.Rule().Latent && x.Severity.AtLeast(report.High) {
		f.Kind = report.Fault // the log shows that the risk has come true
	}
	if by := last.Stat.Program; f.Component == "" && p.Rule().Component == "" && by.Known() {
		f.Component = cmp.Or(component.Named(f.Subject), component.Named(by.String()))
	}
	f.Args.Address = logs.Dialed(last.Excerpt())
	f.BeganEarlier = first.Time.Sub(first.Stream.Result.First) < time.Minute && first.Stream.Attempt != 0
}

// errorOf returns the error that ends with a line, with what the record knows of it.
func (x *Line) errorOf(p *analyze.Pass, last logs.At) over.Error {
	e := over.Logged(last)
	e.Reason, e.Component, e.Until = cmp.Or(x.Reason, p.Rule().Reason), cmp.Or(x.Component, p.Rule().Component), x.Until
	return e
}

// judge asks whether the error has ended. One that has is worth reporting if it was grave, was
// repeated, and stopped within the last hour.
func (x *Line) judge(p *analyze.Pass, l *logs.Node, last logs.At) (v over.Verdict, worthReporting bool) {
	e := x.errorOf(p, last)
	// A few lines of several days were cut out of a log: what came between is not known.
	excerpt := last.Quiet() > 24*time.Hour && !l.Node.Complete() && l.Excerpt(last.Stream.Program)
	e.Retried = x.Past == 0
	judge, _ := episode.OnNode.Try(p, l.Node) // it has logs
	if v = judge.Of(e); excerpt && v.Proof == over.Silence {
		v.Proof = over.None
	}
	if !excerpt && (last.Stream.Open || v.Calm > cmp.Or(x.Past, max(over.Horizon, 3*e.Period))) {
		return v, false
	}
	ordinary := v.Proof == over.Phase || v.Proof == over.Succeeded || e.Count < 3
	return v, !v.Over() || !ordinary && x.Severity.AtLeast(report.High)
}

// dominates reports whether a complaint makes up most of a few lines: somebody cut
// them out because it went on.
func dominates(h logs.At, times int) bool {
	lines := h.Stream.Result.Lines
	return times >= 3 && lines < 30 && 2*times >= lines
}

// means reads the values of a line too: its excerpt may end before the reason.
func (x *Line) means(h logs.At) bool {
	return x.fits(h.Excerpt() + " " + strings.Join(h.Values, " "))
}

// fits reports whether a text has one of the words of With, and none of Without.
func (x *Line) fits(text string) bool {
	line := strings.ToLower(text)
	in := func(w string) bool { return strings.Contains(line, strings.ToLower(w)) }
	return (len(x.With) == 0 || slices.ContainsFunc(x.With, in)) && !slices.ContainsFunc(x.Without, in)
}

// Quote is a sentence that quotes a log line with its error. If times is not empty, it
// says how often the line was logged.
func Quote(h logs.At, times string) string { return QuoteMessage(h, msg.Plain(times)).String() }

// QuoteMessage is Quote as a translatable message.
func QuoteMessage(h logs.At, times msg.Text) msg.Text {
	text, literal := words(h)
	if why := gist.Of(h.Value("error")); why != "" && !strings.Contains(text, why[:min(len(why), 40)]) {
		text += ": " + why
	}
	switch {
	case literal && times == "":
		return msg.Sprintf(`The log reports "%s".`, text)
	case literal:
		return msg.Sprintf(`The log reports "%s" (%s).`, text, times)
	case times == "":
		return msg.Sprintf("The log reports: %s.", text)
	}
	return msg.Sprintf("The log reports: %s (%s).", text, times)
}

// Words is what a line says from the known text on: without its time, place in
// the source and the fields before it.
func Words(h logs.At) string {
	text, _ := words(h)
	return text
}

// words returns the signature's meaning, and false, if the excerpt lacks the text.
func words(h logs.At) (text string, literal bool) {
	s, found := h.Excerpt(), false
	for _, t := range h.Stat.Sig.Texts {
		first, _, _ := strings.Cut(t, signature.Gap)
		if i := strings.Index(s, strings.TrimSpace(first)); i >= 0 {
			letter := func(k int) bool { return k >= 0 && unicode.IsLetter(rune(s[k])) }
			if letter(i) && letter(i-1) && !letter(i-2) { // the text is known without its first letter, whose case varies
				i--
			}
			s, found = s[i:], true
			break
		}
	}
	if !found { // it stands where the excerpt was cut off already
		return strings.ToLower(h.Stat.Sig.Means[:1]) + h.Stat.Sig.Means[1:], false
	}
	if m := nextField.FindStringSubmatch(s); m != nil {
		s = m[1]
	}
	s = strings.TrimSpace(gist.Of(strings.TrimSuffix(s, `\n`))) // Docker keeps the end of a line
	// The text may have begun inside quotes or a list.
	if strings.Count(s, `"`)%2 == 1 {
		s = strings.TrimSuffix(s, `"`)
	}
	if strings.Count(s, "]") > strings.Count(s, "[") {
		s = strings.TrimSuffix(s, "]")
	}
	return s, true
}

// nextField captures a text up to the end of its value in a line of JSON, escaped JSON or logfmt.
var nextField = lazyregexp.New(`^(.+?)(?:\\?",\\?"[\w-]+\\?":|\\?"\}(?:$|" )|" [\w.-]+=)`)
