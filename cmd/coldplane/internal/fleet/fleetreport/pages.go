package fleetreport

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"coldplane/cmd/coldplane/internal/fleet"
	"coldplane/report"
	"coldplane/report/html"
)

// PagesDir is the directory beside a summary page that holds the clusters' pages:
// fleet-clusters for fleet.html.
func PagesDir(page string) string {
	return strings.TrimSuffix(page, filepath.Ext(page)) + "-clusters"
}

// WritePage renders a cluster's report into dir, which is made if necessary.
func WritePage(ctx context.Context, dir string, rec fleet.Record, o report.Options) error {
	var page bytes.Buffer
	if err := html.Write(&page, rec.Report, o); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return &fleet.LocationError{Location: dir, What: err.Error(), Hint: "choose another name or directory for the HTML page"}
	}
	store, err := fleet.Open(dir)
	if err != nil {
		return err
	}
	return store.Put(ctx, pageName(rec.Cluster), page.Bytes())
}

// pageName is a file name that is safe in a URL and on any file system, also one that
// ignores case. A name that had to be changed gets a hash, which keeps it distinct.
func pageName(cluster string) string {
	name := strings.Map(func(r rune) rune {
		if 'a' <= r && r <= 'z' || '0' <= r && r <= '9' || r == '-' || r == '.' {
			return r
		}
		return '_'
	}, strings.ToLower(cluster))
	if name = name[:min(len(name), 100)]; name != cluster {
		sum := sha256.Sum256([]byte(cluster))
		name += fmt.Sprintf("~%x", sum[:8])
	}
	return name + ".html"
}
