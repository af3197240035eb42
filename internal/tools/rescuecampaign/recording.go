package rescuecampaign

import (
	"path/filepath"
)

// Paths in a data directory.
const (
	databasePath = "member/snap/db"
	logPath      = "member/wal"
)

// A recording is the data directories of a cluster that has ended, with the truth about them.
type recording struct {
	Name    string // of its directory
	Members int
	Killed  bool
	// LogFrom is a revision after which the logs have every write. It is 0 if they are whole.
	LogFrom      int64
	Acknowledged int64 // the last revision that a client was told of
	Final        state // what the cluster served when it was started again
	Snapshots    []snapshot
	History      history

	dir     string // of all recordings of the cluster
	etcd    Programs
	layouts []*layout // of each member's database
}

// A snapshot was saved while the cluster ran.
type snapshot struct {
	Name     string
	Revision int64 // it holds no later one
}

func (r *recording) purged() bool { return r.LogFrom > 0 }

func (r *recording) dataDir(member int) string {
	return filepath.Join(r.dir, r.Name, memberName(member))
}

// earlierDatabase is a copy of a member's database from some hundred requests before the end.
func (r *recording) earlierDatabase(member int) string { return r.dataDir(member) + "-earlier.db" }

// undecided reports whether the end has several right outcomes. A request that only some of
// the killed members hold is kept or dropped by the next election.
func (r *recording) undecided() bool { return r.Killed && r.Members > 1 }

func segments(dataDir string) []string {
	names, _ := filepath.Glob(filepath.Join(dataDir, logPath, "*.wal")) // the pattern is valid
	return names
}
