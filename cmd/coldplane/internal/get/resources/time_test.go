package resources

import (
	"errors"
	"fmt"
	"testing"
	"time"
)

func TestAtTime(t *testing.T) {
	renewal := func(minute int) string {
		return fmt.Sprintf("object\napiVersion: coordination.k8s.io/v1\nkind: Lease\nmetadata: {name: l, namespace: kube-system}\nspec: {renewTime: '2026-05-01T10:0%d:00.500000Z'}\nend\n", minute)
	}
	at := func(minute, second int) time.Time { return time.Date(2026, 5, 1, 10, minute, second, 0, time.UTC) }
	// Renewals are revisions 7, 8, 10 and 11.
	v := openDatabase(t, renewal(0)+renewal(1)+"delete /registry/configmaps/shop/a\n"+renewal(2)+renewal(3)+"compact 8\n").WithReference(at(5, 0))
	for when, want := range map[time.Time]struct {
		revision, undated int64
		objects           int
	}{at(1, 0): {8, 1, 3}, at(1, 59): {8, 1, 3}, at(2, 0): {10, 0, 2}, at(5, 0): {11, 0, 2}} {
		past, r, err := v.AtTime(when, false)
		if err != nil {
			t.Fatalf("%v: %v", when, err)
		}
		if n := len(list(t, past, "cm", Query{}).Entries); r.Revision != want.revision || r.Undated != want.undated || n != want.objects || !past.Now().Equal(when) {
			t.Errorf("%v: %+v with %d objects as of %v, want %+v", when, r, n, past.Now(), want)
		}
	}
	for _, when := range []time.Time{at(0, 59), at(5, 1)} {
		_, err := v.Resolve(when)
		if e, ok := errors.AsType[*TimeError](err); !ok || e.Oldest.Unix() != at(1, 0).Unix() || !e.Latest.Equal(at(5, 0)) {
			t.Errorf("%v: %v", when, err)
		}
	}
	if past, _ := v.At(Moment{Revision: 10}); past.Now().Unix() != at(2, 0).Unix() {
		t.Errorf("revision 10 is as of %v", past.Now())
	}
	if _, err := openDatabase(t, "").Resolve(at(0, 0)); !errors.Is(err, ErrNoClock) {
		t.Errorf("without dated writes: %v", err)
	}
}
