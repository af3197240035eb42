package brief

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"coldplane/report"
	"coldplane/report/words"
)

// repaired compares a broken cluster with the same cluster after its repair and an upgrade.
func repaired() *report.Diff {
	side := func(control, etcd, version string, year int, size int64, flags map[string]string, members ...string) *report.Report {
		r := &report.Report{Verdict: report.Verdict{Control: control}, Results: []report.Result{{Rule: "CAP101", Subject: "cp1", Outcome: report.Pass}}}
		var versions []report.Version
		var certs []report.Certificate
		var list []report.Member
		for _, node := range []string{"cp1", "cp2"} {
			for _, name := range []string{"apiserver", "scheduler"} {
				versions = append(versions, report.Version{Node: node, Component: "kube-" + name, Version: version})
				certs = append(certs, report.Certificate{Node: node, Origin: "/etc/kubernetes/pki/" + name + ".crt", NotAfter: time.Date(year, 1, 2, len(certs), 0, 0, 0, time.UTC)})
			}
		}
		for _, name := range members {
			list = append(list, report.Member{Name: name, ID: "id-" + name})
		}
		r.Facts = map[string]any{
			report.FactMatrix:   report.Matrix{Rows: []report.MatrixRow{{Subject: "cp1", Name: "etcd", State: etcd}, {Subject: "cp1", Name: "API /readyz", State: etcd}}},
			report.FactVersions: versions, report.FactCertificates: certs, report.FactMembers: list,
			report.FactStore: []report.Store{{Node: "cp1", Size: size}},
			report.FactFlags: map[string]map[string]map[string]string{"cp1": {"etcd": flags}},
		}
		return r
	}
	finding := func(rule string, s report.Severity, text string) report.Finding {
		return report.Finding{ID: rule, Rule: rule, Node: "cp1", Severity: s, Message: text}
	}
	a := side(report.PlaneDown, report.Dead, "v1.30.3", 2026, 2<<30, map[string]string{"--name": "cp1", "--old": "1"}, "cp1", "cp2")
	b := side(report.PlaneUp, report.Alive, "v1.31.0", 2027, 40<<20, map[string]string{"--name": "cp1"}, "cp1", "cp3")
	a.Findings = []report.Finding{finding("CAP101", report.Critical, "etcd is full. It rejects writes."), finding("CAP102", report.Low, "40 % is free."), finding("PKI102", report.Low, "It expires.")}
	b.Findings = []report.Finding{finding("CAP102", report.Low, "60 % is free."), finding("PKI102", report.High, "It expires."), finding("DIR104", report.Info, "A copy exists.")}
	a.Messages = []report.Message{{ID: "%s is full. It rejects writes.", Args: []string{"etcd"}}, {ID: "unused %s", Args: []string{"x"}}}
	d := report.Compare(a, b)
	d.Objects = []report.ObjectChange{
		{Type: "events", OnlyA: 90},
		{Type: "example.com/widgets", OnlyB: 9, SamplesB: []string{"/registry/example.com/widgets/shop/w"}},
		{Type: "minions", Changed: 1, Edited: []string{"/registry/minions/cp1"}},
		{Type: "configmaps", OnlyA: 1, OnlyB: 3, SamplesA: []string{"/registry/configmaps/default/late-marker"}},
	}
	return d
}

func diffLines(b *Diff) []string {
	out := []string{b.Title}
	for _, s := range b.Sections {
		for _, l := range s.Lines {
			out = append(out, fmt.Sprintf("%s | %s %s", s.Heading, l.Finding.Rule, l.Noted()))
		}
	}
	for _, l := range b.Lists {
		for _, item := range l.Items {
			out = append(append(out, item.Text), item.Below...)
		}
	}
	return append(out, b.Footer)
}

func TestShortDiff(t *testing.T) {
	want := []string{
		"Control plane: down → up. Findings: 1 worse, 1 fixed. Objects: 1 deleted.",
		"Worse than before | PKI102 cp1: It expires (was low)",
		"Fixed | CAP101 cp1: etcd is full.",
		"cp1: etcd: down → up",
		"etcd member removed: cp2 (id-cp2)",
		"etcd member added: cp3 (id-cp3)",
		"cp1, cp2: version of kube-apiserver, kube-scheduler: v1.30.3 → v1.31.0",
		"cp1: etcd database size: 2 GiB → 40 MiB",
		"cp1, cp2: renewed apiserver.crt, scheduler.crt (expiry 2026-01-02 → 2027-01-02)",
		"cp1: flag removed: etcd --old=1",
		"configmaps: 1 deleted (default/late-marker), 3 added",
		"widgets.example.com: 9 added",
		"nodes: 1 changed (cp1)",
		"Routine changes: events (90)",
		"All changes: -o wide",
	}
	if d := cmp.Diff(want, diffLines(OfDiff(repaired(), words.For(""), false))); d != "" {
		t.Error(d)
	}
}

func TestWideDiff(t *testing.T) {
	got := strings.Join(diffLines(OfDiff(repaired(), words.For(""), true)), "\n")
	for _, want := range []string{"A copy exists.", "It rejects writes.", "60 % is free. Before: 40 % is free.", "cp1: API /readyz: down → up", "shop/w", "events: 90 deleted"} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q in:\n%s", want, got)
		}
	}
	if strings.Contains(got, "/registry") || strings.Contains(got, "matrix") {
		t.Errorf("an internal path in:\n%s", got)
	}
}

func TestDiffFindingsInKorean(t *testing.T) {
	if d := repaired(); len(d.Messages) != 1 {
		t.Errorf("messages: %v", d.Messages)
	}
	after := &report.Report{
		Findings: []report.Finding{{Severity: report.High, Message: "cp1 and cp2"}},
		Messages: []report.Message{{ID: "%s and %s", Args: []string{"cp1", "cp2"}}},
	}
	ko := words.For("ko")
	got := OfDiff(report.Compare(&report.Report{}, after), ko, false).Sections[0].Lines[0].Text
	if got == "cp1 and cp2" || got != ko.Report(after, report.Options{}).Findings[0].Message {
		t.Errorf("not translated: %q", got)
	}
}
