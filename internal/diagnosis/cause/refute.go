package cause

import (
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// refuted reports that a cannot have caused b, whatever a rule says.
func (c *search) refuted(a, b *Hypothesis) bool {
	over := a.EndedAt != nil && b.EndedAt == nil
	// That an endpoint fails for its clients does not explain a fault inside its load balancer or VIP.
	inside := b.about(component.Endpoint) && b.Kind == report.Fault && !b.fromOutside()
	fromItsClients := a.fromOutside() && inside
	harmlessStep := a.is(reason.Procedure) && a.Kind == report.Risk && b.Kind != report.Risk
	awaitsThem := a.says(reason.PeerSilent) && a.Kind == report.Symptom && b.says(reason.MembersDown)
	if over || awaitsThem || apart(a, b) || fromItsClients || harmlessStep || ofAnotherKubelet(a, b) || ofAnotherDisk(a, b) {
		return true
	}
	if c.aboutSameNeed(a, b) || interprets(a, b) && b.distance == observed { // two views of one fault may be dated differently
		return false
	}
	// One hint does not explain what is known and far graver.
	hint := a.Confidence == report.Possible && b.Confidence != report.Possible && b.Impact > a.Impact+1
	return hint || beganLater(a, b) || startedSince(a, b)
}

// startedSince reports an API server that has started since it waited for etcd, which it cannot with a lasting fault of that.
func startedSince(a, b *Hypothesis) bool {
	lasting := isOutage(a) && a.about(component.Etcd) && a.is(reason.Data, reason.Membership, reason.Config)
	return lasting && b.Origin == Observer && b.about(component.APIServer) && b.waits() && b.EndedAt != nil
}

// ofAnotherKubelet reports a fault of one kubelet's own credentials, and a failure on another node.
func ofAnotherKubelet(a, b *Hypothesis) bool {
	own := a.says(reason.KubeletCredentialBroken) || a.is(reason.Credential) && (path.Base(a.Args.Path) == "kubelet.conf" || strings.HasPrefix(path.Base(a.Args.Path), "kubelet-client"))
	return own && !sameNode(a, b) && (b.about(component.Kubelet) || b.says(reason.KubeletCredentialBroken))
}

// ofAnotherDisk reports errors of a device that does not hold etcd's data, which rank below high, and damage to that data.
func ofAnotherDisk(a, b *Hypothesis) bool {
	return a.says(reason.DiskError) && a.EndedAt == nil && a.Impact < Breaking &&
		b.about(component.Etcd, component.EtcdCluster) && b.says(reason.DataCorrupt, reason.DataWriteFailed, reason.SlowDisk, reason.Panic)
}

func apart(a, b *Hypothesis) bool { return differ(a.Cluster, b.Cluster) }

// clockSlack is how much later than its effect a cause may seem to begin. The clocks of nodes differ, and
// the kubelet waits up to five minutes before the restart that shows a process to fail.
const clockSlack = 5 * time.Minute

func beganLater(a, b *Hypothesis) bool {
	switch {
	case a.ObservedAt == nil, a.BeganEarlier, b.distance == noticed:
		return false
	case b.EndedAt != nil && a.EndedAt == nil && a.ObservedAt.After(*b.EndedAt):
		return true
	}
	return b.ObservedAt != nil && a.ObservedAt.Sub(*b.ObservedAt) > clockSlack
}

// failsOtherwise reports that b is a failure of another kind than a produces, or of something else.
func failsOtherwise(a, b *Hypothesis) bool {
	switch {
	case differ(a.Args.Member, b.Args.Member):
		return true
	case pinpoints(b) && interprets(a, b): // b knows more of that line
		return true
	case b.Args.StoppedUnit != "": // no fault stops a unit without an error
		return a.Args.StoppedUnit == ""
	case b.says(reason.ConnectionRefused, reason.HostUnreachable): // what refuses requests, or is slow, accepts connections
		return answers(a) && a.Kind == report.Fault && !a.Reported && !a.readAtStart()
	case b.says(reason.ImagePullFailed) && b.Kind == report.Fault: // a kubelet that is down tries no pull
		return a.about(component.Kubelet) && a.says(reason.KubeletDown, reason.FileUnreadable)
	case b.says(reason.EndpointRefuses): // kube-apiserver refuses a credential before it asks etcd
		return a.about(component.Etcd, component.EtcdCluster, component.Host)
	case b.says(reason.FatalError, reason.Panic): // the kubelet stops it from outside, which leaves no error
		return a.says(reason.ProbeMisconfigured) && !a.OfNeed && a.Component == b.Component
	case b.says(reason.CertificateExpired):
		return a.says(reason.CertificateNameMismatch, reason.CertificateWrongUsage, reason.CertificateUntrusted, reason.KeyMismatch, reason.ServiceAccountKeyDiffers)
	}
	return false
}

// answers reports a fault with which a server keeps running, and refuses or delays requests.
func answers(f *Hypothesis) bool {
	return f.is(reason.Credential, reason.Authorization, reason.Admission, reason.Encryption, reason.Quota, reason.DiskIO, reason.Speed) && !f.says(reason.DiskError)
}

// servesOthers reports a fault of the etcd cluster that leaves it its quorum. Only a change of members fails on that.
func servesOthers(a, b *Hypothesis) bool {
	return a.about(component.EtcdCluster) && a.Impact != Total && !answers(a) && !a.says(reason.NoLeader, reason.DependencyUnavailable, reason.LeaderChurn, reason.SlowRequests) && !b.wraps()
}

// hasStandIn reports that b fails for the whole cluster, while a stopped provider runs on another node.
func (c *search) hasStandIn(stopped Party, b *Hypothesis) bool {
	if b.Node != "" || !b.says(reason.NoLeader, reason.StatusStale) || b.about(component.EtcdCluster) || slices.Contains(c.Up, stopped) {
		return false
	}
	return slices.ContainsFunc(c.Up, func(p Party) bool { return p.Component == stopped.Component && differ(p.Node, stopped.Node) })
}
