package dbcheck

import (
	"cmp"
	"context"
	"slices"

	"coldplane/bundle/decode/boltpage"
	"coldplane/internal/text/msg"
)

// A pass reads the tree that etcd would start on.
type pass struct {
	file *boltpage.File
	walk *boltpage.Walk
	raw  bool // no checksum covers the file

	root
	keys
	values
	scrubbed bool
	// mixed is a sign on the free pages that the tree is not that of one transaction.
	mixed msg.Text
}

func newPass(f *boltpage.File, raw bool) *pass {
	return &pass{file: f, walk: f.NewWalk(boltpage.Limits{}), raw: raw, keys: keys{seen: map[uint64]struct{}{}}}
}

func (p *pass) run(ctx context.Context) (err error) {
	if p.root, err = readRoot(ctx, p.walk, true); err != nil {
		return err
	}
	if p.keyBucket != nil {
		err = p.readKeys(ctx)
	}
	if err != nil || !p.raw {
		return err
	}
	err = p.readFreePages(ctx)
	p.scrubbed = p.looksScrubbed()
	return err
}

// judge returns Restorable if nothing is wrong with the pages and records.
func (p *pass) judge() (Restorability, []msg.Text) {
	damage, _ := p.walk.Damage()
	var found []msg.Text
	for _, d := range damage {
		found = append(found, msg.Plain(d.String()))
	}
	found = append(found, p.badRecords()...)
	metas, _ := p.file.Metas()
	// bbolt passes over a meta page with a wrong checksum, but not over one that leads to no root.
	spareLost := len(found) == 1 && len(damage) == 1 && damage[0].Class == boltpage.MetaLost &&
		metas[0].State != boltpage.MetaRootWrong && metas[1].State != boltpage.MetaRootWrong
	switch sign := cmp.Or(p.mixed, p.misfit()); {
	case slices.ContainsFunc(damage, func(d boltpage.Damage) bool { return d.Class == boltpage.Truncated }):
		return Truncated, found
	case len(damage) == 0 && !p.isEtcd(): // a defragmentation copies the meta bucket last
		return Unfinished, []msg.Text{msg.Text("etcd's buckets are missing, as in the db.tmp file of an interrupted defragmentation")}
	case len(found) > 0 && !spareLost, !p.isEtcd():
		return Damaged, found
	case sign != "":
		return Torn, append(found, msg.Sprintf("its pages are from different moments, as in a copy that was made while etcd wrote: %s", sign))
	case spareLost:
		return MetaPageLost, found
	}
	return Restorable, nil
}

func (p *pass) badRecords() (found []msg.Text) {
	add := func(when bool, t msg.Text) {
		if when {
			found = append(found, t)
		}
	}
	add(p.malformed > 0, msg.Count(p.malformed, "%d record of etcd's own state is malformed", "%d records of etcd's own state are malformed"))
	add(p.undecoded > 0, msg.Count(p.undecoded, "%d record cannot be decoded", "%d records cannot be decoded"))
	add(p.missing > 0, msg.Count(int(p.missing), "%d revision is missing (%d to %d)", "%d revisions are missing (first gap: %d to %d)", p.firstGap[0], p.firstGap[1]))
	add(p.misplaced > 0 && p.walk.Lossy() == 0, msg.Sprintf("page %d does not begin with the key that its parent has for it", p.misplaced))
	if !p.scrubbed { // a scrub changes values, and the names of some keys
		add(p.overwritten > 0, msg.Count(p.overwritten, "%d value is damaged (revision %d)", "%d values are damaged (the first at revision %d)", p.firstOverwritten))
		add(p.misfits > 0 && p.misfits <= misfitsOfOneKey, p.firstMisfit)
	}
	return found
}
