package quorum

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
)

// leaderless returns, for every node whose etcd runs and has found no leader up to the
// end of its log, where that began.
func leaderless(c *analyze.Ctx) map[*bundle.Node]logs.Period {
	out := map[*bundle.Node]logs.Period{}
	for _, n := range c.Nodes() {
		l, err := logs.OnNode.Of(c, n)
		if err != nil {
			continue
		}
		ps, ss := l.NoQuorum(), l.Of(signature.Etcd)
		if len(ps) == 0 || len(ss) == 0 {
			continue
		}
		last, s := ps[len(ps)-1], ss[len(ss)-1]
		if _, died := s.Death(); last.Open && !died && last.Begin.Stream == s && s.Result.Last.Sub(last.To) <= recent {
			out[n] = last
		}
	}
	return out
}

// cutOff takes the votes of members that run and find no leader: they are as good as
// down, though their processes are there. Where too few run anyway, nobody is cut off:
// the others are missing.
func (c *Cluster) cutOff(v *View, nodes []*bundle.Node, alone map[*bundle.Node]logs.Period) {
	if s := c.Sum(); s.Alive < s.Quorum {
		return
	}
	led := map[*Member]bool{} // by a node that has a leader: a copied directory makes two of one member
	for _, n := range nodes {
		if _, ok := alone[n]; !ok {
			for _, m := range v.hosted(n) {
				led[m] = true
			}
		}
	}
	for n, since := range alone {
		for _, m := range v.hosted(n) {
			if m.Life != Alive || led[m] || !slices.Contains(c.Members, m) || slices.ContainsFunc(m.Proofs, func(p Proof) bool { return p.serves }) {
				continue
			}
			m.Life, m.Alone = Silent, true
			m.Proofs = append([]Proof{{Life: Silent, Ref: since.Begin.Ref(), Message: msg.Sprintf("running without a leader since %s", bundle.FormatTime(since.From)), At: since.From}}, m.Proofs...)
		}
	}
}
