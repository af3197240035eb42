package etcddb

import (
	"sync"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/internal/evidence/dbcheck"
)

// Unchecked reports a snapshot whose SHA-256 was not compared. Its Verdict is that of its pages and records alone.
func (d *DB) Unchecked() bool { return d.Store != nil && d.Store.Trailer == etcdstore.TrailerUnchecked }

// startJudging begins to decide whether a saved file can be restored, and adds to the options of its pass.
// The result takes the store of that pass, which is nil if it failed. The caller checks the context's error.
func (d *DB) startJudging(c *analyze.Ctx, o *etcdstore.Options) func(*etcdstore.Store) dbcheck.Verdict {
	ctx, file, size := c.Context(), d.content, d.content.Size()
	skip := c.SkipHashCheck() && !d.backup
	trailer := sync.OnceValue(func() etcdstore.Trailer { return etcdstore.CheckTrailer(ctx, file, size) })
	if !skip {
		go trailer()
	}
	matches := func() bool { return trailer() == etcdstore.TrailerOK }
	observer := dbcheck.Observe(ctx, file, size)
	if observer == nil {
		verdict := sync.OnceValue(func() dbcheck.Verdict {
			v, _ := dbcheck.CheckSummed(ctx, file, size, matches)
			return v
		})
		go verdict()
		return func(*etcdstore.Store) dbcheck.Verdict { return verdict() }
	}
	o.Visit = observer.Worker
	return func(s *etcdstore.Store) dbcheck.Verdict {
		if s == nil {
			v, _ := observer.Verdict(ctx, false, matches)
			return v
		}
		switch {
		case s.Scrubbed(): // it notes the result for its original
			s.Trailer = trailer()
		case skip:
		case s.Clean() && c.Assume(matches):
			s.Trailer = etcdstore.TrailerOK
		default:
			s.Trailer = trailer()
		}
		v, _ := observer.Verdict(ctx, s.Clean(), func() bool { return s.Trailer == etcdstore.TrailerOK || s.Trailer == etcdstore.TrailerUnchecked })
		return v
	}
}
