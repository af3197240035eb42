package nod

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// fatalKubelet are texts with which the kubelet ends, what they mean, and what to do
// about those that no other rule is about; the particular before the general.
var fatalKubelet = []struct {
	id   string
	what msg.Text
	fix  []report.Step
}{
	{"unknown-flag", msg.Text("it rejects a flag"), dropWord},
	{"kubelet-flag-invalid", msg.Text("it rejects a flag"), dropWord},
	{"swap-not-supported", msg.Text("swap is enabled"), nil},
	{"cgroup-v1-refused", msg.Text("the host uses cgroup v1"), nil},
	{"kubelet-config-unreadable", msg.Text("its configuration file cannot be read"), newConfig},
	{"kubelet-config-invalid", msg.Text("its configuration is not valid"), newConfig},
	{"client-cert-expired", msg.Text("its client certificate expired"), nil},
	{"bootstrap-cert-expired", msg.Text("its bootstrap certificate expired"), nil},
	{"bootstrap-kubeconfig-unreadable", msg.Text("kubelet.conf is missing or unusable and there is no bootstrap kubeconfig"), nil},
	{"unknown-feature-gate", msg.Text("a feature gate is unknown"), dropWord},
	{"locked-feature-gate", msg.Text("a feature gate is locked"), dropWord},
	{"cri-validation-failed", msg.Text("the container runtime does not respond"), nil},
	{"checkpoint-invalid", msg.Text("a state file is corrupt or does not match its configuration"), nil},
	{"container-manager-failed", msg.Text("one of its subsystems fails to start"), nil},
	{"kubelet-run-failed", "", nil},
	{"command-failed", "", nil},
}

// dropWord takes away a flag or feature gate that the kubelet's release does not know.
var dropWord = []report.Step{
	look.Status("Find where this flag or feature gate is set for the kubelet, and remove it. Then start the kubelet.", component.Kubelet),
	look.Kubeadm("Check these files. Remove it from the kubelet-config and kubeadm-config ConfigMaps too, or the next upgrade brings it back.",
		"grep -n -e '--' /var/lib/kubelet/kubeadm-flags.env /etc/default/kubelet /etc/sysconfig/kubelet; grep -n -A9 featureGates /var/lib/kubelet/config.yaml; systemctl cat kubelet"),
}

// newConfig brings a kubelet's configuration file back.
var newConfig = []report.Step{
	look.Logs("Correct the reported error in the kubelet's configuration file. If the file is lost, restore it or copy it from another node. Then start the kubelet.", component.Kubelet),
	look.Kubeadm("Check whether this machine has joined a cluster. Before kubeadm init or kubeadm join, the file is missing and nothing is broken.", "ls -l /var/lib/kubelet/config.yaml /etc/kubernetes/kubelet.conf"),
}

var absentConfig = lazyregexp.New(`open (/[^\s:]+): no such file|config file \\*"(/[^"\\]+)\\*" was empty`)

// lostConfig is the configuration file that the kubelet found missing or empty. It is ""
// after any other exit, and when the file has been put back since.
func lostConfig(n *bundle.Node, e *end) string {
	if e.rank >= len(fatalKubelet) || fatalKubelet[e.rank].id != "kubelet-config-unreadable" {
		return ""
	}
	m := absentConfig.FindStringSubmatch(e.err + " " + e.excerpt)
	if m == nil {
		return ""
	}
	file := m[1] + m[2]
	if f, err := n.Stat(file); err == nil && f.Size > 0 {
		return ""
	}
	return file
}

// newState has the kubelet write a state file again.
func newState(file string) []report.Step {
	return []report.Step{
		{Text: "Drain the node if its pods have exclusive CPUs or memory, because these will be assigned again."},
		look.Do(msg.Sprintf("Move %s aside and start the kubelet, which writes a new one. Running containers are not affected.", file)),
	}
}

// An end is one end of the kubelet that a log shows.
type end struct {
	time    time.Time
	stream  *logs.Stream
	line    int
	offset  int64
	rank    int      // how much it explains: the least is best
	cause   msg.Text // whole sentences
	err     string   // the error that cause quotes
	excerpt string
	fix     []report.Step
	reason  report.Reason // of the text, if it has one
}

