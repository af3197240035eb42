package upgrades

import (
	"slices"
	"strings"
	"testing"
)

func TestMistakes(t *testing.T) {
	const quota = "etcd --quota-backend-bytes"
	edited := record{Ways: []string{"manual-tuning"}, Customized: []string{quota}, Lost: []string{quota}}
	for _, c := range []struct {
		record
		result    string
		announced []rewrite
		want      string
	}{
		{edited, ready, []rewrite{{"cp1", "etcd", "--quota-backend-bytes", "1", true}}, ""},
		{edited, ready, []rewrite{{"cp1", "etcd", "--quota-backend-bytes", "1", false}}, "lost, but not named: " + quota},
		{edited, ready, nil, "lost, but not named: " + quota},
		{record{}, ready, []rewrite{{"cp1", "etcd", "--name", "cp1", true}}, "said to be lost, but kept: etcd --name"},
		{record{Failure: "kubeadm failed"}, ready, nil, "READY, but the upgrade failed"},
		{record{Stuck: []string{"store"}}, ready, nil, ""},
		{record{Stuck: []string{"staging"}}, ready, nil, "a drain was stuck in staging, which the report does not name"},
		{record{}, incomplete, nil, "an untouched cluster is not READY"},
	} {
		a := audit{result: c.result, Findings: []finding{{"UPG505", "PodDisruptionBudget store/web will stop a drain."}}}
		a.Plan.Rewrites = c.announced
		if got := strings.Join(mistakes(c.record, a), "; "); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestTargets(t *testing.T) {
	passes := func(succeeded, failed, needless int) bool {
		return slices.Concat(slices.Repeat(Results{{Audit: ready}}, succeeded), slices.Repeat(Results{{Audit: blocked}}, needless),
			slices.Repeat(Results{{Audit: blocked, record: record{Failure: "kubeadm failed"}}}, failed)).Check() == nil
	}
	if !passes(12, 7, 1) || passes(12, 7, 0) || passes(20, 20, 2) {
		t.Error("want 20 audits, and one needless block at most")
	}
}

func TestAnEditIsAChangedSetting(t *testing.T) {
	pod := document{"spec": map[string]any{"containers": []any{map[string]any{"command": []any{"etcd", "--a=1", "--b=1"}}}}}
	before, after, d := settings{}, settings{}, &draft{}
	before.addPod(etcd, pod)
	d.flag(manual, etcd, "a", "")
	d.mount(manual, etcd, "/srv")
	for _, e := range d.edits {
		e.change(pod)
	}
	after.addPod(etcd, pod)
	if got := after.changedIn(before); !slices.Equal(got, []string{"etcd --a", "etcd mount /srv"}) {
		t.Error(got)
	}
}
