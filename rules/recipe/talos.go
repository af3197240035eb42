package recipe

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/internal/lazyregexp"
	"coldplane/report"
)

// talos has no shell, systemd or etcdctl on its nodes. Everything goes through talosctl.
var talos = servers["talos"]

// talosctl maps commands to the arguments of talosctl that do the same.
var talosctl = []struct {
	command *lazyregexp.Regexp
	args    string
}{
	{lazyregexp.New(`^etcdctl member list\b`), "etcd members"},
	{lazyregexp.New(`^etcdctl member remove (\w+)?`), "etcd remove-member "},
	{lazyregexp.New(`^etcdctl endpoint (?:status|health)\b`), "etcd status"},
	{lazyregexp.New(`^etcdctl alarm (list|disarm)\b`), "etcd alarm "},
	{lazyregexp.New(`^etcdctl defrag\b`), "etcd defrag"},
	{lazyregexp.New(`^etcdctl snapshot save\b`), "etcd snapshot etcd.snapshot"},
	{lazyregexp.New(`^crictl logs\b.*\betcd\b`), "logs etcd"},
	{lazyregexp.New(`^crictl ps\b.*\betcd\b`), "service etcd"},
	{lazyregexp.New(`^crictl ps\b`), "containers -k"},
	{lazyregexp.New(`^journalctl -u (kubelet|etcd)\b`), "logs "},
	{lazyregexp.New(`^systemctl status (kubelet|etcd)\b`), "service "},
}

var (
	// offNode are commands that need no shell on a node.
	offNode   = lazyregexp.New(`^(?:kubectl|talosctl|nc|ping) `)
	separator = lazyregexp.New(`; | && |\n`)
)

// onTalos translates a command line. If one of its commands has no equivalent, the step
// gets no command: the rest might not be safe without it.
func onTalos(line string) string {
	if offNode.MatchString(line) {
		return line
	}
	var out []string
next:
	for _, command := range separator.Split(line, -1) {
		for _, t := range talosctl {
			m := t.command.FindStringSubmatch(command)
			if m == nil {
				continue
			}
			call := "talosctl -n NODE " + t.args
			if len(m) > 1 {
				call += cmp.Or(m[1], "ID")
			}
			out = append(out, call)
			continue next
		}
		return ""
	}
	return strings.Join(slices.Compact(out), " && ")
}

// talosRejoin is Rejoin for Talos: a node without etcd data joins by itself.
func talosRejoin() []report.Step {
	return []report.Step{
		{Text: "Copy the etcd database from the node that is to rejoin.", Command: "talosctl -n NODE cp /var/lib/etcd/member/snap/db ."},
		{Text: "Wipe the EPHEMERAL partition of that node, only while the other members have quorum. This deletes everything under /var. The node reboots and rejoins etcd by itself.",
			Command: "talosctl -n NODE reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL"},
	}
}
