package adm

import (
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
)

func keys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// selectorText is a namespace selector in a line.
func selectorText(s *metav1.LabelSelector) string {
	if t := metav1.FormatLabelSelector(s); s != nil && t != "" {
		return t
	}
	return "none"
}

// gapsOfHooks records webhook configurations that could not be read.
func gapsOfHooks(p *analyze.Pass, s *objects.Set) {
	if l := s.ValidatingWebhooks(); !l.Complete() {
		p.Unknown(bundle.KindStore, nil, l.Reason(), p.Render(l.UnreadText(msg.Text("validating webhook configurations"))))
	}
	if l := s.MutatingWebhooks(); !l.Complete() {
		p.Unknown(bundle.KindStore, nil, l.Reason(), p.Render(l.UnreadText(msg.Text("mutating webhook configurations"))))
	}
}

func minutes(n float64) time.Duration { return time.Duration(n * float64(time.Minute)) }
