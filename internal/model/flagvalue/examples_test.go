package flagvalue

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"coldplane/internal/evidence/configcheck"
	"coldplane/internal/model/podcheck"
)

func TestExamplesAgreeWithTheRealPrograms(t *testing.T) {
	text, err := os.ReadFile("../../../testdata/examples.txt")
	if err != nil {
		t.Fatal(err)
	}
	said := map[string]bool{}
	for _, line := range strings.Split(strings.TrimSpace(string(text)), "\n")[1:] {
		row := strings.SplitN(line, " ", 3)
		why, outcome := judge(t, row[1], row[2]), "accepted"
		if said[why] = true; why != "" {
			outcome = "refused"
		}
		if outcome != row[0] {
			t.Errorf("%s\nis %s here. %s", line, outcome, why)
		}
	}
	for _, r := range relations {
		if !slices.ContainsFunc(r.flags, func(flag string) bool { return said[flag+": "+r.why.String()] }) {
			t.Errorf("no example has %v: %s", r.flags, r.why)
		}
	}
}

// judge completes an example as the survey does, and returns why it is refused.
func judge(t *testing.T, kind, example string) string {
	container := ""
	switch kind {
	case "scheduler-config":
		problems, _ := configcheck.Check([]byte("---\n{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, " + example + "}"))
		if len(problems) > 0 {
			return fmt.Sprint(problems)
		}
	case "container":
		container, example = example, "volumes: [{name: v}]"
		fallthrough
	case "pod":
		var pod corev1.Pod
		if err := yaml.UnmarshalStrict(fmt.Appendf(nil, "spec: {hostNetwork: true, containers: [{name: a, image: a, %s}], %s}", container, example), &pod); err != nil {
			t.Fatal(err)
		}
		if err := podcheck.Refusal(&pod); err != nil {
			return err.Error()
		}
	default:
		return refusalOf(kind + " --kubeconfig=kubeconfig " + example)
	}
	return ""
}
