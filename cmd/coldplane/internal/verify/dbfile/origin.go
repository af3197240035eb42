package dbfile

import (
	"cmp"
	"path/filepath"
	"strings"

	"coldplane/analyze/facts"
	"coldplane/internal/evidence/distro"
)

// Distribution is the one that the file's Node objects show, or else the one in whose data
// directory it is; nil if neither tells.
func (v *Verdict) Distribution() *distro.Distribution {
	return distro.Named(cmp.Or(facts.DistributionOf(v.Objects()), distributionAt(v.Path)))
}

// distributionAt names the distribution in whose data directory a file is, "" for none.
func distributionAt(file string) string {
	abs, _ := filepath.Abs(file)
	for _, d := range distro.All {
		if d.DataDir != "" && strings.Contains(filepath.ToSlash(abs), d.DataDir+"/") {
			return d.Name
		}
	}
	return ""
}

// EtcdVersion is the minor version that the file was written for, as "3.5"; "" when it says none.
func (v *Verdict) EtcdVersion() string {
	parts := strings.Split(cmp.Or(v.Store.Meta.StorageVersion, v.Store.Meta.ClusterVersion), ".")
	if len(parts) < 2 {
		return ""
	}
	return parts[0] + "." + parts[1]
}
