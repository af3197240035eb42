package dbfile

import (
	"cmp"
	"strings"

	"coldplane/analyze/facts"
	"coldplane/internal/evidence/distro"
)

// Distribution is the one that the file's Node objects show, or else the one in whose data
// directory it is; nil if neither tells.
func (v *Verdict) Distribution() *distro.Distribution {
	return cmp.Or(distro.Named(facts.DistributionOf(v.Objects())), distro.At(v.Path))
}

// EtcdVersion is the minor version that the file was written for, as "3.5"; "" when it says none.
func (v *Verdict) EtcdVersion() string {
	parts := strings.Split(cmp.Or(v.Store.Meta.StorageVersion, v.Store.Meta.ClusterVersion), ".")
	if len(parts) < 2 {
		return ""
	}
	return parts[0] + "." + parts[1]
}
