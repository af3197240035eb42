package upg

import (
	"strings"
	"testing"

	"coldplane/bundle"
	"coldplane/internal/evidence/helm"
)

func TestSuccessor(t *testing.T) {
	for _, c := range []struct {
		apiVersion, kind string
		from             int
		want             string
	}{
		{"extensions/v1beta1", "Ingress", 34, "networking.k8s.io/v1"},
		{"autoscaling/v2beta1", "HorizontalPodAutoscaler", 34, "autoscaling/v2"},
		{"flowcontrol.apiserver.k8s.io/v1beta2", "FlowSchema", 34, "flowcontrol.apiserver.k8s.io/v1"},
		{"storage.k8s.io/v1beta1", "VolumeAttributesClass", 36, "storage.k8s.io/v1"},
		{"flowcontrol.apiserver.k8s.io/v1beta2", "FlowSchema", 28, "flowcontrol.apiserver.k8s.io/v1beta3"},
		{"extensions/v1beta1", "PodSecurityPolicy", 34, ""},
	} {
		removed, _ := removedBy(c.apiVersion, c.kind, 37)
		if got := (retiredAPI{helm.API{APIVersion: c.apiVersion, Kind: c.kind}, removed}).successor(c.from); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestReleaseFix(t *testing.T) {
	retired := []retiredAPI{{helm.API{APIVersion: "batch/v1beta1", Kind: "CronJob"}, 25}}
	for _, c := range []struct {
		from, latest   int
		plugin, delete bool
	}{{24, 3, false, false}, {25, 2, true, false}, {25, 3, true, true}} {
		var commands string
		for _, step := range releaseFinding(helm.Release{Namespace: "web", Name: "shop", Revision: 2, Latest: c.latest}, bundle.Ref{}, retired, c.from, 26).Fix {
			commands += step.Command + "\n"
		}
		if strings.Contains(commands, "helm mapkubeapis shop --namespace web --dry-run") != c.plugin || strings.Contains(commands, "helm history") != c.delete {
			t.Errorf("%+v:\n%s", c, commands)
		}
	}
}
