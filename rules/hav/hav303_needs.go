package hav

import (
	"cmp"

	"coldplane/analyze"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/function"
	"coldplane/internal/model/need"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// failingInLogs reports the functions that nothing has measured, and that a component's lasting
// errors show to fail. It returns whether there is one.
func failingInLogs(p *analyze.Pass, set function.Set) bool {
	needs, _ := need.OfCluster.In(p)
	reported := map[string]bool{}
	for _, n := range needs {
		name := functionOf(n)
		if name == "" || n.Cause != nil || !n.Persists() || reported[name] || set.Of(name).State != report.FunctionUnknown || set.Of(name).Waiting {
			continue
		}
		reported[name] = true
		f := analyze.Finding{Node: n.Node, Subject: name, Component: set.Of(name).Component(), Reason: cmp.Or(n.Failure.Reason, reason.DependencyUnavailable),
			Severity: report.High, Confidence: report.Probable, ObservedAt: n.Failure.First, Text: n.Symptom(), Evidence: []analyze.Evidence{n.Failure.Evidence}, Defect: defect.FunctionFails{Name: name}}
		if n.Kind == report.NeedConnection {
			f.Args.Address, f.Component = n.Target, n.Provider.Component
			f.Defect = defect.FunctionFails{Name: name, Behind: n.Target}
		}
		p.Report(f)
	}
	return len(reported) > 0
}

// functionOf names the function that fails while a need is unmet, or returns "".
func functionOf(n *need.Need) string {
	if n.Kind == report.NeedRequest && n.Target != need.MirrorPods {
		return map[report.ComponentName]string{component.ControllerManager: report.FunctionControllers, component.Scheduler: report.FunctionScheduler,
			component.Kubelet: report.FunctionKubelets}[n.Component]
	}
	if n.Kind != report.NeedConnection || n.Redundant {
		return ""
	}
	return map[report.ComponentName]string{component.APIServer: report.FunctionAPI, component.Endpoint: report.FunctionAPI,
		component.Etcd: report.FunctionWrites, component.Runtime: report.FunctionKubelets}[n.Provider.Component]
}
