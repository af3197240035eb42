package redact

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"

	"coldplane/bundle/decode/boltpage"
	"coldplane/bundle/decode/kubevalue"
)

// StoreOptions of Store.
type StoreOptions struct {
	Level   Level
	Workers int // default 1
	// InPlace says that the output is the input: a file of ours that is overwritten.
	// Otherwise the output must read as zeros before.
	InPlace bool
	// Secret sees the contents of Secrets before they are overwritten. It may be
	// called from several goroutines.
	Secret func(name, value []byte)
	// Source makes what sees every record of the key bucket before it is scrubbed. It
	// is called once per worker, from one goroutine.
	Source func() func(*boltpage.Elem)
	// Scrubbed sees every record of the key bucket after it was scrubbed: revision,
	// key, value. They are valid only until it returns. It may be called from several
	// goroutines.
	Scrubbed func(rev, key, value []byte)
	// Progress is told how many leaf pages were done since its last call.
	Progress func(pages int)
}

// A StoreResult says what a scrub did.
type StoreResult struct {
	Trailer  Trailer
	Pages    uint64 // below the high water mark
	Zeroed   uint64 // of them, pages that nothing points to
	Elements int64
	Damage   int // what the walk found wrong in the source
	DamageOf []string
	Defects  int // values that the scrub failed at and overwrote whole
}

// A Trailer says what became of the SHA-256 behind a snapshot.
type Trailer uint8

// Trailers.
const (
	NoTrailer    Trailer = iota
	GoodTrailer          // it matched the source
	WrongTrailer         // it did not
)

// A scrubbed snapshot carries, instead of the digest of the source, one of these
// texts of the same length. They keep etcdutl from restoring it and tell a reader
// what the digest of the source was worth.
const (
	TrailerWasGood  = "coldplane: scrubbed; sha256 good"
	TrailerWasWrong = "coldplane: scrubbed; sha256 bad "
)

// ErrNoPages means that a file of the right kind has nothing left to copy.
var ErrNoPages = errors.New("no readable database pages found")

// Store writes a scrubbed copy of a bolt file: every key, length and position is
// that of the source, values are overwritten by level, and pages that nothing
// points to, the slack of pages and everything that cannot be accounted for are
// zero. size is that of the source with its trailer, if it has one; out must be
// size bytes long.
//
// What is written is built from what was understood; nothing is copied because it
// was not recognised as secret.
func Store(ctx context.Context, in io.ReaderAt, size int64, out io.WriterAt, o StoreOptions) (StoreResult, error) {
	return NewValues(o.Level, o.Secret).store(ctx, in, size, out, o)
}

func (v *Values) store(ctx context.Context, in io.ReaderAt, size int64, out io.WriterAt, o StoreOptions) (StoreResult, error) {
	var res StoreResult
	dbSize := size
	if size%512 == sha256.Size {
		dbSize = size - sha256.Size
	}
	f, err := boltpage.Open(in, dbSize)
	if err != nil {
		return res, err
	}
	// The digest is of the source: in place it must be taken before the first
	// write, otherwise it runs beside the walk.
	digest := make(chan error, 1)
	sum := sha256.New()
	hash := func() { digest <- hashRange(ctx, sum, in, dbSize) }
	if size != dbSize {
		if o.InPlace {
			hash()
		} else {
			go hash()
		}
	}
	var old [sha256.Size]byte
	if size != dbSize {
		if _, err := in.ReadAt(old[:], dbSize); err != nil && err != io.EOF {
			return res, err
		}
	}
	s := &storeScrub{ctx: ctx, f: f, in: in, out: out, o: o, values: v, separators: map[string]bool{}, pages: uint64((dbSize + f.PageSize() - 1) / f.PageSize())}
	s.done = make([]atomic.Uint32, s.pages/32+1)
	if err := s.run(dbSize); err != nil {
		return res, err
	}
	res.Pages, res.Zeroed, res.Elements, res.Defects = f.HWM(), s.zeroed, s.elements.Load(), int(s.defects.Load())
	list, dropped := s.walk.Damage()
	if s.lostRoot != nil && s.lostRoot != s.walk {
		more, d := s.lostRoot.Damage()
		list, dropped = append(list, more...), dropped+d
	}
	res.Damage = len(list) + dropped
	for i := range min(len(list), 20) {
		res.DamageOf = append(res.DamageOf, list[i].String())
	}
	if size != dbSize {
		if err := <-digest; err != nil {
			return res, err
		}
		text := TrailerWasWrong
		res.Trailer = WrongTrailer
		if [sha256.Size]byte(sum.Sum(nil)) == old {
			text, res.Trailer = TrailerWasGood, GoodTrailer
		}
		if _, err := out.WriteAt([]byte(text), dbSize); err != nil {
			return res, err
		}
	}
	return res, ctx.Err()
}

