package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/report"
)

const encryptionFile = "etc/kubernetes/pki/enc.yaml"

// encryptWith gives each node's API server the keys in one word, such as "new+old".
func (s *scene) encryptWith(keys string) {
	for i, name := range s.names() {
		config := []byte("apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources:\n- resources: [secrets]\n  providers:\n")
		for key := range strings.SplitSeq(strings.Fields(keys)[i], "+") {
			config = fmt.Appendf(config, "  - aescbc: {keys: [{name: %s, secret: REDACTED}]}\n", key)
		}
		s.edit(s.nodes[name], "etc/kubernetes/manifests/kube-apiserver.yaml", "    - --etcd-cafile", "    - --encryption-provider-config=/"+encryptionFile+"\n    - --etcd-cafile")
		s.put(s.nodes[name], encryptionFile, config)
	}
}

func wantHeadline(t *testing.T, r *report.Report, beginning string) {
	t.Helper()
	if f := r.HeadlineFinding(); f == nil || !strings.HasPrefix(f.Message, beginning) {
		t.Fatalf("the headline does not begin with %q:\n%s", beginning, story(r))
	}
}

func TestRotationOfAnEncryptionKey(t *testing.T) {
	for name, c := range map[string]struct {
		keys, stored string
		restarted    bool // cp1's API server, since its file was edited
		shared       bool
		firstStep    string
	}{
		"one node has the new key":            {"new+old old old", "new", true, true, ""},
		"nothing has run with that file":      {"new+old old old", "new", false, false, "Look for the missing key"},
		"the copy would remove a key":         {"new+old old+third old", "new", true, false, ""},
		"the old key is gone":                 {"new", "old", true, false, "Look for the missing key"},
		"the old key is still in the process": {"new", "old", false, false, "Do not restart kube-apiserver on cp1"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, map[bool]string{true: "ha", false: "single"}[strings.Contains(c.keys, " ")])
			s.base(s.now)
			s.objects = append(s.objects, "put /registry/secrets/ns/a enc=aescbc:"+c.stored+" size=100\n")
			s.encryptWith(c.keys)
			if s.touch(s.nodes["cp1"], encryptionFile, time.Hour); c.restarted {
				s.nodes["cp1"].containers["kube-apiserver"] = ctr{running: true, since: s.now.Add(-59 * time.Minute)}
			}
			r := s.report("")
			wantHeadline(t, r, "The change of encryption at rest was not finished: kube-apiserver cannot read 1 object")
			wantPlan(t, r, "ADM301", "share-encryption", c.shared)
			if got := r.Verdict.Do[0].Text; !strings.HasPrefix(got, c.firstStep) {
				t.Errorf("the first step is %q", got)
			}
		})
	}
}

func TestRenewalThatLeftACertificateOut(t *testing.T) {
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		issued, written time.Duration // ago, of another certificate
		want            string
	}{
		"renewed the day before":   {2 * day, 2 * day, "The renewal of the certificates was not finished: "},
		"issued again long before": {35 * day, 35 * day, "Certificate "},
		"only touched":             {35 * day, 2 * day, "Certificate "},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, "single")
			s.base(s.now)
			s.files["all!pki"] = fmt.Appendf(nil, "apiserver from=%s\napiserver-etcd-client to=%s\n", s.now.Add(-c.issued).Format(time.RFC3339), s.now.Add(-day).Format(time.RFC3339))
			s.touch(s.nodes["cp1"], "etc/kubernetes/pki/apiserver.crt", c.written)
			r := s.report("")
			wantHeadline(t, r, c.want)
			wantPlan(t, r, "PKI101", "renew-certificates", true)
		})
	}
}

func TestExpiredAdminConfAloneRestartsNothing(t *testing.T) {
	s := newScene(t, "single")
	s.base(s.now)
	s.files["all!pki"] = fmt.Appendf(nil, "admin.conf to=%s\n", s.now.Add(-time.Hour).Format(time.RFC3339))
	r := s.report("")
	wantPlan(t, r, "PKI101", "renew-certificates", true)
	var commands string
	for _, step := range r.Recovery.Steps {
		commands += step.Command + "\n"
	}
	if !strings.Contains(commands, "certs renew admin.conf") || !strings.Contains(commands, ".kube/config") || strings.Contains(commands, "stop_containers running") {
		t.Error(commands)
	}
}

func TestWorkerLeftCordoned(t *testing.T) {
	for name, c := range map[string]struct{ earlier, ready, want string }{
		"after an upgrade": {"v1.36.3", "True", "The upgrade to 1.37.2 was not finished: No Node takes new pods"},
		"after a restart":  {"v1.37.2", "True", "No Node takes new pods"},
		"while it is down": {"v1.37.2", "Unknown", "No Node takes new pods"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, "single")
			s.base(s.now)
			s.node("w1", "10.0.0.31", "a", c.ready, "KubeletReady", s.now.Add(-time.Hour), true)
			s.amend("status:\n", "spec: {unschedulable: true, taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule}]}\nstatus:\n")
			for _, namespace := range []string{"shop", "billing"} {
				s.pod(namespace, "web", "", nil, "  conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable}]")
			}
			s.log(s.nodes["cp1"], "kube-apiserver", 0, "5h IKLOG 1 server.go:150] Version: "+c.earlier)
			s.log(s.nodes["cp1"], "kube-apiserver", 1, "1h IKLOG 1 server.go:150] Version: v1.37.2")
			r := s.report("")
			wantHeadline(t, r, c.want)
			wantPlan(t, r, "OUT101", "uncordon", c.ready == "True")
		})
	}
}

// amend replaces a text in the object that was added last.
func (s *scene) amend(old, new string) {
	s.objects[len(s.objects)-1] = strings.Replace(s.objects[len(s.objects)-1], old, new, 1)
}

// A credential that nothing presents is a risk, but only if a request to the API has succeeded.
func TestUntrustedPeerCertificate(t *testing.T) {
	for name, c := range map[string]struct {
		base   string
		probed bool
		want   report.FindingKind
	}{
		"one member":             {"single", true, report.Risk},
		"one member, not probed": {"single", false, report.Fault},
		"three members":          {"ha", true, report.Fault},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, c.base)
			s.base(s.now)
			if s.files["all!pki"] = []byte("etcd/peer ca=other\n"); !c.probed {
				s.nodes["cp1"].ladder = nil
			}
			r := s.report("")
			if !slices.ContainsFunc(r.Findings, func(f report.Finding) bool { return f.Rule == "PKI202" && f.Kind == c.want }) {
				t.Errorf("there is no PKI202 that is a %s:\n%s", c.want, story(r))
			}
		})
	}
}
