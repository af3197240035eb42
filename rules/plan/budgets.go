package plan

import (
	"coldplane/analyze/objects"
	"coldplane/internal/text/msg"
)

// named bounds how many budgets the plan lists.
const named = 8

// budgets names the PodDisruptionBudgets that let no pod go by the last stored
// state: a drain waits for them for ever.
func (p *planner) budgets() msg.Text {
	set, err := objects.Any.Get(p.e.Ctx(nil))
	if err != nil {
		return ""
	}
	var names []string
	for _, o := range set.DisruptionBudgets().Items {
		if s := o.Value.Status; s.ExpectedPods > 0 && s.DisruptionsAllowed == 0 {
			names = append(names, o.Value.Namespace+"/"+o.Value.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return msg.Sprintf("Add replicas or relax these PodDisruptionBudgets: %s. They allow no disruptions, so kubectl drain will hang.", msg.List(names, named))
}
