package rules

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/bundle/hostfacts"
	"coldplane/report"
)

// audited is a healthy three-node cluster of 1.36.3 with etcd 3.6.14, a fresh
// snapshot and room on every node, on its way to 1.37.2.
func audited(t *testing.T) *scene {
	t.Helper()
	s := newScene(t, "ha")
	s.base(s.now.Add(-2))
	s.readyNodes()
	for p, b := range s.files {
		s.files[p] = []byte(strings.NewReplacer("v1.37.2", "v1.36.3", "etcd:3.7.3-0", "etcd:3.6.14-0").Replace(string(b)))
	}
	for i, o := range s.objects {
		s.objects[i] = strings.ReplaceAll(o, "v1.37.2", "v1.36.3")
	}
	for _, n := range s.nodes {
		s.log(n, "etcd", 0, "960h "+serving)
		for _, c := range []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler"} {
			s.log(n, c, 0, "960h IKLOG       1 dynamic_cafile_content.go:160] Starting controller")
		}
		s.put(n, "journal/kubelet.log", []byte("I0422 00:00:00.100000     900 server.go:529] \"Kubelet version\" kubeletVersion=\"v1.36.3\"\n"))
		s.put(n, "journal/kernel.log", []byte("Apr 22 00:00:00 "+n.name+" kernel: Linux version 6.8.0\n"))
		s.json(n, hostfacts.MountsPath, []hostfacts.Mount{{Device: "/dev/sda1", MountPoint: "/", FSType: "ext4", Size: 100 << 30, Available: 80 << 30, Free: 80 << 30, InodesFree: 1 << 20}})
	}
	var health []string
	for _, name := range s.names() {
		health = append(health, fmt.Sprintf(`{"endpoint":"https://%s:2379","health":true}`, s.nodes[name].ip))
	}
	s.files["etcdctl/health.json"] = []byte("[" + strings.Join(health, ",") + "]")
	return s
}

// snapshot adds a snapshot of now.
func (s *scene) snapshot() {
	s.files["etcd/snapshot.db!etcd"] = []byte(s.members + "meta consistent_index=20 term=4 storageVersion=3.6.0 clusterVersion=3.6.0\n" + strings.Join(s.objects, "") + strings.Join(s.later, "") + "trailer\n")
}

// TestAuditReady: a clean cluster on a supported path, judged by the whole
// catalogue, is ready, with nothing of low or above.
func TestAuditReady(t *testing.T) {
	s := audited(t)
	s.snapshot()
	r := s.report("v1.37.2")
	for _, f := range r.Findings {
		if f.Severity.AtLeast(report.Low) {
			t.Errorf("%s %s %s %s: %s", f.Rule, f.Severity, f.Node, f.Subject, f.Message)
		}
	}
	if r.Plan.State != report.PlanReady || r.Verdict.Upgrade != "The cluster can be upgraded to v1.37.2." || r.Verdict.Headline != nil || r.Plan.Incident != "" {
		t.Errorf("plan %+v\nverdict %+v", r.Plan, r.Verdict)
	}
}

