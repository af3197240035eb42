package cli

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/bundle/decode/walframe"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/cmd/coldplane/internal/rescue/history"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/kinedb"
)

const defaultDataDir = "/var/lib/etcd"

// historyInputs are the files of a set that a history is read from.
type historyInputs struct {
	sources []history.Source
	places  []string // of each source within its input
	dirs    []int    // the sources that are data directories
	files   []openedFile
	skipped []history.Finding // what was found and is not used, and why
}

type openedFile struct {
	bundle.Content
	stamp bundle.Stamp
	dir   string // as the user can name it
}

// readHistory combines the databases and logs of all inputs. The set must stay open.
// skipped, unless it is nil, is told of the directories that are not read or not found.
func readHistory(ctx context.Context, e *env, g *globals, set *bundle.Set, eng *analyze.Engine, o history.Options, skipped func(string), logs ...walDir) (*history.History, error) {
	in := &historyInputs{}
	for _, n := range set.Nodes {
		if err := in.addNode(eng.Ctx(n)); err != nil {
			return nil, err
		}
	}
	in.nameApart()
	for _, d := range logs {
		if err := in.addWALDir(d); err != nil {
			return nil, err
		}
	}
	var paths []string
	for _, input := range set.Inputs {
		paths = append(paths, input.Path)
	}
	if !slices.ContainsFunc(in.sources, func(s history.Source) bool { return s.Database != nil || s.Log != nil }) && hasBundle(set) {
		return nil, scrubbedError(strings.Join(paths, " ")+" is a bundle, which holds no values of etcd", defaultDataDir)
	} else if len(in.sources) == 0 {
		return nil, &bundle.InputError{Path: strings.Join(paths, " "), What: "no etcd database or write-ahead log found", Hint: "use a data directory such as " + defaultDataDir + ", a snapshot, a node root or an archive of them"}
	} else if len(in.sources) > history.MaxSources {
		return nil, usagef("give the data directory of each member and the newest snapshots", "the inputs hold %d databases, and at most %d can be combined", len(in.sources), history.MaxSources)
	}
	for _, s := range in.skipped {
		if skipped != nil {
			skipped(visible(s.Source + " was " + s.Database))
		}
	}
	show := newProgress(e, g)
	defer show.done()
	o.Progress = show.share
	h, err := history.Read(ctx, in.sources, o)
	if i := slices.IndexFunc(in.files, func(f openedFile) bool { return bundle.StampOf(f.Content) != f.stamp }); i >= 0 {
		return nil, etcdIsRunning(in.files[i].dir)
	}
	if fork, ok := errors.AsType[*history.ForkError](err); ok {
		return nil, &sidesError{fork, o.Side}
	} else if err != nil {
		return nil, historyError(err, paths)
	}
	for _, f := range h.Findings {
		if f.Log == history.Missing && skipped != nil {
			skipped(visible(f.Source) + " has no write-ahead log. If it is elsewhere or behind a symbolic link, give a data directory with a copy of it in member/wal")
		}
	}
	h.Findings = append(h.Findings, in.skipped...)
	return h, nil
}

// addNode adds a node's data directory and saved snapshots. The other directories of a node root
// are often from before a restore, so they are only named.
func (in *historyInputs) addNode(c *analyze.Ctx) error {
	n := c.Node()
	all, _ := etcddir.OnNode.Get(c) // a snapshot has none
	empty := func(d *etcddir.Dir) bool {
		return d.DB == nil && d.Segments() == 0 && !slices.ContainsFunc(d.Snap, isSnap)
	}
	if i := slices.IndexFunc(all, func(d *etcddir.Dir) bool { return empty(d) && (d.SnapErr == nil || d.WALErr == nil) }); i >= 0 {
		in.addMember(history.Source{Name: placeOf(n, all[i].Path), Unread: leftovers(all[i])}, all[i]) // it may have had later writes
	}
	all = slices.DeleteFunc(slices.Clone(all), empty)
	dbs, before := etcddb.Unread(c), len(in.sources)
	for _, d := range all {
		if used := all.InUse(); used != nil && d != used || d.UsedBy != "" || etcdwal.Backup(d.Path) && len(all) > 1 {
			in.skip(placeOf(n, d.Path), "etcd does not use it")
		} else if err := in.addDir(n, d, dbs.Of(d)); err != nil {
			return err
		}
	}
	for _, db := range dbs {
		if db.Saved() {
			if err := in.addSnapshot(db, len(in.sources) > before && !n.StoreOnly); err != nil {
				return err
			}
		}
	}
	if k, err := kinedb.OnNode.Get(c); err == nil && len(all) == 0 {
		return kineRefusal(placeOf(n, k.File.Origin))
	}
	backups, _ := etcddb.Backups.Get(c)
	backups = slices.DeleteFunc(slices.Clone(backups), func(db *etcddb.DB) bool { return db.Store == nil || db.Scrubbed() })
	if len(backups) == 0 {
		return nil
	}
	for _, db := range backups[1:] {
		in.skip(placeOf(n, db.File.Origin), "the node has a newer backup")
	}
	return in.addSnapshot(backups[0], true)
}

