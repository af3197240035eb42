package diagnosis

import (
	"slices"
	"time"

	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

type components = []report.ComponentName

// A domain is what some settings of a component decide: failures of other components, or of some classes.
type domain struct {
	of         report.ComponentName
	settings   *lazyregexp.Regexp
	components components
	classes    []reason.Class
	reasons    []report.Reason
}

var (
	anySetting = lazyregexp.New(``)
	verbosity  = lazyregexp.New(`^(?:--(?:v|vmodule|log-level|debug)|logging\.verbosity)$`) // raised to look into a failure
	addOnsFail = components{component.DNS, component.Services}

	domains = []domain{
		{of: component.Etcd, settings: anySetting, components: components{component.EtcdCluster}},
		{of: component.Etcd, settings: lazyregexp.New(`client|^--(?:cert|key|trusted-ca)-file|tls|cipher|^--max-(?:request|txn|concurrent)`), components: components{component.APIServer}},
		{of: component.APIServer, settings: lazyregexp.New(`service-account|api-audiences`), reasons: []report.Reason{reason.TokensRefused, reason.ServiceAccountKeyDiffers, reason.Unauthorized}},
		{of: component.APIServer, settings: lazyregexp.New(`client-ca|anonymous|authenticat|^--tls-`), classes: []reason.Class{reason.Credential}, components: components{component.Endpoint, component.Client}},
		{of: component.APIServer, settings: lazyregexp.New(`authorization`), classes: []reason.Class{reason.Authorization}},
		{of: component.APIServer, settings: lazyregexp.New(`admission|runtime-config|allow-privileged`), components: append(components{component.Pods}, addOnsFail...)},
		{of: component.APIServer, settings: lazyregexp.New(`runtime-config|etcd-prefix`), components: components{component.ControllerManager, component.Scheduler, component.Node, component.Kubelet}},
		{of: component.APIServer, settings: lazyregexp.New(`^--(?:bind-address|secure-port|advertise-address)`), components: append(components{component.Endpoint}, addOnsFail...)},
		{of: component.APIServer, settings: lazyregexp.New(`service-cluster-ip-range|endpoint-reconciler`), components: addOnsFail},
		{of: component.ControllerManager, settings: lazyregexp.New(`controllers|feature-gates|credentials|kube-api-|concurrent`), components: append(components{component.Pods, component.Credentials}, addOnsFail...)},
		{of: component.ControllerManager, settings: lazyregexp.New(`signing`), components: components{component.Credentials}},
		{of: component.ControllerManager, settings: lazyregexp.New(`cidr|node-monitor`), components: components{component.Nodes}},
		{of: component.ControllerManager, settings: lazyregexp.New(`root-ca-file`), components: addOnsFail},
		{of: component.Scheduler, settings: anySetting, reasons: []report.Reason{reason.PodsNotScheduled}},
		{of: component.APIServer, settings: lazyregexp.New(`^--kubelet-`), classes: []reason.Class{reason.Credential, reason.Authorization}},
		{of: component.Kubelet, settings: lazyregexp.New(`^(?:authentication|tls)`), classes: []reason.Class{reason.Credential}},
		{of: component.Kubelet, settings: anySetting, components: components{component.Node}, reasons: []report.Reason{reason.PodsNotStarted}},
	}
)

// openClasses leave the cause open. A failure of another class, such as a full disk, has one that the restart only revealed.
var openClasses = []reason.Class{reason.Unclassified, reason.Unavailable, reason.Container, reason.Config, reason.Outcome}

// governing returns the last edit that is left by elimination. The failure names no other thing, the edit is the only
// difference from a configuration that worked, and what fails is the edited component or something that the setting decides.
func governing(f *report.Finding, edits []edit, onset time.Time, dated bool) (out []edit) {
	const soon = 5 * time.Minute // the kubelet's longest restart delay
	namesSomething := f.Args.Flag+f.Args.Path+f.Args.Object != "" || f.Args.Change != (report.Change{})
	foundInFiles := f.Kind == report.Fault && !f.Reported && f.Reason != reason.NoBackend && reason.ClassOf(f.Reason) != reason.Unavailable && reason.ClassOf(f.Reason) != reason.Container
	if !dated || namesSomething || foundInFiles || f.Reason == reason.CertificateExpired || f.Reason == reason.SlowRequests { // time and load change without an edit
		return nil
	}
	for _, x := range edits {
		if onset.Sub(x.event.Time) > soon || !x.governs(f) {
			continue
		}
		x.grounds = report.GroundsElimination
		// An edit after which it went on working for a while is cleared by the next.
		out = append(slices.DeleteFunc(out, func(o edit) bool {
			return x.event.Time.Sub(o.event.Time) > change.OnsetError || o.event.Ref == x.event.Ref
		}), x)
	}
	return out
}

// confirming returns the edit of the flag that a failure only guesses at, if nothing else has changed since its last good run.
func confirming(f *report.Finding, edits []edit) (out []edit) {
	for _, x := range edits {
		if f.Confidence == report.Possible && x.isFlag() && x.alone && x.field.Baseline == "run" && x.event.Node == f.Node && x.isBlamedBy(f) {
			x.grounds = report.GroundsElimination
			out = append(out, x)
		}
	}
	return out
}

func (x edit) governs(f *report.Finding) bool {
	class, of := reason.ClassOf(f.Reason), x.of()
	open := slices.Contains(openClasses, class) || f.Reason == reason.NoBackend // a client cannot tell which end has moved
	switch {
	case of == "":
		return false
	case x.event.Change.Type == change.Object:
		return f.Component == of && open && x.event.Change.Action != "created" && (x.field == nil || x.alone)
	case x.field != nil && verbosity.MatchString(x.field.Name):
		return false
	case !x.alone, x.field.Baseline == "backup": // nothing shows that a backup worked
		return false
	case f.Component == of:
		return (open || class == reason.Credential) && (f.Node == "" || f.Node == x.event.Node)
	case of == component.Kubelet && f.Node != x.event.Node:
		return false
	}
	return slices.ContainsFunc(domains, func(d domain) bool {
		decides := open && slices.Contains(d.components, f.Component) || slices.Contains(d.classes, class) || slices.Contains(d.reasons, f.Reason)
		return d.of == of && decides && d.settings.MatchString(x.field.Name)
	})
}