func hashRange(ctx context.Context, h io.Writer, in io.ReaderAt, size int64) error {
	buf := make([]byte, 256<<10)
	for off := int64(0); off < size; {
		if err := ctx.Err(); err != nil {
			return err
		}
		n, err := in.ReadAt(buf[:min(int64(len(buf)), size-off)], off)
		if n == 0 {
			return err
		}
		_, _ = h.Write(buf[:n]) // a hash does not fail
		off += int64(n)
	}
	return nil
}

type storeScrub struct {
	ctx      context.Context
	f        *boltpage.File
	in       io.ReaderAt
	out      io.WriterAt
	o        StoreOptions
	values   *Values
	walk     *boltpage.Walk
	lostRoot *boltpage.Walk // the walk from the meta page's root, when another one was taken
	pages    uint64
	done     []atomic.Uint32 // bitmap of pages that are written
	zeroed   uint64
	elements atomic.Int64
	defects  atomic.Int64
	patches  []patch
	// separators are the keys that stay in branch pages, beside revisions: bbolt
	// repeats there the first key of each leaf.
	separators map[string]bool
}

// A patch is a piece of an inline bucket: it is written after the page it lies
// on.
type patch struct {
	off int64
	b   []byte
}

func (s *storeScrub) mark(first, n uint64) {
	for id := first; id < first+n && id < s.pages; id++ {
		s.done[id/32].Or(1 << (id % 32))
	}
}

func (s *storeScrub) isDone(id uint64) bool { return s.done[id/32].Load()&(1<<(id%32)) != 0 }

func (s *storeScrub) run(dbSize int64) error {
	s.walk = s.f.NewWalk(boltpage.Limits{})
	buckets, err := s.walk.Buckets(s.ctx)
	if err != nil {
		return err
	}
	if !hasKeys(buckets) && !s.walk.Clean() {
		if buckets, err = s.otherRoot(buckets); err != nil {
			return err
		}
	}
	for _, b := range buckets {
		var ws []*pageWriter
		l := s.walk.List(b)
		err := s.walk.Scan(s.ctx, l, boltpage.ScanOptions{Workers: s.o.Workers, Whole: maxWhole, Progress: s.o.Progress}, func(int) func(*boltpage.Elem) {
			w := &pageWriter{s: s, bucket: b.Name, inline: b.Inline()}
			if b.Name == "key" && s.o.Source != nil {
				w.source = s.o.Source()
			}
			ws = append(ws, w)
			return w.element
		})
		for _, w := range ws {
			w.flush()
			for _, key := range w.firsts {
				s.separators[key] = true
			}
			if w.err != nil && err == nil {
				err = w.err
			}
		}
		if err != nil {
			return err
		}
		if err := s.bucketHead(b); err != nil {
			return err
		}
	}
	if err := s.salvage(hasKeys(buckets)); err != nil {
		return err
	}
	if s.f.Rootless() && s.elements.Load() == 0 {
		return ErrNoPages
	}
	return s.rest(dbSize)
}

// bucketHead keeps the name of a bucket and where it lies, if they are that.
func (s *storeScrub) bucketHead(b boltpage.Bucket) error {
	head := make([]byte, 16, 32) // root page and sequence
	if b.Inline() {
		head = head[:32] // and the header of the page inside
	}
	if _, err := s.in.ReadAt(head, b.ValOff); err != nil && err != io.EOF {
		return err
	}
	if b.Inline() && le16(head[24:]) != 2 {
		head = head[:16]
	}
	kept := append([]byte(b.Name), head...)
	if schemaName.MatchString(b.Name) && (b.Root < s.f.HWM() || b.Sequence == 0) {
		s.separators[b.Name] = true
	} else {
		kubevalue.FillText(kept)
	}
	s.patches = append(s.patches, patch{b.ValOff - int64(len(b.Name)), kept})
	return nil
}

// salvage scrubs leaves of the key bucket that no pointer reaches any more, when
// some were lost: an analysis of the source reads them one by one.
func (s *storeScrub) salvage(rooted bool) error {
	if s.walk.Clean() || rooted && !s.walk.Lost("key") {
		return nil
	}
	lost := func(key []byte) bool { return !rooted || s.walk.LostKey("key", key) }
	cand, err := s.walk.Candidates(s.ctx)
	if err != nil {
		return err
	}
	cand = slices.DeleteFunc(cand, func(c boltpage.Leaf) bool {
		return !revisionKey(c.First) || c.Last != nil && !revisionKey(c.Last) || !lost(c.First) && (c.Last == nil || !lost(c.Last))
	})
	w := &pageWriter{s: s, bucket: "key"}
	page, taken := int64(-1), false
	err = s.walk.ScanCandidates(s.ctx, "key", cand, boltpage.ScanOptions{Whole: maxWhole}, func(e *boltpage.Elem) {
		if e.Base != page { // what was written already wins over a remnant that claims it too
			page, taken = e.Base, s.anyDone(e.Base, e.Extent)
		}
		if !taken {
			w.element(e)
		}
	})
	w.flush()
	return errors.Join(err, w.err)
}

