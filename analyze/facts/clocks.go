package facts

import (
	"coldplane/analyze"
	"coldplane/analyze/clocks"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
)

// wrongClocks says which nodes' times were corrected, and which cannot be put in order.
func wrongClocks(e *analyze.Engine) msg.Text {
	v, err := clocks.Measured.Get(e.Ctx(nil))
	if err != nil {
		return ""
	}
	var out []msg.Text
	for i := range v.Offsets {
		o := &v.Offsets[i]
		out = append(out, msg.Sprintf("The clock of %s was %s. The timeline shows corrected times.", o.Node.Name, o))
	}
	for _, d := range v.Unsettled() {
		out = append(out, msg.Sprintf("The clocks of %s and %s differed by %s, so the order of their events is unknown.", d.Ahead.Name, d.Behind.Name, msg.Duration(d.By)))
	}
	return msg.Sentences(out...)
}

// right puts the entries from one on, which have their times from a node's clock,
// where they belong when that clock is known to be wrong.
func (t *teller) right(n *bundle.Node, from int) {
	v, err := clocks.Measured.Get(t.e.Ctx(nil))
	if err != nil || n == nil {
		return
	}
	o := v.Of(n)
	for i := range t.events[from:] {
		e := &t.events[from+i]
		own := e.Time
		var ok bool
		if e.Time, ok = o.Right(own); !ok {
			continue
		}
		e.NodeTime = &own
		if e.Until != nil {
			until := e.Until.Add(e.Time.Sub(own))
			e.Until = &until
		}
	}
}
