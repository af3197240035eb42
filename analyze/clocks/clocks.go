// Package clocks tells by how much the clocks of the nodes are wrong, as far as somebody measured it.
//
// Two clocks that differ do not say which is wrong. One that differs by the same
// amount from most others is; so is one whose own time service says so. Nothing is
// concluded from the times of log lines: a log of another zone, or two logs in one
// file, look like a wrong clock and are none.
package clocks

import (
	"fmt"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
)

// An Offset is by how much a node's clock was wrong.
type Offset struct {
	Node   *bundle.Node
	By     time.Duration // positive: ahead
	Within time.Duration // By is right to this much
	// From and To are between which times of its own clock it is known to hold.
	From, To time.Time
	Others   []string // the members whose etcd it was measured against; none when the node's time service said it
	Evidence []analyze.Evidence

	first, last time.Time // when it was measured, by its own clock
}

// A View is what is known of all clocks.
type View struct {
	Offsets []Offset // at most one of a node, in order of the nodes
	Drifts  []*Drift
}

// Measured is the clocks of all nodes.
var Measured = &analyze.Fact[*View]{
	Name:  "clocks.measured",
	Scope: analyze.PerCluster,
	Kinds: []bundle.Kind{bundle.KindLogs, bundle.KindHost},
	Needs: []analyze.Need{host.Clock, host.Machine, logs.OnNode, quorum.Joined},
	Compute: func(c *analyze.Ctx) (*View, error) {
		members := quorum.Listed(c)
		v := &View{Drifts: drifts(c, members)}
		for _, n := range c.Set().Nodes {
			o := v.peers(n, members)
			if o == nil {
				o = service(c, n)
			}
			// What is not several times its own error would move entries at random.
			if o != nil && !o.last.IsZero() && o.By.Abs() >= 3*o.Within {
				o.narrow(c)
				v.Offsets = append(v.Offsets, *o)
			}
		}
		return v, nil
	},
}

// Of is the offset of a node, nil when nothing is known to be wrong with its clock.
func (v *View) Of(n *bundle.Node) *Offset {
	for i := range v.Offsets {
		if v.Offsets[i].Node == n {
			return &v.Offsets[i]
		}
	}
	return nil
}

// Unsettled are differences of a minute and more between two nodes of which neither
// is known to be wrong.
func (v *View) Unsettled() []*Drift {
	var out []*Drift
	for _, d := range v.Drifts {
		if d.By >= time.Minute && !d.ended && d.Behind != nil && d.Behind != d.Ahead && v.Of(d.Ahead) == nil && v.Of(d.Behind) == nil {
			out = append(out, d)
		}
	}
	return out
}

// Right is what a right clock showed when the node's own showed t. ok is false
// where that is the same, or not known to be another time.
func (o *Offset) Right(t time.Time) (right time.Time, ok bool) {
	if o == nil || t.IsZero() || t.Before(o.From) || t.After(o.To) {
		return t, false
	}
	return t.Add(-o.By), true
}

// Correct is Right for whoever asks the engine for the time of the evidence.
func Correct(c *analyze.Ctx, n *bundle.Node, t time.Time) time.Time {
	if v, err := Measured.Get(c); err == nil {
		t, _ = v.Of(n).Right(t)
	}
	return t
}

// Way is "ahead of" or "behind".
func (o *Offset) Way() string {
	if o.By < 0 {
		return msg.Const("behind")
	}
	return msg.Const("ahead of")
}

// String says by how much the clock is wrong, how sure that is, and who measured it.
func (o *Offset) String() string { return o.Message().String() }

// Message is String as a translatable message.
func (o *Offset) Message() msg.Text {
	by := msg.Text("its time service")
	if len(o.Others) > 0 {
		by = msg.Sprintf("etcd against %s", msg.List(o.Others, 0))
	}
	return msg.Sprintf("%s %s the right time (±%s, measured by %s)", msg.Duration(o.By.Abs()), o.Way(), msg.Duration(o.Within), by)
}

// slewing is how many seconds chrony takes to correct one.
const slewing = 12

// service takes what the node's own time service says of its clock. The service is
// correcting it, so the further back, the less that tells.
func service(c *analyze.Ctx, n *bundle.Node) *Offset {
	clk, err := host.Clock.Of(c, n)
	if err != nil || clk.OffsetSeconds == nil {
		return nil
	}
	at := clk.End
	if at.IsZero() {
		at = n.CollectedAt
	}
	by := time.Duration(*clk.OffsetSeconds * float64(time.Second))
	return &Offset{Node: n, By: by, Within: max(time.Second, by.Abs()/4), From: at.Add(-slewing * by.Abs() / 4), To: at, first: at, last: at,
		Evidence: []analyze.Evidence{analyze.See(clk.Ref, fmt.Sprintf("offset %.3f s", *clk.OffsetSeconds))}}
}
