package configcheck

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"
	schedulerv1 "k8s.io/kube-scheduler/config/v1"
	"k8s.io/utils/ptr"
)

// removedPlugins have the first minor version without each. Other names may be those of a scheduler's own build.
var removedPlugins = map[string]int{"NodeResourcesLeastAllocated": 23, "NodeResourcesMostAllocated": 23, "RequestedToCapacityRatio": 23, "NodePreferAvoidPods": 23,
	"NodeLabel": 23, "ServiceAffinity": 23, "SelectorSpread": 28, "EBSLimits": 32, "GCEPDLimits": 32, "AzureDiskLimits": 32, "CinderLimits": 32}

// demands collects the problems of a kind whose validator is not published. testdata/examples.txt compares them with the real program.
type demands []Problem

func (d *demands) that(met bool, at *field.Path, detail string) {
	if !met {
		*d = append(*d, problem(at.String(), string(field.ErrorTypeInvalid), detail))
	}
}

func (d *demands) upTo(n, most int32, at *field.Path) {
	d.that(0 <= n && n <= most, at, fmt.Sprintf("must be between 0 and %d", most))
}

func validateScheduler(c *schedulerv1.KubeSchedulerConfiguration) []Problem {
	var d demands
	d.upTo(ptr.Deref(c.PercentageOfNodesToScore, 0), 100, field.NewPath("percentageOfNodesToScore"))
	d.that(ptr.Deref(c.Parallelism, 1) > 0, field.NewPath("parallelism"), "must be positive")
	backoff := ptr.Deref(c.PodInitialBackoffSeconds, 1)
	d.that(0 < backoff && backoff <= ptr.Deref(c.PodMaxBackoffSeconds, 10), field.NewPath("podInitialBackoffSeconds"), "must be between 1 and podMaxBackoffSeconds")
	if e := c.LeaderElection; ptr.Deref(e.LeaderElect, true) {
		d.that(cmp.Or(e.LeaseDuration.Duration, 15*time.Second) > cmp.Or(e.RenewDeadline.Duration, 10*time.Second), field.NewPath("leaderElection", "leaseDuration"), "must be longer than renewDeadline")
	}
	var names []string
	for i, p := range c.Profiles {
		at, name := field.NewPath("profiles").Index(i), ptr.Deref(p.SchedulerName, "")
		d.that(len(c.Profiles) == 1 || name != "" && !slices.Contains(names, name), at.Child("schedulerName"), "each profile needs a name of its own")
		if names = append(names, name); p.Plugins != nil {
			d.plugins(p.Plugins, at.Child("plugins"))
		}
		for j, config := range p.PluginConfig {
			d.pluginArgs(config, at.Child("pluginConfig").Index(j).Child("args"))
		}
	}
	return d
}

func (d *demands) plugins(p *schedulerv1.Plugins, at *field.Path) {
	disables := func(set schedulerv1.PluginSet, name string) bool {
		return slices.ContainsFunc(set.Disabled, func(p schedulerv1.Plugin) bool { return p.Name == name || p.Name == "*" })
	}
	lacks := func(set schedulerv1.PluginSet, usual string) bool {
		again := slices.ContainsFunc(p.MultiPoint.Enabled, func(p schedulerv1.Plugin) bool { return p.Name == usual })
		return len(set.Enabled) == 0 && (disables(set, usual) && len(p.MultiPoint.Enabled) == 0 || disables(p.MultiPoint, "*") && !again)
	}
	d.that(!lacks(p.Bind, "DefaultBinder") && !lacks(p.QueueSort, "PrioritySort"), at, "needs a bind plugin and a queueSort plugin")
	for _, plugin := range slices.Concat(p.MultiPoint.Enabled, p.Filter.Enabled, p.PreScore.Enabled, p.Score.Enabled) {
		if since := removedPlugins[plugin.Name]; since > 0 {
			removed := problem(at.String(), string(field.ErrorTypeNotSupported), plugin.Name+" was removed")
			removed.Since = since
			*d = append(*d, removed)
		}
	}
}

func (d *demands) pluginArgs(config schedulerv1.PluginConfig, at *field.Path) {
	switch args := config.Args.Object.(type) {
	case *schedulerv1.InterPodAffinityArgs:
		d.upTo(ptr.Deref(args.HardPodAffinityWeight, 1), 100, at.Child("hardPodAffinityWeight"))
	case *schedulerv1.PodTopologySpreadArgs:
		d.that(len(args.DefaultConstraints) == 0 || args.DefaultingType == schedulerv1.ListDefaulting, at.Child("defaultingType"), "must be List with defaultConstraints")
		for i, c := range args.DefaultConstraints {
			d.that(c.MaxSkew > 0 && c.TopologyKey != "" && c.WhenUnsatisfiable != "" && c.LabelSelector == nil, at.Child("defaultConstraints").Index(i), "needs maxSkew, topologyKey and whenUnsatisfiable, and takes no labelSelector")
		}
	case *schedulerv1.NodeResourcesFitArgs:
		s, at := args.ScoringStrategy, at.Child("scoringStrategy")
		if s == nil {
			return
		}
		d.that(s.Type == schedulerv1.LeastAllocated || s.Type == schedulerv1.MostAllocated || s.Type == schedulerv1.RequestedToCapacityRatio && s.RequestedToCapacityRatio != nil,
			at.Child("type"), "must be LeastAllocated, MostAllocated, or RequestedToCapacityRatio with a shape")
		for i, r := range s.Resources {
			d.upTo(int32(r.Weight), 100, at.Child("resources").Index(i).Child("weight"))
		}
		for i, point := range ptr.Deref(s.RequestedToCapacityRatio, schedulerv1.RequestedToCapacityRatioParam{}).Shape {
			d.upTo(point.Score, 10, at.Child("requestedToCapacityRatio", "shape").Index(i).Child("score"))
		}
	}
}
