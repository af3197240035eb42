package space

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle"
)

func usageOf(t *testing.T, spec string) *Usage {
	t.Helper()
	file := t.TempDir() + "/snapshot.db"
	if err := storetest.Write(file, spec); err != nil {
		t.Fatal(err)
	}
	set, err := bundle.Open(t.Context(), []string{file}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	c := analyze.New(t.Context(), set, analyze.Options{}).Ctx(set.All()[0])
	dbs, err := etcddb.OnNode.Get(c)
	if err != nil {
		t.Fatal(err)
	}
	survey, _ := Survey.Get(c)
	return survey(dbs[0])
}

// by is an entry of managedFields for "MANAGER" or "MANAGER/SUBRESOURCE", some seconds after the creation.
func by(who string, second int) string {
	name, subresource, _ := strings.Cut(who, "/")
	return fmt.Sprintf("{manager: %q, subresource: %q, time: %q}", name, subresource, time.Date(2026, 1, 1, 0, 0, second, 0, time.UTC).Format(time.RFC3339))
}

// job writes one revision.
func job(namespace string, number, generation int, managers ...string) string {
	return fmt.Sprintf("object\napiVersion: batch/v1\nkind: Job\nmetadata: {name: j%d, namespace: %s, generation: %d, creationTimestamp: \"2026-01-01T00:00:00Z\", "+
		"ownerReferences: [{kind: CronJob, name: nightly}], managedFields: [%s]}\nend\n", number, namespace, generation, strings.Join(managers, ","))
}

func times(n int, write func(i int) string) (spec string) {
	for i := range n {
		spec += write(i)
	}
	return spec
}

func TestFiller(t *testing.T) {
	const status, nobody = "kube-controller-manager/status", "the input does not show a main writer"
	a := by("a", 0)
	created := times(30, func(i int) string { return job("ci", i, 1, a) })
	for name, c := range map[string]struct{ spec, what, who string }{
		"status of new objects": {created + times(90, func(i int) string { return job("ci", i%30, 1, a, by(status, i)) }),
			"120 revisions of Job objects in namespace ci", "written by a"},
		"labelled in the same second": {created + times(30, func(i int) string { return job("ci", i, 1, by("b", 0), a) }),
			"30 Job objects in namespace ci", "written by a"},
		"the same, compacted": {created + times(30, func(i int) string { return job("ci", i, 1, by("b", 0), a) }) + "compact 61",
			"30 Job objects in namespace ci", nobody},
		"rewritten by another": {created + times(150, func(i int) string { return job("ci", i%30, 1, a, by("b/status", i)) }),
			"180 revisions of Job objects in namespace ci", "written by b"},
		"many writes in a second": {times(60, func(i int) string { return job("ci", 0, 1, by("b/status", i/20), a) }),
			"60 revisions of Job ci/j0", "written by b"},
		"status follows the spec": {times(90, func(i int) string { return job("ci", 0, 1+i/3, a, by("b", i/3*3), by(status, i)) }),
			"90 revisions of Job ci/j0", "written by b"},
		"deleted": {job("search", 0, 1, by("b", 0)) + created + times(30, func(i int) string { return fmt.Sprintf("delete /registry/jobs/ci/j%d\n", i) }),
			"60 revisions of Job objects in namespace ci", "written by a"},
		"two writers in turn": {times(400, func(i int) string { return job(fmt.Sprint("n", i%4), i, 1, by(fmt.Sprint("w", i%2), 0)) }),
			"400 Job objects in 4 namespaces (the largest is n2)", nobody},
		"by a controller": {times(30, func(i int) string { return job("ci", i, 1, by("kube-controller-manager", 0)) }),
			"30 Job objects in namespace ci", "written by kube-controller-manager for CronJob ci/nightly"},
		"only a status": {times(30, func(i int) string { return job("ci", i, 1, by(status, 0)) }), "30 Job objects in namespace ci", nobody},
		"encrypted":     {"put /registry/secrets/ci/s count=9 size=900 enc=aescbc:key1", "9 secrets objects in namespace ci", nobody},
		"foreign":       {"put /calico/a count=9 size=900", "non-Kubernetes keys below /calico", nobody},
	} {
		f := usageOf(t, c.spec).Filler
		if what, who := What(f).String(), Who(f).String(); what != c.what || who != c.who {
			t.Errorf("%s: %s (%s), want %s (%s)", name, what, who, c.what, c.who)
		}
	}
}

// Two records of a little more than half a page share a leaf of two pages.
func TestDemandCountsPages(t *testing.T) {
	u := usageOf(t, "put /registry/jobs/ci/j count=1000 size=2100 gvk=batch/v1/Job")
	if pages := u.Defragmented / 4096; pages < 1000 || pages > 1030 {
		t.Errorf("%d pages", pages)
	}
}

func TestQuota(t *testing.T) {
	const mib = 1 << 20
	for _, c := range []struct {
		objects, largest, now, want int64
		ok                          bool
	}{{1000, 1, 2048, 2048, true}, {1400, 1, 2048, 6144, true}, {3, 1, 8, 24, true}, {5000, 1, 5000, 8192, true}, {8000, 1, 8192, 8192, false}, {8000, 1, 16384, 16384, true}} {
		if got, ok := (Demand{c.objects * mib, c.largest * mib}).Quota(c.now * mib); got != c.want*mib || ok != c.ok {
			t.Errorf("%+v: %d MiB, %v", c, got/mib, ok)
		}
	}
}

func TestWorkloadOfTheWriter(t *testing.T) {
	workload := func(kind, namespace, name, pod string) string {
		return fmt.Sprintf("object\n{apiVersion: apps/v1, kind: %s, metadata: {namespace: %s, name: %s}, spec: {template: {spec: {%s}}}}\nend\n", kind, namespace, name, pod)
	}
	const webhook = "object\n{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: w}, webhooks: [{clientConfig: {service: {namespace: ops, name: w}}}]}\nend\n"
	named := workload("Deployment", "ops", "runner", "")
	for name, c := range map[string]struct{ writer, spec, want string }{
		"by name":               {"runner", named, "ops/runner"},
		"by account":            {"runner", workload("StatefulSet", "ops", "x", "serviceAccountName: runner"), "ops/x"},
		"by image":              {"runner", workload("DaemonSet", "ci", "x", `containers: [{image: "r.test/runner:1"}]`), "ci/x"},
		"a container elsewhere": {"manager", workload("Deployment", "ops", "x", "containers: [{name: manager}]"), ""},
		"two alike":             {"runner", named + workload("Deployment", "dev", "runner", ""), ""},
		"the nearer of two":     {"runner", named + workload("Deployment", "ci", "runner", ""), "ci/runner"},
		"part of the cluster":   {"runner", workload("DaemonSet", "kube-system", "runner", ""), ""},
		"behind a webhook":      {"runner", named + webhook, ""},
		"the owner":             {"kube-controller-manager", "object\n{apiVersion: batch/v1, kind: CronJob, metadata: {namespace: ci, name: nightly}}\nend\n", "ci/nightly"},
	} {
		got := ""
		if w := usageOf(t, c.spec+times(30, func(i int) string { return job("ci", i, 1, by(c.writer, 0)) })).Workload; w != nil {
			got = w.Namespace + "/" + w.Name
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
