package walks

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"coldplane/lab/internal/cluster"
)

// firstMarkers are written before a walk, with a snapshot between them. All data of the cluster has the first.
var firstMarkers = []string{markerName(1), markerName(2)}

var markerPattern = regexp.MustCompile(`walk-marker-\d\d`)

func markerName(number int) string { return fmt.Sprintf("walk-marker-%02d", number) }

// markersIn needs to parse no database, because no marker is ever deleted.
func markersIn(data []byte) (markers []string) {
	for _, name := range markerPattern.FindAll(data, -1) {
		markers = append(markers, string(name))
	}
	slices.Sort(markers)
	return slices.Compact(markers)
}

// A store is a data directory or a snapshot on a node's disk.
type store struct {
	Node     string   `json:"node"`
	Path     string   `json:"path"`
	Snapshot bool     `json:"snapshot,omitempty"`
	Markers  []string `json:"markers"`
}

// findStores reads the disks of all nodes, on or off, where actions and plans put data.
func findStores(c *cluster.Cluster) (all []store) {
	for _, n := range c.Nodes {
		all = append(all, storesOn(n.Name, os.DirFS(n.Path("/")))...)
	}
	return all
}

// storesOn overlooks errors, because directories need not exist and files vanish on a running node.
func storesOn(node string, disk fs.FS) (all []store) {
	roots, _ := fs.Glob(disk, "var/lib/etcd*")
	for _, root := range append(roots, "data", "root", "var/backups") {
		_ = fs.WalkDir(disk, root, func(name string, _ fs.DirEntry, _ error) error {
			dir, inDirectory := strings.CutSuffix(name, "/snap/db")
			if !inDirectory && path.Ext(name) != ".db" {
				return nil
			}
			if data, err := fs.ReadFile(disk, name); err == nil {
				all = append(all, store{node, "/" + strings.TrimSuffix(dir, "/member"), !inDirectory, markersIn(data)})
			}
			return nil
		})
	}
	return all
}

// without returns the names that others lacks, or nil.
func without(names, others []string) (rest []string) {
	for _, name := range names {
		if !slices.Contains(others, name) {
			rest = append(rest, name)
		}
	}
	return rest
}

// among returns the names that others has too, or nil.
func among(names, others []string) []string { return without(names, without(names, others)) }
