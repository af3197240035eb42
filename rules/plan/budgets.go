package plan

import (
	"fmt"
	"strings"

	"coldplane/analyze/objects"
)

// named bounds how many budgets the plan lists.
const named = 8

// budgets names the PodDisruptionBudgets that let no pod go by the last stored
// state: a drain waits for them for ever.
func (p *planner) budgets() string {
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
	list := strings.Join(names[:min(len(names), named)], ", ")
	if more := len(names) - named; more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return fmt.Sprintf("Give these PodDisruptionBudgets room (more replicas, or a lower minimum): they let no pod go, so draining its node does not end: %s.", list)
}
