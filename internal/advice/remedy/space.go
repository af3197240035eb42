package remedy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/kubetypes"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/space"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// ofNoSpace has the one order that works and keeps the alarm's protection. The source comes as
// early as it can: stopping a client takes a write.
func ofNoSpace(p shell.Platform, d defect.NoSpace) steps {
	defragment := msg.Sentences(msg.Text("Compact etcd to the current revision. Then defragment one member at a time, the leader last."),
		msg.Text("Use etcdctl compact with the revision from etcdctl endpoint status -w json, and then etcdctl defrag."))
	// Disarming clears a CORRUPT alarm too, and with it the only sign that members differ.
	disarm := look.Etcdctl("List the alarms. If one is CORRUPT, stop here and rebuild that member. Otherwise disarm them (etcdctl alarm disarm).", look.Alarms)
	switch {
	case d.LowQuotaOn != "":
		return steps{saveSnapshot, look.Do(msg.Sprintf("Set --quota-backend-bytes on %s to the value of the other members. Wait until its etcd is healthy again.", d.LowQuotaOn)), disarm}
	case d.Fragmented:
		return steps{look.Do(defragment), look.Etcdctl("Check the size again before you change the quota. Most of the file is free pages.", look.EndpointStatus)}
	}
	source, disk := do(StopWriter(d.Filler)), msg.Text("Each needs free disk space for a copy of its database.")
	if d.MostCounted != "" {
		source = do(msg.Sprintf("Find the client that wrote %s, for example in the audit log. Stop it unless it is part of the control plane.", d.MostCounted))
	}
	if w := WorkloadOf(d); w != nil && w.Replicas > 0 {
		source = do(StopWorkload(w))
	}
	if d.Filling {
		return append(source, look.Etcdctl(msg.Text("Check that the database has stopped growing."), look.EndpointStatus))
	}
	if u := d.Usage; u != nil {
		disk = msg.Sprintf("Each needs %s of free disk space for that.", bundle.FormatBytes(u.Defragmented))
		if text := CorrectCompaction(u.Compaction); text != "" {
			source = append(source, look.Do(text))
		}
	}
	repair := slices.Concat(steps{saveSnapshot}, raiseQuota(p, d), steps{
		look.Do(msg.Sentences(defragment, disk, msg.Text(`The error "required revision has been compacted" is harmless.`))),
		look.Etcdctl(msg.Sprintf("Check that every member's database is below %d%% of its quota. If one is not, raise --quota-backend-bytes on every member, to at most 8 GiB.", space.Accepted), look.EndpointStatus)})
	if d.Usage != nil && !d.Early && space.Roomy(d.Usage.Size, d.Quota) && 2*d.Usage.Defragmented >= d.Usage.Size {
		repair = repair[len(repair)-1:] // only the other members are left to check
	}
	var cleanUp steps
	if objects := Deletable(d.Filler); objects != "" {
		cleanUp = steps{look.Anywhere(msg.Text("Optional: list the objects, and delete those that nobody needs. Their space is free after the next compaction."), "kubectl get "+objects)}
	}
	if d.Early {
		return slices.Concat(source, repair, cleanUp)
	}
	return slices.Concat(repair, steps{disarm}, source, cleanUp)
}

// raiseQuota is the step for current objects that leave no headroom, if they are known to.
func raiseQuota(p shell.Platform, d defect.NoSpace) steps {
	u := d.Usage
	if u == nil || u.Fits(cmp.Or(d.Quota, u.Size)) {
		return nil
	}
	why := msg.Sprintf("The current objects alone take %s.", bundle.FormatBytes(u.Defragmented))
	quota, ok := u.Quota(cmp.Or(d.Quota, etcddb.DefaultQuota))
	if !ok {
		quota, why = u.LeastQuota(), msg.Sentences(why, msg.Text("This quota is above etcd's recommended maximum, so check the nodes' memory first, and lower it when there is less data."))
	}
	how := msg.Sprintf("Set --quota-backend-bytes=%d and restart etcd, one member at a time.", quota)
	if p.Rancher() {
		how = msg.Sprintf("Set quota-backend-bytes=%d under etcd-arg in %s and restart the service, one server at a time.", quota, p.Config)
	}
	return do(msg.Sentences(msg.Sprintf("Raise the quota to %s on every member that has less, if its disk has room for that.", bundle.FormatBytes(quota)), why, how))
}

// substantial is the percentage of the data from which a filler counts as the source.
const substantial = 25

