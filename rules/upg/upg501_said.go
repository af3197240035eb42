package upg

import (
	"errors"
	"slices"
	"strings"
	"sync"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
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

// refusals are the texts of kubeadm that say more than that it ends.
var refusals = sync.OnceValue(func() (ids []string) {
	for _, s := range signature.Table() {
		if s.By&signature.Kubeadm != 0 && s.By&signature.Kubelet == 0 && s.Name != "kubeadm-phase-failed" && s.Name != "etcd-upgrade-skipped" && len(s.Rules) > 0 {
			ids = append(ids, s.Name)
		}
	}
	return ids
})

// kubeadmStops reports why kubeadm ended: a known refusal, else its last words.
func kubeadmStops(p *analyze.Pass) error {
	back := rolledBack
	if slices.ContainsFunc(p.All(), func(n *bundle.Node) bool {
		l, err := logs.OnNode.Try(p, n)
		return err == nil && l.Count(0, "static-pod-hash-unchanged") > 0 // which says why
	}) {
		back = notTaken
	}
	if err := errors.Join(kubeadmSays.Run(p), back.Run(p)); err != nil {
		return err
	}
	for _, n := range p.All() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil || len(l.Hits(0, refusals()...)) > 0 {
			continue
		}
		hits := l.Hits(0, "kubeadm-phase-failed")
		hits = slices.DeleteFunc(hits, func(h logs.At) bool {
			return !h.Kept() || strings.HasSuffix(strings.TrimSpace(h.Excerpt()), "fatal errors occurred:")
		})
		if len(hits) == 0 {
			continue
		}
		last := hits[len(hits)-1]
		p.Report(analyze.Finding{Node: n, Subject: "kubeadm", Severity: report.High, Confidence: report.Probable, ObservedAt: last.Time,
			Kind: report.Symptom, Component: component.Kubeadm, Reason: reason.KubeadmRefused,
			Text: msg.Sprintf("kubeadm failed with \"%s\".", strings.TrimPrefix(said.Words(last), "] FATAL: ")), Evidence: []analyze.Evidence{last.See()},
			Fix: []report.Step{
				{Text: "Fix the reported error, then run the same kubeadm command again. Add --v=5 for more detail."},
			}})
	}
	return nil
}
