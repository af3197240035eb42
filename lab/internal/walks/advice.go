package walks

import (
	"context"
	"slices"
	"strings"

	"coldplane/lab/internal/runner"
)

const mostRounds = 3

// takeAdvice follows one report after another, until one has no plan and no node is still to come back.
func (o *operator) takeAdvice(ctx context.Context) error {
	for rounds := 0; ; rounds++ {
		if last := o.last(); last.changed() || last.Later.rising() && o.advised() == nil {
			if err := o.observe(ctx, stage{Name: "second-look"}, nil); err != nil {
				return err
			}
		}
		plans, awaited := o.advised(), o.awaited()
		var err error
		switch {
		case rounds == mostRounds, plans == nil && awaited == nil:
			return nil
		case plans == nil, among(awaited, presumedGone(plans)) != nil:
			if err = o.power(ctx, nil, awaited); err == nil {
				err = o.observe(ctx, stage{Name: "advice-" + powerOn, Round: &round{}}, nil)
			}
		default:
			err = o.follow(ctx, plans)
		}
		if err != nil {
			return err
		}
	}
}

// advised returns the plans of the last report in their order, with a choice answered by the intent.
func (o *operator) advised() (plans []runner.Plan) {
	if len(o.report.Choices) > 0 {
		plans = append(plans, intentAfter(o.stages).choose(o.report.Choices, o.last().Stores))
	} else if o.report.Recovery != nil {
		plans = append(plans, *o.report.Recovery)
	}
	return append(plans, o.report.LaterRecoveries...)
}

// awaited returns the nodes that are off and meant to come back.
func (o *operator) awaited() []string {
	var off []string
	for _, n := range o.cluster.Nodes {
		if !n.On() {
			off = append(off, n.Name)
		}
	}
	return without(off, intentAfter(o.stages).gone)
}

// presumedGone returns the machines of which the operator is to confirm that they will not come back.
func presumedGone(plans []runner.Plan) (nodes []string) {
	for _, p := range plans {
		for _, s := range p.Steps {
			nodes = append(nodes, s.Confirm.Gone...)
		}
	}
	return nodes
}

func (o *operator) follow(ctx context.Context, plans []runner.Plan) error {
	first, r := plans[0], newRound(plans)
	first.Later = plans[1:]
	o.session.Note("plans %v: %s; loses %q", r.Plans, first.Title, r.Loses)
	failure := o.session.Follow(ctx, &first, nil)
	if err := o.observe(ctx, stage{Name: "advice-" + first.Plan, Round: r}, failure); err != nil {
		return err
	}
	r.Repeated = slices.ContainsFunc(o.advised(), func(p runner.Plan) bool {
		return p.Plan == first.Plan && p.Finding == first.Finding && p.Title == first.Title
	})
	return nil
}

func newRound(plans []runner.Plan) *round {
	r := &round{}
	for _, p := range plans {
		r.Plans, r.Loses = append(r.Plans, p.Plan), strings.TrimSpace(r.Loses+" "+p.Loses)
		for _, s := range p.Steps {
			if s.Changes() && !slices.Contains(r.Changes, s.Node) {
				r.Changes = append(r.Changes, s.Node)
			}
			r.SaysWorks = r.SaysWorks || s.Expect == "works"
		}
	}
	return r
}
