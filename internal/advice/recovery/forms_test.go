package recovery_test

import (
	"cmp"
	"errors"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/internal/advice/runbook"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
	"coldplane/report/text"
)

var definesFunction = regexp.MustCompile(`\w\(\) \{`)

func defaultReport(r *report.Report) string {
	var b strings.Builder
	_ = text.Write(&b, r, report.Options{}) // a Builder never fails
	return b.String()
}

// faultsOfForms says what is wrong with the default report and the script of any input.
func faultsOfForms(r *report.Report) (faults []string) {
	if definesFunction.MatchString(defaultReport(r)) {
		faults = append(faults, "the default report defines a function")
	}
	if _, err := runbook.Script(r); err != nil && !errors.Is(err, runbook.ErrNoPlan) {
		faults = append(faults, "no script: "+err.Error())
	}
	for _, plan := range r.Recoveries() {
		for _, s := range plan.Steps {
			if strings.HasPrefix(s.Command, `: "${checked`) && s.Brief.Main == "" {
				faults = append(faults, "an outline would name no command for: "+s.Command)
			}
			if plan.Loses != "" && s.Brief.Command != "" {
				faults = append(faults, plan.Plan+" loses data, and has commands without guards")
			}
		}
	}
	return faults
}

func TestSlowFormsOfTheCorpus(t *testing.T) {
	var heights []int
	scripts := map[string]string{}
	for _, dir := range slices.DeleteFunc(glob(t, testdata+"corpus/*"), func(file string) bool { return filepath.Ext(file) != "" }) {
		r := analyzed(t, time.Time{}, dir)
		if f := r.HeadlineFinding(); f != nil && f.EndedAt == nil && f.Severity.AtLeast(report.High) {
			heights = append(heights, strings.Count(defaultReport(r), "\n"))
		}
		if script, err := runbook.Script(r); err == nil {
			scripts[cmp.Or(r.Recovery, &report.Recovery{Plan: "choice"}).Plan] = script
		}
	}
	slices.Sort(heights)
	if t.Log("lines:", heights); heights[len(heights)/2] > 35 || slices.Max(heights) > 60 {
		t.Error("the default reports are too long")
	}
	for plan, script := range scripts {
		shellCheck(t, plan, script)
	}
}

func shellCheck(t *testing.T, name, script string) {
	t.Helper()
	check := exec.Command(testenv.Tool(t, "shellcheck"), "-")
	check.Stdin = strings.NewReader(script)
	if out, err := check.CombinedOutput(); err != nil {
		t.Errorf("%s: %s", name, out)
	}
}

func TestSlowScriptsOfRancherSayThatTheyAreUntested(t *testing.T) {
	for _, name := range []string{"k3s-etcd-corrupt", "k3s-quorum-lost", "k3s-three-first-corrupt", "rke2-apiserver-arg-typo"} {
		script, err := runbook.Script(analyzed(t, time.Time{}, testdata+"rancher/"+name+".tar.zst"))
		if head, _, _ := strings.Cut(script, "\n\n"); !strings.Contains(head, "untested") || !strings.Contains(script, "same_ca /") {
			t.Errorf("%s: %v\n%s", name, err, head)
		}
		shellCheck(t, name, script)
	}
}

func TestPlainCommandsOrOutline(t *testing.T) {
	for input, want := range map[string]string{
		"wrong-etcd-port":        `(?s)as root on cp1\n.*# \+ .*:2379\n +\\cp -p --backup=numbered \S+ /root/\n +sed -i .*restart kubelet\n +kubectl .*/readyz\n  The same as a script`,
		"member-initial-cluster": `etcd.yaml \(sed\)\.\n.*\n  This is the outline`,
		"member-corrupt":         `On cp1: Add cp2 as a new member \(etcdctl member add\)\.\n  6\.`,
	} {
		if got := defaultReport(analyzed(t, time.Time{}, testdata+"corpus/"+input)); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("want %s in:\n%s", want, got)
		}
	}
}

func TestChangeMustAlsoGoIntoKubespraysInventory(t *testing.T) {
	root := unpacked(t, testdata+"corpus/wrong-etcd-port/cp1.tar.zst")
	writeIn(t, root, "etc/kubernetes/kubelet.env", "KUBELET_HOSTNAME=\n")
	if got := defaultReport(analyzed(t, time.Time{}, root)); !strings.Contains(got, "inventory") {
		t.Error(got)
	}
}

func TestRestoreRefusesAReplacedSnapshot(t *testing.T) {
	expectAdvice(t, analyzed(t, time.Time{}, testdata+"corpus/data-dir-emptied"), "restore-snapshot", `stat -L -c %Y /var/backups/\S+ = 1798283018 .*checked=passed`, "")
}
