package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/cmd/coldplane/internal/get/kubeget"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/cmd/coldplane/internal/rescue/history"
	"coldplane/cmd/coldplane/internal/undelete"
)

// recoveredName stands in the column FOUND IN for what no database has as a deletion.
const recoveredName = "log, free pages or snapshots"

// recovered returns, for --deleted and --history, the view that also has what the log, free
// pages and snapshots hold. It is nil if the databases have to be read as they are.
func (f *getFlags) recovered(ctx context.Context, e *env, g *globals, s *stores) (*resources.View, error) {
	if !f.deleted && !f.history || f.database != "" || len(s.dbs) == 0 || s.set.Redacted() {
		return nil, nil
	}
	h, err := readHistory(ctx, e, g, s.set, s.eng, history.Options{}, nil) // get searches the other databases itself
	var v *resources.View
	if err == nil {
		v, err = historyView(ctx, h, s.set, f.wantedKeys(h, s))
	}
	if errors.As(err, new(runningError)) && !g.quiet {
		e.warn("etcd is running, so its log and free pages are not searched. Copy member/snap and then member/wal with cp -a, and use the copy")
	}
	if err != nil {
		g.logger(e).Info("the log and free pages are not read", "reason", err.Error())
		return nil, ctx.Err()
	}
	f.combined = h
	return v.Recovered(s.compacted()).WithReference(s.eng.AsOf(nil).Time), nil
}

// wantedKeys chooses the keys that the request can match, and those that describe the cluster.
func (f *getFlags) wantedKeys(h *history.History, s *stores) func(key string) bool {
	prefix := h.Prefix()
	sample, wantsType := undelete.Samples(h, prefix), f.wantedTypes(s)
	return func(key string) bool {
		n := etcdstore.Classify(prefix, []byte(key))
		switch r := f.request; {
		case sample(key) || n.Type == "pods" && n.Namespace == "kube-system" && strings.HasPrefix(n.Object, "kube-apiserver-"): // see View.Release
			return true
		case !wantsType(n.Type):
			return false
		case f.history: // similar names in any namespace are suggested
			return strings.HasPrefix(n.Object, r.Targets[0].Name)
		case r.Namespace != "" && n.Namespace != "" && n.Namespace != r.Namespace:
			return false
		}
		return slices.ContainsFunc(h.Versions(key), func(v history.Version) bool { return v.Deleted })
	}
}

// wantedTypes rules out the built-in types that the request does not name. Custom types stay,
// because their CRDs may be among the deleted.
func (f *getFlags) wantedTypes(s *stores) func(typeKey string) bool {
	all := func(string) bool { return true }
	set, err := objects.Cluster.Get(s.eng.Ctx(nil))
	if err != nil {
		return all
	}
	v, named := resources.New(set), map[string]bool{}
	for _, target := range f.request.Targets {
		queries, _, err := f.request.Queries(v, target)
		if err != nil {
			return all
		}
		for _, q := range queries {
			named[q.Type.Key] = true
		}
	}
	return func(typeKey string) bool { return named[typeKey] || strings.Contains(typeKey, ".") }
}

// recoveredSources is sources for an input that has a recovered view. With several databases,
// --deleted still says which of them have an object.
func (f *getFlags) recoveredSources(e *env, g *globals, s *stores, input string, v *resources.View) ([]kubeget.Source, error) {
	v, note, err := f.momentOf(v)
	if err != nil {
		return nil, err
	}
	if f.deleted && len(s.dbs) > 1 {
		sources, _ := f.sources(e, g, s, input) // the recovered view has what they lack
		return append(sources, kubeget.Source{View: v, Name: recoveredName, Fallback: true}), nil
	}
	for _, d := range s.dbs {
		if d.Store != nil {
			warnIfDamaged(e, d)
		}
	}
	if note != "" && !g.quiet {
		fmt.Fprintln(e.err, "coldplane: "+note)
	}
	return []kubeget.Source{{View: v}}, nil
}

// warnOfGaps says what a recovered view cannot show about the objects of some keys.
func (f *getFlags) warnOfGaps(e *env, keys func() []string) {
	if f.combined == nil {
		return
	}
	estimated, lost := 0, 0
	for _, key := range keys() {
		versions := f.combined.Versions(key)
		if slices.ContainsFunc(versions, func(v history.Version) bool { return v.Deleted && v.Estimated }) {
			estimated++
		}
		if slices.ContainsFunc(versions, func(v history.Version) bool { return v.Lost }) {
			lost++
		}
	}
	if estimated > 0 {
		fmt.Fprintf(e.err, "coldplane: warning: the deletion of %s is compacted. It was at or before the revision shown, and later changes may be missing\n", counted(estimated, "object"))
	}
	if lost > 0 {
		fmt.Fprintf(e.err, "coldplane: warning: some revisions of %s are lost\n", counted(lost, "object"))
	}
}

// compacted returns the revision of the cluster's last compaction, or 0.
func (s *stores) compacted() (revision int64) {
	for _, d := range s.dbs {
		if d.Store != nil {
			revision = max(revision, d.Store.Compacted())
		}
	}
	return revision
}
