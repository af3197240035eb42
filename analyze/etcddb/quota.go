package etcddb

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/host"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/config"
	"coldplane/internal/model/event"
	"coldplane/internal/text/msg"
)

// DefaultQuota is etcd's quota when the flag is 0 or absent, in bytes
// (go.etcd.io/etcd/server/v3 storage/quota.go DefaultQuotaBytes). MaxQuota is what
// etcd advises not to exceed.
const (
	DefaultQuota = 2 << 30
	MaxQuota     = 8 << 30
)

// A Quota is the backend quota of a node's member.
type Quota struct {
	Bytes   int64 // in effect; meaningless when Off
	Off     bool  // a negative value switches the quota off
	Set     bool  // somebody chose it
	Assumed bool  // nothing says it: etcd's default
	Source  string
	Ref     bundle.Ref // where it is said; zero when assumed
	Text    string
}

func (q *Quota) set(raw string) bool {
	n, err := strconv.ParseInt(raw, 10, 64)
	if err != nil {
		return false
	}
	q.Bytes, q.Off, q.Set = n, n < 0, n != 0
	if n == 0 {
		q.Bytes = DefaultQuota
	}
	return true
}

// Outgrown reports that a database of this size cannot live under the quota, which is
// only assumed: etcd stops a little above it.
func (q *Quota) Outgrown(size int64) bool { return q.Assumed && float64(size) > 1.05*float64(q.Bytes) }

// Refuted reports that a database shows that the quota, which is only assumed, is not
// the one in force: it has outgrown it, or was full far below it.
func (q *Quota) Refuted(s *etcdstore.Store) bool {
	size := s.Pages.DBSize
	full := slices.ContainsFunc(s.Alarms, func(a etcdstore.Alarm) bool { return a.Type == "NOSPACE" })
	return q.Outgrown(size) || q.Assumed && full && size < q.Bytes/2
}

// String is the quota with its source, for messages.
func (q *Quota) String() string { return q.Message().String() }

// Message is String as a translatable message.
func (q *Quota) Message() msg.Text {
	switch {
	case q.Off:
		return msg.Sprintf("disabled (%s)", q.Source)
	case q.Assumed:
		return msg.Sprintf("%s (etcd's default, assumed)", bundle.FormatBytes(q.Bytes))
	}
	return msg.Sprintf("%s (%s)", bundle.FormatBytes(q.Bytes), q.Source)
}

const quotaFlag, quotaEnv = "quota-backend-bytes", "ETCD_QUOTA_BACKEND_BYTES"

// QuotaOf is the quota in effect for a node's member: that of the running etcd, else that of the manifest
// which the kubelet takes, what etcd logged, its other settings, kubeadm-config, or etcd's default.
var QuotaOf = &analyze.Fact[*Quota]{
	Name:  "etcddb.quota",
	Kinds: []bundle.Kind{bundle.KindManifests},
	Needs: []analyze.Need{staticpod.Manifests, kubeadm.Cluster, logs.OnNode, config.OnNode, cri.OnNode, host.Processes},
	Compute: func(c *analyze.Ctx) (*Quota, error) {
		running := ofRunning(c)
		var configured *Quota
		contested := false
		if m, err := staticpod.Manifests.Get(c); err == nil {
			rival := m.Rival(staticpod.Etcd)
			configured, contested = QuotaIn(cmp.Or(rival, m.Component(staticpod.Etcd))), rival != nil
		}
		q := &Quota{}
		if running == nil && contested && fromLog(c, q) { // the kubelet may have started either file
			running = q
		}
		switch {
		case configured != nil && (running == nil || running.Bytes == configured.Bytes):
			return configured, nil // it cites the line to edit
		case running != nil:
			return running, nil
		}
		if fromLog(c, q) {
			return q, nil
		}
		all, _ := config.OnNode.Get(c) // always there
		if f, _ := all.Program(staticpod.Etcd).Flag(quotaFlag); q.set(f.Value) {
			q.Source, q.Ref, q.Text = f.Ref.Origin, f.Ref, f.Text()
			return q, nil
		}
		if cfg, err := kubeadm.Cluster.Get(c); err == nil && cfg.Etcd.Local != nil {
			if a, ok := cfg.Etcd.Local.ExtraArgs.Get(quotaFlag); ok && q.set(a.Value) {
				q.Source, q.Ref, q.Text = "kubeadm-config", cfg.Ref("/etcd/local/extraArgs"+a.Pointer), quotaFlag+": "+a.Value
				return q, nil
			}
		}
		return &Quota{Bytes: DefaultQuota, Assumed: true, Source: "etcd's default, assumed"}, nil
	},
}

