package upg

import (
	"fmt"
	"slices"
	"testing"

	"coldplane/analyze"
	"coldplane/bundle/bundletest"
)

// A refusal runs the checks behind it, and only those.
func TestRefusalRunsItsChecks(t *testing.T) {
	const (
		manifest = `apiVersion: v1
kind: Pod
metadata: {name: kube-apiserver, namespace: kube-system}
spec:
  containers:
  - name: kube-apiserver
    image: kube-apiserver:v1.32.4
    command: [kube-apiserver, --cloud-provider=external]
`
		chosen     = "[upgrade/version] You have chosen to change the cluster version to \"v1.33.1\"\n"
		rolledBack = "[upgrade/apply] FATAL: couldn't upgrade control plane. kubeadm has tried to recover everything into the earlier state. Errors faced: timed out\n"
		succeeded  = "[upgrade/successful] SUCCESS! Your cluster was upgraded to \"v1.33.1\". Enjoy!\n"
		tooHigh    = "[upgrade/version] FATAL: the --version argument is invalid due to these fatal errors:\n" +
			"\t- Specified version to upgrade to \"v1.34.0\" is too high; kubeadm can upgrade only 1 minor version at a time\n"
		flag, refused = "UPG301 fault kube-apiserver", "UPG501 symptom kubeadm"
	)
	for _, c := range []struct {
		name, output, target string
		want                 []string
	}{
		{"rolled back", chosen + rolledBack, "", []string{flag, refused}},
		{"the same target given", chosen + rolledBack, "v1.33.1", []string{flag, refused}},
		{"no target stated", rolledBack, "", []string{refused}},
		{"succeeded since", chosen + rolledBack + chosen + succeeded, "", nil},
		{"not refused", chosen, "", nil},
		{"audit", chosen, "v1.33.1", []string{"UPG301 risk kube-apiserver"}},
		{"another check", tooHigh, "", []string{"UPG102 fault kubeadm", "UPG102 symptom kubeadm"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			set := bundletest.Open(t, map[string]string{"etc/kubernetes/manifests/kube-apiserver.yaml": manifest, "kubeadm-upgrade.log": c.output})
			rules := slices.DeleteFunc(Rules.List(), func(r *analyze.Rule) bool { return !slices.Contains([]string{"UPG102", "UPG301", "UPG501"}, r.ID) })
			findings, _, err := analyze.New(t.Context(), set, analyze.Options{Target: c.target}).Evaluate(rules)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, f := range findings {
				got = append(got, fmt.Sprint(f.Rule, " ", f.Kind, " ", f.Component))
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
