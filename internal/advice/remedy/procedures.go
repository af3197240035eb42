package remedy

import (
	"net"
	"path"
	"slices"

	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

func ofProcedures(p shell.Platform, d any) steps {
	switch d := d.(type) {
	case defect.Unfinished:
		var out steps
		for _, s := range d.Steps {
			out = append(out, slices.DeleteFunc(finish(s), func(step report.Step) bool { return slices.Contains(out, step) })...)
		}
		if slices.ContainsFunc(d.Steps, func(s defect.Undone) bool { return s.Step == defect.PublishCA }) {
			out = append(out, look.Do("Give every other node the new CA and new kubelet credentials too, and restart the pods that call the API. Keep the old CA and its key until all of that works."))
		}
		return out
	case defect.PlanUnfinished:
		return goOn(d)
	case defect.OnlyEncrypted:
		return ofPlain(p, defect.NoIdentityProvider)
	case defect.CAsDiffer:
		return alignCAs(d)
	case defect.CAOverwritten:
		return do(msg.Text("Keep a copy of ca.crt, and write the certificate-authority-data of admin.conf into its place. Then restart the control plane. Do not generate a new CA."))
	case defect.KeyReplaced:
		return keepBothKeys(d)
	case defect.KeyMissing:
		return returnKey(d)
	case defect.SecondInit:
		rejoin := msg.Sprintf("Reset %s with kubeadm, and no other node. Then join it as a control plane node.", d.Node)
		if p.Rancher() {
			rejoin = msg.Sprintf("Stop the server on %s, and no other. Set server: %s in its %s, move %s aside and start it.", d.Node, "https://"+net.JoinHostPort(d.Join, p.JoinPort()), p.ServerConfig(), p.EtcdDir)
		} else if p.HasServer() {
			rejoin = msg.Sprintf("Stop the server on %s, and no other. Move %s aside, and join it with a new token from %s.", d.Node, p.DataDir, d.Join)
		}
		return steps{look.Do(msg.Sprintf("Take %s out of the load balancer or DNS name, so that no client reaches its cluster.", d.Node)),
			look.Do(msg.Sprintf("Save a snapshot of the etcd on %s. It has whatever was written through that node, and the next step deletes it.", d.Node)),
			look.Destroys(report.ReplacesMember, look.Do(rejoin))}
	case defect.Renamed:
		return steps{look.Do(msg.Sprintf("Set the host name back to %s and restart the kubelet. Check that cloud-init or DHCP does not change it again.", d.Was)),
			look.Destroys(report.RemovesMember, look.Do("To keep the new name, remove the node and join it again. Do that only while the other control plane nodes have quorum."))}
	case defect.ForeignKubelet:
		return steps{look.Do(msg.Sprintf("Put this node's own kubelet.conf and client certificate back, and restart the kubelet. Do not name the host %s.", d.Of)),
			look.Host("An earlier certificate of its own may still be valid. Without one, issue a new kubelet.conf or join the node again.", "ls -l /var/lib/kubelet/pki")}
	case defect.OldEndpoint:
		return steps{look.Anywhere(msg.Sprintf("Set the server in the ConfigMap kube-proxy to %s, and restart the pods of kube-proxy.", d.Is), "kubectl -n kube-system get configmap kube-proxy -o yaml | grep server:"),
			look.Do("Change the endpoint in the ConfigMaps kubeadm-config and cluster-info too. Upgrades and joining nodes take it from there.")}
	case defect.SharedAddress:
		return steps{look.Host("Find each node's address on the network that the nodes share.", "ip -brief address"),
			look.Do("Set that as the advertise address of every node, the first one too: --apiserver-advertise-address for kubeadm, and --node-ip for the kubelet."),
			look.Do(msg.Sprintf("A new cluster is easiest set up again. If it has data, save a snapshot first, because %s is also in its certificates and in etcd's member list.", d.Address))}
	case defect.MinikubeFailed:
		return steps{look.Do("Fix what the error names, and run minikube start again."),
			look.Do("If it only waited for something, save the output of minikube logs while the node is running, and analyze that.")}
	case defect.TaskFailed:
		return steps{look.Do("Fix what the task's error names, and run the same playbook again. Do not run the playbook that resets the cluster."),
			look.Do(msg.Sprintf("If the task only waited for something, collect a bundle on %s and analyze it together with this output.", d.Host))}
	case defect.Changed:
		restart := msg.Text("Restart its program, unless that is a static pod.")
		switch {
		case d.Deleted:
			return do("Create it again, from a backup or with the tool that installed it.")
		case d.Added:
			return steps{look.Do(msg.Sentences(msg.Sprintf("Remove %s from %s again, unless data or credentials have since been written with it.", d.Setting, d.Place), restart))}
		case d.Was != "":
			return steps{look.Do(msg.Sentences(msg.Sprintf("Set %s back to %s in %s, unless data or credentials have since been written with the new value.", d.Setting, d.Was, d.Place), restart))}
		}
		return steps{look.Anywhere("Undo the change, or correct what the error names.", "coldplane timeline --changes /")}
	}
	return nil
}

func returnKey(d defect.KeyMissing) (out steps) {
	if d.From != "" {
		return steps{look.Do(msg.Sprintf("Copy %s from %s to %s, and check that kube-apiserver there mounts it and names it in --encryption-provider-config.", d.FromFile, d.From, d.Node)),
			look.Do("Restart that API server. Remove no key until all API servers have the same file and the objects have been rewritten.")}
	}
	if d.Loaded {
		out = do(msg.Sprintf("Do not restart kube-apiserver on %s, which started before %s was edited and may still have the key. Export the encrypted objects through it now.", d.Node, d.File))
	}
	return append(out, look.Host("Look for the missing key in an earlier encryption configuration: on every control plane node, in backups and in your configuration management.",
		"grep -rls EncryptionConfiguration /etc /root /home /var/backups"),
		look.Do("Add it to the configuration of every API server, after the first key, and restart them one at a time. Keep the new key too."),
		look.Do("Rewrite the objects before you remove the old key. Without the key they cannot be read: delete them in etcd, and create them again."))
}

// keepBothKeys relies on kube-apiserver trying every key of a name, in their order.
func keepBothKeys(d defect.KeyReplaced) steps {
	return steps{look.Host("Look for the earlier secret of that key: beside the file, on every control plane node, in backups and in your configuration management.",
		"grep -rls EncryptionConfiguration /etc /root /home /var/backups"),
		look.Do(msg.Sprintf("In %s, list both secrets as two keys of the same name, the one to keep first. Objects may have been written with either. Then restart the API servers one at a time.", d.File)),
		look.Do("Rewrite the objects before you remove one of the two. With aescbc, a few objects may be readable only with the keys in the other order.")}
}

func alignCAs(d defect.CAsDiffer) (out steps) {
	if d.Undecided {
		out = do(msg.Text("Find out which CA is the right one: it has issued the certificates that worked before. If a flag names the wrong file, correct that flag and replace nothing."))
	}
	return append(out, look.Do("On the node with the wrong CA, keep a copy of its certificates and keys. Then copy the right CA's certificate and key to it."),
		look.Do("Issue that node's certificates again, and restart its control plane. If the input mixes two clusters, analyze each one separately."))
}

func finish(s defect.Undone) steps {
	switch s.Step {
	case defect.ReissueClients:
		return do(msg.Sprintf("Issue %s on %s again with the new CA, and restart what uses it.", s.Target, s.Node))
	case defect.ReissueKubelet:
		return do(msg.Sprintf("Issue a new kubelet.conf on %s, set the old kubelet-client files aside, and restart the kubelet.", s.Node))
	case defect.PublishCA:
		return do("Put the new CA into the ConfigMap cluster-info in kube-public.")
	case defect.RenewTokens:
		return steps{look.Do("Restart the pods that call the API: the network plugin, kube-proxy and CoreDNS first. Create the Secrets of the type service-account-token again."),
			look.Do("If you still have the old public key, you can instead append it to the key file on every control plane node and restart the API servers.")}
	case defect.ResetNode:
		return steps{look.Do(msg.Sprintf("If the previous cluster was not meant to go, change nothing on %s, and restore that cluster's data and certificates from a backup.", s.Node)),
			look.Do(msg.Sprintf("Otherwise reset %s with kubeadm, which stops its pods. Then join it to the new cluster.", s.Node))}
	case defect.JoinNode:
		return do(msg.Sprintf("Join %s again, unless it is meant to leave. kubeadm token create --print-join-command on a control plane node prints the command.", s.Node))
	case defect.RegisterNode:
		return do(msg.Sprintf("Restart the kubelet on %s, and give the new Node its labels and taints again. If the machine is meant to leave, reset it instead.", s.Node))
	case defect.DeleteNode:
		return do(msg.Sprintf("Delete the Node %s. Its pods are then created again elsewhere.", s.Target))
	case defect.RemoveMember:
		return steps{look.Destroys(report.RemovesMember, look.Do(msg.Sprintf("Remove the etcd member %s from a member that works. Its data is gone, and it still counts toward quorum.", s.Target)))}
	case defect.AddMember:
		return steps{look.Destroys(report.ReplacesMember, look.Do(msg.Sprintf("Set etcd's old data on %s aside, and add the member again from one that works.", s.Node))),
			look.Do(msg.Sprintf("Put the --initial-cluster that this prints, and --initial-cluster-state=existing, into %s. Only then move it back, or etcd may found a cluster of its own.", s.Target))}
	case defect.RestoreControlPlane:
		return steps{look.Do("If the cluster has other control plane nodes, collect those and analyze them together with this one."),
			look.Host(msg.Sprintf("Otherwise look for a snapshot of etcd and a copy of /etc/kubernetes/pki. A reset deletes etcd's data and the keys, so write as little as you can to the disk of %s.", s.Node),
				"find / -xdev \\( -path '*/member/snap/db' -o -iname '*snapshot*.db' -o -name ca.key \\) -ls 2>/dev/null"),
			look.Destroys(report.RestoresBackup, look.Do("Put the certificates back, restore the snapshot, and only then run kubeadm init with the cluster's configuration. Without them, kubeadm init makes a new, empty cluster."))}
	case defect.UseRestoredData:
		return do(msg.Sprintf("Check that every member has been restored. Then set the hostPath of etcd-data on %s, and etcd.local.dataDir in kubeadm-config, to %s.", s.Node, s.Target))
	}
	return do(msg.Sprintf("Move %s on %s back into the kubelet's directory, once etcd's manifest names the restored data.", s.Target, s.Node))
}

// goOn is for an unfinished recovery plan whose remaining commands cannot be worked out.
func goOn(d defect.PlanUnfinished) steps {
	out := do(msg.Text("Go on with the earlier plan, at the first step whose check does not pass. Keep everything that it has set aside."))
	if d.DataMoved {
		return append(out, look.Do("Do not start a stopped node in any other way. Without its data, it may found a new, empty cluster."))
	}
	out = append(out, look.Do("To go back instead, make sure that every member still has its own data in place, also on nodes that were not collected."))
	for _, h := range d.Holds {
		text := msg.Sprintf("Then move the manifests in %s on %s back into the kubelet's directory.", path.Dir(h.File), h.Node)
		if path.Ext(h.File) == ".conf" {
			text = msg.Sprintf("Then remove %s on %s, run systemctl daemon-reload and start the service.", h.File, h.Node)
		}
		out = append(out, look.Do(text))
	}
	return out
}
