package defect

import (
	"coldplane/internal/evidence/mounttab"
	"coldplane/internal/model/space"
	"coldplane/report"
)

// A Survivor is what is left of a member's data.
type Survivor int

// The survivors.
const (
	Nothing         Survivor = iota
	Database                 // without a write-ahead log that fits it
	WholeLog                 // from the first entry on, so that etcd can rebuild the database
	ForeignDatabase          // a whole log, beside another member's database
)

// Defects of etcd's data. Directories are on the host.
type (
	// DataLost is a data directory on which its member cannot start.
	DataLost struct {
		Left    Survivor
		Voters  int  // 0 if not known
		Missing bool // the files are absent and not damaged, so they may be elsewhere
		// Torn says that a write to the log has failed on a full disk, which leaves a partial last record.
		Torn bool
	}
	// DataDirEmpty is one that had data. If Started, etcd has made a new cluster in it.
	DataDirEmpty struct {
		Disk    *mounttab.Entry // that should be mounted for it, and is not; nil if there is none
		Dir     string
		Moved   string // another directory of the node with a member's data, or ""
		Nested  bool   // Moved is inside Dir
		Whole   bool   // etcd can start on Moved
		Voters  int    // in Moved; 0 if not known
		Started bool
	}
	// SQLiteLost is kine's database. It is damaged, unless the server has Started a new cluster in its place.
	SQLiteLost struct {
		Path    string
		Started bool
	}
	// StaleCopy is a data directory in use that lacks the last writes of the one that it was copied from.
	StaleCopy struct{ Original, Copy string }
	// DataRemoved is a directory that somebody took away at a terminal.
	DataRemoved struct{}
	// DataInContainer is a directory that no volume mounts. Another volume, if one is writable, brings HostPath to MountPath.
	DataInContainer struct{ Dir, MountPath, HostPath string }
	// VolatileData is a directory that a reboot empties.
	VolatileData struct{ Dir string }
	// UnusedData is a data directory beside the one in use.
	UnusedData struct {
		Dir, Used       string
		Restored, Newer bool
		LeftBehind      bool // it has newer objects, which may have been given up on purpose
	}
	// TwoLogs are write-ahead logs both in --wal-dir and in the data directory.
	TwoLogs struct{ Used, Unused string }
	// NoSpace is a database at or near its quota. Filler is what fills it, if that is known.
	NoSpace struct {
		Usage       *space.Usage   // nil without the database
		Filler      *report.Filler // nil if the input does not show it
		Quota       int64          // 0 if it is not known
		Early       bool           // no alarm is set yet
		Filling     bool           // it has room, and a client is using that up
		Fragmented  bool           // most of it is free pages
		MostCounted string         // the type with most of the keys, according to saved output
		LowQuotaOn  string         // the node whose quota is below that of the others
	}
	// SnapshotDamaged is one beside a newer or older one that is Intact.
	SnapshotDamaged struct{ Intact string }
	// NamespaceDeleted is one whose objects etcd's files may still hold. Dir is "" if it is not
	// known, and WALDir unless the write-ahead log is kept apart.
	NamespaceDeleted struct{ Name, Dir, WALDir string }
	// WrongPrefix is an API server that does not look under the prefix that has the Data.
	WrongPrefix struct{ Data string }
)

// Defects of etcd's members. A Member is an ID, or a name with an ID.
type (
	// MembersDown are voters that do not answer. The numbers are 0 without a member list.
	MembersDown struct {
		Silent         []string
		Quorum, Voters int
		Lost           bool // there is no quorum
		MaybeCutOff    bool // only one member says so
	}
	// FewVoters is a working cluster that tolerates few failures.
	FewVoters struct{ Voters int }
	// ClientPortClosed is a host whose etcd a joining server does not reach.
	ClientPortClosed struct {
		Host    string
		Refused bool
	}
	StuckLearner    struct{ Member, Host string }
	UnstartedMember struct{ Member string }
	// StaleMembers are listed although their machines seem to be gone.
	StaleMembers struct {
		Members    []string
		BlocksJoin bool
	}
	// AddressTaken is a server that cannot join, because the old member Holder has its address.
	AddressTaken struct{ Holder string }
	// TwinMembers share one address. Stale is nil if it is not known which of them runs.
	TwinMembers struct {
		Stale     []string
		V2Decides bool // etcd 3.5, which does not count them yet
	}
	// UnusableMember cannot go on with its data, although the files are whole. Member is "" if it may not be listed.
	UnusableMember struct{ Member, Node string }
	// WrongPeerURL is one in the member list. URL is the right one, if that is known.
	WrongPeerURL struct {
		Member, URL string
		Moved       bool // the node's address has changed
	}
	// Split is a cluster whose nodes have different data. Keep is nil if no part is a majority.
	Split struct{ Keep, Others []string }
	// Dropped are the members that Keeper left behind with --force-new-cluster.
	Dropped struct {
		Keeper string
		Others []string
	}
)

// EtcdOutdated is a version of etcd with known bugs, or without support.
type EtcdOutdated struct{}
