//go:build linux

package collect

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/url"
	"runtime"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"coldplane/bundle"
	"coldplane/bundle/archive"
	"coldplane/bundle/decode/boltpage"
	"coldplane/bundle/hostfacts"
	"coldplane/bundle/redact"
)

// snapshotRPC streams the snapshot of this node's own member into an unlinked
// file, scrubs it there and stages it; dir is the member's data directory. Another
// member's database would pass for this node's: it is asked only where etcd runs
// on machines of its own.
func (r *run) snapshotRPC(ctx context.Context, s *sink, eps []string, own []dataDir) (f hostfacts.EtcdFacts, cm *configMap, dir string, err error) {
	err = errors.New("no endpoint in the manifests belongs to this node's etcd member")
	other := ""
	var size int64
	for _, ep := range eps {
		c, cerr := r.etcdClient(ctx, ep)
		if cerr != nil {
			err = cerr
			continue
		}
		st, cerr := call(ctx, func(x context.Context) (*clientv3.StatusResponse, error) { return c.Status(x, ep) })
		if cerr != nil {
			c.Close()
			err = fmt.Errorf("%s: %w", ep, cerr)
			continue
		}
		i := slices.IndexFunc(own, func(d dataDir) bool {
			return st.Header != nil && d.member == st.Header.MemberId
		})
		if i < 0 && len(own) > 0 && own[0].member == 0 && isLoopback(ep) {
			i = 0
		}
		if i >= 0 {
			f, cm, err = r.snapshotFrom(ctx, s, c, ep, st.DbSize)
			c.Close()
			return f, cm, servedDir(own, own[i].member), err
		}
		c.Close()
		if other == "" {
			other, size = ep, st.DbSize
		}
	}
	if other == "" || !r.paths.external {
		return f, nil, "", err
	}
	c, err := r.etcdClient(ctx, other)
	if err != nil {
		return f, nil, "", err
	}
	defer c.Close()
	f, cm, err = r.snapshotFrom(ctx, s, c, other, size)
	return f, cm, "", err
}

func isLoopback(endpoint string) bool {
	u, err := url.Parse(endpoint)
	if err != nil {
		return false
	}
	ip := net.ParseIP(u.Hostname())
	return ip != nil && ip.IsLoopback() || u.Hostname() == "localhost"
}

func (r *run) snapshotFrom(ctx context.Context, s *sink, c *clientv3.Client, ep string, size int64) (hostfacts.EtcdFacts, *configMap, error) {
	f := hostfacts.EtcdFacts{Origin: ep, Consistency: archive.RPCSnapshot}
	if room := r.o.Room(r.o.SpoolDir); room < size {
		return f, nil, fmt.Errorf("%d bytes: %w", size, errNoRoom)
	}
	stream, stall := context.WithCancelCause(ctx)
	defer stall(nil)
	idle := time.AfterFunc(r.o.Deadline, func() { stall(fmt.Errorf("no data received for %s", bundle.FormatDuration(r.o.Deadline))) })
	defer idle.Stop()
	rc, err := c.Snapshot(stream)
	if err != nil {
		return f, nil, cmp.Or(context.Cause(stream), err)
	}
	defer rc.Close()
	sp := &spoolFile{dir: r.o.SpoolDir, room: r.o.Room}
	if err = copyInto(sp, newRated(ctx, r.o.Rate).stream(watched{rc, idle, r.o.Deadline})); err != nil {
		err = cmp.Or(context.Cause(stream), err)
	}
	s.didRead(sp.size)
	var cm *configMap
	if err == nil && sp.size%512 != sha256.Size {
		err = fmt.Errorf("the stream ended after %d bytes, without a SHA-256", sp.size)
	}
	if err == nil {
		cm, err = r.scrubDB(ctx, s, &f, nil, sp.size, sp)
	}
	if err == nil && f.Trailer == "wrong" {
		err = errors.New("its SHA-256 does not match")
	}
	if err != nil {
		sp.close()
		return f, nil, err
	}
	r.stageDB(s, &f, sp, archive.Entry{Path: entryPath(hostfacts.SnapshotPath)})
	return f, cm, nil
}