func (in *historyInputs) skip(place, why string) {
	in.skipped = append(in.skipped, history.Finding{Source: place, Database: "not read, because " + why + ". Give it as an input to add it"})
}

func isSnap(f *bundle.File) bool {
	kind := etcdwal.Classify("snap", f.Name())
	return !f.Mode.IsDir() && (kind == etcdwal.SnapDB || kind == "" && f.Name() != "db")
}

var leftoverReasons = map[etcdwal.LeftoverKind]string{
	etcdwal.Broken:  "etcd has set it aside",
	etcdwal.Defrag:  "it is from an interrupted defragmentation",
	etcdwal.Temp:    "it is from an interrupted transfer",
	etcdwal.BadName: "etcd does not use it. If it is a database, give it as an input",
}

// leftovers names the files of a data directory that are not read.
func leftovers(d *etcddir.Dir) (notes []string) {
	for dir, files := range map[string][]*bundle.File{"snap": d.Snap, "wal": d.WAL} {
		for _, f := range files {
			if why := leftoverReasons[etcdwal.Classify(dir, f.Name())]; why != "" {
				notes = append(notes, fmt.Sprintf("%s/%s: not read, because %s", dir, f.Name(), why))
			}
		}
	}
	slices.Sort(notes)
	return notes
}

// placeOf names a path of a node for messages.
func placeOf(n *bundle.Node, p string) string {
	if inputs := n.Inputs(); len(inputs) == 1 && n.StoreOnly && (p == "/" || inputs[0].Format != bundle.FormatDataDir) {
		return inputs[0].Path
	} else if n.Live {
		return p
	}
	return n.Name + ":" + p
}

func (in *historyInputs) addDir(n *bundle.Node, d *etcddir.Dir, db *etcddb.DB) (err error) {
	s := history.Source{Name: placeOf(n, d.Path), Unread: leftovers(d)}
	onNode := d.Path
	if n.StoreOnly {
		onNode = defaultDataDir
	}
	if db != nil {
		if s.Database, err = in.open(db.File, s.Name); db.Scrubbed() || bundle.ReasonOf(err) == bundle.Redacted {
			return scrubbedError(s.Name+" is from a bundle, which holds no values of etcd", onNode)
		} else if err != nil {
			return err
		}
	}
	for _, f := range d.WAL {
		if path.Ext(f.Name()) != ".wal" || f.Mode.IsDir() {
			continue
		}
		c, err := in.open(f, s.Name)
		if bundle.ReasonOf(err) == bundle.Redacted && db != nil { // a bundle never holds the log
			continue
		} else if bundle.ReasonOf(err) == bundle.Redacted {
			return scrubbedError(s.Name+" is from a bundle, which holds no write-ahead log", onNode)
		} else if err != nil {
			return err
		}
		s.Log = append(s.Log, walframe.Segment{Name: f.Name(), Size: c.Size(), R: c})
	}
	for _, f := range d.Snap {
		if !isSnap(f) {
			continue
		}
		if c, err := in.open(f, s.Name); err == nil {
			s.Snaps = append(s.Snaps, history.NamedFile{Name: f.Name(), File: c})
		} else if bundle.ReasonOf(err) != bundle.Redacted {
			return err
		}
	}
	in.addMember(s, d)
	return nil
}

func (in *historyInputs) addMember(s history.Source, d *etcddir.Dir) {
	place := d.Path
	if files := slices.Concat(d.Snap, d.WAL); len(files) > 0 {
		place = path.Dir(path.Dir(files[0].Path))
	}
	in.dirs = append(in.dirs, len(in.sources))
	in.sources, in.places = append(in.sources, s), append(in.places, place)
}

