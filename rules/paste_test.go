package rules_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/analyze/pki/pkitest"
	"coldplane/bundle"
	"coldplane/report"
	"coldplane/rules"
)

// evil stands for whatever a stranger may have named his objects: an API server
// refuses such names, a database that somebody made does not.
// A name can be a command, an option of kubectl, or a file that is written to.
var evil = []string{"x;touch pwned", "--all", "/etc/kubernetes/manifests/pwned"}

// quoted are the parts of a command that a shell takes as they are.
var (
	quoted  = regexp.MustCompile(`\$'(?:[^'\\]|\\.)*'|'[^']*'`)
	comment = regexp.MustCompile(`(?m)^#.*`)
)

// TestCommandsQuoteNames: people paste the commands of a report about a bundle they
// were sent. No name in the evidence may become a command of its own.
func TestCommandsQuoteNames(t *testing.T) {
	for _, name := range evil {
		t.Run(name, func(t *testing.T) { commandsQuote(t, name) })
	}
}

func commandsQuote(t *testing.T, evil string) {
	files, err := analyzetest.Base("single")
	if err != nil {
		t.Fatal(err)
	}
	for p, b := range files {
		s := strings.ReplaceAll(string(b), "v1.37.2", "v1.34.4")
		files[p] = []byte(strings.ReplaceAll(s, "registry.k8s.io/kube-scheduler", "registry.example/$(touch pwned)"))
	}
	files["etcd/snapshot.db!etcd"] = []byte(strings.ReplaceAll(`member 1 name=node1 peer=https://10.0.0.11:2380 client=https://10.0.0.11:2379
put /registry/storagemigration.k8s.io/EVIL/a gvk=storagemigration.k8s.io/v1alpha1/StorageVersionMigration
put "/registry/things.example/EVIL/ns/a" gvk=things.example/v1alpha1/Thing
object
apiVersion: v1
kind: Namespace
metadata: {name: "EVIL", deletionTimestamp: "2026-05-01T00:00:00Z"}
status: {phase: Terminating}
end
object
apiVersion: v1
kind: Node
metadata: {name: "EVIL", labels: {node-role.kubernetes.io/control-plane: ""}}
status: {conditions: [{type: Ready, status: "True"}], nodeInfo: {kubeletVersion: v1.34.4}}
end
object
apiVersion: v1
kind: Node
metadata: {name: cp2, labels: {node-role.kubernetes.io/control-plane: ""}}
spec: {taints: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]}
end
object
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: "EVIL"}
webhooks:
- {name: dead.example, clientConfig: {service: {namespace: "EVIL", name: "EVIL"}}, rules: [{operations: ["*"], apiGroups: ["*"], apiVersions: ["*"], resources: ["*"]}], sideEffects: None, admissionReviewVersions: [v1]}
end
object
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: "m EVIL"}
webhooks:
- {name: url.example, clientConfig: {url: "https://hooks.example"}, rules: [{operations: ["*"], apiGroups: ["*"], apiVersions: ["*"], resources: ["*"]}], sideEffects: None, admissionReviewVersions: [v1]}
end
object resource=apiservices
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: "EVIL"}
spec: {group: metrics.k8s.io, version: v1beta1, service: {namespace: "EVIL", name: "EVIL"}}
status: {conditions: [{type: Available, status: "False", reason: MissingEndpoints, lastTransitionTime: "2026-05-01T00:00:00Z"}]}
end
`, "EVIL", evil))
	for _, f := range []func(map[string][]byte) error{pkitest.Make, storetest.Make} {
		if err := f(files); err != nil {
			t.Fatal(err)
		}
	}
	set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, files)}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	r, err := rules.Evaluate(t.Context(), set, rules.Options{Options: analyze.Options{Target: "v1.35.4", AsOf: time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)}})
	if err != nil {
		t.Fatal(err)
	}
	steps := []report.Step{}
	named := map[string]bool{}
	for _, f := range r.Findings {
		steps = append(steps, f.Fix...)
		for _, s := range f.Fix {
			if strings.Contains(s.Command, " NAME") {
				named[f.Rule] = true
			}
		}
	}
	for _, st := range r.Plan.Stages {
		for _, s := range st.Steps {
			steps = append(steps, report.Step{Command: s.Command})
		}
	}
	for _, s := range steps {
		if runs(s.Command) || strings.Contains(s.Command, evil) && strings.HasPrefix(evil, "-") {
			t.Errorf("a name becomes a command: %s", s.Command)
		}
	}
	for _, rule := range []string{"ADM101", "ADM102", "ADM201", "ADM202"} {
		if !named[rule] {
			t.Errorf("%s does not name what it found: the test no longer asks it", rule)
		}
	}
}

// runs reports whether a shell would take a part of a name for more than a word.
func runs(command string) bool {
	return strings.Contains(quoted.ReplaceAllString(comment.ReplaceAllString(command, ""), ""), "pwned")
}

// TestCommandsQuoteFlags is the same for what manifests say.
func TestCommandsQuoteFlags(t *testing.T) {
	files, err := analyzetest.Base("single")
	if err != nil {
		t.Fatal(err)
	}
	const etcd, server, policy = "etc/kubernetes/manifests/etcd.yaml", "etc/kubernetes/manifests/kube-apiserver.yaml", "etc/kubernetes/pki/a;touch pwned"
	files[etcd] = []byte(strings.ReplaceAll(string(files[etcd]), "--initial-advertise-peer-urls=https://10.0.0.11:2380", "--initial-advertise-peer-urls=https://10.0.0.11:2380/;touch pwned"))
	files[server] = []byte(strings.Replace(string(files[server]), "    - kube-apiserver\n", "    - kube-apiserver\n    - --audit-policy-file=/"+policy+"\n", 1))
	files[policy] = []byte("apiVersion: audit.k8s.io/v1beta1\nkind: Policy\nrules: [{level: Metadata}]\n")
	files["var/lib/etcd/member/snap/db!etcd"] = []byte("member 1 name=cp1 peer=http://localhost:2380 client=https://10.0.0.11:2379\nput /registry/namespaces/a x\n")
	for _, f := range []func(map[string][]byte) error{pkitest.Make, storetest.Make} {
		if err := f(files); err != nil {
			t.Fatal(err)
		}
	}
	set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, files)}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	r, err := rules.Evaluate(t.Context(), set, rules.Options{Options: analyze.Options{AsOf: time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)}})
	if err != nil {
		t.Fatal(err)
	}
	named := map[string]bool{}
	for _, f := range r.Findings {
		for _, s := range f.Fix {
			named[f.Rule] = named[f.Rule] || strings.Contains(s.Command, "pwned")
			if runs(s.Command) || runs(s.Check) {
				t.Errorf("%s: a flag becomes a command: %s", f.Rule, s.Command)
			}
		}
	}
	if !named["STA203"] {
		t.Errorf("the test no longer asks the rules it is for: %v", named)
	}
}
