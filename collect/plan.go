//go:build linux

package collect

import (
	"context"

	"coldplane/bundle/archive"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/helm"
)

// A PlanItem is one thing that a collection would take, or would see and leave.
type PlanItem struct {
	Source    string
	What      string
	Bytes     int64 // to be read of a file that is taken
	Treatment string
}

// Plan lists what a collection would take. It asks the same sources in the same
// way, so that nothing enters a bundle that is not listed; only logs and databases
// are not read, and nothing is asked of running programs.
func Plan(ctx context.Context, o Options) ([]PlanItem, error) {
	o = o.withDefaults()
	root, err := openRoot(o.Root)
	if err != nil {
		return nil, err
	}
	defer root.close()
	r := &run{o: o, root: root, scan: redact.NewScanner(), dry: true}
	r.paths = findWiring(root)
	budget, cancel := context.WithTimeout(ctx, o.Budget)
	defer cancel()
	var out []PlanItem
	seen := map[string]bool{}
	for _, s := range r.sources() {
		if r.skipped(&s) != "" {
			continue
		}
		if s.live || s.name == "journal" || s.name == "pending" {
			out = append(out, PlanItem{s.name, s.what, 0, string(archive.Derived)})
			continue
		}
		k := r.newSink(&s)
		_ = r.ask(budget, &s, k) // a collection will say what fails
		k.mu.Lock()
		k.closed = true
		for _, st := range k.staged {
			e := st.entry
			if seen[e.Path] || e.Treatment == archive.Directory {
				continue
			}
			seen[e.Path] = true
			it := PlanItem{Source: s.name, What: e.Path, Treatment: string(e.Treatment)}
			if e.Source != nil {
				it.What = e.Source.Path
			}
			if !st.record {
				it.Bytes = st.size
			}
			out = append(out, it)
		}
		k.mu.Unlock()
		k.spool.close()
	}
	return out, ctx.Err()
}

// planned stages a large file by its size alone.
func (s *sink) planned(e archive.Entry, size int64) { s.stage(staged{entry: e, size: size}) }

// planEtcd lists what the etcd source would take.
func (r *run) planEtcd(s *sink) error {
	own, files := r.ownDirs(), r.savedDBs()
	if len(own)+len(files) == 0 || r.o.Etcd == EtcdNone {
		return errNothing
	}
	treatment := map[EtcdMode]archive.Treatment{EtcdScrubbed: archive.Scrubbed, EtcdFull: archive.Kept, EtcdSummary: archive.Dropped}[r.o.Etcd]
	for _, d := range own {
		r.snaps(s, d.path)
		files = append(files, d.path+"/member/snap/db")
	}
	for _, p := range files {
		if fi, err := r.root.stat(p); err == nil {
			s.planned(archive.Entry{Path: entryPath(p), Treatment: treatment, Source: sourceOf(p, fi, "")}, fi.Size())
		}
	}
	for _, p := range []string{"etcd/wal-index.jsonl", "etcd/facts.json", kubeadmConfigPath} {
		s.record(archive.Entry{Path: p, Treatment: archive.Derived})
	}
	r.planReleases(s, helm.EtcdPath)
	return nil
}

// planReleases lists an entry with Helm releases. A full database needs none.
func (r *run) planReleases(s *sink, p string) {
	if r.o.Etcd != EtcdFull {
		s.record(archive.Entry{Path: entryPath(p), Treatment: archive.Derived})
	}
}