// TestSlowAuditFaults: what an upgrade stumbles over, each alone in a cluster that
// is ready but for it. finds are "RULE severity node pattern"; other findings of
// medium and above are not there.
func TestSlowAuditFaults(t *testing.T) {
	config := func(s *scene, old, new string) {
		b := string(s.files["kubeadm-config.yaml"])
		if !strings.Contains(b, old) {
			s.t.Fatalf("kubeadm-config has no %q", old)
		}
		s.files["kubeadm-config.yaml"] = []byte(strings.Replace(b, old, new, 1))
	}
	for _, c := range []struct {
		name   string
		make   func(*scene)
		state  string
		finds  []string
		target string
	}{
		{"an object the target cannot decode", func(s *scene) {
			s.objects = append(s.objects, "put /registry/workloads/shop/a gvk=scheduling.k8s.io/v1alpha2/Workload\n")
		}, report.PlanBlocked, []string{"UPG201 critical - 1 object stored as scheduling.k8s.io/v1alpha2 Workload cannot be decoded by Kubernetes 1.37.* Listing workloads.scheduling.k8s.io"}, ""},
		{"a definition without a stored version", func(s *scene) {
			s.objects = append(s.objects, `object key=/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  names: {plural: widgets, kind: Widget}
  versions: [{name: v1, served: true, storage: true}]
  conversion: {}
status: {storedVersions: [v1]}
end
put /registry/example.com/widgets/shop/a json=example.com/v1alpha1/Widget
`)
		}, report.PlanWarnings, []string{"UPG203 high - 1 object of widgets.example.com is stored as v1alpha1, which its CRD no longer defines"}, ""},
		{"etcd below the floor, as kubeadm 1.36 leaves it", func(s *scene) {
			for _, n := range s.nodes {
				s.edit(n, "etc/kubernetes/manifests/etcd.yaml", "etcd:3.6.14-0", "etcd:3.6.8-0")
			}
		}, report.PlanWarnings, []string{"UPG401 medium cp1 etcd 3.6.8 is older than 3.6.11, the minimum for a safe upgrade to 3.7", "UPG401 medium cp2 3.6.8", "UPG401 medium cp3 3.6.8"}, ""},
		{"a removed flag", func(s *scene) {
			config(s, "    controllerManager: {}", "    controllerManager:\n      extraArgs:\n      - {name: concurrent-service-syncs, value: \"3\"}")
			for _, n := range s.nodes {
				s.edit(n, "etc/kubernetes/manifests/kube-controller-manager.yaml", "    - --use-service-account-credentials=true", "    - --use-service-account-credentials=true\n    - --concurrent-service-syncs=3")
			}
		}, report.PlanBlocked, []string{"UPG301 critical - kube-controller-manager --concurrent-service-syncs .kubeadm-config. was removed in 1.37"}, ""},
		{"a locked gate", func(s *scene) {
			config(s, "    scheduler: {}", "    scheduler:\n      extraArgs:\n      - {name: feature-gates, value: \"DRAExtendedResource=false\"}")
			for _, n := range s.nodes {
				s.edit(n, "etc/kubernetes/manifests/kube-scheduler.yaml", "    - --leader-elect=true", "    - --leader-elect=true\n    - --feature-gates=DRAExtendedResource=false")
			}
		}, report.PlanBlocked, []string{"UPG301 critical - DRAExtendedResource .* is locked to true in 1.37"}, ""},
		{"a kubelet left behind", func(s *scene) {
			for i, o := range s.objects {
				if strings.Contains(o, "kind: Node\nmetadata: {name: w2,") {
					s.objects[i] = strings.ReplaceAll(o, "v1.36.3", "v1.33.13")
				}
			}
		}, report.PlanBlocked, []string{"UPG103 high - kubelet 1.33.13 on w2 is too old for the target version 1.37.2. It is 4 minor versions older"}, ""},
		{"a CA that ends", func(s *scene) {
			s.files["all!pki"] = []byte("ca to=2026-08-01T00:00:00Z\n")
		}, report.PlanWarnings, []string{"PKI103 high"}, ""},
		{"no room for the copy of etcd", func(s *scene) {
			s.json(s.nodes["cp2"], hostfacts.MountsPath, []hostfacts.Mount{{Device: "/dev/sda1", MountPoint: "/", FSType: "ext4", Size: 100 << 30, Available: 80 << 30, Free: 80 << 30, InodesFree: 1 << 20},
				{Device: "/dev/sda2", MountPoint: "/etc/kubernetes", FSType: "ext4", Size: 128 << 10, Available: 24 << 10, Free: 24 << 10, InodesFree: 1 << 10}})
		}, report.PlanBlocked, []string{"UPG502 high cp2 too little space for kubeadm's etcd backup. The data directory is"}, ""},
		{"a hand edit", func(s *scene) {
			for _, n := range s.nodes {
				s.edit(n, "etc/kubernetes/manifests/etcd.yaml", "    - --snapshot-count", "    - --quota-backend-bytes=8589934592\n    - --snapshot-count")
			}
		}, report.PlanWarnings, []string{"STA206 high cp1 database quota", "STA206 high cp2 database quota", "STA206 high cp3 database quota changes to etcd's default of 2 GiB"}, ""},
		{"two minors at once", func(*scene) {}, report.PlanBlocked, []string{"UPG102 critical - from 1.36.3 to 1.38.0 skips 1.37"}, "v1.38.0"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := audited(t)
			c.make(s)
			s.snapshot()
			r := s.report(cmp.Or(c.target, "v1.37.2"))
			holds(t, r, c.finds)
			if f := r.HeadlineFinding(); f != nil && strings.HasPrefix(f.Rule, "UPG") && !strings.HasPrefix(r.Verdict.Summary, "No ongoing incident. Top risk: ") {
				t.Errorf("verdict %q", r.Verdict.Summary)
			}
			if r.Plan.State != c.state || r.Plan.Incident != "" || r.Verdict.Upgrade != r.Plan.Summary {
				t.Errorf("plan %s, %q, incident %q", r.Plan.State, r.Plan.Summary, r.Plan.Incident)
			}
		})
	}
	t.Run("no snapshot", func(t *testing.T) {
		r := audited(t).report("v1.37.2")
		holds(t, r, []string{"RST106 high cp1 No etcd backup was found in the input"})
		if r.Plan.State != report.PlanWarnings || !strings.Contains(r.Plan.First[0].Command, "snapshot save") {
			t.Errorf("plan %+v", r.Plan)
		}
	})
	t.Run("a learner in the v2 store", func(t *testing.T) {
		s := audited(t)
		for p, b := range s.files {
			s.files[p] = []byte(strings.NewReplacer("v1.36.3", "v1.33.13", "etcd:3.6.14-0", "etcd:3.5.26-0").Replace(string(b)))
		}
		for i, o := range s.objects {
			s.objects[i] = strings.ReplaceAll(o, "v1.36.3", "v1.33.13")
		}
		s.lay()
		members := strings.Replace(s.members, "client=https://10.0.0.12:2379", "client=https://10.0.0.12:2379 learner", 1)
		for _, n := range s.nodes {
			db := s.root(n) + "/" + n.dataDir
			s.files[db+"/member/snap/db!etcd"] = []byte("version 3.5\n" + members + "meta consistent_index=90 term=2 voters=a1,a2,a3 clusterVersion=3.5.0\n" + strings.Join(s.objects, "") + strings.Join(s.later, ""))
			s.files[db+"!wal"] = fmt.Appendf(nil, "node %x cluster c1\n%ssnap 2 90 version=3.5.0 members=a1,a2,a3\nmark 90 2\nstate\n", n.id, s.members)
		}
		s.laid = true
		r := s.report("v1.34.4")
		var got []string
		for _, f := range r.Findings {
			if f.Rule == "UPG402" && f.Severity == report.Critical {
				got = append(got, f.Message)
			}
		}
		if len(got) != 1 || !regexp.MustCompile(`^etcd member cp2 \(a2\) is a learner in the database but a voter in the v2 store\. etcd 3.6 would treat it as a learner`).MatchString(got[0]) || r.Plan.State != report.PlanBlocked {
			t.Errorf("%q, plan %s", got, r.Plan.Summary)
		}
	})
}

