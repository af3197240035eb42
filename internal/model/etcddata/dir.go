package etcddata

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/bundle/decode/walframe"
	"coldplane/internal/text/msg"
)

// An Origin is where the data of a directory came from.
type Origin string

// The origins.
const (
	UnknownOrigin Origin = "unknown"
	FreshStart    Origin = "fresh start" // etcd began its log in an empty directory
	Restore       Origin = "restore"
	// Copy is the data of the same member as another directory's. The files do not show which of the two
	// is the original, so that is taken to be the one in use.
	Copy Origin = "copy"
)

// Content is what a database holds. It is zero if that was not read.
type Content struct {
	Database *etcddb.DB
	Store    *etcdstore.Store
	Revision int64
	Cluster  string // the UID of kube-system, "" without one
	objects  *objects.Set
}

// ContentOf reads a database, which may be nil.
func ContentOf(db *etcddb.DB) Content {
	if db == nil || db.Store == nil {
		return Content{Database: db}
	}
	c := Content{Database: db, Store: db.Store, Revision: db.Store.Current(), objects: objects.New(db)}
	if ns, err := c.objects.Namespace("kube-system"); err == nil {
		c.Cluster = string(ns.Value.UID)
	}
	return c
}

// LastWrite is the time of Kubernetes' last write, zero if it is not known.
func (c Content) LastWrite() time.Time {
	if c.Store == nil || c.Store.Records == 0 {
		return time.Time{}
	}
	last, _ := c.objects.LastWrite()
	return last.Time
}

// Whole reports a database that was read, and that can be restored without a loss.
func (c Content) Whole() bool {
	return c.Store != nil && c.Store.Clean() && !c.Store.Lossy && len(c.Store.Lacks()) == 0
}

// firstWriteAfter is the earliest write that is known to be later than a time; zero without one, or without a time.
func (c Content) firstWriteAfter(t time.Time) objects.Point {
	if c.Store != nil && !t.IsZero() {
		for _, p := range c.objects.Clock().Points {
			if p.Time.After(t) {
				return p
			}
		}
	}
	return objects.Point{}
}

// EmptyBeside reports a cluster that etcd founded for lack of the other's data: nobody has set it up.
func (c Content) EmptyBeside(other Content) bool {
	if c.Store == nil || other.Store == nil || c.Store.Lossy {
		return false
	}
	if c.Revision <= 1 {
		return other.Revision > 1
	}
	return c.Cluster != other.Cluster && !c.setUp() && other.setUp()
}

// EmptySince is the time of the first write to a cluster that kubeadm has not written its configuration to.
// It is zero for any other, and if it is not known.
func (c Content) EmptySince() time.Time {
	if c.Store == nil || !c.Store.Clean() || c.setUp() {
		return time.Time{}
	}
	if ns, err := c.objects.Namespace("kube-system"); err == nil {
		return ns.Value.CreationTimestamp.Time
	}
	// An API server that runs on creates no namespace, but renews its Lease.
	if leases := c.Store.Tracked(); len(leases) > 0 && c.Store.Compacted() <= 0 {
		first, _ := c.objects.Clock().At(leases[0].Rev.Main)
		return first
	}
	return time.Time{}
}

func (c Content) setUp() bool {
	_, ok := c.Store.Latest(c.Store.Prefix + "/configmaps/kube-system/kubeadm-config")
	return ok
}

// A Dir is a data directory.
type Dir struct {
	*etcddir.Dir
	Content
	Log    *walframe.Log // nil if it was not read
	LogRef bundle.Ref

	Origin Origin
	// RestoreSign is a clause that says how the data is known to go back to a restore, also in a copy; else "".
	RestoreSign msg.Text
	RestoredAt  time.Time  // zero if that is not known
	ToUsed      Difference // from the directory in use
	// GivenUp says that the restore in use has replaced this data.
	GivenUp bool
}

// maxMembers is more voters than anybody runs.
const maxMembers = 9

