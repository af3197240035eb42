package etcdstore

import (
	"bytes"
	"context"
	"fmt"
	"hash/crc32"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle/decode/boltpage"
	"coldplane/internal/tools/torture"
)

const testPage = 4096

// recSum identifies a record and its content.
type recSum struct {
	rev  Revision
	tomb bool
	crc  uint32
}

type place struct{ first, last int } // pages an element lies on

// readAll returns every record of a file as Read sees it.
func readAll(t testing.TB, data []byte) (*Store, map[recSum]place, error) {
	recs := map[recSum]place{}
	var s *Store
	visit := func(e *boltpage.Elem) {
		main, sub, tomb, _ := parseRevKey(e.Key)
		end := min(e.ValOff+int64(e.ValLen), int64(len(data)))
		recs[recSum{Revision{main, sub}, tomb, crc32.Checksum(data[min(e.KeyOff, end):end], castagnoli)}] = place{int(e.Page), int(max(end-1, 0) / testPage)}
	}
	ctx, cancel := context.WithTimeout(t.Context(), hang)
	defer cancel()
	s, err := Read(ctx, bytes.NewReader(data), int64(len(data)), Options{Workers: 1, Visit: func() func(*boltpage.Elem) { return visit }})
	return s, recs, err
}

// hang is a thousand times what an undamaged file takes.
const hang = 20 * time.Second

// silent reports that nothing of the store says that something is wrong.
func silent(s *Store) bool {
	return s.Clean() && s.MissingTotal == 0 && s.Undecoded == 0 && s.Strange == 0 && len(s.Problems) == 0 && len(s.Buckets) >= 8
}

// TestDamage damages a file in every way of storetest and holds the reader to its
// contract: no panic, no hang, nothing lost without a word beyond one file in a
// thousand, and at least 95 % of what lies on undamaged pages still read.
func TestDamage(t *testing.T) {
	v := victim(t)
	_, want, err := readAll(t, v.Original())
	if err != nil {
		t.Fatal(err)
	}
	var rows []torture.Row
	var intact, found int64
	for ci, name := range storetest.DamageClasses() {
		row := torture.Row{Group: "damaged stores", Class: name}
		for i := range torture.Count(25, 100, 1050) {
			data := v.Damage(ci, uint64(i))
			start := time.Now()
			s, got, err := readAll(t, data)
			took := time.Since(start)
			o := torture.Refused
			switch {
			case took >= hang:
				o = torture.Hang
			case err == nil:
				var in, there int64
				o, in, there = judge(t, fmt.Sprintf("%s %d", name, i), v, s, want, got)
				intact, found = intact+in, found+there
			}
			row.Add(o, took)
		}
		rows = append(rows, row)
	}
	torture.Note(t, rows...)
	share := float64(found) / float64(max(1, intact))
	t.Logf("%.2f%% of %d records on intact pages read", 100*share, intact)
	if share < 0.95 {
		t.Errorf("only %.1f%% of the records on intact pages were read", 100*share)
	}
}

// judge compares what was read of a damaged file with what the whole one holds.
// intact counts the records on undamaged pages, found those of them that were read.
func judge(t *testing.T, name string, v *storetest.Victim, s *Store, want, got map[recSum]place) (o torture.Outcome, intact, found int64) {
	revs := map[Revision]bool{}
	for r := range got {
		revs[r.rev] = true
	}
	missing, other := 0, 0
	for r, p := range want {
		_, same := got[r]
		if v.Whole(p.first, p.last) {
			intact++
			if same {
				found++
			}
		}
		switch {
		case same:
		case revs[r.rev]:
			other++
		default:
			missing++
		}
	}
	added := max(0, len(got)-len(want))
	switch {
	case !silent(s):
		return torture.Flagged, intact, found
	case missing > 0 || added > 0 || s.Pages.HWM*testPage < uint64(len(v.Original()))/2:
		t.Logf("%s: %d records lost, %d added, without a word", name, missing, added)
		return torture.Silent, intact, found
	case other > 0:
		return torture.Blind, intact, found
	}
	return torture.Right, intact, found
}

func victim(t *testing.T) *storetest.Victim {
	t.Helper()
	var b strings.Builder
	b.WriteString("member 8e9e05c52164694d name=cp1 peer=https://10.0.0.1:2380 client=https://10.0.0.1:2379\nlease 70 count=40\n")
	for r := range 5 {
		fmt.Fprintf(&b, "put /registry/pods/ns%d/p count=60 size=1800 gvk=v1/Pod\nput /registry/events/a/e%d count=120 size=400 gvk=v1/Event\nput /registry/configmaps/a/big count=3 size=9000\n", r, r)
		fmt.Fprintf(&b, "delete /registry/pods/ns%d/p-00003\n", r)
	}
	b.WriteString("compact 300\nput /registry/leases/kube-node-lease/n times=300 size=300\nfree 40\n")
	data, err := storetest.Build(b.String())
	if err != nil {
		t.Fatal(err)
	}
	v, err := storetest.NewVictim(data)
	if err != nil {
		t.Fatal(err)
	}
	return v
}
