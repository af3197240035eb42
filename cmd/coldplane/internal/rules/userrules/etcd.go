package userrules

import (
	"cmp"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/quorum"
	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
)

func memberList() collection {
	return collection{typ: "Member", wants: quorum.Joined, items: func(v *view) (all []*item, _ gap) {
		joined, err := quorum.Joined.Try(v.pass, nil)
		if err != nil {
			return nil, gapOf(bundle.KindStore, nil, err)
		}
		for _, cl := range joined.Clusters {
			for _, m := range cl.Members {
				if !m.Ghost {
					all = append(all, v.member(cl, m))
				}
			}
		}
		if len(all) == 0 {
			return nil, missing(bundle.KindStore, nil, bundle.NotCollected, "nothing in the input lists the members")
		}
		return all, nil
	}}
}

func (v *view) member(cl *quorum.Cluster, m *quorum.Member) *item {
	it := &item{subject: m.Key(), component: component.EtcdCluster}
	unknown := func(what string) gap {
		return missing(bundle.KindEtcdctl, nil, bundle.NotCollected, "the input does not show its "+what)
	}
	values := map[string]any{"learner": m.Learner, "health": unknown("health"), "version": unknown("version")}
	if m.ID != 0 {
		values["id"] = quorum.ID(m.ID)
	}
	if m.Name != "" {
		values["name"] = m.Name
	}
	for name, urls := range map[string][]string{"peerURLs": m.PeerURLs, "clientURLs": m.ClientURLs} {
		if len(urls) > 0 {
			values[name] = urls
		}
	}
	if state, ok := map[quorum.Life]health.State{quorum.Alive: health.Up, quorum.Silent: health.Down}[m.Life]; ok {
		values["health"] = string(state)
	}
	for _, seen := range cl.Versions {
		if version, ok := releases.Parse(seen.Text); ok && seen.Server && seen.Member == m.ID && m.ID != 0 {
			values["version"] = version.String()
		}
	}
	switch {
	case len(m.Claims) > 0:
		it.evidence = analyze.See(m.Claims[0].Ref, m.Label())
	case len(m.Proofs) > 0:
		it.evidence = analyze.See(m.Proofs[0].Ref, m.Label())
	}
	if it.evidence.Ref.Path == "" {
		it.unseen = unknown("entry in the member list")
	}
	it.value = v.record(values, unknown("ID, name or URLs"))
	return it
}

func databaseList() collection {
	return collection{typ: "Database", wants: etcddb.OnNode, uses: []analyze.Need{etcddb.QuotaOf}, items: func(v *view) (all []*item, more gap) {
		for _, n := range v.pass.All() {
			dbs, err := etcddb.OnNode.Try(v.pass, n)
			if err != nil {
				if dir, derr := staticpod.Manifests.Try(v.pass, n); derr == nil && dir.Component(staticpod.Etcd) != nil {
					more = gapOf(bundle.KindStore, n, err)
				}
				continue
			}
			if i := slices.IndexFunc(dbs, func(db *etcddb.DB) bool { return db.InUse() || db == dbs.Live() }); i >= 0 {
				dbs = dbs[i : i+1]
			}
			for _, db := range dbs {
				it := v.database(n, db)
				if all = append(all, it); len(dbs) > 1 {
					it.subject += " " + db.File.Origin
				}
			}
		}
		if len(all) == 0 {
			more = cmp.Or(more, missing(bundle.KindStore, nil, bundle.NotCollected, "no etcd database in the input"))
		}
		return all, more
	}}
}

func (v *view) database(n *bundle.Node, db *etcddb.DB) *item {
	it := &item{node: n, subject: "database", component: component.EtcdCluster, evidence: analyze.See(db.Ref(), bundle.FormatBytes(db.File.Size))}
	values := map[string]any{"node": n.Name, "path": db.File.Origin}
	if s := db.Store; s != nil {
		values["size"], values["quota"] = s.Pages.DBSize, missing(bundle.KindManifests, n, bundle.NotCollected, "the input does not show the quota")
		if q, err := etcddb.QuotaOf.Try(v.pass, n); err == nil && !q.Assumed {
			values["quota"] = max(q.Bytes, 0)
		}
		if !s.Lossy {
			alarms := []string{}
			for _, a := range s.Alarms {
				alarms = append(alarms, a.Type)
			}
			values["keys"], values["revision"], values["compactRevision"], values["alarms"] = s.Live, s.MaxRev, s.Compacted(), alarms
		}
		if s.PagesCounted() {
			values["inUse"] = s.Pages.InUse
		}
	}
	others := missing(bundle.KindStore, n, bundle.Damaged, "part of the database cannot be read")
	if db.Err != nil {
		others = gapOf(bundle.KindStore, n, db.Err)
	}
	it.value = v.record(values, others)
	return it
}
