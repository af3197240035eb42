package recovery

import (
	"fmt"
	"strings"

	"coldplane/analyze/etcddb"
	"coldplane/bundle"
	"coldplane/internal/advice/remedy"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/space"
	"coldplane/internal/text/msg"
)

// Actions on a full etcd. A quota is the member's at that point of the plan: 0 if it is not known, or noQuota.
type (
	// needDisk stops the plan if a member lacks disk space.
	needDisk struct {
		member *node
		needs  []diskNeed
	}
	// defragment compacts first.
	defragment struct {
		member *node
		quota  int64
	}
	disarm struct {
		member *node
		quota  int64
	}
	// stopWorkload stops the client that fills etcd.
	stopWorkload struct {
		via *node
		*space.Workload
	}
	// awaitCalm fails while the database goes on filling.
	awaitCalm struct {
		member *node
		quota  int64
		writer string
	}
	// byHand is a step without commands, after which etcd must still have room.
	byHand struct {
		member *node
		quota  int64
		text   msg.Text
	}
	// offerDeletion lists objects, and deletes only those that the operator has chosen.
	offerDeletion struct {
		via     *node
		objects string // as arguments of kubectl
	}
)

// A spaceAction is one of those above. Its commands are the same on every distribution.
type spaceAction interface{ runsOn() *node }

func (a needDisk) runsOn() *node      { return a.member }
func (a defragment) runsOn() *node    { return a.member }
func (a disarm) runsOn() *node        { return a.member }
func (a stopWorkload) runsOn() *node  { return a.via }
func (a awaitCalm) runsOn() *node     { return a.member }
func (a byHand) runsOn() *node        { return a.member }
func (a offerDeletion) runsOn() *node { return a.via }

// renderSpace writes the actions on a full etcd.
func (s *script) renderSpace(a action) bool {
	switch a := a.(type) {
	case needDisk:
		for _, need := range a.needs {
			mebibytes := fmt.Sprint(need.bytes/mib + 1)
			otherwise := need.dir + " needs " + mebibytes + " MiB free"
			if need.copies > 0 {
				mebibytes = fmt.Sprintf(`$((%s + %d * $(du -m %s | cut -f 1)))`, mebibytes, need.copies, shell.Quote(a.needs[0].dir+"/member/snap/db"))
				otherwise = need.dir + " has no room for copies of the database"
			}
			s.require(a.member, runbook.Guard("has_room "+shell.Quote(need.dir)+" "+mebibytes, otherwise))
		}
		return true
	case defragment:
		return s.defragment(a)
	case disarm: // disarm clears a CORRUPT alarm too, and with it the only sign that members differ
		return s.ask(a.member, msg.Text("Disarm the NOSPACE alarm. If there is a CORRUPT alarm, the command fails and you must stop here."), etcdHealthy,
			runbook.Guard(s.hasHeadroom(a.quota), "etcd is still nearly full"), runbook.Guard(lacks("etcdctl alarm list", "CORRUPT"), "there is a CORRUPT alarm"), "etcdctl alarm disarm")
	case stopWorkload:
		return s.stopWorkload(a)
	case awaitCalm:
		return s.awaitCalm(a)
	case byHand:
		return s.ask(a.member, a.text, s.headroom(a.quota)) && s.as(runbook.Manual)
	case offerDeletion:
		return s.offerDeletion(a)
	}
	return false
}

// stopWorkload deletes the pods itself. kube-controller-manager may stay down for minutes, in which they would fill etcd again.
func (s *script) stopWorkload(a stopWorkload) bool {
	to, pods := remedy.SwitchOf(a.Workload), ""
	if a.Selector != "" {
		pods = s.Kubectl() + " -n " + a.Namespace + " delete pod --wait=false -l " + shell.Quote(a.Selector)
	}
	return s.add(a.via, remedy.StopWorkload(a.Workload), holds([]string{`test "$(` + s.Kubectl() + " " + to.Get + `)" = ` + to.Stopped}, "stopped").Until(soon, "the workload to stop"), s.Kubectl()+" "+to.Stop, pods)
}

