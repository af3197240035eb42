package recovery_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

var (
	// filters only pass text on, so a test may run the real ones. Nothing else is on the PATH of a check.
	filters = []string{"cut", "grep", "head", "sed", "sort", "tail", "wc"}
	// askers are the programs that a check asks about the node.
	askers       = strings.Fields("cat coldplane crictl curl df env etcdctl find findmnt getent k3s kubeadm kubectl ls ps systemctl timeout uname")
	onlyBuiltins = regexp.MustCompile(`^test (! )?-e \S+ (&&|\|\|) echo '?\w+'?$`)
	harmless     = regexp.MustCompile(`^systemctl (re)?start( (kubelet|containerd|crio))+$`)
	function     = regexp.MustCompile(`(?ms)^(function )?\w+\(\) \{\n.*?^\}`)

	tried sync.Map // scripts
)

// checksThatPassAlone runs each check of a report while its programs are missing, and while they fail.
func checksThatPassAlone(t *testing.T, r *report.Report) (faults []string) {
	bash := testenv.Tool(t, "bash")
	lists := [][]report.Step{r.Verdict.Do}
	for _, x := range r.Recoveries() {
		lists = append(lists, x.Steps)
	}
	for _, steps := range lists {
		functions := "sleep() { SECONDS=$((SECONDS+3600)); }\n" // a check that waits gives up at once
		for _, s := range steps {
			functions += functionsOf(s)
			// One that runs a program by its path would find the host's, and one with builtins alone has no program to fail.
			if s.Check == "" || onlyBuiltins.MatchString(s.Check) || strings.Contains(functions+s.Check, "/bin/") {
				continue
			}
			if _, again := tried.LoadOrStore(s.Check, true); again {
				continue
			}
			for _, failing := range [][]string{nil, askers} {
				c := exec.Command(bash, "-c", functions+s.Check)
				c.Env = []string{"PATH=" + pathWith(t, failing)}
				if out, _ := c.Output(); strings.Contains(string(out), s.Expect) {
					faults = append(faults, fmt.Sprintf("this prints %q although %d programs fail and the others are missing: %s", out, len(failing), s.Check))
				}
			}
		}
	}
	return faults
}

// functionsOf returns the definitions in a step.
func functionsOf(s report.Step) string {
	return strings.Join(function.FindAllString(s.Command, -1), "\n") + "\n"
}

