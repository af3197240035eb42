package rules

import (
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/pki/pkitest"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// TestMergeSame: two questions of a family that point at the same places are
// one finding with the steps of both; a cause and its consequence stay two.
func TestMergeSame(t *testing.T) {
	at := []report.Evidence{{Path: "etc/kubernetes/manifests/etcd.yaml", Line: 7}}
	f := func(rule string, sev report.Severity, step string) report.Finding {
		return report.Finding{ID: rule, Rule: rule, Component: map[string]report.ComponentName{"PKI101": "pki"}[rule], Severity: sev, Message: "It says " + rule + ".", Evidence: at, Fix: []report.Step{{Text: "the same"}, {Text: step}}, References: []string{"https://etcd.io/" + step}}
	}
	got := mergeSame(new(msg.Table), []report.Finding{f("STA203", report.Medium, "a"), f("STA206", report.High, "b")}, nil)
	if len(got) != 1 || got[0].Rule != "STA206" || got[0].Message != "It says STA206. Also (STA203): It says STA203." || len(got[0].Fix) != 3 || len(got[0].References) != 2 {
		t.Errorf("same family: %+v", got)
	}
	for _, two := range [][2]string{{"PKI101", "PKI304"}, {"STA203", "UPG301"}} {
		if got := mergeSame(new(msg.Table), []report.Finding{f(two[0], report.High, "a"), f(two[1], report.High, "b")}, nil); len(got) != 2 {
			t.Errorf("%v became one: %+v", two, got)
		}
	}
}

// TestVIPOnAnExpiredCredential: the expired certificate and the static pod of
// the virtual address that lives on it are both told, one as the other's cause.
func TestVIPOnAnExpiredCredential(t *testing.T) {
	files, err := analyzetest.Base("single")
	if err != nil {
		t.Fatal(err)
	}
	files["etc/kubernetes/manifests/kube-vip.yaml"] = []byte(`apiVersion: v1
kind: Pod
metadata: {name: kube-vip, namespace: kube-system}
spec:
  containers: [{name: kube-vip, image: "ghcr.io/kube-vip/kube-vip:v0.8.9"}]
  volumes:
  - name: kubeconfig
    hostPath:
      path: /etc/kubernetes/admin.conf
`)
	files["x!pki"] = []byte("admin.conf to=2026-05-01\n")
	if err := pkitest.Make(files); err != nil {
		t.Fatal(err)
	}
	for _, target := range []string{"", "v1.38.0"} {
		set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, files)}, bundle.Options{SpoolDir: t.TempDir()})
		if err != nil {
			t.Fatal(err)
		}
		defer set.Close()
		r, err := Evaluate(t.Context(), set, Options{Options: analyze.Options{Target: target, AsOf: time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)}})
		if err != nil {
			t.Fatal(err)
		}
		var cause, effect *report.Finding
		for i := range r.Findings {
			switch f := &r.Findings[i]; f.Rule {
			case "PKI101":
				cause = f
			case "PKI304":
				effect = f
			}
		}
		if cause == nil || effect == nil {
			t.Fatalf("target %q: PKI101 %v, PKI304 %v", target, cause, effect)
		}
		if !strings.Contains(effect.Message, "The certificate of static pod kube-vip in /etc/kubernetes/admin.conf expired") || strings.Contains(cause.Message, "Also") ||
			len(effect.ExplainedBy) != 1 || effect.ExplainedBy[0] != cause.ID || len(effect.Fix) == 0 {
			t.Errorf("target %q:\n%+v\n%+v", target, cause, effect)
		}
	}
}