// QuotaIn returns the quota that a manifest gives etcd. It is nil if pod is, if etcd would refuse
// the value, and if a configuration file decides.
func QuotaIn(pod *staticpod.Pod) *Quota {
	if pod == nil {
		return nil
	}
	for _, f := range slices.Backward(pod.Flags) {
		if f.Name == quotaFlag {
			return parseQuota(f.Value, msg.Const("manifest"), f.Ref, f.Text())
		}
	}
	for _, e := range pod.Env {
		if e.Name == quotaEnv {
			return parseQuota(e.Value, msg.Const("environment variable in the manifest"), e.Ref, e.Name+"="+e.Value)
		}
	}
	if _, file := pod.Setting("config-file"); file {
		return nil
	}
	return parseQuota("0", msg.Const("etcd's default, the manifest sets none"), pod.Ref("/spec/containers/0"), "no --"+quotaFlag)
}

// parseQuota returns nil for a value that is no number.
func parseQuota(value, source string, ref bundle.Ref, text string) *Quota {
	if q := (&Quota{Source: source, Ref: ref, Text: text}); q.set(value) {
		return q
	}
	return nil
}

// ofRunning returns the quota of the etcd that runs, or nil if the input does not show it.
func ofRunning(c *analyze.Ctx) *Quota {
	e, ok := runningEtcd(c)
	if !ok {
		return nil
	}
	source := msg.Const("the running etcd")
	flags := config.ParseFlags(e.command, e.ref)
	plain := len(e.command) > 0 && path.Base(e.command[0]) == staticpod.Etcd && !slices.ContainsFunc(flags, func(f staticpod.Flag) bool { return f.Name == "config-file" })
	for _, f := range slices.Backward(flags) {
		if plain && f.Name == quotaFlag {
			return parseQuota(f.Value, source, e.ref, f.Text())
		}
	}
	if l, err := logs.OnNode.Get(c); err == nil && !e.started.IsZero() {
		const rounding = 2 * time.Second // of a process's start time
		if hit, ok := l.LastEvent(signature.Etcd, event.QuotaSet); ok && hit.Time.After(e.started.Add(-rounding)) {
			return parseQuota(hit.Value("quota-size-bytes"), msg.Const("etcd's log"), hit.Ref(), hit.Excerpt())
		}
	}
	value, inEnv := e.env[quotaEnv]
	_, hasFile := e.env["ETCD_CONFIG_FILE"]
	switch {
	case !plain || hasFile || e.env == nil || inEnv && value == nil:
		return nil
	case inEnv:
		return parseQuota(*value, source, e.ref, quotaEnv+"="+*value)
	}
	return parseQuota("0", source, e.ref, "no --"+quotaFlag)
}

// A liveEtcd is how a container or a process was started. What is not known is zero.
type liveEtcd struct {
	command []string
	env     map[string]*string
	started time.Time
	ref     bundle.Ref
}

// runningEtcd returns the node's etcd. ok is false if none runs, or if there are several, such as one for Events.
func runningEtcd(c *analyze.Ctx) (e liveEtcd, ok bool) {
	var containers, processes []liveEtcd
	if runtime, err := cri.OnNode.Get(c); err == nil {
		for _, x := range runtime.Of(staticpod.Etcd) {
			if x.State == cri.Running && x.Namespace == "kube-system" {
				containers = append(containers, liveEtcd{x.Command, x.Env, x.Began(), x.Where()})
			}
		}
	}
	if table, err := host.Processes.Get(c); err == nil {
		for i, p := range table.Items {
			if p.Comm == staticpod.Etcd {
				processes = append(processes, liveEtcd{p.Args, nil, *cmp.Or(p.StartedAt, &time.Time{}), table.Refs[i]})
			}
		}
	}
	switch {
	case len(containers) == 1 && (containers[0].command != nil || len(processes) != 1):
		return containers[0], true
	case len(processes) == 1:
		return processes[0], true
	}
	return e, false
}

// fromLog takes what the last start of etcd said.
func fromLog(c *analyze.Ctx, q *Quota) bool {
	n, err := logs.OnNode.Get(c)
	if err != nil {
		return false
	}
	hit, ok := n.LastEvent(signature.Etcd, event.QuotaSet)
	if !ok || !q.set(hit.Value("quota-size-bytes")) {
		return false
	}
	q.Source, q.Ref, q.Text = msg.Const("etcd's log"), hit.Ref(), hit.Excerpt()
	return true
}