// nameApart adds their places to the names of sources that are in one input.
func (in *historyInputs) nameApart() {
	uses := map[string]int{}
	for _, s := range in.sources {
		uses[s.Name]++
	}
	for i, place := range in.places {
		if s := &in.sources[i]; uses[s.Name] > 1 {
			s.Name += ":" + place
		}
	}
}

func (in *historyInputs) addSnapshot(db *etcddb.DB, optional bool) (err error) {
	s := history.Source{Name: placeOf(db.File.Node, db.File.Origin), Optional: optional}
	if db.Scrubbed() {
		return scrubbedError(s.Name+" is from a bundle, which holds no values of etcd", defaultDataDir)
	}
	s.Database, err = in.open(db.File, s.Name)
	in.sources, in.places = append(in.sources, s), append(in.places, db.File.Path)
	return err
}

// open opens as much of a file as there is, unless etcd has it in use.
func (in *historyInputs) open(f *bundle.File, dir string) (bundle.Content, error) {
	open := f.Open
	if f.Cut != "" {
		open = f.OpenPart
	}
	c, err := open()
	switch reason := bundle.ReasonOf(err); {
	case reason == bundle.Redacted:
		return nil, err
	case err != nil:
		return nil, &bundle.InputError{Path: dir, What: err.Error(), Hint: "etcd's files can be read only by root. In an archive, check the limits and the space of --spool"}
	case lockedByEtcd(c):
		return nil, etcdIsRunning(dir)
	}
	in.files = append(in.files, openedFile{c, bundle.StampOf(c), dir})
	return c, nil
}

// copyCommand copies the database of a data or member directory before its log. cp takes its arguments
// in order, but the entries of a directory in any order.
func copyCommand(dir string) string {
	if !isDir(path.Join(dir, "snap")) {
		dir = path.Join(dir, "member")
	}
	return "mkdir -m 700 /root/etcd-copy /root/etcd-copy/member && cp -a " + shell.Quote(path.Join(dir, "snap")) + " " + shell.Quote(path.Join(dir, "wal")) + " /root/etcd-copy/member"
}

func kineRefusal(file string) error {
	return &bundle.InputError{Path: file, What: "a kine (SQLite) database, which is not supported by this command",
		Hint: "stop the server, and copy state.db* (the -wal file has the newest writes) before anything else. Check the copy with: sqlite3 COPY 'PRAGMA integrity_check'. Never replace state.db with unchecked output of .recover"}
}

func scrubbedError(what, dataDir string) error {
	return usagef("run this on the node as root, then the same command with /root/etcd-copy as its input: "+copyCommand(dataDir), "%s", what)
}

// A runningError is a usage error about a data directory that is in use.
type runningError struct{ error }

func (e runningError) Unwrap() error { return e.error }

func etcdIsRunning(dir string) error {
	return runningError{usagef("use a copy, and add a new snapshot if etcd answers (etcdctl snapshot save FILE). Copy snap before wal, so that the log repairs what changes meanwhile: "+copyCommand(dir),
		"etcd is running on %s", dir)}
}

// historyError gives an error of package history its exit code and hint.
func historyError(err error, inputs []string) error {
	if e, ok := errors.AsType[*history.ScrubbedError](err); ok {
		return scrubbedError(e.Error(), defaultDataDir)
	}
	switch {
	case errors.Is(err, history.ErrNothing):
		return &damagedError{strings.Join(inputs, " ") + ": " + err.Error(), "add the data directories of the other members, or a snapshot"}
	case errors.Is(err, history.ErrChanged):
		return usagef("stop etcd, or copy member/snap and then member/wal with cp -a, and use the copy", "%v", err)
	}
	return err
}

// historyView shows all versions of some keys as a database. Namespaces, CRDs and the Leases that
// date revisions are always among them. keep may be nil.
func historyView(ctx context.Context, h *history.History, set *bundle.Set, keep func(key string) bool) (*resources.View, error) {
	f, err := set.TempFile()
	if err != nil {
		return nil, err
	}
	store, err := h.Store(ctx, f, func(key string) bool {
		return strings.Contains(key, "/leases/kube-") || strings.Contains(key, "/namespaces/") || strings.Contains(key, "/customresourcedefinitions/") || keep != nil && keep(key)
	})
	if err != nil {
		return nil, err
	}
	file := &bundle.File{Node: set.Nodes[0], Input: set.Inputs[0]}
	return resources.New(objects.New(&etcddb.DB{File: file, Store: store})), nil
}