// anyDone reports whether one of the pages of a range is written.
func (s *storeScrub) anyDone(off, size int64) bool {
	ps := s.f.PageSize()
	for id := off / ps; id*ps < off+size; id++ {
		if uint64(id) >= s.pages || s.isDone(uint64(id)) {
			return true
		}
	}
	return false
}

func hasKeys(bs []boltpage.Bucket) bool {
	return slices.ContainsFunc(bs, func(b boltpage.Bucket) bool { return b.Name == "key" })
}

// maxRoots bounds the candidates for a lost root that are tried.
const maxRoots = 64

// otherRoot looks, in a copy whose root is not one any more, for the newest root
// that is left: what an analysis of the source would read must be in the copy.
func (s *storeScrub) otherRoot(buckets []boltpage.Bucket) ([]boltpage.Bucket, error) {
	s.lostRoot = s.walk
	cand, err := s.walk.Candidates(s.ctx)
	if err != nil {
		return nil, err
	}
	var newest uint64
	tried := 0
	for _, c := range cand {
		if !c.Buckets || tried >= maxRoots {
			continue
		}
		tried++
		w := s.f.NewWalkAt(c.Page, boltpage.Limits{})
		bs, err := w.Buckets(s.ctx)
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(bs, func(b boltpage.Bucket) bool { return b.Name == "meta" })
		if i < 0 || !hasKeys(bs) {
			continue
		}
		var index uint64
		err = w.Scan(s.ctx, w.List(bs[i]), boltpage.ScanOptions{}, func(int) func(*boltpage.Elem) {
			return func(e *boltpage.Elem) {
				if string(e.Key) == "consistent_index" && len(e.Val) == 8 {
					index = binary.BigEndian.Uint64(e.Val)
				}
			}
		})
		if err != nil {
			return nil, err
		}
		if s.walk == s.lostRoot || index >= newest {
			newest = index
			s.walk = s.f.NewWalkAt(c.Page, boltpage.Limits{}) // a fresh one: it claims each page once
			if buckets, err = s.walk.Buckets(s.ctx); err != nil {
				return nil, err
			}
		}
	}
	return buckets, nil
}

// rest writes what holds no values: meta pages, branch pages, the root bucket's
// leaves; and, in place, zeros over everything else.
func (s *storeScrub) rest(dbSize int64) error {
	ps := s.f.PageSize()
	metas, _ := s.f.Metas()
	for id := uint64(0); id < s.pages; id++ {
		if id%1024 == 0 && s.ctx.Err() != nil {
			return s.ctx.Err()
		}
		if s.isDone(id) {
			continue
		}
		var img []byte
		n := uint64(1)
		switch {
		case id < 2:
			img = make([]byte, 16+64)
			if _, err := s.in.ReadAt(img, int64(id)*ps); err != nil && err != io.EOF {
				return err
			}
			switch metas[id].State {
			case boltpage.MetaValid, boltpage.MetaRootWrong:
			case boltpage.MetaChecksum: // its magic number and version say what it was
				clear(img[:16])
				clear(img[24:])
			default:
				img = nil
			}
		case id < s.f.HWM() && (s.walk.Reached(id) || s.lostRoot != nil && s.lostRoot.Reached(id)):
			img, n = s.structure(id)
		default:
			if id < s.f.HWM() {
				s.zeroed++
			}
		}
		end := min(int64(id+n)*ps, dbSize)
		if err := s.write(img, int64(id)*ps, end); err != nil {
			return err
		}
		s.mark(id, n)
	}
	for _, p := range s.patches {
		if p.off < 0 || p.off+int64(len(p.b)) > dbSize {
			continue
		}
		if _, err := s.out.WriteAt(p.b, p.off); err != nil {
			return err
		}
	}
	return nil
}

// write puts img at off and, in place, zeros behind it up to end.
func (s *storeScrub) write(img []byte, off, end int64) error {
	img = img[:min(int64(len(img)), max(0, end-off))]
	if len(img) > 0 {
		if _, err := s.out.WriteAt(img, off); err != nil {
			return err
		}
	}
	if !s.o.InPlace {
		return nil
	}
	for at := off + int64(len(img)); at < end; {
		n, err := s.out.WriteAt(zeros[:min(int64(len(zeros)), end-at)], at)
		if err != nil {
			return err
		}
		at += int64(n)
	}
	return nil
}

var zeros [64 << 10]byte

// Describe is one line about a result.
func (r StoreResult) Describe() string {
	s := fmt.Sprintf("%d pages, %d unreachable pages zeroed, %d records", r.Pages, r.Zeroed, r.Elements)
	if r.Damage > 0 {
		s += fmt.Sprintf(", damaged locations: %d", r.Damage)
	}
	if r.Defects > 0 {
		s += fmt.Sprintf(", values fully overwritten after an internal error: %d", r.Defects)
	}
	return s
}
