package etcdstore

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"

	"coldplane/bundle/decode/boltpage"
	"coldplane/bundle/decode/kubevalue"
)

// A Comparison is what the files of several members of one cluster say at one
// revision.
type Comparison struct {
	Rev, CompactRev int64 // the pair at which all that take part were hashed
	Hashes          []uint32
	Excluded        []string // per file: why it takes no part, "" when it does
	Comparable      bool     // at least two files take part
	Same            bool     // they agree; false when nothing could be compared
	Differences     []Difference
	FirstRev        int64 // the lowest revision that differs, 0 when none was found
	More            bool  // there are other differences
}

// A Difference is a record that two files do not share. A and B index the files.
type Difference struct {
	Rev  Revision
	Key  string
	A, B int
	Kind string // "only in A", "only in B", "values differ"
}

const (
	maxDifferences = 100
	sumBlocks      = 1024 // ranges of revisions whose sums are compared first
)

// Common finds the compaction at which most of the files can be compared, of
// several the newest, and the highest revision that these have. part says which
// they are; with fewer than two it is false throughout. A damaged file and one
// without a record take no part.
func Common(stores []*Store) (rev, compact int64, part []bool) {
	part = make([]bool, len(stores))
	has := func(s *Store, at int64) bool {
		return !s.unhashable() && s.Records > 0 && s.Compacted() <= at && at <= s.Current()
	}
	most := 1
	for _, s := range stores {
		at, n := s.Compacted(), 0
		for _, o := range stores {
			if has(o, at) {
				n++
			}
		}
		if n > most || n == most && n > 1 && at > compact {
			most, compact = n, at
		}
	}
	if most < 2 {
		return 0, 0, part
	}
	for i, s := range stores {
		if part[i] = has(s, compact); part[i] && (rev == 0 || s.Current() < rev) {
			rev = s.Current()
		}
	}
	return rev, compact, part
}

// Compare hashes the files that have a revision in common (see Common) and names
// what differs between the first of them and the first that disagrees with it.
func Compare(ctx context.Context, stores []*Store) (Comparison, error) {
	c := Comparison{Hashes: make([]uint32, len(stores)), Excluded: make([]string, len(stores))}
	var part []bool
	c.Rev, c.CompactRev, part = Common(stores)
	first, odd, n := -1, -1, 0
	for i, s := range stores {
		if !part[i] {
			c.Excluded[i] = s.whyExcluded()
			continue
		}
		h, err := s.HashKV(ctx, c.Rev, c.CompactRev)
		if ctx.Err() != nil {
			return c, ctx.Err()
		}
		if err != nil {
			c.Excluded[i] = err.Error()
			continue
		}
		c.Hashes[i] = h.Hash
		if n++; first < 0 {
			first = i
		} else if odd < 0 && h.Hash != c.Hashes[first] {
			odd = i
		}
	}
	c.Comparable = n > 1
	c.Same = c.Comparable && odd < 0
	if odd < 0 {
		return c, nil
	}
	return c, c.diff(ctx, stores, first, odd)
}

// whyExcluded says why a file takes no part in a comparison.
func (s *Store) whyExcluded() string {
	switch {
	case s.unhashable():
		return ErrDamaged.Error()
	case s.Records == 0:
		return "it has no records"
	}
	return fmt.Sprintf("its revisions (%d to %d) do not overlap with those of the other files", max(s.Compacted(), 1), s.Current())
}

// kept64 calls fn with every record of s that counts at the comparison's pair.
func (c *Comparison) kept64(ctx context.Context, s *Store, from, to int64, fn func(r Revision, sum uint64, key []byte)) error {
	keep, err := s.keeper(ctx, c.Rev, c.CompactRev)
	if err != nil {
		return err
	}
	w, l, err := s.keyLeaves(ctx)
	if err != nil || l == nil {
		return err
	}
	buf := make([]byte, 256<<10)
	sum := xxhash.New()
	return w.Scan(ctx, l, boltpage.ScanOptions{InOrder: true, Whole: 256 << 10}, func(int) func(*boltpage.Elem) {
		return func(e *boltpage.Elem) {
			main, sub, tomb, ok := parseRevKey(e.Key)
			if !ok || main > c.Rev || main < from || main > to || !kept(s, e, main, uint32(sub), tomb, c.CompactRev, keep) {
				return
			}
			sum.Reset()
			_, _ = sum.Write(e.Key) // never fails
			_, _ = sum.Write(e.Val)
			for off := len(e.Val); off < e.ValLen; {
				n, err := s.file.ReadAt(buf[:min(len(buf), e.ValLen-off)], e.ValOff+int64(off))
				_, _ = sum.Write(buf[:n])
				if off += n; err != nil || n == 0 {
					break
				}
			}
			key, _ := s.recordKey(e)
			fn(Revision{main, sub}, sum.Sum64(), key)
		}
	})
}

// diff finds the ranges of revisions whose sums differ, and the records in them.
func (c *Comparison) diff(ctx context.Context, stores []*Store, a, b int) error {
	width := c.Rev/sumBlocks + 1
	var sums [2][sumBlocks + 1]uint64
	for i, s := range []*Store{stores[a], stores[b]} {
		if err := c.kept64(ctx, s, 0, c.Rev, func(r Revision, sum uint64, _ []byte) { sums[i][r.Main/width] += sum*31 + 1 }); err != nil {
			return err
		}
	}
	lo, hi := int64(-1), int64(-1)
	for i := range sums[0] {
		if sums[0][i] != sums[1][i] {
			if lo < 0 {
				lo = int64(i) * width
			}
			hi = int64(i+1)*width - 1
		}
	}
	if lo < 0 {
		return nil
	}
	type rec struct {
		sum uint64
		key []byte
	}
	// The first file's records of the range are kept; the second's are held
	// against them as they come. A block of revisions is small, unless all differ.
	const maxRecords = 1 << 20
	have := map[Revision]rec{}
	if err := c.kept64(ctx, stores[a], lo, hi, func(r Revision, sum uint64, key []byte) {
		if len(have) < maxRecords {
			have[r] = rec{sum, bytes.Clone(key)}
		} else {
			c.More = true
		}
	}); err != nil {
		return err
	}
	add := func(r Revision, key []byte, kind string) {
		if c.FirstRev == 0 || r.Main < c.FirstRev {
			c.FirstRev = r.Main
		}
		c.Differences = append(c.Differences, Difference{Rev: r, Key: kubevalue.PrintableKey(key), A: a, B: b, Kind: kind})
	}
	if err := c.kept64(ctx, stores[b], lo, hi, func(r Revision, sum uint64, key []byte) {
		x, ok := have[r]
		delete(have, r)
		switch {
		case !ok && !c.More:
			add(r, key, "only in B")
		case ok && x.sum != sum:
			add(r, key, "values differ")
		}
	}); err != nil {
		return err
	}
	if !c.More {
		for r, x := range have {
			add(r, x.key, "only in A")
		}
	}
	sortDifferences(c)
	return nil
}

// sortDifferences orders by revision and cuts the list.
func sortDifferences(c *Comparison) {
	slices.SortFunc(c.Differences, func(a, b Difference) int {
		return cmp.Or(cmp.Compare(a.Rev.Main, b.Rev.Main), cmp.Compare(a.Rev.Sub, b.Rev.Sub), cmp.Compare(a.Kind, b.Kind))
	})
	if len(c.Differences) > maxDifferences {
		c.Differences, c.More = c.Differences[:maxDifferences], true
	}
}
