package resources

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"
)

// A Release is a version of Kubernetes. The zero value is an unknown one.
type Release struct {
	Name         string // "v1.34.3+k3s1"
	Major, Minor int
}

// releaseSources bounds the objects of a type that are decoded to find the release.
const releaseSources = 20

// Release returns the newest version of kube-apiserver's mirror pods, or else of the first kubelets.
func (v *View) Release() Release {
	var stated []string
	for _, pod := range some[corev1.Pod](v, Query{Type: Type{Key: "pods"}, Namespace: "kube-system"}, "kube-apiserver-") {
		for _, c := range pod.Spec.Containers {
			if image, _, _ := strings.Cut(c.Image, "@"); c.Name == "kube-apiserver" {
				stated = append(stated, image[strings.LastIndexByte(image, ':')+1:])
			}
		}
	}
	if r := newestRelease(stated); r.Name != "" {
		return r
	}
	for _, node := range some[corev1.Node](v, Query{Type: Type{Key: "minions"}}, "") {
		stated = append(stated, node.Status.NodeInfo.KubeletVersion)
	}
	return newestRelease(stated)
}

// some returns the first readable objects whose names have a prefix.
func some[T any](v *View, q Query, prefix string) (found []T) {
	l, _ := v.List(context.Background(), q) // only a context ends a list
	entries := slices.DeleteFunc(l.Entries, func(e Entry) bool { return !strings.HasPrefix(e.Name, prefix) })
	for value := range v.Read(entries[:min(len(entries), releaseSources)]) {
		var typed T
		if o, err := value.Object(); err == nil {
			if text, err := json.Marshal(o); err == nil && json.Unmarshal(text, &typed) == nil {
				found = append(found, typed)
			}
		}
	}
	return found
}

func newestRelease(stated []string) (r Release) {
	var newest *version.Version
	for _, s := range stated {
		if v, err := version.ParseSemantic(s); err == nil && (newest == nil || newest.LessThan(v)) {
			newest, r = v, Release{"v" + v.String(), int(v.Major()), int(v.Minor())}
		}
	}
	return r
}
