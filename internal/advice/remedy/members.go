package remedy

import (
	"cmp"

	"coldplane/internal/advice/caution"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var (
	etcdRuns = look.Status("Check whether etcd is running on each affected machine.", component.Etcd)
	etcdLog  = look.Logs("Read the end of the etcd log on those machines.", component.Etcd)
)

func ofMembers(p shell.Platform, d any) steps {
	switch d := d.(type) {
	case defect.MembersDown:
		if d.MaybeCutOff {
			return append(do(msg.Sprintf("Query %s from another machine first. If they have a leader, only this node is cut off. Do not restore in that case.", msg.List(d.Silent, 0))), ofMembersDown(d)...)
		}
		return ofMembersDown(d)
	case defect.FewVoters:
		switch {
		case d.Voters%2 == 0:
			return do(msg.Text("Add a control-plane node, or remove one while all other members are healthy. An even number of voting members adds no fault tolerance."))
		case d.Voters == 1:
			return do(msg.Text("Keep snapshots off the node, or join two more control-plane nodes. One member has no fault tolerance."))
		}
		return do(msg.Text("Restart or upgrade only one member at a time, and wait until it is healthy again. No other action is needed."))
	case defect.ClientPortClosed:
		check := msg.Sprintf("Check that %s is up. Allow TCP ports 2379 and 2380 between all servers, in host firewalls and security groups.", d.Host)
		if d.Refused {
			check = msg.Sprintf("Check that etcd is running on %s and listens on port 2379. A server that uses SQLite has no etcd to join.", d.Host)
		}
		return steps{look.Do(check), look.Host("Test the port from this node.", "nc -vz "+shell.Quote(d.Host)+" 2379")}
	case defect.StuckLearner:
		return steps{look.Etcdctl("Check whether a join is still in progress. It normally finishes within two minutes.", look.Members),
			look.Do(msg.Sprintf("Check etcd on %s. Port 2380 must be open between it and every member, in both directions.", cmp.Or(msg.Plain(d.Host), msg.Text("its machine")))),
			look.Destroys(report.RemovesMember, look.Do(msg.Sprintf("Promote member %s when it has caught up (etcdctl member promote). If the machine will not become a member, remove it before any other join.", d.Member)))}
	case defect.UnstartedMember:
		return steps{{Text: "If the machine should be a member, start etcd there with --initial-cluster-state=existing and the cluster's member list."},
			look.Destroys(report.RemovesMember, look.Do(msg.Sprintf("Otherwise remove member %s before another member fails (%s).", d.Member, removal(p))))}
	case defect.StaleMembers:
		who := msg.List(d.Members, 0)
		out := steps{look.Etcdctl(msg.Sprintf("Find out whether %s still has a machine with its data. If so, start etcd there and do not remove it.", who), look.Members), caution.CheckQuorum,
			look.Destroys(report.RemovesMember, look.Do(msg.Sprintf("Remove %s if it is gone for good (%s). Until then it counts toward the quorum.", who, removal(p))))}
		if d.BlocksJoin && !p.Rancher() { // their servers keep trying
			out = append(out, report.Step{Text: "Repeat the join."})
		}
		return out
	case defect.AddressTaken:
		return steps{look.Etcdctl(msg.Sprintf("On a healthy server, find the ID of %s. Check that no other machine uses its address.", d.Holder), look.Members),
			{Hazard: report.RemovesMember, Text: "Remove the old member (etcdctl member remove). The new server retries the join by itself."}}
	case defect.TwinMembers:
		var out steps
		if d.V2Decides {
			out = do(msg.Text("Do not upgrade to etcd 3.6 yet, because it would count the stale members as voting members. Update every member to the latest 3.5 patch first. From 3.5.26 on, etcd repairs the list by itself."))
		}
		if d.Stale == nil {
			return append(out, look.Destroys(report.RemovesMember, look.Etcdctl("Find the ID of the etcd member that is running on that machine. Keep that member and remove every other ID at this address.", look.EndpointStatus)))
		}
		for _, id := range d.Stale { // by ID, because the member that runs has the same Node and address
			out = append(out, look.Destroys(report.RemovesMember, look.Do(msg.Sprintf("Remove the stale member %s (etcdctl member remove).", id))))
		}
		return out
	case defect.UnusableMember:
		remove := look.Destroys(report.RemovesMember, look.Etcdctl(msg.Sprintf("If the list has a member with the stopped node's name, remove it (%s).", removal(p)), look.Members))
		if d.Member != "" {
			remove = look.Destroys(report.RemovesMember, look.Do(msg.Sprintf("Remove the old member %s before you add a replacement (%s).", d.Member, removal(p))))
		}
		return steps{caution.CheckQuorum,
			look.Do(msg.Sprintf("Stop etcd on %s. Do not edit its data directory, and never copy one from another member.", cmp.Or(msg.Plain(d.Node), msg.Text("this node")))), remove,
			{Hazard: report.ReplacesMember, Text: "Archive the node's etcd data directory on another machine. Then join the node again with an empty data directory."}}
	case defect.WrongPeerURL:
		switch {
		case d.Moved:
			return steps{{Text: "If the address was changed by mistake, change it back."},
				look.Do(msg.Sprintf("Otherwise update the peer URL of member %s from a healthy member (etcdctl member update). Its peer certificate must include the new address.", d.Member))}
		case d.URL != "":
			return do(msg.Sprintf("Set the member's peer URL to %s before another node joins (etcdctl member update). The data is not affected.", d.URL))
		}
		return steps{look.Etcdctl("Check that the member is not a learner. Some etcd versions promote a learner when it is updated.", look.Members),
			look.Do(msg.Sprintf("Set the peer URL of member %s to the node's address (etcdctl member update). It must match etcd's --initial-advertise-peer-urls.", d.Member))}
	case defect.Split:
		if len(d.Keep) == 0 {
			return steps{{Text: "Stop the API servers on all nodes, so that the parts do not diverge further."}, caution.CopyData,
				{Text: "Choose the part to keep by its newest writes and revision. Writes that only the other parts accepted will be lost."},
				{Hazard: report.ReplacesMember | report.RestoresBackup, Text: "Keep that part running and join the other nodes to it with empty data directories. Alternatively, restore one snapshot on all nodes with the full --initial-cluster and a new token."}}
		}
		others := msg.List(d.Others, 0)
		return steps{look.Do(msg.Sprintf("Stop kube-apiserver and etcd on %s only. Keep %s running, because they are a majority of their cluster.", others, msg.List(d.Keep, 0))), saveSnapshot,
			look.Destroys(report.ReplacesMember, look.Do(msg.Sprintf("Archive the etcd data directory on %s, and join it to the majority with an empty one. Writes that the majority lacks will be lost.", others)))}
	case defect.Dropped:
		return steps{look.Do(msg.Sprintf("Prevent etcd from starting on %s, even where it is not running now.", msg.List(d.Others, 0))),
			look.Do(msg.Sprintf("Check that %s has the data to keep, and save a snapshot of it.", d.Keeper)),
			{Hazard: report.ReplacesMember, Text: "Archive the data directories of the other nodes. Then join them again with empty data directories, one at a time."}}
	}
	return nil
}

// removal names the command that removes a member.
func removal(p shell.Platform) msg.Text {
	switch {
	case p.Rancher():
		return msg.Text("kubectl delete node if it has a Node, or else etcdctl member remove")
	case p.Is(distro.Talos):
		return msg.Plain("talosctl etcd remove-member")
	case p.Is(distro.K0s):
		return msg.Plain("k0s etcd leave --peer-address")
	}
	return msg.Plain("etcdctl member remove")
}

func ofMembersDown(d defect.MembersDown) steps {
	silent := msg.List(d.Silent, 0)
	var back msg.Text
	switch {
	case d.Voters == 0:
		back = msg.Text("Check power, network and port 2380 on the machines of the other members. No further action is needed once a majority responds.")
	case len(d.Silent) == 0:
		back = msg.Sprintf("Bring machines back until %d of %d members are running. No further action is needed then.", d.Quorum, d.Voters)
	default:
		back = msg.Sprintf("Bring back %s until %d of %d members are running. No further action is needed then.", silent, d.Quorum, d.Voters)
	}
	switch {
	case d.Lost:
		return steps{look.Do(back), caution.CopyData, {Hazard: report.ResetsCluster | report.DiscardsData, Text: "Restore only if a majority is permanently lost. Restore the surviving member with the highest raft index as a single member, then join the others again. Do not remove members without quorum."}}
	case d.Voters == 0 && len(d.Silent) > 0:
		return steps{look.Do(msg.Sprintf("Check power, network and ports 2379 and 2380 on the machines of %s. Then find out why etcd is not running there.", silent)),
			look.Etcdctl("List the members to see how many are voting members.", look.Members)}
	case d.Voters == 0:
		return steps{etcdRuns, etcdLog, look.Etcdctl("Check the other members. The cluster works while a majority is running.", look.EndpointHealth)}
	case len(d.Silent) > 0:
		return steps{look.Do(msg.Sprintf("Repair %s first. Do not restart, upgrade or reboot another member until then.", silent)), saveSnapshot,
			{Hazard: report.RemovesMember, Text: "Remove the member before you join a replacement, if its machine is permanently lost."}}
	case d.Voters == 1:
		return steps{etcdRuns, etcdLog, {Text: "Copy the data directory to another machine before any irreversible step. It is the only copy."}}
	}
	return steps{{Text: "Check that these machines are up and reach each other: power, console, network and operating system."}, etcdRuns, etcdLog, look.Do(back), caution.CopyData}
}
