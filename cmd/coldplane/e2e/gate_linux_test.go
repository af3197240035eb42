package e2e

import (
	"bytes"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"coldplane/analyze/analyzetest"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/cmd/coldplane/internal/clitest"
)

// gatedFleet has the manifests of three clusters, named for their versions, and a lone log.
func gatedFleet(t *testing.T) string {
	base, err := analyzetest.Base("single")
	if err != nil {
		t.Fatal(err)
	}
	files := map[string][]byte{"log/apiserver.log": []byte("I0512 09:29:00.100000       1 secure_serving.go:211] Serving securely on [::]:6443\n")}
	for _, version := range []string{"v1.35.4", "v1.36.3", "v1.37.2"} {
		for name, b := range base {
			if strings.Contains(name, "manifests/") {
				files[version+"/"+name] = bytes.ReplaceAll(b, []byte("v1.37.2"), []byte(version))
			}
		}
	}
	return analyzetest.Write(t, files)
}

func TestGate(t *testing.T) {
	t.Chdir(gatedFleet(t))
	for args, want := range map[string]struct {
		code int
		says string
	}{
		"v1.37.2 --target 1.37 --gate":                {exitOK, "READY  The cluster already runs v1.37.2"},
		"v1.37.2 --target 1.37 --gate --fail-on info": {exitFindings, "READY"},
		"v1.35.4 --target 1.37 --gate --fail-on none": {exitFindings, "BLOCKED"},
		"v1.35.4 --target 1.37 --fail-on none":        {exitOK, "BLOCKED"},
		"v1.36.3 --target Next --gate":                {exitIncomplete, "INCOMPLETE  The upgrade to v1.37 could"},
		"v1.36.3 --target next --fail-on critical":    {exitOK, "INCOMPLETE"},
		"log --target next --gate":                    {exitIncomplete, "does not show the cluster's version"},
		"v1.37.2 --target 1.3 --gate":                 {exitFindings, "Choose a newer target"},
		"v1.37.2 missing --target 1.37 --gate":        {exitIncomplete, "INCOMPLETE"},
		"v1.37.2 --target 1.37 --gate --rules UPG":    {exitUsage, "which can block an upgrade"},
		"v1.36.3 --gate":                              {exitUsage, "--gate needs --target"},
	} {
		if code, out, errs := command(t, strings.Fields("analyze "+args)...); code != want.code || !strings.Contains(out+errs, want.says) {
			t.Errorf("%s: exit %d, want %+v:\n%s%s", args, code, want, out, errs)
		}
	}
}

func TestFleetGate(t *testing.T) {
	source := gatedFleet(t)
	for target, want := range map[string]struct{ line, summary string }{
		"1.37": {"v1.35.4: blocked", "1 blocked, 2 incomplete, 0 ready, 1 already upgraded"},
		"next": {"v1.35.4: incomplete", "Upgrade to the next minor version: 0 blocked, 4 incomplete"},
	} {
		dest := filepath.Join(t.TempDir(), "reports")
		wantFleet(t, clitest.Fleet(t, source, dest, "--target", target, "--gate"), exitIncomplete, want.line)
		if code, out, errs := command(t, "fleet", "report", dest, "--target", target, "--gate"); code != exitIncomplete || !strings.Contains(out, want.summary) {
			t.Errorf("%s: exit %d:\n%s%s", target, code, out, errs)
		}
	}
}

func TestGateCoversTheCluster(t *testing.T) {
	const corpus = "../../../testdata/corpus/"
	for input, want := range map[string]struct {
		code int
		says string
	}{
		corpus + "untouched-three":             {exitOK, "READY  The cluster can be upgraded to v1.35, with warnings"},
		corpus + "untouched-three/cp1.tar.zst": {exitIncomplete, "not collected: cp2 and cp3"},
		corpus + "lived-in-healthy":            {exitOK, "READY"}, // with the bundle of a worker
	} {
		if code, out, errs := command(t, "analyze", input, "--target", "next", "--gate"); code != want.code || !strings.Contains(strings.Join(strings.Fields(out), " "), strings.Join(strings.Fields(want.says), " ")) {
			t.Errorf("%s: exit %d, want %+v:\n%s%s", input, code, want, out, errs)
		}
	}
	for _, format := range []string{"checklist", "markdown"} {
		if _, out, _ := command(t, "analyze", corpus+"lived-in-healthy", "--target", "1.35", "-o", format); !strings.Contains(out, "kubeadm='1.35.*'") || !strings.Contains(out, "kubectl drain w1.lab.test") {
			t.Errorf("%s lacks the steps:\n%s", format, out)
		}
	}
}

func TestAScrubbedDatabaseShowsWhatStopsADrain(t *testing.T) {
	const ready = `status: {conditions: [{type: Ready, status: "True"}]}`
	pod := func(name string) string {
		return "{apiVersion: v1, kind: Pod, metadata: {name: " + name + ", namespace: shop, labels: {app: web}, ownerReferences: [{kind: ReplicaSet, name: web, controller: true}]}, spec: {nodeName: w1}, status: {phase: Running}}"
	}
	var spec string
	for _, object := range []string{
		"{apiVersion: v1, kind: Node, metadata: {name: cp1}, spec: {taints: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]}, " + ready + "}",
		"{apiVersion: v1, kind: Node, metadata: {name: w1}, " + ready + "}", pod("a"), pod("b"),
		"{apiVersion: v1, kind: Pod, metadata: {name: shell, namespace: shop}, spec: {nodeName: w1}, status: {phase: Running}}",
		"{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web, namespace: shop}, spec: {selector: {matchLabels: {app: web}}}, status: {disruptionsAllowed: 1}}",
		"{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: p}, webhooks: [{name: p.example.com, failurePolicy: Fail, clientConfig: {service: {namespace: shop, name: web}}}]}",
		"{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: web-1, namespace: shop, labels: {kubernetes.io/service-name: web}}, endpoints: [{nodeName: w1, targetRef: {name: a}}]}",
	} {
		spec += "object\n" + object + "\nend\n"
	}
	original := filepath.Join(t.TempDir(), "snapshot.db")
	if err := storetest.Write(original, spec+"trailer\n"); err != nil {
		t.Fatal(err)
	}
	for _, level := range []string{"secrets", "values", "structure"} {
		scrubbed := filepath.Join(t.TempDir(), "scrubbed.db")
		if code, _, errs := command(t, "scrub", original, "--level", level, "-o", scrubbed); code != exitOK {
			t.Fatal(errs)
		}
		_, out, _ := command(t, "analyze", scrubbed, "--target", "1.37", "-o", "json")
		if strings.Contains(out, "Resolve what UPG505 names") == (level == "structure") {
			t.Errorf("%s: the checklist must have a step for the drain if one is known to stop", level)
		}
		for rule, want := range map[string]string{"UPG505": `releases 1 of its 2 pods on w1(?s:.*)evict shop/shell|evict shop/shell(?s:.*)releases 1 of its 2 pods on w1`, "UPG506": "when w1 is drained"} {
			if level == "structure" { // it keeps too little, and must say so
				want = `(?s)"open": \[[^\]]*` + rule
			}
			if !regexp.MustCompile(want).MatchString(out) {
				t.Errorf("%s: the report lacks %s", level, want)
			}
		}
	}
}
