package recipe

import (
	"slices"
	"strings"

	"coldplane/analyze/etcdservice"
	"coldplane/analyze/kubeadm"
	"coldplane/internal/lazyregexp"
	"coldplane/report"
)

var (
	bareEtcdctl = lazyregexp.New(`(^|[\n;&|(] *)etcdctl `)
	fullConfig  = lazyregexp.New(`(?m)^[^#\n].*\bfull\.yaml`)
)

// makeFullConfig keeps an existing file and stops the rest of the line when it fails.
const makeFullConfig = "coldplane kubeadm-config / --out full.yaml && "

// Runnable puts before the first command that needs it what lets the commands
// of the steps run as they are written: an etcdctl that reaches the cluster's
// etcd, and the configuration kubeadm is given. cfg may be nil; service is an etcd
// that no static pod runs, or nil; server is nil where kubeadm is in use.
func Runnable(steps []report.Step, cfg *kubeadm.Config, service *etcdservice.Service, server *Server) []report.Step {
	if server != nil {
		steps = server.instead(steps)
	}
	define := defineEtcdctl(cfg, service, server) + "\n"
	steps = prepare(steps, define, func(c string) []int {
		if bareEtcdctl.MatchString(c) && !strings.Contains(c, "--endpoints") || strings.Contains(c, define) {
			return []int{0}
		}
		return nil
	})
	return prepare(steps, makeFullConfig, fullConfig.FindStringIndex)
}

// prepare inserts before, once, at the first place that needs returns.
func prepare(steps []report.Step, before string, needs func(command string) []int) []report.Step {
	i := slices.IndexFunc(steps, func(s report.Step) bool { return needs(s.Command) != nil })
	if i < 0 || strings.Contains(steps[i].Command, before) {
		return steps
	}
	steps = slices.Clone(steps)
	c := steps[i].Command
	at := needs(c)[0]
	steps[i].Command = c[:at] + before + c[at:]
	return steps
}
