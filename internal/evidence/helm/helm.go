// Package helm lists the APIs that the stored manifests of Helm 3 and Helm 4 releases use.
// The collector runs it before it scrubs a database, and the analyzer on a database that
// was not scrubbed.
//
// A release holds its values and rendered Secrets. Only numbers and strings that are valid as
// a Kubernetes name, kind or apiVersion leave this package.
package helm

// The entries of a bundle that hold a []Inventory, one for each kind of datastore.
const (
	EtcdPath = "/etcd/helm-releases.json"
	KinePath = "/etcd/helm-releases-kine.json"
)

// An Inventory is the Helm releases of one database.
type Inventory struct {
	Database string    `json:"database"`           // its file or data directory on the node
	Current  bool      `json:"current,omitempty"`  // it is the node's own, not a leftover or a backup
	Revision int64     `json:"revision,omitempty"` // of the database
	Problem  Problem   `json:"problem,omitempty"`  // why releases may be missing
	Releases []Release `json:"releases"`
}

// A Release is the revision that the next helm upgrade compares the chart with.
type Release struct {
	Namespace string  `json:"namespace"`
	Name      string  `json:"name"`
	Revision  int     `json:"revision"`
	Latest    int     `json:"latestRevision"`
	Problem   Problem `json:"problem,omitempty"` // why APIs may be missing
	APIs      []API   `json:"apis,omitempty"`

	Key string `json:"-"` // of the Secret or ConfigMap
}

// An API is the objects of one kind and apiVersion in a manifest.
type API struct {
	APIVersion string   `json:"apiVersion"`
	Kind       string   `json:"kind"`
	Names      []string `json:"names"` // "" for an object without a valid name
}

// A Problem says why something was not read. It never quotes the input.
type Problem string

// Problems.
const (
	Encrypted Problem = "encrypted" // at rest
	Redacted  Problem = "redacted"  // overwritten before it was read
	Damaged   Problem = "damaged"
	TooLarge  Problem = "too-large"
)

// Limits. A unit of work is a byte that is read or decompressed, and takes a few nanoseconds.
const (
	maxRecords     = 100_000   // revisions of all releases
	maxObjects     = 100_000   // in all manifests
	maxWork        = 1 << 30   // for a database
	maxReleaseWork = 64 << 20  // for a release
	yamlWork       = 32        // for a byte that is parsed as YAML
	maxOutline     = 256 << 10 // bytes of a document that are parsed as YAML
)

// A budget is what may still be spent.
type budget struct{ work, objects int }

func (b *budget) spent() bool { return b.work < 0 || b.objects < 0 }
