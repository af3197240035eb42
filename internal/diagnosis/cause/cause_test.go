package cause

import (
	"slices"
	"testing"
	"time"

	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

func faultOf(c report.ComponentName, why report.Reason, subject string) Hypothesis {
	return Hypothesis{ID: string(c) + string(why), Node: "cp1", Subject: subject, Component: c, Reason: why,
		Kind: report.Fault, Impact: Total, Confidence: report.Certain, Grounds: report.GroundsNecessary, Fixed: true}
}

func symptom(c report.ComponentName, why report.Reason) Hypothesis {
	f := faultOf(c, why, string(c))
	f.ID, f.Kind, f.Grounds = f.ID+"!", report.Symptom, report.GroundsNamed
	return f
}

func TestLinks(t *testing.T) {
	flag, refused := faultOf(component.Etcd, reason.UnknownFlag, "etcd"), symptom(component.APIServer, reason.ConnectionRefused)
	toEtcd := func(state report.NeedState) Case {
		return Case{Needs: []Need{{Need: report.Need{Node: "cp1", Component: component.APIServer, Kind: report.NeedConnection, State: state, Provider: component.Etcd, ProviderNode: "cp1"}}}}
	}
	link := faultOf(component.EtcdCluster, reason.SlowNetwork, "link")
	slow := Case{Needs: []Need{{Need: report.Need{Component: link.Component, Kind: report.NeedSpeed, State: report.NeedUnmet, Cause: link.ID}}}}
	kubelet, noLeader := faultOf(component.Kubelet, reason.KubeletDown, "kubelet"), symptom(component.Scheduler, reason.NoLeader)
	noLeader.Node = ""
	leftOver, otherKubelet := faultOf(component.PKI, reason.CAReplaced, "CA"), symptom(component.Kubelet, reason.KubeconfigInvalid)
	leftOver.Kind, otherKubelet.Node = report.Risk, "w1"
	refusal := faultOf(component.Kubeadm, reason.KubeadmRefused, "certificate")
	refusal.Reported = true
	traced := faultOf(component.Scheduler, reason.RepeatedErrors, "kube-scheduler")
	traced.Origin, traced.Impact = Observer, Minor
	lacksKey, differs := faultOf(component.APIServer, reason.EncryptionKeyMissing, "key"), faultOf(component.APIServer, reason.FlagsDiffer, "file")
	lacksKey.Evidence = []report.Evidence{{Path: "encryption.yaml"}}
	otherFile := differs
	differs.Evidence = lacksKey.Evidence
	learner := faultOf(component.EtcdCluster, reason.MemberNotStarted, "member")
	learner.Node, learner.Impact, learner.Args.Member = "", Breaking, "cp3"
	probedOn := func(node string) Hypothesis {
		h := symptom(component.Endpoint, reason.EndpointUnusable)
		h.Node, h.Evidence = "", []report.Evidence{{Node: node}}
		return h
	}
	for name, c := range map[string]struct {
		Case
		a, b Hypothesis
		rule string
	}{
		"the error names etcd's address":     {toEtcd(report.NeedUnmet), flag, refused, "unmet-need"},
		"a step that nothing has needed":     {Case{}, leftOver, symptom(component.Nodes, reason.NodesNotReady), ""},
		"another kubelet's credentials":      {Case{}, faultOf(component.PKI, reason.KubeletCredentialBroken, "kubelet.conf"), otherKubelet, ""},
		"kubeadm has said why it stops":      {Case{}, faultOf(component.Etcd, reason.SlowDisk, "disk"), refusal, ""},
		"no API without etcd":                {Case{}, flag, refused, "provider-down"},
		"its probe fails without etcd":       {Case{}, flag, symptom(component.APIServer, reason.Killed), "provider-down"},
		"the API beside a learner":           {Case{}, learner, probedOn("cp3"), "consequence"},
		"the API beside a voter":             {Case{}, learner, probedOn("cp2"), ""},
		"etcd answered":                      {toEtcd(report.NeedMet), flag, refused, ""},
		"etcd has not read the flag":         {Case{Up: []Party{{"cp1", component.Etcd}}}, flag, refused, ""},
		"the error names the full disk":      {Case{}, faultOf(component.Host, reason.DiskFull, "/"), symptom(component.Etcd, reason.DiskFull), "names-condition"},
		"a full disk and an unknown panic":   {Case{}, faultOf(component.Host, reason.DiskFull, "/"), symptom(component.Etcd, reason.Panic), ""},
		"a missing name is no expiry":        {Case{}, faultOf(component.PKI, reason.CertificateNameMismatch, "apiserver.crt"), symptom(component.Scheduler, reason.CertificateExpired), ""},
		"its own certificate":                {Case{}, faultOf(component.PKI, reason.CertificateExpired, "scheduler.conf"), noLeader, "cannot-work"},
		"a certificate that it does not use": {Case{}, faultOf(component.PKI, reason.CertificateExpired, "front-proxy-client.crt"), noLeader, ""},
		"a webhook that is only upstream":    {Case{}, faultOf(component.Extensions, reason.WebhookUnavailable, "hook"), noLeader, ""},
		"another API server is up":           {Case{Up: []Party{{"cp2", component.APIServer}}}, symptom(component.APIServer, reason.Panic), noLeader, ""},
		"nothing starts the pod":             {Case{}, kubelet, symptom(component.Scheduler, reason.NotRunning), "not-started"},
		"a running pod needs no kubelet":     {Case{}, kubelet, symptom(component.Scheduler, reason.LeaseLost), ""},
		"errors that were traced to an edit": {Case{}, traced, noLeader, "cannot-work"},
		"the copy that lacks a key":          {Case{}, lacksKey, differs, report.LinkSameFault},
		"another file differs":               {Case{}, lacksKey, otherFile, ""},
		"a slow link":                        {slow, link, symptom(component.APIServer, reason.RepeatedErrors), "bottleneck"},
		"a slow link is no panic":            {slow, link, symptom(component.APIServer, reason.Panic), ""},
		"a slow link refuses nothing":        {slow, link, refused, ""},
		"an alarm does not fill etcd":        {Case{}, faultOf(component.EtcdCluster, reason.NoSpaceAlarm, "alarm"), faultOf(component.EtcdCluster, reason.NearQuota, "size"), ""},
	} {
		got := ""
		for _, l := range Explain(c.Case, []Hypothesis{c.a, c.b}, time.Time{}).Links {
			if got += l.Rule; l.Cause.ID != c.a.ID || l.Grounds == "" {
				t.Errorf("%s: %s explains %s on the grounds %q", name, l.Cause.ID, l.Effect.ID, l.Grounds)
			}
		}
		if got != c.rule {
			t.Errorf("%s: linked by %q, want %q", name, got, c.rule)
		}
	}
}

func TestClaims(t *testing.T) {
	scheduling := []report.Function{{Name: report.FunctionScheduler, State: report.FunctionFailing}}
	flag, crash := faultOf(component.Scheduler, reason.UnknownFlag, "kube-scheduler"), symptom(component.Scheduler, reason.Panic)
	crash.Impact = Breaking
	bystander := faultOf(component.PKI, reason.CertificateExpired, "front-proxy-client.crt")
	for name, c := range map[string]struct {
		proposed  []Hypothesis
		functions []report.Function
		headline  string
		claim     report.Claim
		suspects  []string
	}{
		"it exits with the flag": {[]Hypothesis{bystander, crash, flag}, scheduling, flag.ID, report.ClaimRootCause, nil},
		"nothing has run":        {[]Hypothesis{flag}, nil, flag.ID, report.ClaimWillFail, nil},
		"graver and upstream":    {[]Hypothesis{bystander, crash}, scheduling, crash.ID, report.ClaimNotFound, []string{bystander.ID}},
	} {
		r := Explain(Case{Functions: c.functions}, c.proposed, time.Time{})
		var suspects []string
		for _, f := range r.Suspects {
			suspects = append(suspects, f.ID)
		}
		if r.Roots[0].ID != c.headline || r.Claim != c.claim || !slices.Equal(suspects, c.suspects) {
			t.Errorf("%s: %s, %s, suspects %v", name, r.Roots[0].ID, r.Claim, suspects)
		}
	}
}

func TestAFaultInsideTheEndpointExplainsItsFailure(t *testing.T) {
	outside, inside := faultOf(component.Endpoint, reason.EndpointUnusable, "vip"), faultOf(component.Endpoint, reason.CircularDependency, "kube-vip")
	inside.Origin = Observer
	r := Explain(Case{Needs: []Need{{Need: report.Need{Node: "cp1", Component: component.Kubelet, Kind: report.NeedConnection, State: report.NeedUnmet, Cause: outside.ID, Findings: []string{inside.ID}}}}}, []Hypothesis{outside, inside}, time.Time{})
	if len(r.Roots) != 1 || r.Roots[0].ID != inside.ID {
		t.Errorf("%d roots, the first is %s", len(r.Roots), r.Roots[0].ID)
	}
}