// awaitCalm measures the pages in use, because free ones hide growth. A compaction hides it too, so a
// database that shrinks is measured again. One that is full again does not grow.
func (s *script) awaitCalm(a awaitCalm) bool {
	limit := max(a.quota/1000, mib/4)
	if a.quota <= 0 {
		limit = etcddb.DefaultQuota / 1000
	}
	return s.ask(a.member, msg.Sprintf("Check that etcd changes by less than %s in 20 seconds. If this fails, %s or another client is still filling it.", bundle.FormatBytes(limit), a.writer),
		holds([]string{"was=$(used)", "sleep 20", "now=$(used)", fmt.Sprintf(`test "$((now > was ? now - was : was - now))" -lt %d`, limit), lacks("etcdctl alarm list", "NOSPACE")}, "steady").Until(kubeletWait, "etcd to stop growing"))
}

// defragment compacts through every member. --physical waits only for the member that is asked,
// and does so even if the revision has been compacted (etcd server/etcdserver/v3_server.go, Compact).
func (s *script) defragment(a defragment) bool {
	commands := []string{s.backedUp(a.member)}
	if a.quota == 0 { // etcd tells its quota from 3.6 on, and a full database is about as large
		commands = append(commands, "mkdir -p -m 700 "+s.work, "{ test -s "+s.kept("quota")+` || field 'DBSize\(Quota\)\?' | sort -n | tail -n 1 > `+s.kept("quota")+"; }")
	}
	text, defrag := msg.Sprintf("Compact the history and defragment the member on %s. Current objects stay. It does not respond until this is done. "+
		"If the check fails, etcd is still nearly full: collect and analyze again.", a.member.name), "etcdctl --command-timeout=10m defrag"
	// kubeadm's liveness probe gives up after two minutes, in which a slow disk writes about this much.
	const writtenInTime = 256 * mib
	if db := a.member.store; s.Kubeadm && s.Etcd == nil && (db == nil || db.Defragmented() > writtenInTime) {
		text, defrag = msg.Sentences(text, msg.Text("The kubelet is stopped for that time, or its liveness probe could end etcd. Pods keep running.")), "without_probes "+defrag
	}
	return s.ask(a.member, text, s.headroom(a.quota), append(commands, "compact", defrag)...)
}

// hasHeadroom is the condition that a member which was defragmented is well below its quota.
func (s *script) hasHeadroom(quota int64) string {
	const size = `test "$(field DBSize)"`
	switch quota {
	case noQuota:
		return size + " -gt 0"
	case 0:
		return fmt.Sprintf("%s -lt $(($(cat %s) * %d / 100))", size, s.kept("quota"), space.Accepted)
	}
	return fmt.Sprintf("%s -lt %d", size, quota/100*space.Accepted)
}

func (s *script) headroom(quota int64) check {
	return prints(s.hasHeadroom(quota)+" && echo fits", "fits").Until(soon, "the database to shrink")
}

// offerDeletion deletes what is in a file that no step writes, so pasting every step deletes nothing.
func (s *script) offerDeletion(a offerDeletion) bool {
	all, chosen := s.kept("objects.txt"), s.kept("delete.txt")
	columns, batch, target := ":metadata.name", "-n 200", a.objects
	if resource, everywhere := strings.CutSuffix(a.objects, " -A"); everywhere {
		columns, batch, target = ":metadata.namespace,:metadata.name", "-n 2", resource+" -n"
	}
	forChosen := func(verb string) string {
		return "{ test ! -e " + chosen + " || xargs -r " + batch + " " + s.Kubectl() + " " + verb + " --ignore-not-found " + target + " < " + chosen + "; }"
	}
	s.add(a.via, msg.Text("Optional: list the objects that fill etcd, the oldest first."), prints("wc -l "+all, "objects.txt"),
		s.mkdir(a.via), s.Kubectl()+" get "+a.objects+" --sort-by=metadata.creationTimestamp --no-headers -o custom-columns="+columns+" > "+all)
	gone := printsNothing("test -e "+all+" && "+forChosen("get -o name"), "deleted").Until(soon, "the deletion")
	return s.add(a.via, msg.Sprintf("Optional: copy the lines of the objects that nobody needs to %s, and delete them. What they own is deleted too. Without that file, this step deletes nothing.", chosen),
		gone, s.backedUp(a.via), forChosen("delete --wait=false"))
}