// ends lists what shows that the kubelet ended: a text that it ends with, a
// crash, or systemd that saw its process fail.
func ends(n *logs.Node) []end {
	var out []end
	for i, f := range fatalKubelet {
		for _, h := range n.Hits(signature.Kubelet, f.id) {
			if !h.Stat.Program.Known() && !strings.Contains(h.Excerpt(), "ubelet") {
				continue // words of any component, in a log nobody signed
			}
			if h.Stat.Sig.Effect == signature.Fatal && !n.EndedWith(h) {
				continue
			}
			fix, name, err := f.fix, cmp.Or(h.Value("flag"), h.Value("gate")), h.Value("err")
			if f.id == "checkpoint-invalid" && err != "" {
				fix, name = newState(err), err
			}
			out = append(out, end{h.Time, h.Stream, h.Line, h.Offset, i, exitCause(f.what, name, err), err, h.Excerpt(), fix, h.Stat.Sig.Reason})
		}
	}
	exits := n.Hits(signature.Systemd, "unit-process-exited")
	exits = slices.DeleteFunc(exits, func(h logs.At) bool {
		return !strings.HasSuffix(h.Value("unit"), "kubelet.service") || h.Value("code") == "killed" || strings.HasPrefix(h.Value("status"), "0")
	})
	if len(exits) > 1 { // one is what a restart by hand can look like
		for _, h := range exits {
			out = append(out, end{h.Time, h.Stream, h.Line, h.Offset, len(fatalKubelet) + 1, msg.Sprintf("The kubelet keeps exiting with status %s.", h.Value("status")), "", h.Excerpt(), nil, ""})
		}
	}
	for _, l := range n.Fatal(signature.Kubelet) {
		out = append(out, end{l.Time, l.Stream, l.Number, l.Offset, len(fatalKubelet), msg.Sentences(msg.Text("The kubelet crashed."), errorIs(l.Message)), l.Message, l.Excerpt, nil, ""})
	}
	for _, e := range n.Ended(signature.Kubelet) {
		if l := e.Line; !e.Orderly {
			out = append(out, end{l.Time, e.Stream, l.Number, l.Offset, len(fatalKubelet), exitCause("", "", l.Message), l.Message, l.Excerpt, nil, e.Reason})
		}
	}
	return out
}

// exitCause says why the kubelet exits. name is the flag or feature gate at fault.
// Any argument may be empty.
func exitCause(why msg.Text, name, err string) msg.Text {
	switch {
	case why == "" && err == "":
		return msg.Text("The kubelet exits with an error.")
	case why == "":
		return msg.Sprintf(`The kubelet exits with "%s".`, err)
	case name != "":
		return msg.Sprintf("The kubelet exits because %s (%s).", why, name)
	}
	return msg.Sentences(msg.Sprintf("The kubelet exits because %s.", why), errorIs(err))
}

// lastWords returns the newest end of the kubelet; nil if it did not end, or if
// what a running kubelet says comes after it.
func lastWords(n *logs.Node, recent time.Duration) *end {
	all, runs := ends(n), n.Runs(signature.Kubelet)
	if len(all) == 0 || len(runs) > 0 && runs[len(runs)-1].Ready && !runs[len(runs)-1].Ended() {
		return nil
	}
	last := slices.MaxFunc(all, func(a, b end) int { return cmp.Or(a.time.Compare(b.time), cmp.Compare(a.line, b.line)) })
	if slices.ContainsFunc(runs, func(r *logs.Run) bool { return r.Ready && r.From.After(last.time) }) {
		return nil // a later run worked, however that one ended
	}
	// The kubelet logs much while it runs: minutes of it after the last fatal
	// line, or a start that stays, mean that it came up again.
	r := last.stream.Result
	until := r.Last
	if last.stream.Program == 0 {
		until = last.time
		if at, ok := n.Last(signature.Kubelet, "cgroup-driver-from-runtime", "pod-added", "pod-updated", "probe-failed", "node-not-ready"); ok {
			until = at.Time
		}
	}
	if until.Sub(last.time) > recent || last.stream.Program == signature.Kubelet && r.LastTimed-last.line > 40 {
		return nil
	}
	// The particular text of the same end explains more than the general one.
	all = slices.DeleteFunc(all, func(e end) bool { return last.time.Sub(e.time).Abs() >= 10*time.Second })
	best := slices.MinFunc(all, func(a, b end) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), b.time.Compare(a.time), cmp.Compare(b.line, a.line))
	})
	return &best
}
