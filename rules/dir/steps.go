package dir

import (
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// What to do when a member's data is lost.
var (
	replaceMember    = msg.Text("Remove this member and add it again with an empty data directory, while the other members have quorum.")
	replaceOrRestore = msg.Text("Replace this member if its data is lost and the other members have quorum. If it is the only member, restore the newest snapshot while the API servers are stopped.")
)

var (
	copyFirst   = report.Step{Text: "Stop etcd on this node, and copy the whole data directory to another machine. Do not delete or edit anything in it."}
	findCause   = report.Step{Text: "Look for the cause, such as a power loss, a full or failing disk, or a disk that acknowledges writes early."}
	keepDataDir = look.Kubeadm("Set etcd.local.dataDir in kubeadm-config to the directory that etcd uses.", "")
)

func findData(dir string) report.Step {
	return look.Host("Look for the real data on an unmounted disk or under another path. If you find it, mount it or point etcd at it.",
		"lsblk -f; findmnt "+shell.Quote(dir)+"; find / -xdev -path '*/member/snap/db' -ls 2>/dev/null")
}
