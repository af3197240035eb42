package remedy

import (
	"cmp"
	"fmt"
	"slices"

	"coldplane/analyze/logs"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

func ofSymptoms(p shell.Platform, d any) steps {
	switch d := d.(type) {
	case defect.Exit:
		return ofExit(p, d)
	case defect.Over:
		return steps{look.Anywhere("No action is needed now. If it happens again, see what the rule advises.", "coldplane explain "+d.Rule)}
	case defect.NotSeenToEnd:
		return steps{look.Host("Collect all nodes again, with all sources, and analyze the bundles together.", "sudo coldplane collect")}
	case defect.StoppedService:
		return steps{look.Logs("Find out who stopped the service. Then start it.", d.Of)}
	case defect.BalancerDown:
		return steps{look.Host(msg.Sprintf("Correct what keeps %s from starting, and start it with systemctl enable --now %s.", d.Unit, d.Unit), "journalctl -u "+d.Unit+" -n 50 --no-pager")}
	case defect.PodNotReady:
		return steps{look.Logs("Read the container's log on the node that runs the pod.", d.Of)}
	case defect.Unscheduled:
		return steps{
			look.Anywhere("Check that kube-scheduler has renewed its lease in the last seconds. If it has not, read the end of its log.", "kubectl -n kube-system get lease kube-scheduler -o yaml"),
			look.Anywhere("Check that the pods do not ask for another scheduler, which kubectl describe does not show.",
				"kubectl get pods -A --field-selector status.phase=Pending -o custom-columns=NAME:.metadata.name,SCHEDULER:.spec.schedulerName")}
	case defect.FunctionFails:
		var out steps
		if d.Behind != "" {
			out = do(msg.Sprintf("Run coldplane collect on the machine behind %s, and analyze that bundle together with this input.", d.Behind))
		} else if d.FromWorker {
			return steps{{Text: "Check that the control plane nodes are on. Run coldplane collect on them, and analyze their bundles together with this input."},
				{Text: "Check the name, load balancer or VIP that clients use, and any firewall on the way."}}
		} else if d.Name == report.FunctionAPI && d.Partial {
			out = do(msg.Text("Check the name, load balancer or VIP that clients use, and any firewall on the way."))
		}
		return append(out, firstLook[d.Name]...)
	case defect.NoEndpoints:
		return steps{look.Anywhere("Save the webhook configuration. Then set failurePolicy: Ignore or delete it, so that requests succeed while the backend is down.", "kubectl get "+d.Kind+" "+shell.Object(d.Configuration)+" -o yaml"),
			{Text: "Start the backend's pods, and wait until its Service has a ready endpoint."},
			{Text: "Restore the configuration with a namespaceSelector that excludes kube-system and the backend's namespace."}}
	case defect.StuckNamespace:
		return steps{look.Anywhere("List what is left in the namespace. Fix any API that cannot be listed.",
			fmt.Sprintf("kubectl api-resources --verbs=list --namespaced -o name | xargs -n1 kubectl get -n %s --ignore-not-found --show-kind", shell.Object(d.Name))),
			{Text: "Restore the aggregated API or the controller that the condition names. Remove finalizers only as a last resort, one object at a time."}}
	case defect.UnmarkedNode:
		if d.Taint {
			return do(msg.Sprintf("Add the taint node-role.kubernetes.io/control-plane:NoSchedule to Node %s. Pods that already run there stay until they are deleted.", d.Name))
		}
		return do(msg.Sprintf("Add the label node-role.kubernetes.io/control-plane to Node %s. Many tools find control-plane nodes by it.", d.Name))
	}
	return nil
}

// firstLook is where to begin for each function.
var firstLook = map[string]steps{
	report.FunctionAPI:         {look.Status("Check that kube-apiserver runs.", component.APIServer)},
	report.FunctionWrites:      {look.Etcdctl("List etcd's alarms.", look.Alarms)},
	report.FunctionQuorum:      {look.Etcdctl("Check that every etcd member is healthy and that there is a leader.", look.EndpointStatus)},
	report.FunctionControllers: {look.Logs("Read in kube-controller-manager's log why it does not get its lease.", component.ControllerManager)},
	report.FunctionScheduler:   {look.Logs("Read in kube-scheduler's log why it does not get its lease.", component.Scheduler)},
	report.FunctionKubelets:    {look.Logs("Read the end of the kubelet's log.", component.Kubelet)},
}

func ofExit(p shell.Platform, d defect.Exit) steps {
	read := look.Logs("Read the end of the log to see why it exits.", d.Of)
	switch {
	case d.Of == component.Server && d.Reason == reason.CADiffers: // k3s-io/k3s issue 11014
		return do(msg.Text("Do not remove the files that the error names before the server's configuration has the cluster's token. Without it, the server starts once and fails at every later start."))
	case d.Of == component.Server:
		return steps{look.Host("Fix what the error names. systemd restarts the service by itself.", "journalctl -u 'k3s*' -u 'rke2*' -u 'k0s*' -n 200 --no-pager")}
	case d.Of == component.Endpoint:
		return steps{look.Logs("Fix what the error names. Until kube-vip runs, connect to the API server at a node's own address.", "kube-vip")}
	case d.Of == health.Unidentified:
		return do(msg.Text("Fix what the error names. Name the file after the program that wrote it, as in etcd.log, to get more checks."))
	case d.Of == component.Etcd && d.OnHost:
		read = look.Host(msg.Plain(read.Text), "journalctl -u etcd -n 100 --no-pager")
	}
	if d.Silent {
		return append(steps{read}, forReason(p, d)...)
	}
	return slices.Concat(forReason(p, d), steps{read})
}

// forReason is nil if there is nothing to do but to read on.
func forReason(p shell.Platform, d defect.Exit) steps {
	switch d.Reason {
	case reason.NotRunning, reason.Killed, reason.Stopped, reason.Panic:
		return nil
	case reason.OutOfMemory:
		return do(msg.Text("Find out what makes the process grow, such as large list requests or many objects, before you give it more memory."))
	case reason.ProbeFailed:
		return do(msg.Text("Compare the probe's path and port with what the process listens on. If they match, check for a slow disk."))
	}
	switch class := logs.ClassOf(d.Reason); {
	case class == logs.ClassBlocked, d.Obstacle.Reason == reason.DataBlocked:
		return ofObstacle(d.Obstacle)
	case d.Reason == reason.FileUnreadable && d.Forbidden:
		return do(msg.Text("Restore the file's owner, mode and SELinux label. Compare them with those on another node."))
	case class == logs.ClassData:
		return ofData(p, defect.DataLost{})
	case class == logs.ClassBehind:
		return ofMembers(p, defect.UnusableMember{})
	case class == logs.ClassLease:
		return plain[defect.LeaseLost]
	case class != logs.ClassStore && class != logs.ClassTLS:
		return do(cmp.Or(forClass[class], msg.Text("Fix what the error names, in the component's flags or in a file that they refer to.")))
	case d.Of == component.ControllerManager || d.Of == component.Scheduler:
		return do(msg.Text("Check that kube-apiserver is running. Then check the server address and the credentials in the component's kubeconfig."))
	}
	return do(msg.Text("Check that etcd is running. Then check --etcd-servers and the client certificate."))
}

var forClass = map[logs.Class]msg.Text{
	logs.ClassFlag:    msg.Text("Correct the flag that the error names."),
	logs.ClassConfig:  msg.Text("Correct the configuration file that the error names. Check that this release supports its apiVersion."),
	logs.ClassNoFlag:  msg.Text("Add the missing flag, with the value that another control plane node has."),
	logs.ClassFile:    msg.Text("Restore the missing file, or mount its directory."),
	logs.ClassMachine: msg.Text("Use an image that is built for this node's architecture, or set the variable that the error names."),
	logs.ClassPort:    msg.Text("Find the process that holds the port with ss -ltnp."),
	logs.ClassAddress: msg.Text("Restore the node's IP address, or correct the URLs that the component listens on."),
	logs.ClassDisk:    msg.Text("Free space on the file system of the data directory."),
	logs.ClassMembers: msg.Text("Compare --name, --initial-cluster and the peer URLs of this member with the member list."),
	logs.ClassVersion: msg.Text("Run the etcd version that wrote the data. Do not delete data in order to downgrade."),
}
