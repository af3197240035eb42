package nod

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/component"
	"coldplane/internal/lazyregexp"
	"coldplane/internal/look"
	"coldplane/report"
)

// fatalKubelet are texts with which the kubelet ends, what they mean, and what to do
// about those that no other rule is about; the particular before the general.
var fatalKubelet = []struct {
	id, what string
	fix      []report.Step
}{
	{"unknown-flag", "a flag is not accepted", dropWord}, {"kubelet-flag-invalid", "a flag is not accepted", dropWord}, {"swap-not-supported", "swap is on", nil}, {"cgroup-v1-refused", "the host uses cgroup v1", nil},
	{"kubelet-config-unreadable", "its configuration file cannot be read", newConfig}, {"kubelet-config-invalid", "its configuration is not valid", newConfig}, {"client-cert-expired", "its client certificate expired", nil},
	{"bootstrap-cert-expired", "its bootstrap certificate expired", nil}, {"bootstrap-kubeconfig-unreadable", "kubelet.conf is missing or of no use, and there is no bootstrap kubeconfig", nil},
	{"unknown-feature-gate", "a feature gate is unknown", dropWord}, {"locked-feature-gate", "a feature gate cannot be set", dropWord}, {"cri-validation-failed", "the runtime does not answer", nil},
	{"checkpoint-invalid", "a file in which it keeps its state does not fit its configuration, or is damaged", nil},
	{"container-manager-failed", "a part it needs does not start", nil}, {"kubelet-run-failed", "it could not run", nil}, {"command-failed", "it ended with an error", nil},
}

// dropWord takes away a flag or feature gate that the kubelet's release does not know.
var dropWord = []report.Step{
	look.Status("Find where the kubelet is given this flag or feature gate, and remove it. Then start the kubelet.", component.Kubelet),
	look.Kubeadm("Check these files. Remove it from the kubelet-config and kubeadm-config ConfigMaps too, or the next upgrade brings it back.",
		"grep -n -e '--' /var/lib/kubelet/kubeadm-flags.env /etc/default/kubelet /etc/sysconfig/kubelet; grep -n -A9 featureGates /var/lib/kubelet/config.yaml; systemctl cat kubelet"),
}

// newConfig brings a kubelet's configuration file back.
var newConfig = []report.Step{
	look.Logs("Correct what the error names in the kubelet's configuration file. If the file is lost, restore it or copy it from another node. Then start the kubelet.", component.Kubelet),
	look.Kubeadm("Check whether this machine has joined a cluster. Before kubeadm init or kubeadm join, the file is missing and nothing is broken.", "ls -l /var/lib/kubelet/config.yaml /etc/kubernetes/kubelet.conf"),
}

var absentConfig = lazyregexp.New(`open (/[^\s:]+): no such file|config file \\*"(/[^"\\]+)\\*" was empty`)

// lostConfig is the configuration file that the kubelet found missing or empty. It is ""
// after any other exit, and when the file has been put back since.
func lostConfig(n *bundle.Node, e *end) string {
	if e.rank >= len(fatalKubelet) || fatalKubelet[e.rank].id != "kubelet-config-unreadable" {
		return ""
	}
	m := absentConfig.FindStringSubmatch(e.cause + " " + e.excerpt)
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
		{Text: fmt.Sprintf("Move %s aside and start the kubelet, which writes a new one. Running containers are not affected.", file)},
	}
}

// An end is one end of the kubelet that a log shows.
type end struct {
	time    time.Time
	stream  *logs.Stream
	line    int
	offset  int64
	rank    int // how much it explains: the least is best
	cause   string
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
			fix := f.fix
			if file := h.Value("err"); f.id == "checkpoint-invalid" && file != "" {
				fix = newState(file)
			}
			out = append(out, end{h.Time, h.Stream, h.Line, h.Offset, i, f.what + inBrackets(cmp.Or(h.Value("flag"), h.Value("gate"), h.Value("err"))), h.Excerpt(), fix, h.Stat.Sig.Reason})
		}
	}
	exits := n.Hits(signature.Systemd, "unit-process-exited")
	exits = slices.DeleteFunc(exits, func(h logs.At) bool {
		return !strings.HasSuffix(h.Value("unit"), "kubelet.service") || h.Value("code") == "killed" || strings.HasPrefix(h.Value("status"), "0")
	})
	if len(exits) > 1 { // one is what a restart by hand can look like
		for _, h := range exits {
			out = append(out, end{h.Time, h.Stream, h.Line, h.Offset, len(fatalKubelet) + 1, "its process exits with status " + h.Value("status") + " again and again", h.Excerpt(), nil, ""})
		}
	}
	for _, l := range n.Fatal(signature.Kubelet) {
		out = append(out, end{l.Time, l.Stream, l.Number, l.Offset, len(fatalKubelet), "it crashed" + inBrackets(l.Message), l.Excerpt, nil, ""})
	}
	for _, e := range n.Ended(signature.Kubelet) {
		if l := e.Line; !e.Orderly {
			out = append(out, end{l.Time, e.Stream, l.Number, l.Offset, len(fatalKubelet), "it ended with an error" + inBrackets(l.Message), l.Excerpt, nil, e.Reason})
		}
	}
	return out
}

func inBrackets(s string) string {
	if s == "" {
		return ""
	}
	return " (" + s + ")"
}

// lastWords returns the newest end of the kubelet; nil if it did not end, or if
// what a running kubelet says comes after it.
func lastWords(n *logs.Node, recent time.Duration) *end {
	all, runs := ends(n), n.Runs(signature.Kubelet)
	if len(all) == 0 || len(runs) > 0 && runs[len(runs)-1].Ready && !runs[len(runs)-1].Ended() {
		return nil
	}
	last := slices.MaxFunc(all, func(a, b end) int { return cmp.Or(a.time.Compare(b.time), cmp.Compare(a.line, b.line)) })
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
