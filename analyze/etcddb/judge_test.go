package etcddb

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync/atomic"
	"testing"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/internal/evidence/dbcheck"
)

type countingReader struct {
	io.ReaderAt
	bytes atomic.Int64
}

func (c *countingReader) ReadAt(b []byte, at int64) (int, error) {
	c.bytes.Add(int64(len(b)))
	return c.ReaderAt.ReadAt(b, at)
}

// observed returns the verdict of a snapshot beside a pass of several workers, and the bytes that both read.
func observed(t *testing.T, data []byte) (dbcheck.Verdict, int) {
	t.Helper()
	r, size, matches := &countingReader{ReaderAt: bytes.NewReader(data)}, int64(len(data)), func() bool { return true }
	observer := dbcheck.Observe(t.Context(), r, size)
	s, err := etcdstore.Read(t.Context(), r, size, etcdstore.Options{Workers: 3, Visit: observer.Worker})
	got, _ := observer.Verdict(t.Context(), err == nil && s.Clean(), matches)
	if want, _ := dbcheck.CheckSummed(t.Context(), bytes.NewReader(data), size, matches); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, and alone %+v", got, want)
	}
	return got, int(r.bytes.Load())
}

func built(t *testing.T, spec string) []byte {
	t.Helper()
	data, err := storetest.Build(spec + "trailer\n")
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestAnIntactSnapshotIsReadOnce(t *testing.T) {
	data := built(t, "put /registry/pods/a/p count=3000 size=300\n")
	if v, read := observed(t, data); v.Restorability != dbcheck.Restorable || read > len(data)*5/4 {
		t.Errorf("%+v after %d of %d bytes", v, read, len(data))
	}
}

// Each record has a page of its own, so one of the gaps lies between the ranges of two workers.
func TestAMissingRevisionIsFoundAnywhere(t *testing.T) {
	const records = 120
	for before := 1; before < records; before++ {
		spec := fmt.Sprintf("put /a count=%d size=3000\nput /b rev=%d size=3000\nput /c count=%d size=3000\n", before, before+3, records-before)
		if v, _ := observed(t, built(t, spec)); v.Restorability != dbcheck.Damaged {
			t.Errorf("with a gap after %d records: %+v", before, v)
		}
	}
}

func TestOnePassFindsWhatTwoFind(t *testing.T) {
	intact, random, damaged := built(t, "put /registry/pods/a/p count=3000 size=30\n"), rand.New(rand.NewPCG(1, 2)), 0
	const metaPages = 2 * 4096
	for range 300 {
		data := slices.Clone(intact)
		data[metaPages+random.IntN(len(data)-metaPages-sha256.Size)] ^= 1 << random.IntN(8)
		if v, _ := observed(t, data); v.Restorability != dbcheck.Restorable {
			damaged++
		}
	}
	if damaged < 30 {
		t.Errorf("only %d flipped bits did damage", damaged)
	}
}
