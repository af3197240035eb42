package recovery

import (
	"coldplane/analyze/quorum"
	"coldplane/internal/model/etcddata"
	"coldplane/report"
)

// An action is one thing to do, in terms that fit every distribution. Each has the node that it
// is done on.
type action any

// Actions on files and processes.
type (
	// editFile applies changes to one file and has its component read it again.
	editFile struct {
		node      *node
		component report.ComponentName
		changes   []report.Change
	}
	// moveAside takes a file out of the static pod directory.
	moveAside struct {
		node *node
		file string
	}
	// writeManifest writes a static pod from the cluster's configuration.
	writeManifest struct {
		node      *node
		component report.ComponentName
		pod       *rebuiltPod // nil if the input has only text of the node
	}
	// writeKubeletConfig writes the kubelet's configuration: the cluster's, or defaults
	// while no API server can tell it.
	writeKubeletConfig struct {
		node     *node
		defaults bool
	}
	startService struct {
		node      *node
		component report.ComponentName
	}
	restart struct {
		node       *node
		components []report.ComponentName
		changed    []string // kubeconfigs; other static pods that use them restart too
	}
	// await waits until a component serves.
	await struct {
		node      *node
		component report.ComponentName
	}
	// storeConfig changes the configuration that the cluster keeps for its next upgrade.
	storeConfig struct {
		node *node
		configEdit
	}
	upgradeNode struct {
		node    *node
		version string
		manual  *manualChanges
	}
	// ignoreWebhook lets requests pass when an admission webhook cannot be reached.
	ignoreWebhook struct {
		node              *node
		resource, webhook string
	}
)

// A configEdit is a change of the ClusterConfiguration.
type configEdit struct {
	dataDir   string
	names     []string // for the API server's certificate
	component report.ComponentName
	flags     []report.Change
}

// Actions on credentials.
type (
	renew struct{ node *node }
	// renewUnused renews files that no component reads, such as admin.conf.
	renewUnused struct {
		node  *node
		files []string
	}
	// reissue replaces a certificate and its key, or a kubeconfig, whether the old one is valid,
	// broken or missing.
	reissue struct {
		node  *node
		file  string
		names []string // to add
		// required are the SANs that it is issued for, whoever adds them.
		required []string
	}
	reissueKubelet struct{ node *node }
	// bootstrapKubelet is reissueKubelet for a node without the CA's key.
	bootstrapKubelet struct{ node, via *node }
	// rotateKubelet follows reissueKubelet once the API server is back.
	rotateKubelet struct{ node *node }
)

// Actions on etcd. A member is a node with one, and the commands reach it over the network.
type (
	// saveSnapshot checks that the member has quorum, unless it is only to be backed up, and saves its data.
	saveSnapshot struct {
		member *node
		quorum bool
	}
	// disarmCorrupt follows the stop of the members whose data differs.
	disarmCorrupt struct{ via *node }
	promote       struct {
		via     *node
		learner *quorum.Member
	}
	setPeerURL struct {
		member *node
		id     uint64
	}
	removeMember struct {
		via  *node
		gone *quorum.Member
	}
	// confirmGone stops the plan if a member that it gives up still answers.
	confirmGone struct {
		node *node
		gone []*quorum.Member
	}
	deleteNodes struct {
		via   *node
		names []string
	}

	// stop stops etcd and the control plane of a node. useData, restore, forceNew or rejoin
	// starts etcd again, and resume the rest.
	stop   struct{ node *node }
	resume struct{ node *node }
	// useData starts etcd on the data of a directory. It does not wait, because the members need each other.
	useData struct {
		node    *node
		from    *etcddata.Dir
		to      string // the directory to mount; if it is another, the data is copied there
		retired []*etcddata.Dir
	}
	// retire renames the data of directories that etcd does not use, so that nothing starts on it.
	retire struct {
		node *node
		dirs []*etcddata.Dir
	}
	// unpack prepares restore, and changes nothing that is in use.
	unpack struct {
		node   *node
		backup backup
	}
	// restore starts a new cluster of one member from a backup.
	restore struct {
		node   *node
		backup backup
	}
	// useStaged is restore for a directory into which an earlier plan has unpacked a backup.
	useStaged struct {
		node *node
		dir  string
	}
	// startAgain undoes stop for etcd. It does not wait, because the members need each other.
	startAgain struct{ node *node }
	// restoreOwn is unpack and restore for the member's own database, which can be read only after stop.
	restoreOwn restore
	// forceNew starts a new cluster of one member from the member's own data.
	forceNew struct{ node *node }
	// rejoin adds a node to a cluster as a new member without data.
	rejoin struct {
		node, via *node
		replaces  uint64 // the ID of its old member, 0 if that is not listed
		added     bool   // the member list has it already, as one that has never started
		peers     []peer // the members once it has joined
	}
)

// Actions of a rescue.
type (
	// rescue is restoreOwn for a snapshot that is made of the data of the sources, and of a backup if there is one.
	rescue struct {
		node    *node
		sources []*node
		backup  backup
	}
	// checkRescue stops the plan if a node lacks what rescue needs.
	checkRescue rescue
	// stopClients is stop for a node without etcd.
	stopClients struct{ node *node }
	// resumeAPIServer is the part of resume that starts no controller.
	resumeAPIServer struct{ node *node }
	// reviewDeletions stops the plan if controllers would delete objects because others are lost.
	reviewDeletions struct {
		node   *node
		report string // of an earlier plan's rescue, or ""
	}
)

// A peer is an entry of --initial-cluster.
type peer struct {
	name string
	urls []string
}

// changesEtcd reports whether an action changes etcd's data or members.
func changesEtcd(a action) bool {
	switch a.(type) {
	case defragment, promote, setPeerURL, readdressMember, removeMember, useData, mountData, retire, restore, useStaged, startAgain, restoreOwn, rescue, forceNew, rejoin:
		return true

	}
	return false
}
