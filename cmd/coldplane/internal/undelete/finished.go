package undelete

import "slices"

// jobEndings are the conditions of a Job whose outcome is decided.
var jobEndings = []string{"Complete", "Failed", "SuccessCriteriaMet", "FailureTarget"}

// hasFinished reports a Job or Pod that had run to its end.
func (f *finder) hasFinished(o *object) bool {
	if o.typ.Key != jobKey && o.typ.Key != podKey {
		return false
	}
	all, err := f.content(o)
	if err != nil || o.meta.DeletionTimestamp != nil && !runsOnce(o, all) { // the deletion stopped it
		return false
	}
	status := all.object("status")
	return status["phase"] == "Succeeded" || status["phase"] == "Failed" || slices.ContainsFunc(status.objects("conditions"), func(c fields) bool {
		return slices.Contains(jobEndings, c.text("type")) && c["status"] == "True"
	})
}

func runsOnce(o *object, all fields) bool {
	policy := all.object("spec").text("restartPolicy")
	return o.typ.Key == jobKey || policy == "Never" || policy == "OnFailure"
}

// hold keeps an exported Job or Pod from starting if it had finished, or may have in a version that is lost.
func (f *finder) hold(o *object, all fields) (advice []string) {
	why := "It had finished"
	if !f.hasFinished(o) {
		if !runsOnce(o, all) || !f.FromBackup && !isOutdated(o) && !isUndated(o) && !f.mayBeDeleted[o.key] {
			return nil
		}
		why = "It may have finished"
	}
	if all.object("spec") == nil {
		all["spec"] = map[string]any{}
	}
	spec := all.object("spec")
	if o.typ.Key == jobKey {
		spec["suspend"] = true
		return []string{why + ", so it is suspended. To run it again, set spec.suspend to false."}
	}
	spec.remove("nodeName") // not allowed with a gate
	spec["schedulingGates"] = []any{map[string]any{"name": "undeleted"}}
	return []string{why + ", so it has a scheduling gate and no nodeName. To run it again, remove spec.schedulingGates."}
}