func newDir(wal *etcdwal.Dir, db *etcddb.DB, dated bool) *Dir {
	d := &Dir{Dir: wal.Dir, Content: ContentOf(db), Log: wal.Log, LogRef: wal.LogRef(), Origin: UnknownOrigin}
	if d.Store != nil {
		d.RestoreSign = RestoreSign(d.Store)
	}
	// A restore writes one entry for each member and a raft snapshot of them. No leader is elected in term 1.
	for _, s := range wal.Snaps {
		if s.Term == 1 && s.Index <= maxMembers {
			if d.RestoreSign = cmp.Or(d.RestoreSign, msg.Text("its log begins with a snapshot")); dated {
				d.RestoredAt = s.File.ModTime
			}
		}
	}
	if d.Restored() {
		d.Origin = Restore
	} else if d.Log != nil && d.Log.FirstIndex == 1 {
		d.Origin = FreshStart
	}
	return d
}

// RestoreSign says in a clause what shows that a database came out of a restore, "" if nothing does.
func RestoreSign(s *etcdstore.Store) msg.Text {
	if len(s.Bumps) > 0 {
		return msg.Sprintf("there is a revision bump marker at %d", s.Bumps[len(s.Bumps)-1])
	}
	if s.Meta.HasConsistentIndex && int64(s.Meta.ConsistentIndex) < s.MaxRev && s.MaxRev > 1 {
		return msg.Sprintf("consistent_index %d is below revision %d", s.Meta.ConsistentIndex, s.MaxRev)
	}
	if c := s.Meta.ConfState; c != nil && len(s.Members) > 0 {
		for _, v := range c.Voters {
			if !slices.ContainsFunc(s.Members, func(m etcdstore.Member) bool { return m.ID == v }) && !slices.Contains(s.Removed, v) {
				return msg.Sprintf("confState lists voter %s, which is not a member", etcdstore.MemberID(v))
			}
		}
	}
	return ""
}

// Restored reports data that goes back to a restore. d may be nil.
func (d *Dir) Restored() bool { return d != nil && d.RestoreSign != "" }

// Pending reports a restore on which etcd has not served yet. d may be nil.
func (d *Dir) Pending() bool {
	if !d.Restored() {
		return false
	}
	if d.Store != nil {
		return d.Database.Unserved()
	}
	return d.Log != nil && d.Log.LastTerm == 1
}

// Damaged reports a directory whose database or log is known to be broken.
func (d *Dir) Damaged() bool {
	if d.Log != nil && (d.Log.Start == walframe.StartRefuses || d.Log.Start == walframe.StartDrops) {
		return true
	}
	if d.Store != nil {
		return !d.Store.Clean()
	}
	return d.Database != nil && d.Database.Damaged()
}

// Startable reports that the log was read, and that etcd can start with all of the directory. d may be nil.
func (d *Dir) Startable() bool {
	return d != nil && d.Member() && !d.Damaged() && d.Log != nil && (d.Log.Start == walframe.StartOpens || d.Log.Start == walframe.StartRepairs)
}

// MemberDir is the directory that holds snap and wal. That is the directory itself if it is a member directory under another name.
func (d *Dir) MemberDir() string {
	if d.DB != nil && path.Dir(path.Dir(d.DB.Origin)) == d.Path {
		return d.Path
	}
	return path.Join(d.Path, "member")
}

// Members are those that the data lists, nil if they are not known.
func (d *Dir) Members() (members []etcdstore.Member) {
	if d.Store != nil {
		return d.Store.Members
	}
	logged, _ := (&etcdwal.Dir{Dir: d.Dir, Log: d.Log}).Membership()
	for _, m := range logged.Members {
		members = append(members, etcdstore.Member{ID: m.ID, Name: m.Name, PeerURLs: m.PeerURLs, ClientURLs: m.ClientURLs, Learner: m.IsLearner})
	}
	return members
}

// Modified is no earlier than the last write that the directory holds, and zero if it is not known.
// It ignores the temporary files that every failed start leaves.
func (d *Dir) Modified() (t time.Time) {
	if d.DB != nil {
		t = d.DB.ModTime
	}
	for _, f := range d.WAL {
		if strings.HasSuffix(f.Name(), ".wal") && f.ModTime.After(t) {
			t = f.ModTime
		}
	}
	return t
}

// archived reports what a plan or kubeadm has put aside.
func (d *Dir) archived() bool { return d.OfPlan() || !d.InUse && etcdwal.Backup(d.Path) }
