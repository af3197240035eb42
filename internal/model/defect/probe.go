package defect

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"

	"coldplane/internal/text/lazyregexp"
)

// Patience is how long after a start a probe that always fails has the kubelet stop the container.
func Patience(p *corev1.Probe) time.Duration {
	return time.Duration(p.InitialDelaySeconds+cmp.Or(p.PeriodSeconds, 10)*cmp.Or(p.FailureThreshold, 3)) * time.Second
}

// Hasty reports a probe that allows less time than a component may need to start. kubeadm allows four minutes.
func Hasty(p *corev1.Probe) bool { return Patience(p) < 15*time.Second }

var healthPath = lazyregexp.New(`^/?(?:healthz?|livez|readyz|version|metrics)(?:$|[/?])`)

// Astray reports a probe that asks for a page which is no health endpoint.
func Astray(p *corev1.Probe) bool { return p.HTTPGet != nil && !healthPath.MatchString(p.HTTPGet.Path) }
