package walks

import (
	"math/rand/v2"
	"slices"
)

const (
	defaultDir   = "/var/lib/etcd"
	snapshotFile = "/var/backups/etcd-snapshot.db"
	firstNode    = "cp1" // where the operator runs kubectl and etcdctl
)

// A model is what the operator believes of the cluster. It decides only what is worth trying: the judge does not read it.
type model struct {
	random *rand.Rand
	three  bool
	scope  string // the node that the present procedure is done on, or all
	serial int    // of the action that is being drawn

	hostPath, mountPath, dataDir string   // in etcd's manifest
	configured                   string   // the directory in kubeadm-config
	target                       string   // the directory that was made last
	vacated                      []string // directories that were moved away
	restored                     bool     // target is a restore that has not been taken up

	off     []string
	forGood bool // the nodes that are off will not come back

	parked, etcdParked, copyLeft, expired, full, forced bool
	removed, added, addedVoter                          bool
}

func newModel(random *rand.Rand, three bool) *model {
	return &model{random: random, three: three, scope: firstNode,
		hostPath: defaultDir, mountPath: defaultDir, dataDir: defaultDir, configured: defaultDir, target: defaultDir}
}

func (m *model) on() bool     { return !slices.Contains(m.off, firstNode) }
func (m *model) vacant() bool { return slices.Contains(m.vacated, m.hostPath) }
func (m *model) quorum() bool { return m.forced || len(m.off) < 2 && !m.addedVoter }
func (m *model) etcdUp() bool { return m.quorum() && !m.etcdParked && !m.expired }

func (m *model) writable() bool {
	return m.etcdUp() && !m.parked && !m.full && !m.vacant() && m.dataDir == m.mountPath
}

// takeUp reports, once for each restore, that the operator goes on with it.
func (m *model) takeUp() bool {
	restored := m.restored
	m.restored = false
	return restored
}

func pick[T any](random *rand.Rand, from ...T) T { return from[random.IntN(len(from))] }
