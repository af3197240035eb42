package auditview

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/internal/evidence/auditlog"
	"coldplane/internal/model/audittrail"
)

// maxRanksSize bounds the memory of a ranking: about 80,000 short keys.
const maxRanksSize = 12 << 20

var rankKeys = map[string]func(*auditlog.Event) string{
	"user":      func(e *auditlog.Event) string { return e.User },
	"agent":     func(e *auditlog.Event) string { return e.UserAgent },
	"resource":  resourceOf,
	"namespace": func(e *auditlog.Event) string { return e.Namespace },
}

// Rankings returns what Top can rank by.
func Rankings() []string { return slices.Sorted(maps.Keys(rankKeys)) }

// Top writes the keys of one of Rankings that have the most matching requests. With rows 0
// it writes all.
func Top(ctx context.Context, w io.Writer, t *audittrail.Trail, f *Filter, by string, rows int, o Output) (Summary, error) {
	var (
		sum Summary
		e   auditlog.Event // outlives the call below, which then allocates nothing
	)
	keyOf, ranks := rankKeys[by], ranking{byKey: map[string]*rank{}}
	cov, err := t.Requests(ctx, func(r audittrail.Request) bool {
		if e = r.Event; f.Match(&e) {
			sum.Matched++
			ranks.add(keyOf(&e), &e)
		}
		return true
	})
	if err != nil {
		return sum, err
	}
	sum.cover(cov)
	sum.By, sum.Undercount = by, ranks.undercount
	sorted := ranks.sorted()
	if rows > 0 && rows < len(sorted) {
		sorted, sum.MoreRows = sorted[:rows], len(sorted)-rows
	}
	out := o.open(w, layout{
		kind: "AuditRanking",
		text: []string{"REQUESTS", "SHARE", "WRITES", "ERRORS", "FIRST", "LAST", strings.ToUpper(by)},
		csv:  []string{by, "requests", "writes", "errors", "first", "last"},
	})
	for _, r := range sorted {
		if by != "agent" { // which is masked already
			r.Key = checked(r.Key)
		}
		r.share = float64(r.Requests) / float64(sum.Matched)
		out.row(r)
	}
	return sum, out.close(sum)
}

// A rank is one row of a ranking.
type rank struct {
	Key      string    `json:"key"`
	Requests int       `json:"requests"`
	Writes   int       `json:"writes"` // requests to change something, whatever their result
	Errors   int       `json:"errors"` // 4xx and 5xx
	First    time.Time `json:"first"`
	Last     time.Time `json:"last"`

	missed int // requests that it may have had before it was last dropped
	share  float64
}

// A ranking counts exactly until it reaches maxRanksSize. It then drops its rarer half and
// goes on, as in lossy counting: a frequent key stays, wherever in the log it begins.
type ranking struct {
	byKey      map[string]*rank
	size       int
	undercount int // the most requests that any key can lack
}

func (r *rank) size() int   { return 128 + len(r.Key) }
func (r *rank) atMost() int { return r.Requests + r.missed }

func (g *ranking) add(key string, e *auditlog.Event) {
	r := g.byKey[key]
	if r == nil {
		if g.size > maxRanksSize {
			g.prune()
		}
		r = &rank{Key: strings.Clone(key), First: e.Time, Last: e.Time, missed: g.undercount}
		g.byKey[r.Key] = r
		g.size += r.size()
	}
	r.Requests++
	switch e.Verb {
	case "create", "update", "patch", "delete", "deletecollection":
		r.Writes++
	}
	if e.Code >= 400 {
		r.Errors++
	}
	if e.Time.Before(r.First) {
		r.First = e.Time
	} else if e.Time.After(r.Last) {
		r.Last = e.Time
	}
}

func (g *ranking) prune() {
	var counts []int
	for _, r := range g.byKey {
		counts = append(counts, r.atMost())
	}
	slices.Sort(counts)
	g.undercount = counts[len(counts)/2]
	for key, r := range g.byKey {
		if r.atMost() <= g.undercount {
			g.size -= r.size()
			delete(g.byKey, key)
		}
	}
}

func (g *ranking) sorted() []*rank {
	return slices.SortedFunc(maps.Values(g.byKey), func(a, b *rank) int { return cmp.Or(b.Requests-a.Requests, cmp.Compare(a.Key, b.Key)) })
}

func (r *rank) text() []string {
	return []string{strconv.Itoa(r.Requests), fmt.Sprintf("%.1f%%", 100*r.share), strconv.Itoa(r.Writes), strconv.Itoa(r.Errors),
		r.First.Format(time.DateTime), r.Last.Format(time.DateTime), cmp.Or(r.Key, "<none>")}
}

func (r *rank) csv() []string {
	return []string{r.Key, strconv.Itoa(r.Requests), strconv.Itoa(r.Writes), strconv.Itoa(r.Errors), r.First.Format(time.RFC3339Nano), r.Last.Format(time.RFC3339Nano)}
}
