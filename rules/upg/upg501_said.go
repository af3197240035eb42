package upg

import (
	"errors"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/event"
	"coldplane/internal/model/function"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/gist"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

// kubeadmSays are the refusals of kubeadm that are no other rule's.
var kubeadmSays = said.Reports()

// rolledBack is what kubeadm says of an upgrade it took back.
var (
	notTaken   = said.Set("not-taken")
	rolledBack = said.Set("rolled-back")
)

// saysWhy reports whether a text is kubeadm's, and says more than that it ends.
func saysWhy(st *scan.Stat) bool {
	s := st.Sig
	ofKubeadm := s.By&signature.Kubeadm != 0 && s.By&signature.Kubelet == 0
	onlyIfOpen := len(s.Reports) > 0 && !slices.ContainsFunc(s.Reports, func(r signature.Report) bool { return !r.Open }) // other evidence may silence it
	return ofKubeadm && len(s.Rules) > 0 && !onlyIfOpen && !s.Says(event.PhaseFailed, event.PhaseSkipped, event.GaveUp)
}

// kubeadmStops reports why kubeadm ended: a known refusal, else its last words.
func kubeadmStops(p *analyze.Pass) error {
	back := rolledBack
	if slices.ContainsFunc(p.All(), func(n *bundle.Node) bool {
		l, err := logs.OnNode.Try(p, n)
		return err == nil && l.CountEvents(0, event.StaticPodUnchanged) > 0 // which says why
	}) {
		back = notTaken
	}
	if err := errors.Join(kubeadmSays.Run(p), back.Run(p)); err != nil {
		return err
	}
	for _, n := range p.All() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil || withoutAdminKubeconfig(p, n, l) || len(l.Where(saysWhy)) > 0 {
			continue
		}
		words, seen, at, ok := lastError(l)
		if !ok {
			continue
		}
		p.Report(analyze.Finding{Node: n, Subject: "kubeadm", Severity: report.High, Confidence: report.Probable, ObservedAt: at,
			Kind: report.Symptom, Component: component.Kubeadm, Reason: reason.KubeadmRefused,
			Text: msg.Sprintf("kubeadm failed with \"%s\".", strings.TrimPrefix(words, "] FATAL: ")), Evidence: []analyze.Evidence{seen},
			Fix: []report.Step{
				{Text: "Fix the reported error, then run the same kubeadm command again. Add --v=5 for more detail."},
			}})
	}
	return nil
}

// withoutAdminKubeconfig reports a command that is for control plane nodes. It was run on a worker, or the node has lost the file.
func withoutAdminKubeconfig(p *analyze.Pass, n *bundle.Node, l *logs.Node) bool {
	at, ok := l.LastEvent(signature.Kubeadm, event.AdminKubeconfigMissing)
	if !ok || over.Superseded(at, l.Events(0, event.UpgradeSucceeded, event.SetUpSucceeded)) {
		return false
	}
	f := analyze.Finding{Node: n, Subject: "admin.conf", Severity: report.High, ObservedAt: at.Time, Kind: report.Fault, Component: component.Kubeadm, Reason: reason.KubeadmRefused,
		Text: msg.Sprintf("kubeadm finds no admin.conf on %s, which only a control plane node has.", n.Name), Evidence: []analyze.Evidence{at.See()},
		Fix: []report.Step{{Text: "Run the command on a control plane node. A worker is upgraded with kubeadm upgrade node, after the control plane."}}}
	if worker, _ := function.IsWorker.Try(p, n); worker {
		f.Text = msg.Sprintf("kubeadm was run on the worker %s, which is not a control plane node. That command needs admin.conf.", n.Name)
	} else if config.Of(p, n, staticpod.APIServer) != nil {
		f.Text = msg.Sprintf("kubeadm needs admin.conf, which is missing on the control plane node %s.", n.Name)
		f.Fix = []report.Step{{Text: "Copy /etc/kubernetes/admin.conf from another control plane node, or write it again with kubeadm init phase kubeconfig admin and the cluster's configuration. Then run the command again."}}
	}
	p.Report(f)
	return true
}

// lastError returns the error of a phase, or else whatever kubeadm printed before it gave up.
func lastError(l *logs.Node) (words string, seen analyze.Evidence, at time.Time, ok bool) {
	for _, h := range slices.Backward(l.Events(0, event.PhaseFailed, event.EtcdClusterUnhealthy)) {
		if h.Kept() && !strings.HasSuffix(strings.TrimSpace(h.Excerpt()), "fatal errors occurred:") {
			return said.Words(h), h.See(), h.Time, true
		}
	}
	end, gaveUp := l.LastEvent(signature.Kubeadm, event.GaveUp)
	if !gaveUp || over.Superseded(end, l.Events(0, event.UpgradeSucceeded, event.SetUpSucceeded)) {
		return "", seen, at, false
	}
	tail := end.Stream.Result.Tail
	i := slices.IndexFunc(tail, func(line scan.Line) bool { return line.Number == end.Line })
	if i < 1 || strings.HasPrefix(tail[i-1].Message, "[preflight]") { // a check has said why
		return "", seen, at, false
	}
	return gist.Of(tail[i-1].Text()), analyze.See(end.Stream.Ref(tail[i-1].Number, tail[i-1].Offset), tail[i-1].Excerpt), end.Time, true
}
