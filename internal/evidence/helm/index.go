package helm

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/validation"

	"coldplane/bundle/decode/kubevalue"
)

// NamePrefix begins the name of each Secret or ConfigMap in which Helm stores a revision.
const NamePrefix = "sh.helm.release.v1."

// Types are the resources in which Helm stores releases.
var Types = []string{"secrets", "configmaps"}

// IsKey reports whether an etcd key may be that of a release. It is fast enough for every
// record of a database.
func IsKey(key []byte) bool { return bytes.Contains(key, []byte("/"+NamePrefix)) }

// A Record is one write of a key.
type Record struct {
	Key     string
	Rev     int64 // the database's revision, not Helm's
	Deleted bool
	Off     int64 // where the caller finds the value again
	Len     int
}

// An Index finds the releases among the keys of a database, so that only one revision of each
// needs to be decompressed. The zero value is empty.
type Index struct {
	mu      sync.Mutex
	records map[string]Record
	full    bool
}

// Add notes a record. It may be called in any order and from several goroutines.
func (x *Index) Add(r Record) {
	if _, ok := parseKey(r.Key); !ok {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.records == nil {
		x.records = map[string]Record{}
	}
	switch old, known := x.records[r.Key]; {
	case !known && len(x.records) == maxRecords:
		x.full = true
	case !known || r.Rev > old.Rev:
		x.records[r.Key] = r
	}
}

// parseKey takes PREFIX/TYPE/NAMESPACE/sh.helm.release.v1.NAME.vREVISION apart.
func parseKey(key string) (r Release, ok bool) {
	parts := strings.Split(key, "/")
	if len(parts) < 3 || len(key) > 1024 {
		return r, false
	}
	parts = parts[len(parts)-3:]
	name, ok := strings.CutPrefix(parts[2], NamePrefix)
	i := strings.LastIndex(name, ".v")
	if !ok || i < 0 || !slices.Contains(Types, parts[0]) {
		return r, false
	}
	n, err := strconv.ParseUint(name[i+len(".v"):], 10, 31)
	r = Release{Namespace: parts[1], Name: name[:i], Revision: int(n), Key: key}
	return r, err == nil && validation.IsDNS1123Label(r.Namespace) == nil && validation.IsDNS1123Subdomain(r.Name) == nil
}

// A Loader returns the value of a record as the API server stored it, in a slice of its own.
type Loader func(Record) ([]byte, error)

// Read lists the releases that are installed. Call it after the last Add.
func (x *Index) Read(ctx context.Context, load Loader) Inventory {
	inv := Inventory{Releases: []Release{}}
	if x.full {
		inv.Problem = TooLarge
	}
	histories := map[string][]Release{}
	for key, record := range x.records {
		if r, _ := parseKey(key); !record.Deleted {
			id := key[:strings.LastIndex(key, ".v")]
			histories[id] = append(histories[id], r)
		}
	}
	left := budget{work: maxWork, objects: maxObjects}
	for _, id := range slices.Sorted(maps.Keys(histories)) {
		if left.spent() || ctx.Err() != nil {
			inv.Problem = TooLarge
			break
		}
		history := histories[id]
		slices.SortFunc(history, func(a, b Release) int { return cmp.Or(cmp.Compare(b.Revision, a.Revision), cmp.Compare(a.Key, b.Key)) })
		r, s := x.choose(history, load, &left)
		if s.status == "uninstalled" { // with --keep-history
			continue
		}
		if r.Latest, r.Problem = history[0].Revision, s.problem; r.Problem == "" {
			share := budget{work: maxReleaseWork, objects: left.objects}
			r.APIs, r.Problem = decode(s.payload, &share)
			left = budget{work: left.work - (maxReleaseWork - share.work), objects: share.objects}
		}
		inv.Releases = append(inv.Releases, r)
	}
	return inv
}

// choose returns the newest deployed revision, else the latest, as helm upgrade does
// (helm/helm pkg/action/upgrade.go). history begins with the latest. A revision that cannot be
// read ends the search, because it may be the deployed one.
func (x *Index) choose(history []Release, load Loader, left *budget) (Release, stored) {
	var latest stored
	for i, r := range history {
		record := x.records[r.Key]
		if left.work -= record.Len; record.Len > kubevalue.MaxValue || left.spent() {
			return r, stored{problem: TooLarge}
		}
		value, err := load(record)
		if err != nil {
			return r, stored{problem: Damaged}
		}
		s := unwrap(value)
		if s.problem != "" || s.status == "deployed" || i == 0 && s.status == "uninstalled" {
			return r, s
		}
		if i == 0 {
			latest = s
		}
	}
	return history[0], latest
}
