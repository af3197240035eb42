package space

import (
	"context"
	"math"
	"path"
	"slices"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/report"
)

// samples is about how many records are decoded to find a writer.
const samples = 200

// A sampler picks records with a probability that is proportional to their size.
type sampler struct {
	stride, passed float64
	picked         int
}

// weight returns how many sample points lie in the next record. Each stride has one, at an offset
// that follows the golden ratio, because writes have rhythms.
func (s *sampler) weight(v etcdstore.Version) (n int) {
	for s.passed += float64(v.Len); ; s.picked, n = s.picked+1, n+1 {
		_, offset := math.Modf(float64(s.picked) * math.Phi)
		if (float64(s.picked)+offset)*max(s.stride, 1) >= s.passed {
			return n
		}
	}
}

// A sample is a record with what is needed to tell who is responsible for it.
type sample struct {
	weight int
	record etcdstore.Version
	next   *etcdstore.Version // the update that made it history, if one did
}

// findWriter fills in who created a filler's objects or, if it is mostly history, who caused its revisions.
func findWriter(ctx context.Context, set *objects.Set, f *report.Filler) {
	list, err := draw(ctx, set.Store, f)
	if err != nil {
		return
	}
	revisions, newest := make([]revision, len(list)), int64(0)
	for i, x := range list {
		revisions[i] = load(set.Store, x.record)
		newest = max(newest, revisions[i].createRev)
	}
	var writers, owners poll
	first := creations(ctx, set.Store, revisions)
	for i, x := range list {
		r := revisions[i]
		names, ok := first[birth{r.key, r.createRev}]
		if !ok {
			names = r.creators()
		}
		if x.next != nil {
			if next := load(set.Store, *x.next); r.createRev <= set.Store.Compacted() || !next.settles(r, newest) {
				names = next.causers(r)
			}
		}
		writers = append(writers, ballot{names, x.weight})
		owners = append(owners, ballot{r.owner(), x.weight})
		if f.Kind == "" { // every object may be deleted
			f.Kind = r.kind
		}
	}
	f.Writer = writers.winner()
	if f.ControlPlane = ofControlPlane(f.Writer); f.ControlPlane {
		f.Owner = owners.winner()
	}
}

// draw samples a filler's live objects or, if that is larger, its history.
func draw(ctx context.Context, s *etcdstore.Store, f *report.Filler) (list []sample, err error) {
	if f.Live >= f.History {
		points := sampler{stride: float64(f.Live) / samples}
		for _, v := range s.TypeInFile(f.Type, f.Namespace, nil) {
			if n := points.weight(v); n > 0 {
				list = append(list, sample{weight: n, record: v})
			}
		}
		return list, nil
	}
	points, waiting := sampler{stride: float64(f.Live+f.History) / samples}, map[string]sample{}
	err = s.EachRevision(ctx, s.MatchType(f.Type, f.Namespace), func(v etcdstore.Version) {
		if x, ok := waiting[v.Key]; ok {
			if !v.Tombstone { // who cleans up did not fill etcd
				x.next = new(v)
			}
			list = append(list, x)
			delete(waiting, v.Key)
		}
		if n := points.weight(v); n > 0 && !v.Tombstone {
			waiting[v.Key] = sample{weight: n, record: v}
		}
	})
	return list, err
}

// A birth is the creation of a key.
type birth struct {
	key string
	rev int64
}

// creations finds the creators of objects that have changed since, as far as etcd still has their first records.
func creations(ctx context.Context, s *etcdstore.Store, revisions []revision) map[birth][]string {
	wanted, found := map[string][]int64{}, map[birth][]string{}
	for _, r := range revisions {
		if r.version > 1 && r.createRev > s.Compacted() && len(r.Managers) > 0 {
			wanted[r.key] = append(wanted[r.key], r.createRev)
		}
	}
	if len(wanted) > 0 {
		// After an error, the later revisions have to do.
		_ = s.EachRevision(ctx, func(key []byte) bool { return wanted[string(key)] != nil }, func(v etcdstore.Version) {
			if slices.Contains(wanted[v.Key], v.Rev.Main) {
				found[birth{v.Key, v.Rev.Main}] = load(s, v).creators()
			}
		})
	}
	return found
}

func (r revision) owner() []string {
	if r.Owner.Name == "" {
		return nil
	}
	return []string{r.Owner.Kind + " " + path.Join(r.Namespace, r.Owner.Name)}
}

// A ballot names those of whom one is responsible for a sample. It is empty if the record does not tell.
type ballot struct {
	names  []string
	weight int
}

type poll []ballot

// winner returns the name that is on most ballots and on most of the unambiguous ones, or "".
func (p poll) winner() string {
	const (
		majority = 0.6 // beyond the error of the sample
		turnout  = 0.2 // of unambiguous ballots
	)
	var all, clear float64
	among, alone := map[string]float64{}, map[string]float64{}
	for _, b := range p {
		w := float64(b.weight)
		all += w
		for _, name := range b.names {
			among[name] += w
		}
		if len(b.names) == 1 {
			alone[b.names[0]] += w
			clear += w
		}
	}
	for name, n := range alone {
		if n > majority*clear && n >= turnout*all && among[name] > majority*all {
			return name
		}
	}
	return ""
}
