package rules

import (
	"context"
	"errors"

	"coldplane/bundle"
	"coldplane/internal/advice/recovery"
	"coldplane/report"
)

// RollBack returns the plan that replaces the data of a cluster with a snapshot. file is the
// snapshot's path on one of the nodes in the set. The error says why there is no plan.
func RollBack(ctx context.Context, set *bundle.Set, o Options, file string) (*report.Recovery, error) {
	a, err := newAnalysis(ctx, set, o)
	if err != nil {
		return nil, err
	}
	if err := a.runRules(); err != nil {
		return nil, err
	}
	if len(a.parts) > 0 {
		return nil, errors.New("the input is from more than one cluster")
	}
	return recovery.RollBack(a.engine, a.platform, a.report, file, All())
}
