package need

import (
	"cmp"
	"slices"
	"time"

	"coldplane/bundle/hostfacts"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/diagnosis/observe/streak"
	"coldplane/internal/model/component"
	"coldplane/internal/model/syserr"
)

// A Failure is an error that has not ended: one in a log, or that of a measurement.
type Failure = observe.Failure

func tellsMore(f, than Failure) bool {
	return cmp.Or(syserr.CompareSteps(than.Step, f.Step), f.Last.Compare(than.Last)) > 0
}

// failures are those of the client's logs, of its starts and of the collector's probes.
func (c client) failures() []Failure {
	all := slices.Concat(c.loggedFailures(), c.failedStarts(), c.failedProbes(), c.closedKubelets())
	for i := range all {
		all[i].Node, all[i].Component = c.Name, c.name
	}
	return all
}

// loggedFailures leaves out what the kubelet says of a pod's start, which is that pod's failure.
func (c client) loggedFailures() []Failure {
	if c.status == nil || c.judge == nil {
		return nil
	}
	return slices.DeleteFunc(observe.Logged(c.status, c.judge), func(f Failure) bool {
		return c.name == component.Kubelet && podError.MatchString(syserr.Unquote(f.Text))
	})
}

// failedProbes are the collector's probes that failed at an address which the client is configured to dial.
func (c client) failedProbes() (out []Failure) {
	for i, t := range c.probes.Items {
		address := addressOf(t.URL)
		if f, failed := observe.OfProbe(t, c.probes.Refs[i]); failed && c.dials(t, address) {
			f.Server = address
			out = append(out, f)
		}
	}
	return append(out, c.kubeletProbes()...)
}

func (c client) dials(t hostfacts.Target, address string) bool {
	switch t.Name {
	case hostfacts.TargetKubelet:
		return c.name == component.APIServer
	case hostfacts.TargetOtherKubelet:
		return c.name == component.APIServer && !c.tunnels() && c.kubeletServedAt(address, t.Rungs[0].At)
	case hostfacts.TargetProbe:
		return c.name == component.Kubelet
	}
	return c.settingFor(address) != nil
}

// kubeletServedAt reports that another node reached its own kubelet at an address, and that the
// kubelet was already running at a time. The collector only guesses that address from etcd's.
func (c client) kubeletServedAt(address string, at time.Time) bool {
	return slices.ContainsFunc(c.all.nodes, func(o *node) bool {
		own, started := o.probed(address), o.health.Of(component.Kubelet).Started()
		wasRunning := !started.IsZero() && o.health.Booted.Before(at) && started.Add(over.StartUp).Before(at)
		return own != nil && own.Name == hostfacts.TargetKubelet && own.Rungs[0].OK && wasRunning
	})
}

// kubeletProbes are the probes of the node's static pods that could not connect, by the stored events.
func (c client) kubeletProbes() (out []Failure) {
	unprobed := func(o client) bool { return c.probed(o.probeAddress()) == nil }
	if c.name != component.Kubelet || !c.health.Serving || len(c.sockets.Items) == 0 || !slices.ContainsFunc(c.staticPods(), unprobed) {
		return nil
	}
	set := c.all.objects()
	if set == nil {
		return nil
	}
	for _, e := range set.EventsIn("kube-system").Items {
		if e.Value.Probe == "" || e.Value.Host != c.Name || e.Value.Count < 3 || c.health.End.Sub(e.Value.Last) > observe.LastMoments {
			continue
		}
		f := observe.OfKubeletProbe(e.Value.Probe, streak.Streak{First: e.Value.First, Last: e.Value.Last, Count: int(e.Value.Count)}, e.Ref)
		if f.Step == syserr.Listen || f.Step == syserr.Route {
			out = append(out, f)
		}
	}
	return out
}