// StopWriter says which client to stop, which is never a part of Kubernetes. f may be nil.
func StopWriter(f *report.Filler) msg.Text {
	switch {
	case f == nil || f.Percent < substantial:
		return msg.Text("Find out what makes etcd grow. The input shows no single source, so collect and analyze again when the database has grown.")
	case f.Writer == "":
		return msg.Sprintf("Find the client that wrote %s, for example in the audit log. Stop it unless it is part of the control plane.", space.What(f))
	case f.Owner != "":
		return msg.Sprintf("Correct %s, for which %s wrote %s. Keep that component running.", f.Owner, f.Writer, space.What(f))
	case f.ControlPlane:
		return msg.Sprintf("Find the workload or setting for which %s wrote %s, and correct it. Keep that component running.", f.Writer, space.What(f))
	}
	return msg.Sprintf("Stop or correct the client %s, or etcd will fill up again. It wrote %s.", f.Writer, space.What(f))
}

// NamesWriter reports that one known client wrote much of the data. f may be nil.
func NamesWriter(f *report.Filler) bool {
	return f != nil && f.Percent >= substantial && f.Writer != ""
}

// WorkloadOf returns the workload of that client, or nil.
func WorkloadOf(d defect.NoSpace) *space.Workload {
	if d.Usage != nil && NamesWriter(d.Filler) {
		if w := d.Usage.Workload; w != nil && shell.Object(w.Namespace) == w.Namespace && shell.Object(w.Name) == w.Name {
			return w
		}
	}
	return nil
}

// A Switch has kubectl's arguments that stop a workload, start it again, and print Stopped while it is stopped.
type Switch struct{ Stop, Start, Get, Stopped string }

// SwitchOf returns that of a workload.
func SwitchOf(w *space.Workload) Switch {
	with := func(verb, options string) string {
		return fmt.Sprintf("-n %s %s %s %s %s", w.Namespace, verb, strings.ToLower(w.Kind), w.Name, options)
	}
	switch w.Kind {
	case "CronJob":
		return Switch{with("patch", `-p '{"spec":{"suspend":true}}'`), with("patch", `-p '{"spec":{"suspend":false}}'`), with("get", "-o jsonpath={.spec.suspend}"), "true"}
	case "DaemonSet":
		const patch = `-p '{"spec":{"template":{"spec":{"nodeSelector":{"` + space.StopLabel + `":%s}}}}}'`
		return Switch{with("patch", fmt.Sprintf(patch, `"true"`)), with("patch", fmt.Sprintf(patch, "null")),
			with("get", "-o jsonpath={.spec.template.spec.nodeSelector."+space.StopLabel+"}"), "true"}
	}
	return Switch{with("scale", "--replicas=0"), with("scale", fmt.Sprint("--replicas=", w.Replicas)), with("get", "-o jsonpath={.spec.replicas}"), "0"}
}

// StopWorkload says how to stop the workload that fills etcd, and how to undo that.
func StopWorkload(w *space.Workload) msg.Text {
	s := SwitchOf(w)
	return msg.Sentences(msg.Sprintf("Stop the writer with %s. Pause any GitOps tool or operator that would start it again.", "kubectl "+s.Stop), msg.Sprintf("To undo this, run: %s", "kubectl "+s.Start))
}

// CorrectCompaction says how to have etcd compacted again, "" if nothing is known to be wrong with that.
func CorrectCompaction(c space.Compaction) msg.Text {
	switch {
	case len(c.Flags) > 0:
		return msg.Sprintf("Set --etcd-compaction-interval to 5m on every API server. It is %s in %s, so old revisions pile up.", c.Flags[0].Value, c.Flags[0].Ref.Origin)
	case c.Overdue:
		return msg.Text("Check that --etcd-compaction-interval is 5m or unset on every API server. etcd has kept old revisions for much longer.")
	}
	return ""
}

// precious matches the resources whose deletion destroys credentials, stored data, machines or other objects.
var precious = lazyregexp.New(`^(?:namespaces|nodes|customresourcedefinitions)$|secret|claim|volume`)

// Deletable returns kubectl's arguments for a filler's objects. It returns "" if deleting some would
// not help or must not be suggested. f may be nil.
func Deletable(f *report.Filler) string {
	if f == nil || f.Object != "" || f.Percent < substantial || 4*f.Live < f.History {
		return ""
	}
	resource := etcdstore.Resource(f.Type)
	if precious.MatchString(resource) {
		return ""
	}
	if group, _, _ := strings.Cut(f.Type, "/"); strings.Contains(group, ".") {
		resource += "." + group
	} else if !builtin(resource) {
		return ""
	}
	switch {
	case shell.Object(resource) != resource, f.Namespace != "" && shell.Object(f.Namespace) != f.Namespace:
		return ""
	case f.Namespace != "":
		return resource + " -n " + f.Namespace
	case f.Namespaces > 0:
		return resource + " -A"
	}
	return resource
}

func builtin(resource string) bool {
	for _, g := range kubetypes.Builtin {
		if slices.ContainsFunc(g.Types, func(t kubetypes.Type) bool { return t.Resource == resource }) {
			return true
		}
	}
	return false
}
