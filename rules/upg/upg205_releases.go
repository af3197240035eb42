package upg

import (
	"encoding/json"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/bundle/decode/kubevalue"
	"coldplane/internal/evidence/helm"
)

// An inventory is the Helm releases of the cluster, and where each was read.
type inventory struct {
	helm.Inventory
	ref     func(helm.Release) bundle.Ref
	partial bool // an export, which may lack releases
}

// helmReleases reads the releases from the database. If that was scrubbed or left on the node,
// it takes what the collector derived from it. Exported objects come last.
var helmReleases = &analyze.Fact[inventory]{
	Name:  "upg.helm",
	Scope: analyze.PerCluster,
	Kinds: []bundle.Kind{bundle.KindStore},
	Needs: []analyze.Need{objects.Any},
	Compute: func(c *analyze.Ctx) (inventory, error) {
		set, err := objects.Any.Get(c)
		if err == nil && set.DB != nil {
			return databaseReleases(c, set)
		}
		if inv, ok := summarizedReleases(c); ok {
			return inv, nil
		}
		if err != nil {
			return inventory{}, err
		}
		return exportedReleases(c, set.Source()), nil
	},
}

func databaseReleases(c *analyze.Ctx, set *objects.Set) (inventory, error) {
	var index helm.Index
	versions := map[string]etcdstore.Version{}
	for _, typ := range helm.Types {
		for _, v := range set.Store.TypeInFile(typ, "", func(v etcdstore.Version) bool { return helm.IsKey([]byte(v.Key)) }) {
			versions[v.Key] = v
			index.Add(helm.Record{Key: v.Key, Len: v.Len})
		}
	}
	inv := index.Read(c.Context(), func(r helm.Record) ([]byte, error) {
		record, err := set.Store.Load(versions[r.Key], kubevalue.MaxValue)
		return record.Value, err
	})
	if slices.ContainsFunc(inv.Releases, func(r helm.Release) bool { return r.Problem == helm.Redacted }) {
		all, err := collectedReleases(set.DB.File.Node)
		if err != nil {
			return inventory{}, err
		}
		if i := slices.IndexFunc(all, func(x inventory) bool { return x.of(set.DB) }); i >= 0 {
			return all[i], nil
		}
	}
	if !set.Store.Whole() || set.Store.Undecoded > 0 {
		inv.Problem = helm.Damaged
	}
	return inventory{Inventory: inv, ref: func(r helm.Release) bundle.Ref { return set.Ref(versions[r.Key]) }}, nil
}

// of reports whether the collector derived the inventory from a database.
func (inv inventory) of(db *etcddb.DB) bool {
	return inv.Database == db.File.Origin || db.Dir != nil && inv.Database == db.Dir.Path
}

// summarizedReleases returns the newest inventory of a node's own database.
func summarizedReleases(c *analyze.Ctx) (newest inventory, ok bool) {
	for _, n := range c.Nodes() {
		all, _ := collectedReleases(n) // another node may have one; if none has, the database is missing
		for _, inv := range all {
			if inv.Current && (!ok || inv.Revision > newest.Revision) {
				newest, ok = inv, true
			}
		}
	}
	return newest, ok
}

// collectedReleases reads the inventories in a node's bundle. An old bundle has none.
func collectedReleases(n *bundle.Node) (all []inventory, err error) {
	for _, path := range []string{helm.EtcdPath, helm.KinePath} {
		f, err := n.Stat(path)
		if err != nil {
			continue
		}
		b, err := f.Within(bundle.MaxFile)
		if err != nil {
			return nil, err
		}
		var list []helm.Inventory
		if err := json.Unmarshal(b, &list); err != nil {
			return nil, &bundle.MissingError{Evidence: f.Origin, Node: n.Name, Reason: bundle.Damaged, Detail: err.Error(), Ref: f.Ref()}
		}
		for _, inv := range list {
			all = append(all, inventory{Inventory: inv, ref: func(helm.Release) bundle.Ref { return f.Ref() }})
		}
	}
	return all, nil
}

func exportedReleases(c *analyze.Ctx, source objects.Source) inventory {
	var index helm.Index
	refs, partial := map[string]bundle.Ref{}, false
	for _, typ := range helm.Types {
		partial = partial || source.Lists(typ, "") != ""
		source.Each(objects.Query{Type: typ, Prefix: helm.NamePrefix, KeysOnly: true}, func(it objects.Item) bool {
			refs[it.Key] = it.Ref
			index.Add(helm.Record{Key: it.Key})
			return true
		})
	}
	inv := index.Read(c.Context(), func(r helm.Record) (value []byte, err error) {
		name := etcdstore.Classify(etcdstore.DefaultPrefix, []byte(r.Key))
		source.Each(objects.Query{Type: name.Type, Namespace: name.Namespace, Name: name.Object}, func(it objects.Item) bool {
			if it.Key == r.Key {
				value, err = slices.Clone(it.Value), it.Err
			}
			return it.Key != r.Key
		})
		return value, err
	})
	return inventory{inv, func(r helm.Release) bundle.Ref { return refs[r.Key] }, partial}
}
