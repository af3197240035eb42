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
	fullConfig  = lazyregexp.New(`--config full\.yaml`)
)

const makeFullConfig = "# full.yaml: the cluster's configuration for this node, also while the API server is down\ncoldplane kubeadm-config / > full.yaml"

// Runnable puts before the first command that needs it what lets the commands
// of the steps run as they are written: an etcdctl that reaches the cluster's
// etcd, and the configuration kubeadm is given. cfg may be nil; service is an etcd
// that no static pod runs, or nil; server is nil where kubeadm is in use.
func Runnable(steps []report.Step, cfg *kubeadm.Config, service *etcdservice.Service, server *Server) []report.Step {
	if server != nil {
		steps = server.instead(steps)
	}
	steps = prepare(steps, defineEtcdctl(cfg, service, server), func(c string) bool { return bareEtcdctl.MatchString(c) && !strings.Contains(c, "--endpoints") })
	return prepare(steps, makeFullConfig, fullConfig.MatchString)
}

func prepare(steps []report.Step, before string, needs func(command string) bool) []report.Step {
	i := slices.IndexFunc(steps, func(s report.Step) bool { return needs(s.Command) })
	if i < 0 || slices.ContainsFunc(steps[:i+1], func(s report.Step) bool { return strings.Contains(s.Command, before) }) {
		return steps
	}
	steps = slices.Clone(steps)
	steps[i].Command = before + "\n" + steps[i].Command
	return steps
}
