package recovery_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

// earlier is later than the evidence, as it is when the clock was wrong.
const earlier = "recovery-20300101-0000"

func commandsOf(r *report.Report) string {
	var all []string
	for _, s := range r.Verdict.Do {
		all = append(all, s.Script()...)
	}
	return strings.Join(all, "\n")
}

func TestUnfinishedPlanGoesOn(t *testing.T) {
	const (
		stop  = "mkdir -p $work && mv etc/kubernetes/manifests/* $work"
		stage = stop + " && touch $work/rescue.txt && mkdir -p $staged/member/wal && touch $staged/member/wal/0.wal"
		aside = " && mv var/lib/etcd/member var/lib/etcd/member.before-" + earlier
	)
	for name, c := range map[string]struct{ incident, node, done, plan, want, not string }{
		"stopped":          {"corrupt-database", "cp1", stop, "rescue", `stop_containers running.*--out /root/recovery-20300101-0001/.*install -m 600 /root/` + earlier + `/etcd.yaml`, `mv --backup`},
		"restored":         {"corrupt-database", "cp1", stage, "finish-recovery", `coldplane verify.*mv -vT \S+ /var/lib/etcd/` + earlier + `/member.*` + earlier + `/rescue.txt.*kube-scheduler}`, `snapshot restore`},
		"between renames":  {"corrupt-database", "cp1", stage + aside, "finish-recovery", `mv -vT \S+ /var/lib/etcd/` + earlier + `/member`, `before-` + earlier},
		"no data in place": {"corrupt-database", "cp1", stop + aside, "", ``, `manifests`},
		"alarm":            {"nospace", "cp1", "mkdir -p $work && mv etc/kubernetes/manifests/kube-* $work", "finish-recovery", `snapshot save.*defrag.*alarm disarm.*kube-scheduler}`, `snapshot restore`},
		"member stopped":   {"member-corrupt", "cp2", stop, "finish-recovery", `endpoint health.*set_aside /.*member remove.*member add`, `snapshot restore`},
		"member set aside": {"member-corrupt", "cp2", stop + aside, "finish-recovery", `endpoint health.*member remove.*member add`, `set_aside /`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			inputs := glob(t, testdata+"corpus/"+c.incident+"/*.tar.zst")
			i := slices.IndexFunc(inputs, func(file string) bool { return filepath.Base(file) == c.node+".tar.zst" })
			inputs[i] = unpacked(t, inputs[i])
			if err := os.Remove(inputs[i] + "/coldplane/MANIFEST.json"); err != nil { // it lists the files where they were
				t.Fatal(err)
			}
			steps := exec.Command(testenv.Tool(t, "bash"), "-c", c.done)
			steps.Dir, steps.Env = inputs[i], append(os.Environ(), "work=root/"+earlier, "staged=var/lib/etcd/"+earlier)
			if out, err := steps.CombinedOutput(); err != nil {
				t.Fatal(err, string(out))
			}
			r, plan := analyzed(t, time.Time{}, inputs...), ""
			if r.Recovery != nil {
				plan = r.Recovery.Plan
			}
			got := commandsOf(r)
			if r.HeadlineFinding().Rule != "PRO104" || plan != c.plan || !regexp.MustCompile("(?s)"+c.want).MatchString(got) || strings.Contains(got, c.not) {
				t.Errorf("%s\nwant %q with %s and without %s, got %q:\n%s", r.Verdict.Summary, c.plan, c.want, c.not, plan, got)
			}
			if i := slices.IndexFunc(r.Findings, func(f report.Finding) bool {
				return f.Rule == "STA102" || f.Rule == "DIR103" && strings.HasSuffix(c.done, aside)
			}); i >= 0 {
				t.Errorf("the plan's own step is a fault: %s", r.Findings[i].Message)
			}
		})
	}
}

func TestPlanOfAnEarlierReleaseGoesOn(t *testing.T) {
	// Such a plan left nothing but the manifests in its directory.
	root := unpacked(t, testdata+"corpus/corrupt-database/cp1.tar.zst")
	manifests := root + "/etc/kubernetes/manifests"
	if err := errors.Join(os.Remove(root+"/coldplane/MANIFEST.json"), os.MkdirAll(root+"/root", 0o700), os.Rename(manifests, root+"/root/"+earlier), os.Mkdir(manifests, 0o700)); err != nil {
		t.Fatal(err)
	}
	r := analyzed(t, time.Time{}, root)
	if r.Recovery == nil || r.Recovery.Plan != "rescue" || !strings.Contains(r.Recovery.Steps[2].Command, "stop_containers") {
		t.Errorf("%s\n%s", r.Verdict.Summary, commandsOf(r))
	}
}

func TestHarmlessFixIsOneCommand(t *testing.T) {
	steps := analyzed(t, time.Time{}, testdata+"corpus/kubelet-stopped/cp1.tar.zst").Verdict.Do
	if len(steps) != 1 || steps[0].Command != "systemctl start kubelet" || !steps[0].CheckWaits || !strings.Contains(steps[0].Check, "lease cp1") {
		t.Errorf("%+v", steps)
	}
}