// copyDB takes a database file without a lock. One that nobody seems to write is
// scrubbed as it is read; another one is copied first, which takes less time. Either
// way the transaction id of its meta page is compared before and after: bolt never
// overwrites what the last transaction reaches.
func (r *run) copyDB(ctx context.Context, s *sink, f *hostfacts.EtcdFacts) (*configMap, error) {
	return r.copyDBFile(ctx, s, f, f.Origin+"/member/snap/db")
}

func (r *run) copyDBFile(ctx context.Context, s *sink, f *hostfacts.EtcdFacts, p string) (*configMap, error) {
	if _, err := r.root.lstat(p); errors.Is(err, fs.ErrNotExist) {
		s.setAbsent(p)
		return nil, nil
	}
	if r.o.Etcd == EtcdSummary {
		r.recordDB(s, p)
		return nil, r.inspect(ctx, s, f, p)
	}
	for try := 1; ; try++ {
		src, fi, err := r.root.open(p)
		if err != nil {
			return nil, err
		}
		if room := r.o.Room(r.o.SpoolDir); room < fi.Size() {
			src.Close()
			s.note("not enough disk space for the database (%s needed, %s free above the reserve), so only a summary was collected", bundle.FormatBytes(fi.Size()), bundle.FormatBytes(max(room, 0)))
			s.cap("free-space")
			r.recordDB(s, p)
			return nil, r.inspect(ctx, s, f, p)
		}
		sp := &spoolFile{dir: r.o.SpoolDir, room: r.o.Room}
		before, rate := txid(src), newRated(ctx, r.o.Rate)
		var cm *configMap
		asRead := !r.inUse(fi) && r.o.Etcd != EtcdFull
		if asRead {
			cm, err = r.scrubDB(ctx, s, f, rate.file(src), fi.Size(), sp)
		} else {
			err = copyInto(sp, rate.stream(io.NewSectionReader(src, 0, fi.Size())))
		}
		s.didRead(rate.read())
		changed := txid(src) != before
		dropCache(src)
		src.Close()
		if err == nil && changed && try < 3 {
			sp.close()
			continue
		}
		if err == nil && !asRead {
			cm, err = r.scrubDB(ctx, s, f, nil, sp.size, sp)
		}
		if err != nil {
			sp.close()
			return nil, err
		}
		f.Consistency = archive.RawClean
		if changed || f.Damage > 0 {
			f.Consistency = archive.RawTorn
		}
		r.stageDB(s, f, sp, archive.Entry{Path: entryPath(p), Source: sourceOf(p, fi, "")})
		return cm, nil
	}
}

// inUse reports whether a database seems to be written by a running etcd.
func (r *run) inUse(fi fs.FileInfo) bool { return r.o.Now().Sub(fi.ModTime()) < time.Minute }

func copyInto(sp *spoolFile, r io.Reader) error {
	_, err := io.CopyBuffer(struct{ io.Writer }{sp}, r, make([]byte, 256<<10))
	return err
}

// inspect reads facts about a database where it lies: nothing of it is kept.
func (r *run) inspect(ctx context.Context, s *sink, f *hostfacts.EtcdFacts, p string) error {
	src, fi, err := r.root.open(p)
	if err != nil {
		return err
	}
	defer src.Close()
	defer dropCache(src)
	sizes(f, src, fi.Size())
	// Of a database in use sums would be wrong, and cost it a whole read.
	if r.inUse(fi) {
		return nil
	}
	f.Consistency = archive.RawClean
	rate := newRated(ctx, r.o.Rate)
	releases := &boltReleases{db: rate.file(src)}
	f.Digest = storeDigest(ctx, releases.db, fi.Size()/512*512, releases.see)
	s.releases[f.Origin] = releases.read(ctx, f.Digest != nil)
	s.didRead(rate.read())
	if txid(src) != f.Txid {
		f.Consistency, f.Digest = archive.RawTorn, nil
	}
	return ctx.Err()
}

