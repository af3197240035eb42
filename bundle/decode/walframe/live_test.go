package walframe

import (
	"bytes"
	"os"
	"testing"
)

// overtaken is a segment with a part that is written only after it was read once.
type overtaken struct{ now, later []byte }

func (o *overtaken) ReadAt(p []byte, off int64) (int, error) {
	n, err := bytes.NewReader(o.now).ReadAt(p, off)
	if off+int64(n) > holeEnd {
		o.now = o.later
	}
	return n, err
}

const holeStart, holeEnd = 8 << 10, 12 << 10

func TestWalkLive(t *testing.T) {
	const name = "0000000000000000-0000000000000000.wal"
	whole, err := os.ReadFile("../../../testdata/incident/nodes/cp2/var/lib/etcd/member/wal/" + name)
	if err != nil {
		t.Fatal(err)
	}
	holed := bytes.Clone(whole)
	clear(holed[holeStart:holeEnd])
	for want, later := range map[bool][]byte{true: whole, false: holed} {
		segs := func() []Segment { return []Segment{{Name: name, Size: int64(len(whole)), R: &overtaken{holed, later}}} }
		if l := WalkLive(segs()); l.Whole() != want || l.Entries == 0 || Walk(segs()).Whole() {
			t.Errorf("want it whole: %t; %d entries, %v", want, l.Entries, l.Damage)
		}
	}
}
