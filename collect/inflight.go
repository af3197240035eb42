//go:build linux

package collect

import (
	"bufio"
	"cmp"
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"coldplane/bundle/redact"
	"coldplane/internal/evidence/sampled"
	"coldplane/internal/text/lazyregexp"
)

const (
	// inFlightPath is the table of API Priority and Fairness. It is not served with --profiling=false.
	inFlightPath     = "/debug/api_priority_and_fairness/dump_requests?includeRequestDetails=1"
	inFlightPause    = 400 * time.Millisecond
	maxInFlightBytes = 16 << 20
	maxInFlightKinds = 20
)

var resourceWord = lazyregexp.New(`^[a-z][a-z0-9-]{0,62}$`)

// requestsInFlight looks at the requests that an API server is working on, again and again until the context ends.
func requestsInFlight(ctx context.Context, client *http.Client, server string) (out []sampled.Request, looks int) {
	seen := map[sampled.Request]int{}
	for ; ctx.Err() == nil; looks++ {
		body, err := fetch(ctx, client, server+inFlightPath)
		if err != nil {
			break
		}
		countRequests(io.LimitReader(body, maxInFlightBytes), seen)
		body.Close()
		select {
		case <-ctx.Done():
		case <-time.After(inFlightPause):
		}
	}
	for r, n := range seen {
		r.User, r.Seen = clean(redact.String(r.User)), n
		out = append(out, r)
	}
	slices.SortFunc(out, func(a, b sampled.Request) int {
		return cmp.Or(b.Seen-a.Seen, cmp.Compare(a.User, b.User), cmp.Compare(a.Resource, b.Resource), cmp.Compare(a.Verb, b.Verb))
	})
	return out[:min(len(out), maxInFlightKinds)], looks
}

// countRequests reads the table. Paths and the names of objects are not taken.
func countRequests(table io.Reader, seen map[sampled.Request]int) {
	var header []string
	for lines := bufio.NewScanner(table); lines.Scan(); {
		cells := strings.Split(lines.Text(), ",")
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		if header == nil {
			header = cells
			continue
		}
		cell := func(name string) string {
			if i := slices.Index(header, name); i >= 0 && len(cells) == len(header) { // commas in a cell are not quoted
				return cells[i]
			}
			return ""
		}
		if r := (sampled.Request{User: cell("UserName"), Verb: cell("Verb"), Resource: cell("Resource")}); resourceWord.MatchString(r.Verb) && resourceWord.MatchString(r.Resource) {
			seen[r]++
		}
	}
}
