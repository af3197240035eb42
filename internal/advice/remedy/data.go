package remedy

import (
	"cmp"
	"path"
	"slices"

	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var (
	saveSnapshot = report.Step{Text: "Save a snapshot from a running member and copy it to another machine."}
	copyFirst    = report.Step{Text: "Stop etcd on this node, and copy the whole data directory to another machine. Do not delete or edit anything in it."}
	rescue       = report.Step{Text: "Run coldplane rescue on copies of all members' data directories if no member has usable data and no snapshot is newer. It writes a snapshot of all that can still be read."}
	findCause    = report.Step{Text: "Look for the cause, such as a power loss, a full or failing disk, or a disk that acknowledges writes early."}
	stopServer   = msg.Text("Stop the server and its control plane on this node. Every write to the empty cluster makes recovery harder.")
	keepDataDir  = look.Kubeadm("Set etcd.local.dataDir in kubeadm-config to the directory that etcd uses.", "")
)

func ofData(p shell.Platform, d any) steps {
	switch d := d.(type) {
	case defect.DataLost:
		back := steps{wayBack(p, d)}
		if d.Left == defect.Nothing || d.Left == defect.Database { // from a whole log, etcd rebuilds the database itself
			back = append(steps{rescue}, back...)
		}
		if d.Missing {
			return slices.Concat(steps{copyFirst, look.Host("Look for the missing files on an unmounted disk or under another path.", `find / -xdev \( -path '*/member/snap/db' -o -name '*.wal' \) -ls 2>/dev/null`)}, back)
		}
		if d.Torn {
			return slices.Concat(steps{copyFirst, {Text: "Make sure that the disk has free space, then start the member with etcd 3.5.7 or later, which drops a partial last record. Go on only if that fails."}}, back)
		}
		return slices.Concat(steps{copyFirst}, back, steps{findCause})
	case defect.DataDirEmpty:
		stop := msg.Text("Do not let etcd start on this directory.")
		if d.Started {
			stop = msg.Text("Stop the API servers that use this etcd, and then etcd itself. Every write to the empty cluster makes recovery harder.")
		}
		if d.Started && p.HasServer() {
			stop = stopServer
		}
		if d.Nested {
			return steps{look.Do(stop), look.Host(msg.Sprintf("Check that %s is this member's latest data. If so, move %s aside, put %s in its place and start etcd.", d.Moved, d.Dir+"/member", d.Moved+"/member"),
				"ls -lR --time-style=full-iso "+shell.Quote(d.Moved))}
		}
		if d.Disk != nil {
			return steps{look.Do(stop), look.Host(msg.Sprintf("Find out why %s is not mounted. Keep etcd stopped until it is mounted and has member/snap/db.", d.Disk.Source),
				"lsblk -f; journalctl -b --no-pager | grep -F "+shell.Quote(d.Disk.Target)+" | head")}
		}
		if d.Moved != "" {
			back := steps{look.Do(stop), look.Host(msg.Sprintf("Check that %s is this member's latest data. If so, point etcd at it or copy it back. Then start etcd, and the API servers after it.", d.Moved), "ls -lR --time-style=full-iso "+shell.Quote(d.Moved))}
			if d.Whole {
				return back
			}
			return append(back, wayBack(p, defect.DataLost{Missing: true, Voters: d.Voters}))
		}
		return steps{look.Do(stop),
			look.Host("Look for the real data on an unmounted disk or under another path. If you find it, mount it or point etcd at it. Then start etcd, and the API servers after it.", "lsblk -f; findmnt "+shell.Quote(d.Dir)+"; find / -xdev -path '*/member/snap/db' -ls 2>/dev/null"),
			wayBack(p, defect.DataLost{Missing: true})}
	case defect.SQLiteLost:
		putBack := look.Destroys(report.RewritesSQLite, look.Do(msg.Sprintf("Move %s and its -wal and -shm files aside. Put a copy that passes PRAGMA integrity_check in its place, and start the server with the same token.", d.Path)))
		if d.Started {
			return steps{look.Do(stopServer), look.Host("Look for the old database on an unmounted disk, under another path or in a backup.", "lsblk -f; find / -xdev -name 'state.db*' -ls 2>/dev/null"), putBack}
		}
		return steps{putBack, {Text: "Run sqlite3's .recover on a copy if there is no backup. Use the result only if its table kine has the cluster's objects."}, findCause}
	case defect.StaleCopy:
		return steps{look.Do(msg.Sprintf("Keep %s, which alone has those writes. Do not switch back to it, because that loses what was written since.", d.Original)),
			look.Host("List the objects that differ, and create again those that are missing.", "coldplane diff "+shell.Quote(d.Original)+" "+shell.Quote(d.Copy)),
			look.Do("Restart the API servers, kube-controller-manager, kube-scheduler and the kubelets. Their caches may still hold what is lost.")}
	case defect.DataRemoved:
		return steps{look.Host(msg.Text("Check whether your namespaces and workloads are still there. If not, keep the old directory and every snapshot, and collect a bundle for a plan."), "sudo coldplane collect")}
	case defect.DataInContainer:
		save := msg.Text("Save a snapshot with an etcdctl on the host, and copy it off the node.")
		if d.MountPath != "" {
			save = msg.Sprintf("Save a snapshot to %s in the container, which is %s on the host. Move it off the node, because it holds every Secret.", path.Join(d.MountPath, "rescue.db"), path.Join(d.HostPath, "rescue.db"))
		}
		if d.HostPath == d.Dir { // only the mountPath was forgotten, so the data was probably moved there
			return steps{look.Host(msg.Sprintf("Do not restart etcd yet. Check whether the host has its data in %s. If so, etcd has started empty inside its container.", d.Dir), "ls -l "+shell.Quote(path.Join(d.Dir, "member/snap"))), look.Do(save),
				look.Destroys(report.ReplacesMember|report.RestoresBackup, look.Do(msg.Sprintf("If the host has the data, change the volume's mountPath to %s, and do not restore the snapshot over it. If not, restore the snapshot there first, or replace this member.", d.Dir))), keepDataDir}
		}
		return steps{{Text: "Do not restart etcd, the kubelet or the node, and do not edit etcd.yaml. This member's data exists only inside the running container."}, look.Do(save),
			look.Destroys(report.ReplacesMember|report.RestoresBackup, look.Do(msg.Sprintf("Mount a hostPath volume at %s after the snapshot is safe. If the other members have quorum, replace this member. Otherwise restore the snapshot into that volume first.", d.Dir))), keepDataDir}
	case defect.VolatileData:
		return steps{{Text: "Save a snapshot and copy it off the node. Do not reboot the node."},
			look.Do(msg.Sprintf("Stop etcd, copy %s to persistent storage, and point the volume's hostPath at the copy.", d.Dir)), keepDataDir}
	case defect.UnusedData:
		list := "ls -l --time-style=full-iso " + shell.Quote(path.Join(d.Dir, "member/snap")) + " " + shell.Quote(path.Join(d.Used, "member/snap"))
		first := msg.Sprintf("Find out what %s holds. Do not start etcd on it before you know.", d.Dir)
		if d.Newer {
			return steps{look.Host("Do not restart etcd or delete anything. The unused directory has the newer data.", list),
				{Text: "Copy both directories off the node. Then point etcd at the one that holds the cluster's data."}, keepDataDir}
		} else if d.LeftBehind {
			first, list = msg.Sprintf("List the objects that differ if you did not mean to give them up. Keep %s until you have created them again.", d.Dir), "coldplane diff "+shell.Quote(d.Dir)+" "+shell.Quote(d.Used)
		} else if d.Restored {
			first = msg.Sprintf("Stop the API servers and etcd on every node if you want to use the restored data. Then set the hostPath of etcd-data, and etcd.local.dataDir in kubeadm-config, to %s.", d.Dir)
		}
		return steps{look.Host(first, list), {Text: "Archive the unused directory off the node. It holds every Secret."}}
	case defect.TwoLogs:
		return steps{look.Do(msg.Sprintf("Stop etcd and replace the log in %s with the one in %s, but only if a snapshot was restored here. Keep the old log.", d.Used, d.Unused)),
			{Text: "Pass both --data-dir and --wal-dir to the next restore."}}
	case defect.FullWithData:
		return ofFullWithData(p, d)
	case defect.NoSpace:
		return ofNoSpace(p, d)
	case defect.SnapshotDamaged:
		return steps{look.Destroys(report.RestoresBackup, look.Do(msg.Sprintf("Restore from %s instead. It is the newest intact snapshot in the input.", d.Intact)))}
	case defect.NamespaceDeleted:
		return ofDeletion(p, d)
	case defect.WrongPrefix:
		return steps{look.Do(msg.Sprintf("Set --etcd-prefix=%s.", d.Data)), {Text: "Do not delete keys or restore a snapshot. No data is lost."}}
	}
	return nil
}

// ofFullWithData adds to the steps for a full disk what must not be deleted, and what room does not repair.
func ofFullWithData(p shell.Platform, d defect.FullWithData) steps {
	out := slices.Clone(For(p, d.Disk))
	if d.Keep != "" {
		keep := msg.Sprintf("Make room, but keep %s, from which etcd's data can be recovered.", d.Keep)
		out[0] = look.With(msg.Sentences(keep, cmp.Or(out[0].Message, msg.Plain(out[0].Text))), out[0])
	}
	if d.Damage != "" {
		out = append(slices.DeleteFunc(out, func(s report.Step) bool { return s == freeJournal }),
			look.Do(msg.Sprintf("Collect and analyze again once there is room, to get the plan for etcd's data. Room alone does not bring etcd back, because its files are damaged or missing (%s).", d.Damage)))
	}
	return out
}

// ofObstacle is for an etcd that cannot use files of which nothing shows damage. o is zero if its error does not say why.
func ofObstacle(o syserr.Obstacle) steps {
	keep := look.Do("Keep the member and its data. This error shows no damage, and a restore would lose the writes since its snapshot.")
	list := "ls -ld " + shell.Quote(o.InWay) + " " + shell.Quote(path.Dir(o.InWay))
	switch {
	case o.Locked:
		return append(slices.Clone(plain[defect.DatabaseLocked]), keep)
	case o.Stray():
		return steps{look.Host(msg.Sprintf("Move %s out of the data directory while etcd is stopped, and start etcd. It keeps no data under that name. Leave the other files as they are.", o.InWay), list), keep}
	case o.InWay != "":
		return steps{look.Host(msg.Sprintf("Find out what is in the way at %s, such as a mount or a directory in the place of a file. Put etcd's own files back there before you start it.", o.InWay), list), keep}
	}
	return steps{look.Host(msg.Text("Check the disk and the file system of etcd's data directory, and fix what the error names."), "journalctl -k -p warning -n 50 --no-pager"), keep}
}

// wayBack says where a member gets its data from.
func wayBack(p shell.Platform, d defect.DataLost) report.Step {
	switch {
	case p.Rancher() && (d.Left == defect.Nothing || d.Left == defect.Database): // they restore no bare database; rancher/rke2 issue 3719
		return look.Destroys(report.ReplacesMember|report.RestoresBackup, look.Do(msg.Sprintf("Replace this member if the other members have quorum. Otherwise move %s aside, and only then restore a snapshot with --cluster-reset. "+
			"The restore can fail while the damaged directory is in place. Do not start the server without data, because it may found a new cluster. See %s", p.EtcdDir, p.RestoreGuide())))
	case d.Voters > 1:
		return look.Destroys(report.ReplacesMember, look.Do(msg.Text("Check that the other members have quorum. Only if they do, remove this member and add it again with an empty data directory.")))
	case d.Left == defect.WholeLog && d.Voters == 1:
		return look.Do(msg.Text("Start etcd, which rebuilds the database from the log. Check the number of objects before you start the API servers."))
	case d.Left == defect.WholeLog:
		return look.Destroys(report.ReplacesMember, look.Do(msg.Text("Replace this member if the other members have quorum. If it is the only member, start etcd, which rebuilds the database from the log. Check the number of objects before you start the API servers.")))
	case d.Left == defect.ForeignDatabase:
		return look.Do(msg.Text("Look for the member's own database first. If there is none and no other member has quorum, move the foreign one out of member/snap and start etcd. It rebuilds the database from the log."))
	case d.Voters == 1 && d.Left == defect.Database:
		return look.Destroys(report.RestoresBackup, look.Do(msg.Text("Restore what coldplane rescue writes into a new directory, because this is the only member. Take a snapshot instead only if it is newer than the database.")))
	case d.Voters == 1:
		return look.Destroys(report.RestoresBackup, look.Do(msg.Text("Restore the newest good snapshot into a new directory, because this is the only member.")))
	}
	return look.Destroys(report.ReplacesMember|report.RestoresBackup, look.Do(msg.Text("Replace this member if its data is lost and the other members have quorum. If it is the only member, restore the newest snapshot while the API servers are stopped.")))
}

// ofDeletion offers both ways back. Its commands write only into a new directory.
func ofDeletion(p shell.Platform, d defect.NamespaceDeleted) steps {
	name := shell.Object(d.Name)
	work := "/root/deleted-" + name
	data, snapshot := work+"/copy", work+"/rollback.db"
	return steps{
		look.CopyData(msg.Sprintf("Copy etcd's data on one member now if %s was deleted by mistake. etcd is overwriting the write-ahead log and the free pages that still hold the objects. "+
			"The copy holds every Secret.", d.Name), cmp.Or(d.Dir, p.EtcdDir, "/var/lib/etcd"), d.WALDir, data),
		look.Host(msg.Text("Either export the deleted objects, review the file and run kubectl create -f on it. Later writes stay. "+
			"The objects get new UIDs, and the data of deleted volumes does not come back."),
			"coldplane undelete "+data+" -n "+name+" --include-secrets --out "+work+"/objects.yaml"),
		look.Host(msg.Text("Or roll the whole cluster back to before the deletion. The objects keep their UIDs, but every later write in the cluster is lost, "+
			"and the data of deleted volumes does not come back. These commands only make the snapshot, and say how to restore it."),
			"coldplane rescue "+data+" --before-deletion "+name+" --out "+snapshot+"\ncoldplane verify "+snapshot)}
}