// pathWith returns a directory with the filters, and with programs that do nothing but fail.
func pathWith(t *testing.T, failing []string) string {
	dir := t.TempDir()
	link := func(name, program string) {
		if err := os.Symlink(testenv.Tool(t, program), filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range filters {
		link(name, name)
	}
	for _, name := range failing {
		link(name, "false")
	}
	return dir
}

// outsideTheFrame says where a plan does not begin with each node's preconditions, or does not end with a check of the result.
func outsideTheFrame(r *report.Report) (faults []string) {
	for _, x := range r.Recoveries() {
		if len(x.Steps) == 1 && harmless.MatchString(x.Steps[0].Command) {
			continue
		}
		var checked []string
		changed := false
		for _, s := range x.Steps {
			switch preflight := strings.HasSuffix(s.Command, "checked=passed"); {
			case s.Node == "":
			case preflight && !changed:
				checked = append(checked, s.Node)
			case !slices.Contains(checked, s.Node):
				faults = append(faults, fmt.Sprintf("%s does not check %s before its first change", x.Plan, s.Node))
			default:
				changed = true
			}
			if strings.Contains(s.Command, "systemctl restart") && s.Node != "" && !strings.HasPrefix(s.Command, `: "${checked:?}" &&`) {
				faults = append(faults, fmt.Sprintf("%s restarts a service on %s even if its preconditions have failed", x.Plan, s.Node))
			}
			if s.Diff != "" && !slices.ContainsFunc(x.Steps, func(p report.Step) bool { return p.Node == s.Node && strings.Contains(p.Command, "a file has changed") }) {
				faults = append(faults, fmt.Sprintf("%s edits a file on %s without a check of the old value", x.Plan, s.Node))
			}
		}
	}
	return faults
}

func TestChecksThatPassAloneAreFound(t *testing.T) {
	for check, found := range map[string]bool{
		"crictl ps -q | wc -l":                                 true,
		"! ps -C etcd && echo 0":                               true,
		`out=$(crictl ps -q) && test -z "$out" && echo 0 pods`: false,
	} {
		tried.Delete(check)
		r := &report.Report{Recovery: &report.Recovery{Steps: []report.Step{{Check: check, Expect: "0"}}}}
		if got := checksThatPassAlone(t, r); (len(got) > 0) != found {
			t.Errorf("%s: %q", check, got)
		}
	}
}

const kubeVIP = `apiVersion: v1
kind: Pod
metadata: {name: kube-vip, namespace: kube-system}
spec:
  hostNetwork: true
  containers:
  - {name: kube-vip, image: "ghcr.io/kube-vip/kube-vip:v1.0.1", args: [manager], volumeMounts: [{name: admin, mountPath: /etc/kubernetes/admin.conf}]}
  volumes: [{name: admin, hostPath: {path: /etc/kubernetes/admin.conf}}]
`

// Incidents of the lab, edited to be as other nodes are.
func TestPlansOnRealNodes(t *testing.T) {
	const manifests, kubelet = "etc/kubernetes/manifests/", "var/lib/kubelet/"
	type edit struct{ file, old, new string } // without old, it writes the file
	for name, c := range map[string]struct {
		incident string
		edits    []edit
		want     []string
	}{
		"image without etcdutl": {"corrupt-database", []edit{{manifests + "etcd.yaml", "etcd:3.6.5-0", "etcd:3.6.4-0"}}, []string{"coldplane snapshot restore"}},
		"CRI-O": {"corrupt-database", []edit{
			{"crictl/version.json", `"containerd"`, `"cri-o"`},
			{"etc/crictl.yaml", "containerd/containerd.sock", "crio/crio.sock"},
			{kubelet + "config.yaml", "containerd/containerd.sock", "crio/crio.sock"},
		}, []string{"coldplane snapshot restore"}},
		"tools first":               {"corrupt-database", nil, []string{"hash coldplane crictl", "creationTimestamp"}},
		"kube-vip and certificates": {"certificates-expired", []edit{{manifests + "kube-vip.yaml", "", kubeVIP}}, []string{"io.kubernetes.pod.name=kube-vip-cp1", "--server https://10.77.0.11:6443"}},
		"kube-vip and the binding":  {"admins-binding-deleted", []edit{{manifests + "kube-vip.yaml", "", kubeVIP}}, []string{"super-admin.conf --server https://10.77.0.11:6443 create"}},
		"etcd on IPv6's loopback": {"nospace", []edit{
			{manifests + "etcd.yaml", "https://127.0.0.1:2379", "https://[::1]:2379"},
			{manifests + "kube-apiserver.yaml", "https://127.0.0.1:2379", "https://[::1]:2379"},
		}, []string{"--endpoints='https://[::1]:2379'", "metadata.uid"}},
		"only the static pod named etcd": {"nospace", nil, []string{`io.kubernetes.pod.name=$c-cp1`}},
		"comment after a TOML value":     {"containerd-2-sandbox-image", []edit{{"etc/containerd/config.toml", "'\n", "' # our mirror\n"}}, []string{` # our mirror`}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			root := unpacked(t, testdata+"corpus/"+c.incident+"/cp1.tar.zst")
			for _, e := range c.edits {
				if e.old == "" {
					writeIn(t, root, e.file, e.new)
				} else {
					replaceIn(t, filepath.Join(root, e.file), e.old, e.new)
				}
			}
			r := analyzed(t, time.Time{}, root)
			if r.Recovery == nil {
				t.Fatal("no plan")
			}
			all := ""
			for _, s := range r.Recovery.Steps {
				all += s.Command + "\n" + s.Check + "\n"
			}
			for _, text := range c.want {
				if !strings.Contains(all, text) {
					t.Errorf("the plan lacks %s:\n%s", text, all)
				}
			}
			if last := r.Recovery.Steps[len(r.Recovery.Steps)-1]; !strings.Contains(last.Check, "renewed kube-system kube-scheduler") {
				t.Errorf("the last check is %s", last.Check)
			}
			for _, fault := range slices.Concat(checksThatPassAlone(t, r), outsideTheFrame(r), contradictions(r)) {
				t.Error(fault)
			}
		})
	}
}

func TestEachCauseGetsAPlan(t *testing.T) {
	root := unpacked(t, testdata+"corpus/untouched-one/cp1.tar.zst")
	for _, name := range []string{"kube-scheduler", "kube-controller-manager"} {
		replaceIn(t, filepath.Join(root, "etc/kubernetes/manifests", name+".yaml"), "--leader-elect=true", "--leader-elcet=true")
	}
	r := analyzed(t, time.Time{}, root)
	all := r.Recoveries()
	if len(all) != 2 || all[0] != r.Recovery || all[0].Finding == all[1].Finding {
		t.Fatalf("%d plans: %+v", len(all), all)
	}
	for i, x := range all {
		if !slices.Equal(r.Find(x.Finding).Fix, x.Steps) {
			t.Errorf("the cause of plan %d has other steps", i+1)
		}
		if last := x.Steps[len(x.Steps)-1]; strings.Contains(last.Check, "renewed kube-system") != (i == 1) { // only the last can pass that check
			t.Errorf("plan %d ends with %q", i+1, last.Text)
		}
	}
}

func TestLastCheckNamesACauseWithoutAPlan(t *testing.T) {
	root := unpacked(t, testdata+"corpus/untouched-one/cp1.tar.zst")
	manifests := filepath.Join(root, "etc/kubernetes/manifests")
	replaceIn(t, filepath.Join(manifests, "kube-controller-manager.yaml"), "--leader-elect=true", "--leader-elcet=true")
	// No plan prints or edits a line that may hold a secret.
	replaceIn(t, filepath.Join(manifests, "kube-scheduler.yaml"), "--leader-elect=true", "--leader-elect-password=CaNaRy0123456789")
	all := analyzed(t, time.Time{}, root).Recoveries()
	if len(all) != 1 || !strings.Contains(all[0].Steps[len(all[0].Steps)-1].Text, "fix STA203 too") {
		t.Errorf("%d plans: %+v", len(all), all)
	}
}

func TestSlowFirstStepFitsTheIncident(t *testing.T) {
	for _, c := range []struct {
		inputs    []string
		want, not string
	}{
		{[]string{"threads/p21-resolved-masked-no-resolv-conf"}, `^: Start systemd-resolved`, `backup`},
		{[]string{"threads/e21-talos-ntp-blocked"}, `UDP port 123`, `Find out`},
		{[]string{"threads/e23-k0s-wal-cut-by-full-disk"}, `etcd 3\.5\.7`, `Look for the cause`},
		{[]string{"threads/e17-k3s-cred-newer-than-datastore"}, `token`, `regenerate`},
		{[]string{"threads/p24-daemonset-lists-all-pods"}, `^: Block the client.*Find the client.*Stop the client.*only while the API server answers`, ""},
		{[]string{"nodes/inputs/firewalld-cp1", "nodes/inputs/firewalld-cp3"}, `^cp1: [^\n]*10\.77\.0\.13[^\n]*--add-rich-rule.*\ncp3: Test the port`, ""},
	} {
		t.Run(filepath.Base(c.inputs[0]), func(t *testing.T) {
			t.Parallel()
			var paths []string
			for _, input := range c.inputs {
				paths = append(paths, testenv.Shared(t, input+".tar.zst"))
			}
			r := analyzed(t, time.Time{}, paths...)
			expectAdvice(t, r, "", c.want, c.not)
			if c.not != "" && regexp.MustCompile(c.not).MatchString(strings.Join(r.Verdict.DoNot, " ")) {
				t.Errorf("the warning is %q", r.Verdict.DoNot)
			}
		})
	}
}

func TestDirectoryInPlaceOfACredential(t *testing.T) {
	for _, name := range []string{"controller-manager.conf", "pki/apiserver.crt"} {
		root := unpacked(t, testdata+"corpus/untouched-one/cp1.tar.zst")
		file := filepath.Join(root, "etc/kubernetes", name)
		if err := errors.Join(os.Remove(file), os.Mkdir(file, 0o755)); err != nil {
			t.Fatal(err)
		}
		r := analyzed(t, time.Time{}, root)
		if r.Recovery == nil || !slices.ContainsFunc(r.Recovery.Steps, func(s report.Step) bool { return strings.Contains(s.Command, "rmdir /etc/kubernetes/"+name) }) {
			t.Errorf("no plan removes the directory %s: %+v", name, r.Recovery)
		}
	}
}
