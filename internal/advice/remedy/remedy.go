// Package remedy says in words what to do about a defect, on each distribution. Its commands only
// read. Where a person must decide, a step shows the object and has the check that tells when it is fixed.
package remedy

import (
	"cmp"
	"net"
	"path"
	"slices"
	"strings"

	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

type steps = []report.Step

// For returns the steps for one of the types of package defect, and nil for anything else.
func For(p shell.Platform, d any) []report.Step {
	for _, of := range []func(shell.Platform, any) steps{ofFile, ofProcess, ofStart, ofConnection, ofRequest,
		ofSettings, ofManifests, ofCredentials, ofData, ofMembers, ofSpeed, ofSymptoms, ofOutcomes, ofProcedures, ofVersion, ofMachine, ofPlain} {
		if out := of(p, d); out != nil {
			return out
		}
	}
	return nil
}

func do(text msg.Text) steps { return steps{look.Do(text)} }

// until gives a step the command that tells when its object is repaired.
func until(s report.Step, check, prints string) report.Step {
	s.Check, s.Expect = check, prints
	return s
}

func ofFile(p shell.Platform, d any) steps {
	list := func(file string) string { return "ls -ldZ " + shell.Quote(file) + " " + shell.Quote(path.Dir(file)) }
	switch d := d.(type) {
	case defect.FileLost:
		text := msg.Sprintf("Restore %s from a backup, or create it again. If the file is at another path, correct the setting.", d.Path)
		if reissued(p, d.Path) {
			text = msg.Sprintf("Move %s aside if it exists, and run systemctl restart %s. The server issues a missing certificate again.", d.Path, p.Unit(component.Server))
		} else if defect.Shared(d.Path) {
			text = msg.Sprintf("Copy %s from another control plane node or a backup. Do not generate a new one, because everything that it signed would become invalid.", d.Path)
		} else if strings.HasPrefix(d.Path, "/run/systemd/resolve/") {
			return steps{look.Host(msg.Text("Start systemd-resolved, which writes this file. If it is off on purpose, set the kubelet's resolvConf to /etc/resolv.conf and restart the kubelet."),
				"systemctl status systemd-resolved --no-pager; ls -lL /etc/resolv.conf")}
		} else if strings.HasPrefix(d.Path, "/run/") && !d.Directory {
			text = msg.Sprintf("Start the service that writes %s, because /run is empty after each boot. If the file is at another path, correct the setting.", d.Path)
		} else if d.Directory {
			text = msg.Sprintf("Remove the empty directory %s, and put the file back.", d.Path)
		}
		return steps{look.Host(text, "ls -l "+shell.Quote(path.Dir(d.Path)))}
	case defect.NotMounted:
		return edit(p, d.Manifest, msg.Sprintf("Add a hostPath volume and a volumeMount for %s to the pod, or correct the mountPath of the one that it has.", d.Path))
	case defect.WrongHostPath:
		return edit(p, d.Manifest, msg.Sprintf("Set the hostPath of the volume %s to %s.", d.Volume, d.MountPath))
	case defect.ReadOnlyMount:
		return edit(p, d.Manifest, msg.Sprintf("Remove readOnly: true from the volumeMount of %s. The data is not damaged by this.", d.MountPath))
	case defect.ReadOnlyFileSystem:
		mount := "findmnt -T " + shell.Quote(d.Path)
		return steps{until(look.Host(msg.Text("Check whether the kernel made the file system read-only after a disk error. If so, check the disk and run fsck before you mount it for writing."),
			mount+"; journalctl -k -p warning -n 50 --no-pager"), mount+" -n -o OPTIONS | tail -n 1 | cut -d, -f1", "rw")}
	case defect.LowSpace:
		return ofFile(p, defect.Full(d))
	case defect.Full:
		at, unit, free := shell.Quote(d.MountPoint), "-h", "avail"
		text := msg.Sprintf("Free space on %s, beginning with rotated logs and old backups. Do not delete anything in etcd's member directory, and do not prune images while a control plane container is down.", d.MountPoint)
		if d.Inodes {
			unit, free = "--inodes", "iavail"
			text = msg.Sprintf("Free inodes on %s by deleting small files that are not needed. Do not delete anything in etcd's member directory.", d.MountPoint)
		}
		least := map[bool]string{false: "262144", true: "1000"}[d.Inodes] // KiB for some of etcd's log segments, or files
		return steps{until(look.Host(text, "du -x -d 3 "+unit+" "+at+" | sort -h | tail"), `test "$(df --output=`+free+" "+at+` | tail -n 1)" -gt `+least+" && echo free", "free"),
			freeJournal}
	case defect.Forbidden:
		if u := d.User; u != nil && u.Name == "runAsUser" {
			return steps{look.Host(msg.Sprintf("Remove runAsUser from the pod, or give user %s access to every file that the pod uses. Do not make keys readable for all.", u.Value), list(d.Path))}
		}
		return steps{look.Host(msg.Sprintf("Give %s back its owner and mode. If they are right, check its parent directories and its SELinux label.", d.Path), list(d.Path))}
	case defect.Denied:
		return steps{look.Host(msg.Sprintf("Restore the file's label, or correct the %s policy. Do not switch it off.", d.Module), list(d.Path))}
	}
	return nil
}

// reissued reports a certificate that a server issues when it starts without it. A CA is none.
func reissued(p shell.Platform, file string) bool {
	return p.HasServer() && slices.ContainsFunc(p.Certs, func(c distro.Cert) bool { return file == p.PKIPath(c.Name)+".crt" })
}

func ofConnection(_ shell.Platform, d any) steps {
	connects := func(address string) (check, prints string) {
		host, port, _ := net.SplitHostPort(address)
		return `timeout 3 bash -c ': < "/dev/tcp/$0"' ` + shell.Quote(host+"/"+port) + " && echo open", "open"
	}
	switch d := d.(type) {
	case defect.Proxied:
		return do(msg.Sprintf("Add %s to NO_PROXY of %s, or remove its proxy variables. Then restart it; a changed unit needs systemctl daemon-reload first.", d.Host, component.Called(d.Of)))
	case defect.NameLost:
		text, lookUp := msg.Sprintf("Restore the DNS record of %s, or its line in /etc/hosts. If other names fail too, check the servers in /etc/resolv.conf.", d.Name), "getent hosts "+shell.Quote(d.Name)
		show := "cat /etc/hosts /etc/resolv.conf"
		switch resolver, _, _ := net.SplitHostPort(d.Resolver); {
		case d.Stub:
			text = msg.Text("Check that systemd-resolved runs, and that the DNS servers that it lists answer. Change them in the network configuration, because systemd-resolved writes /etc/resolv.conf.")
			show = "systemctl is-active systemd-resolved; resolvectl status --no-pager"
		case net.ParseIP(resolver).IsLoopback():
			text = msg.Sprintf("Check that /etc/resolv.conf names a DNS server. If that is the local resolver at %s, check that it runs and that its upstream servers answer.", d.Resolver)
		case d.Resolver != "":
			text = msg.Sprintf("Bring the DNS server %s back, or name another one in /etc/resolv.conf.", d.Resolver)
		}
		if d.Stub || d.Resolver != "" { // a name that /etc/hosts has is not asked of DNS
			text = msg.Sentences(text, msg.Sprintf("If /etc/hosts had a line for %s, restore it.", d.Name))
		}
		return steps{until(look.Host(text, show), lookUp+" && echo resolves", "resolves"),
			look.Do(msg.Text("A pod copies /etc/hosts and /etc/resolv.conf when it starts. If you change them, restart the pods that use the name."))}
	case defect.Filtered:
		check, prints := connects(d.Address)
		if d.Node == d.Client || d.Node == "" {
			return steps{until(allowPort(d), check, prints)}
		}
		allow := allowPort(d)
		allow.Node = d.Node
		test := until(look.Do(msg.Text("Test the port from this node. Firewalls let a node's own connections pass.")), check, prints)
		test.Node = d.Client
		return steps{allow, test}
	case defect.DeniedOperation:
		text := msg.Sprintf("Allow %s the operation %s in the %s policy. Do not switch it off.", d.Program, d.Operation, d.Module)
		if d.Module == "SELinux" && d.Program == "haproxy" {
			text = msg.Sentences(text, msg.Text("The boolean haproxy_connect_any allows it."))
		}
		return steps{look.Host(text, "{ journalctl -k --no-pager; cat /var/log/audit/audit.log; } | grep -i denied | grep -F -e "+shell.Quote(d.Program)+" | tail")}
	case defect.WrongAddress:
		if d.OnlyOn != "" {
			return do(msg.Sprintf("On %s, add %s to the addresses on which it listens, and restart it.", d.OnlyOn, d.Dialed))
		}
		if strings.HasPrefix(d.Dialed, "/") {
			return do(msg.Text("Correct whichever of the two was changed, and restart that service. Running containers are not affected."))
		}
		return do(msg.Sprintf("Correct whichever of the two was changed, and restart that component. If a load balancer should listen at %s, start it.", d.Dialed))
	case defect.FrontDown:
		url := shell.Quote("https://" + d.Address + "/livez")
		return steps{until(look.Anywhere(msg.Text("Check that the load balancer runs, that its backends are the addresses and ports of the API servers, and that its health check passes."), "curl -kv -m 5 --noproxy '*' "+url),
			"curl -ks -m 5 --noproxy '*' -o /dev/null "+url+" && echo answers", "answers"),
			look.Do(msg.Text("If only the control plane nodes cannot use it, it may not support connections from its own backends (hairpin)."))}
	case defect.WebhookDown:
		check, prints := connects(d.Address)
		return steps{until(look.Host(msg.Sprintf("Start the webhook's server at %s, or correct its address.", d.Address), ""), check, prints),
			look.Do(msg.Text("If it cannot be brought back, take the webhook out of kube-apiserver's configuration. Check first what it denies, because that is then allowed."))}
	}
	return nil
}

func ofRequest(_ shell.Platform, d any) steps {
	switch d := d.(type) {
	case defect.Policy:
		return steps{look.Anywhere(msg.Text("Exclude the namespaces kube-system and kube-node-lease from the policy, or set the validationActions of its binding to Audit. The policy cannot block that edit."),
			"kubectl get validatingadmissionpolicy "+shell.Object(d.Name)+" -o yaml")}
	case defect.Quota:
		return steps{look.Anywhere(msg.Text("Raise the quota, or remove it from this namespace."), "kubectl describe resourcequota -n "+d.Namespace+" "+shell.Object(d.Name))}
	case defect.AdmissionWebhook:
		return steps{look.Anywhere(msg.Text("Repair the webhook, or exclude the namespaces kube-system and kube-node-lease from it."), "kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations")}
	case defect.AuthorizationWebhook:
		return steps{look.Host(msg.Text("Change the webhook's policy so that it allows the control plane's users, or exclude them from it with matchConditions."), "grep server: "+shell.Quote(d.File))}
	case defect.FlowSchema:
		return steps{look.Anywhere(msg.Text("Take the control plane's users out of the FlowSchema, or give it a matchingPrecedence above 1000."), "kubectl get flowschema "+shell.Object(d.Name)+" -o yaml")}
	case defect.BindingLost:
		b := defect.KubeadmBindings[d.Name]
		text := msg.Sprintf("Create the ClusterRoleBinding %s, which gives %s to the group %s.", d.Name, b.Role, b.Group)
		if d.Name == defect.AdminsBinding {
			text = msg.Sentences(text, msg.Text("Use super-admin.conf, which bypasses RBAC."))
		}
		return do(text)
	case defect.DefaultLost:
		return do(msg.Text("Restart one kube-apiserver. It restores the default roles and bindings at startup."))
	case defect.APIService:
		name := shell.Object(d.Name)
		return steps{until(look.Anywhere(msg.Text("Check why the backend does not respond."), "kubectl -n "+shell.Object(cmp.Or(d.Namespace, "default"))+" get pods,endpointslices && kubectl get apiservice "+name+" -o yaml"),
			"kubectl get apiservice "+name, "True"),
			look.Do(msg.Sprintf("Delete the APIService %s only if the API is no longer needed.", d.Name))}
	case defect.PendingCSRs:
		return steps{look.Anywhere(msg.Text("Approve the requests that come from your own nodes, or install an approver."), "kubectl get csr")}
	}
	return nil
}
