package rules

import (
	"testing"

	"coldplane/report"
)

// wantPlan checks that a rule's fault is reported, and whether a plan is printed for it.
func wantPlan(t *testing.T, r *report.Report, rule, plan string, printed bool) {
	t.Helper()
	if f := r.HeadlineFinding(); f == nil || f.Rule != rule {
		t.Fatalf("%s does not head the report:\n%s", rule, story(r))
	}
	if got := r.Recovery != nil && r.Recovery.Plan == plan; got != printed {
		t.Errorf("the plan %s is printed: %v\n%s", plan, got, story(r))
	}
}

func TestNoReturnToDamagedData(t *testing.T) {
	for damage, printed := range map[string]bool{"": true, "flip 200\n": false} {
		s := newScene(t, "single")
		n := s.nodes["cp1"]
		s.base(s.now)
		n.dataDir, n.disk = "data/etcd", true
		s.lay()
		s.laid = true
		s.files["data/etcd!wal"] = append(s.files["data/etcd!wal"], damage...)
		s.put(n, "var/lib/etcd/.keep", nil)
		wantPlan(t, s.report(""), "DIR103", "return-data", printed)
	}
}

// An API server that is given the identity provider would serve again, while one without the key still could not read Secrets.
func TestNoIdentityProviderWhileAServerLacksTheKey(t *testing.T) {
	for keys, printed := range map[string]bool{"key1 key1 key1": true, "key1 key1 other": false} {
		s := newScene(t, "ha")
		s.base(s.now)
		s.objects = append(s.objects, "put /registry/secrets/ns/old gvk=v1/Secret count=2\nput /registry/secrets/ns/new enc=aescbc:key1 size=100\n")
		s.encryptWith(keys)
		wantPlan(t, s.report(""), "ADM301", "read-unencrypted", printed)
	}
}

// With the file mounted, the API server would still exit for its flags.
func TestNoMountWhileTheFlagsConflict(t *testing.T) {
	for mode, printed := range map[string]bool{"--profiling=false": true, "--authorization-mode=Node,RBAC": false} {
		s := newScene(t, "single")
		n := s.nodes["cp1"]
		s.base(s.now)
		s.edit(n, "etc/kubernetes/manifests/kube-apiserver.yaml", "--authorization-mode=Node,RBAC", mode+"\n    - --authorization-config=/etc/kubernetes/authz/config.yaml")
		s.put(n, "etc/kubernetes/authz/config.yaml", []byte("apiVersion: apiserver.config.k8s.io/v1\nkind: AuthorizationConfiguration\nauthorizers: [{type: RBAC, name: rbac}]\n"))
		wantPlan(t, s.report(""), "STA202", "fix-mount", printed)
	}
}

// A certificate for the old address would leave every other Service outside the new range.
func TestNoReissueWhileServicesHaveTheOldRange(t *testing.T) {
	s := newScene(t, "single")
	s.base(s.now)
	s.object("apiVersion: v1\nkind: Service\nmetadata: {namespace: default, name: kubernetes}\nspec: {clusterIP: 10.20.0.1}\n")
	wantPlan(t, s.report(""), "PKI205", "reissue", false)
}
