package recovery_test

import (
	"os"
	"regexp"
	"slices"
	"testing"
	"time"
)

// The copy runs. The file that its removal puts into effect has a value which etcd refuses.
func TestPlanPutsNoFaultIntoEffect(t *testing.T) {
	for value, c := range map[string]struct{ plan, want, not string }{
		"8GB":  {"remove-duplicate", `Set --quota-backend-bytes=8589934592.*Move etcd\.yaml\.bak.*Restart etcd`, `(?s)Restart etcd.*Restart etcd`},
		"lots": {"", `Fix STA203 first`, `mv `},
	} {
		root := incident(t, "untouched-one/cp1")
		running, err := os.ReadFile(root + manifests + "etcd.yaml")
		if err != nil {
			t.Fatal(err)
		}
		writeIn(t, root, manifests+"etcd.yaml.bak", string(running))
		replaceIn(t, root+manifests+"etcd.yaml", "    - --name=", "    - --quota-backend-bytes="+value+"\n    - --name=")
		r := analyzed(t, time.Time{}, root)
		if r.Recovery != nil && r.Recovery.Plan == "fix-flag" { // either fault may be the headline
			c.plan = "fix-flag"
		}
		if r.HeadlineFinding().Rule == "STA203" && c.plan == "" {
			c.want = `Correct --quota-backend-bytes`
		}
		expectAdvice(t, r, c.plan, c.want, c.not)
	}
}

// No rule reads a manifest while it lies outside the kubelet's directory.
func TestReturnedManifestIsCheckedFirst(t *testing.T) {
	for flag, c := range map[string]struct{ plan, want string }{
		"--profiling=false":     {"return-manifests", `back into the kubelet`},
		"--profilng=false":      {"return-manifests", `Change --profilng to --profiling.*back into the kubelet.*Restart kube-scheduler`},
		"--secure-port=several": {"", `no plan is safe.*another fault \(STA203\).*secure-port`},
	} {
		const manifest, parked = "etc/kubernetes/manifests/kube-scheduler.yaml", "etc/kubernetes/kube-scheduler.yaml"
		root := incident(t, "untouched-one/cp1", slices.Concat(withoutTraces, []fileEdit{addsFlag("kube-scheduler", flag), {file: "/host"},
			{"/coldplane/MANIFEST.json", `"` + manifest, `"` + parked}, {"/coldplane/MANIFEST.json", `"/` + manifest, `"/` + parked}})...)
		if err := os.Rename(root+"/"+manifest, root+"/"+parked); err != nil {
			t.Fatal(err)
		}
		expectAdvice(t, analyzed(t, time.Time{}, root), c.plan, c.want, "")
	}
}

func TestJoinedPlansShareTheirRestart(t *testing.T) {
	r := analyzed(t, time.Time{}, incident(t, "certificates-expired/cp1", addsFlag("kube-apiserver", "--profilng=false")))
	expectAdvice(t, r, r.Recovery.Plan, `certs renew all.*Change --profilng to --profiling.*Restart [^\n]*kube-apiserver.*Wait until kube-apiserver`, `(?s)renew all.*renew all|stop_containers running.*stop_containers running`)
	if len(r.LaterRecoveries) > 0 {
		t.Errorf("%s is a plan of its own", r.LaterRecoveries[0].Title)
	}
}

func TestSameFaultOnSeveralNodesHasOnePlan(t *testing.T) {
	var nodes []string
	for _, name := range []string{"cp1", "cp2", "cp3"} {
		nodes = append(nodes, incident(t, "untouched-three/"+name, slices.Concat(withoutTraces, []fileEdit{breaks("kube-scheduler")})...))
	}
	r := analyzed(t, time.Time{}, nodes...)
	expectAdvice(t, r, "write-manifest", `cp1: Write the manifest.*cp2: Write the manifest.*cp3: Write the manifest`, "")
	if len(r.LaterRecoveries) > 0 || !regexp.MustCompile(`likewise on cp\d and cp\d`).MatchString(r.Recovery.Title) {
		t.Errorf("%d more plans after: %s", len(r.LaterRecoveries), r.Recovery.Title)
	}
}

func TestChecksAskAboutTheEffect(t *testing.T) {
	for input, want := range map[string]string{
		"wrong-etcd-port":             `ps -wwo args= -C kube-apiserver\) == \*etcd-servers=https://127\.0\.0\.1:2379\*`,
		"duplicate-manifest":          `restarted \S+ kubelet`,
		"certificates-expired":        `replaced \S+ etcd kube-apiserver kube-controller-manager kube-scheduler`,
		"etcd-env-value":              `restarted \S+ etcd`,
		"containerd-2-sandbox-image":  `containerd config dump`,
		"restored-into-new-directory": `kubeadm-config - --check --etcd-data-dir`,
	} {
		checks := ""
		for _, step := range analyzed(t, time.Time{}, testdata+"corpus/"+input).Verdict.Do {
			checks += step.Check + "\n"
		}
		if !regexp.MustCompile(want).MatchString(checks) {
			t.Errorf("%s: no check has %s:\n%s", input, want, checks)
		}
	}
}