// sizes fills in what the head of a database says.
func sizes(f *hostfacts.EtcdFacts, db io.ReaderAt, size int64) {
	f.Size = size
	if b, err := boltpage.Open(db, size/512*512); err == nil {
		f.DBSize, f.PageSize, f.Txid = b.DBSize(), b.PageSize(), b.Meta().Txid
	}
}

// txid reads the newer transaction id of the meta pages of a file in use.
func txid(r io.ReaderAt) uint64 {
	var best uint64
	for _, off := range []int64{0, 4096, 16384, 65536} {
		var b [80]byte
		if _, err := r.ReadAt(b[:], off); err == nil && binary.LittleEndian.Uint32(b[16:]) == 0xED0CDAED {
			best = max(best, binary.LittleEndian.Uint64(b[64:]))
		}
	}
	return best
}

// scrubDB writes the scrubbed copy of a database into sp and fills in what is known
// of it only before and while it is scrubbed. Without in the database is in sp, and
// is scrubbed in place.
func (r *run) scrubDB(ctx context.Context, s *sink, f *hostfacts.EtcdFacts, in io.ReaderAt, size int64, sp *spoolFile) (*configMap, error) {
	file, err := sp.file()
	if err != nil {
		return nil, err
	}
	var out io.WriterAt = sp
	inPlace := in == nil
	if inPlace {
		in, out = file, file
	} else if err := file.Truncate(size); err != nil { // what is not written reads as zeros
		return nil, err
	}
	sizes(f, in, size)
	f.Digest, f.Trailer = nil, ""
	cm := &configMap{}
	if r.o.Etcd == EtcdFull {
		f.Digest = storeDigest(ctx, in, size/512*512)
		return cm, nil
	}
	o := redact.StoreOptions{Level: r.o.Level, Workers: min(2, runtime.GOMAXPROCS(0)), InPlace: inPlace, Secret: r.scan.Secret, Scrubbed: cm.see}
	digest := beginDigest(ctx, in, size/512*512)
	releases := &boltReleases{db: in}
	var also []func(*boltpage.Elem)
	if inPlace { // the scrub destroys them
		s.releases[f.Origin] = releases.read(ctx, releases.scan(ctx, size))
	} else { // a second pass would double the time of a rate-limited read
		also = append(also, releases.see)
	}
	if digest != nil {
		o.Source = func() func(*boltpage.Elem) { return digest.visitor(also...) }
	}
	res, err := redact.Store(ctx, in, size, out, o)
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil: // nothing of it can be trusted to be scrubbed
		return nil, fmt.Errorf("cannot scrub the database: %w", err)
	}
	if digest != nil && res.Damage == 0 {
		f.Digest = digest.sum()
	}
	if !inPlace {
		s.releases[f.Origin] = releases.read(ctx, f.Digest != nil)
	}
	f.Damage, f.DamageOf, f.Zeroed, f.Records = res.Damage, res.DamageOf, res.Zeroed, res.Elements
	if res.Defects > 0 {
		s.fail(f.Origin, fmt.Errorf("values fully overwritten after an internal error: %d", res.Defects))
	}
	switch res.Trailer {
	case redact.GoodTrailer:
		f.Trailer = "good"
	case redact.WrongTrailer:
		f.Trailer = "wrong"
	}
	return cm, nil
}

// stageDB hands over what scrubDB wrote.
func (r *run) stageDB(s *sink, f *hostfacts.EtcdFacts, sp *spoolFile, e archive.Entry) {
	e.Treatment, e.Rule, e.Consistency = archive.Scrubbed, "level "+string(r.o.Level), f.Consistency
	e.Counts = map[string]int{"records": int(f.Records), "pages zeroed": int(f.Zeroed)}
	if r.o.Etcd == EtcdFull {
		e.Treatment, e.Rule, e.Counts = archive.Kept, "etcd mode full", nil
	}
	s.stage(staged{entry: e, size: f.Size, file: sp})
}