// holds wants these findings ("RULE severity node pattern", - for no node) and
// no other of medium and above.
func holds(t *testing.T, r *report.Report, finds []string) {
	t.Helper()
	met := make([]bool, len(finds))
	for _, f := range r.Findings {
		i := slices.IndexFunc(finds, func(w string) bool {
			p := strings.SplitN(w, " ", 4)
			return f.Rule == p[0] && string(f.Severity) == p[1] && (len(p) < 3 || cmp.Or(f.Node, "-") == p[2] && regexp.MustCompile(p[3]).MatchString(f.Message))
		})
		switch {
		case i >= 0:
			met[i] = true
		case f.Severity.AtLeast(report.Medium):
			t.Errorf("%s %s %s %s: %s", f.Rule, f.Severity, f.Node, f.Subject, f.Message)
		}
	}
	for i, m := range met {
		if !m {
			t.Errorf("not there: %s", finds[i])
		}
	}
}

// TestAuditOfAnIncident: whatever the audit finds, a cluster in trouble is not
// ready: the upgrade waits, and the first step is the incident's.
func TestAuditOfAnIncident(t *testing.T) {
	for _, c := range []struct {
		name     string
		make     func(*scene)
		says     string // pattern of the verdict's answer
		headline string
	}{
		{"processes of two nodes gone", func(s *scene) {
			s.later = s.later[:2]
			s.loseProcesses(10*time.Minute, "cp1", "cp2")
			for _, name := range []string{"cp1", "cp2"} {
				s.nodes[name].ladder = s.down(s.nodes[name], true)
			}
			s.nodes["cp3"].ladder = s.probes(s.nodes["cp3"], false)
		}, `^Do not upgrade to v1.37.2 during an incident\. The control plane is down\. The incident began at 2026-05-31 23:50:00Z\.$`, "NOD106"},
		{"no space", func(s *scene) {
			s.meta = "alarm NOSPACE a1\n"
			for _, n := range s.nodes {
				s.log(n, "etcd", 0, "20m1s "+overQuota)
			}
		}, `The control plane is degraded\. The incident began at 2026-05-31 23:39:59Z`, "CAP101"},
		{"a kubelet stopped", func(s *scene) {
			s.nodes["cp2"].kubelet = "inactive"
		}, `^Do not upgrade to v1.37.2 during an incident\. The control plane is degraded\. The incident began at`, "NOD106"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := audited(t)
			c.make(s)
			s.snapshot()
			r := s.report("v1.37.2")
			head := ""
			if f := r.HeadlineFinding(); f != nil {
				head = f.Rule
			}
			if head != c.headline || r.Plan.State != report.PlanBlocked || !regexp.MustCompile(c.says).MatchString(r.Verdict.Upgrade) {
				t.Errorf("headline %s, plan %s: %s", head, r.Plan.State, r.Verdict.Upgrade)
			}
			if first := r.Plan.First[0].Text; !strings.HasPrefix(first, "Resolve the incident first ("+c.headline) || !strings.Contains(first, "Start with this step: ") {
				t.Errorf("the first step is %q", first)
			}
		})
	}
}
