package bundle

import (
	"cmp"
	"slices"
	"time"

	"coldplane/internal/text/inputname"
	"coldplane/internal/text/msg"
)

// A series is the collections of one machine, the oldest first.
type series []*collection

func (s series) newest() *collection { return s[len(s)-1] }

// mount makes a node of the newest bundle of each machine, and the set's history of the others.
func (k *ticket) mount() {
	for _, c := range k.bundles {
		k.op.add(c.in, FormatBundle)
		k.op.startDigest(c.parcel)
	}
	k.dropRepeats()
	all := k.byMachine()
	var past []*collection
	for _, s := range all {
		c, older := s.newest(), s[:len(s)-1]
		c.src.named = k.ownName(c, all)
		behind := slices.ContainsFunc(all, s.isBehind)
		if k.mountOne(c, behind); c.node == nil {
			continue
		}
		if k.machines = append(k.machines, c); behind {
			past = append(past, c)
			c.note(msg.Sprintf("%s (%s) is used only as history, because other nodes were collected again later and %s was not.", inputname.InSentence(c.src.label), FormatTime(c.at), c.node.Name))
		}
		for _, old := range older {
			old.src.named = c.node.Name
			k.mountOne(old, true)
			old.node.Earlier = slices.Clone(c.node.Earlier)
			c.supersede(old)
		}
		past = append(past, older...)
	}
	k.bundles = slices.DeleteFunc(k.bundles, func(c *collection) bool { return c.node == nil })
	k.op.set.History = rounds(past)
}

func (p *parcel) note(text msg.Text) { p.in.Notes = append(p.in.Notes, text) }

// dropRepeats keeps one copy of each bundle: the one that is closest to what was collected.
func (k *ticket) dropRepeats() {
	distance := func(c *collection) int {
		return slices.Index([]bool{c.intact() && !c.in.Unpacked, c.intact(), c.entries != nil, true}, true)
	}
	all := slices.Clone(k.bundles)
	slices.SortStableFunc(all, func(a, b *collection) int { return distance(a) - distance(b) })
	k.bundles = slices.DeleteFunc(k.bundles, func(c *collection) bool {
		i := slices.IndexFunc(all, c.repeats)
		repeat := i >= 0 && all[i] != c && (c.intact() || !k.op.o.EveryInput)
		switch edited := edits(c.in.Verification); {
		case repeat:
			c.in.Detail = cmp.Or(c.in.Detail, "duplicate of "+all[i].in.Path+", read once")
			c.note(msg.Sentences(msg.Sprintf("%s is a copy of %s, which was read instead.", inputname.InSentence(c.src.label), inputname.InSentence(all[i].src.label)), edited))
		case c.in.Unpacked:
			c.note(msg.Sentences(msg.Sprintf("%s was read as an unpacked bundle.", inputname.InSentence(c.src.label)), edited))
		}
		return repeat
	})
}

func (k *ticket) byMachine() (all []series) {
	for _, c := range k.bundles {
		i := slices.IndexFunc(all, func(s series) bool {
			return s[0].header.Unreachable == nil && !slices.ContainsFunc(s, func(o *collection) bool { return !c.samePlace(o) })
		})
		if i < 0 || c.header.Unreachable != nil || k.op.o.EveryInput {
			i, all = len(all), append(all, nil)
		}
		all[i] = append(all[i], c)
	}
	for _, s := range all {
		slices.SortFunc(s, (*collection).compare)
	}
	return all
}

// ownName calls a machine by its host name if its files have the node name of another, as those of a clone do.
func (k *ticket) ownName(c *collection, all []series) string {
	other := func(name string) bool {
		return slices.ContainsFunc(all, func(s series) bool {
			o := s.newest()
			return o.name == name && o.header.Unreachable == nil && o != c && !o.samePlace(c)
		})
	}
	if c.src.named != "" || c.hostname == "" || sameMachine(c.name, c.hostname) || !other(c.name) || other(c.hostname) {
		return c.src.named
	}
	c.note(msg.Sprintf("%s has the node name %s, but is from another machine. It appears under its host name, %s.", inputname.InSentence(c.src.label), c.name, c.hostname))
	return c.hostname
}

// isBehind reports that a machine was left out when a control plane node of its cluster was collected again.
// Its bundle would pass off the earlier state, such as a member that is alive, as the present one.
func (s series) isBehind(o series) bool {
	c := s.newest()
	age := o.newest().at.Sub(c.at)
	switch {
	case c.header.Mounted || !slices.ContainsFunc(o, (*collection).ofControlPlane):
		return false
	case c.byTimer():
		return age > timerSpread && !c.otherCA(o.newest())
	}
	return len(o) > len(s) && !c.otherCA(o[len(o)-2]) && age > time.Minute && c.at.Sub(o[len(o)-2].at) < age
}

// timerSpread is how far apart the timers of several nodes collect one failure. Each of their bundles marks
// a change of state, so two that are further apart show different states of the cluster.
const timerSpread = 90 * time.Second

func (c *collection) byTimer() bool { return slices.Contains(c.header.Labels, inputname.TimerLabel) }

// mountOne makes the node of a bundle, which stays out of the set if it is of the past.
func (k *ticket) mountOne(c *collection, past bool) {
	set := k.op.set
	if present := set.Nodes; past {
		set.Nodes = nil
		defer func() { set.Nodes = present }()
	}
	_ = k.op.tree(c.src, c.in, c.tree) // a bundle is always a site
	if c.node = set.Node(c.in.Node); c.node != nil && c.node.Name != c.node.Machine() && !past && !k.op.o.EveryInput {
		c.note(msg.Sprintf("%s is from another machine with the name %s. It appears as %s.", inputname.InSentence(c.src.label), c.node.Machine(), c.node.Name))
	}
}

func (c *collection) supersede(old *collection) {
	n := c.node
	n.Earlier = append(n.Earlier, old.node)
	switch {
	case !old.surelyBefore(c):
		n.OrderInDoubt = true
		old.note(msg.Sprintf("The order of %s and %s is in doubt, because their times do not show which is newer. The state of %s is taken from the second.", inputname.InSentence(old.src.label), inputname.InSentence(c.src.label), n.Name))
	case old.rebuilt(c):
		old.note(msg.Sprintf("%s (%s) is from another machine, before %s was rebuilt. It is used only as history.", inputname.InSentence(old.src.label), FormatTime(old.at), n.Name))
	case !old.byTimer(): // its bundles are meant as history
		old.note(msg.Sprintf("%s (%s) is an older bundle of %s, used only as history.", inputname.InSentence(old.src.label), FormatTime(old.at), n.Name))
	}
}

// rounds puts together the collections of different machines that followed each other closely.
func rounds(past []*collection) (out [][]*Node) {
	const spread = 10 * time.Minute
	slices.SortStableFunc(past, func(a, b *collection) int { return a.at.Compare(b.at) })
	var first *collection
	for i, c := range past {
		if i == 0 || c.at.Sub(past[i-1].at) > spread || (c.byTimer() || first.byTimer()) && c.at.Sub(first.at) > timerSpread ||
			slices.ContainsFunc(out[len(out)-1], func(n *Node) bool { return n.Name == c.node.Name }) {
			out, first = append(out, nil), c
		}
		out[len(out)-1] = append(out[len(out)-1], c.node)
	}
	return out
}
