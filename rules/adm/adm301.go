package adm

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/component"
	"coldplane/internal/reason"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "ADM301", Name: "encrypted-data-without-key", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High},
	Component:  component.APIServer, Reason: reason.EncryptionKeyMissing,
	Doc: analyze.Doc{
		Title: "Stored objects are encrypted with a key that an API server does not have, or cannot reach",
		Why: "Every encrypted value names the provider and the key it was written with. If an API server's configuration has no such key, it cannot read " +
			"the object: gets and lists of the whole resource fail, pods that mount it do not start, and namespaces that hold it cannot be deleted. Where a KMS plugin holds the key, the same happens without the plugin's socket.",
		Fix: "Add the missing key to the encryption configuration on every API server, after the first key. Restart the API servers one at a time. Rewrite the " +
			"objects before you remove the old key. If the key is lost, the objects cannot be recovered. Delete them in etcd or, since 1.37, with " +
			"ignoreStoreReadErrorWithClusterBreakingPotential.",
		Links: []string{
			"https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/#rotating-a-decryption-key",
			"https://github.com/kubernetes/kubernetes/issues/53301",
		},
		Since: "v0.1",
	},
	Wants: []analyze.Need{objects.Cluster, encryption, logs.OnNode, host.Machine},
	Run:   missingKey,
	Fallback: said.Always(
		said.Line{IDs: []string{"wrong-encryption-key"}, Subject: "encryption keys", Severity: report.High,
			Says: "stored objects are encrypted with a key that this API server does not have"},
		said.Line{IDs: []string{"kms-unreachable"}, Past: time.Minute, Subject: "KMS plugin", Severity: report.High,
			Says: "the API server does not reach the KMS plugin that holds the keys, and reads no encrypted object",
			Fix:  pluginFix()},
	),
})

func pluginFix() []report.Step {
	return []report.Step{
		{Text: "Check that the KMS plugin is running on this node, and that the socket in the encryption configuration exists."},
		{Text: "Mount the socket's directory in the API server's pod if the plugin is running."},
	}
}

// stored is one way in which values of a type are encrypted.
type stored struct {
	typ string
	f   etcdstore.FormatStats
}

// encrypted are the encrypted formats of the store.
func encrypted(s *objects.Set) []stored {
	var out []stored
	for _, t := range s.Store.Types {
		for _, f := range t.Formats {
			if f.Encoding == etcdstore.Encrypted && f.Live > 0 {
				out = append(out, stored{t.Type, f})
			}
		}
	}
	return out
}

// unreadable reports what API servers say of stored values when no database
// was given. looked is whether one said so.
func unreadable(p *analyze.Pass) (looked bool) {
	for _, n := range p.Nodes() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		hits := l.Hits(signature.APIServer|signature.Events, "transform-failed", "no-encryption-prefix")
		if len(hits) == 0 {
			continue
		}
		looked = true
		last := hits[len(hits)-1]
		plugin := strings.Contains(last.Excerpt(), "dial unix ") // only a plugin is asked through a socket
		if k, ok := l.Last(signature.APIServer, "kms-unreachable"); plugin && ok && k.Lasts(time.Minute) {
			continue // the Fallback says so
		}
		f := analyze.Finding{
			Node: n, Subject: "kube-apiserver", Severity: report.High, Confidence: report.Probable, ObservedAt: hits[0].Time,
			Message:  fmt.Sprintf("this API server cannot decrypt values that are stored: the key they were written with is not in its encryption configuration, or a value is damaged (%d lines)", len(hits)),
			Evidence: []analyze.Evidence{last.See()},
		}
		if plugin {
			f.Message = fmt.Sprintf("this API server cannot decrypt values that are stored: it does not reach the KMS plugin that holds their key (%d lines)", len(hits))
			f.Fix = pluginFix()
		}
		// A value without any prefix is what was stored before encryption was turned on.
		if c, err := encryption.Try(p, n); err == nil && strings.Contains(last.Excerpt(), "no matching prefix found") {
			if r := c.strict(); r != nil {
				f.Message = fmt.Sprintf("this API server cannot read values of %s that are stored unencrypted: its encryption configuration lists no identity provider for them (%d lines)", strings.Join(r.Resources, ", "), len(hits))
				f.Evidence, f.Fix = append(f.Evidence, analyze.Context(c.Ref, "no identity provider")), identityFix()
			}
		}
		p.Report(f)
	}
	return looked
}

// plain reports values that were stored before encryption was turned on and that
// no provider of the configuration reads.
func plain(p *analyze.Pass, set *objects.Set) {
	for _, n := range p.Nodes() {
		c, err := encryption.Try(p, n)
		if err != nil || c.strict() == nil {
			continue
		}
		var types []string
		for _, t := range set.Store.Types {
			resource := etcdstore.Resource(t.Type)
			if c.rule(resource) == nil || c.reads(resource, "identity", "") {
				continue
			}
			live := int64(0)
			for _, f := range t.Formats {
				if f.Encoding == etcdstore.Protobuf || f.Encoding == etcdstore.JSON || f.Encoding == etcdstore.CBOR {
					live += f.Live
				}
			}
			if live > 0 {
				types = append(types, fmt.Sprintf("%d %s", live, resource))
			}
		}
		if len(types) > 0 {
			p.Report(analyze.Finding{Node: n, Subject: "identity provider", Severity: report.Critical,
				Message: fmt.Sprintf("stored objects that are not encrypted (%s) cannot be read by the API server of %s: its encryption configuration lists no identity provider for them, and lists of the resource fail",
					strings.Join(types[:min(len(types), 5)], ", "), n.Name),
				Evidence: []analyze.Evidence{analyze.See(c.Ref, "no identity provider"), analyze.Context(set.DB.Ref(), strings.Join(types, ", "))}, Fix: identityFix()})
		}
	}
}

func identityFix() []report.Step {
	return []report.Step{
		{Text: "Add \"identity: {}\" as the last provider of the resource on every API server. Restart them one at a time."},
		{Text: "Rewrite the objects so that they are encrypted. Do not remove identity while any are unencrypted."},
	}
}

func missingKey(p *analyze.Pass) error {
	for _, n := range p.Nodes() {
		if c, err := encryption.Try(p, n); err == nil {
			unreachable(p, n, c)
		}
	}
	set, err := objects.Cluster.Try(p, nil)
	if err != nil {
		if !unreadable(p) {
			p.UnknownErr(bundle.KindStore, nil, err)
		}
		return nil
	}
	plain(p, set)
	enc := encrypted(set)
	if len(enc) == 0 {
		return nil
	}
	type miss struct {
		count    int64
		types    []string
		evidence []analyze.Evidence
	}
	found := false
	for _, n := range p.Nodes() {
		c, err := encryption.Try(p, n)
		if err != nil {
			if bundle.ReasonOf(err) != bundle.NotCollected {
				p.UnknownErr(bundle.KindFiles, n, err)
			}
			continue
		}
		if c.NoServer {
			continue
		}
		found = true
		lacks := map[string]*miss{}
		for _, e := range enc {
			resource := etcdstore.Resource(e.typ)
			if c.reads(resource, e.f.Provider, e.f.Key) {
				continue
			}
			key := e.f.Provider + " key " + e.f.Key
			m := lacks[key]
			if m == nil {
				m = &miss{}
				lacks[key] = m
			}
			m.count += e.f.Live
			m.types = append(m.types, fmt.Sprintf("%d %s", e.f.Live, resource))
			m.evidence = append(m.evidence, sampleOf(set, e, 3)...)
		}
		for _, key := range keys(lacks) {
			m := lacks[key]
			has := "no encryption configuration"
			if len(c.Names()) > 0 {
				has = "only " + strings.Join(c.Names(), ", ")
			}
			ev := append([]analyze.Evidence{analyze.See(c.Ref, has)}, m.evidence...)
			p.Report(analyze.Finding{
				Node: n, Subject: key, Severity: report.Critical, Evidence: ev,
				Message: fmt.Sprintf("%d stored objects (%s) are encrypted with %s, and the API server of %s has %s: they cannot be read, and lists of the resource fail",
					m.count, strings.Join(m.types, ", "), key, n.Name, has),
			})
		}
	}
	if !found {
		p.Unknown(bundle.KindFiles, nil, bundle.NotCollected, "no API server's encryption configuration; values are encrypted with "+strings.Join(names(enc), ", "))
	}
	return nil
}

func names(enc []stored) []string {
	var out []string
	for _, e := range enc {
		out = append(out, e.f.Provider+" key "+e.f.Key)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

func sampleOf(set *objects.Set, e stored, n int) []analyze.Evidence {
	vs, _ := set.Store.TypeKeys(e.typ, "", 20000)
	var out []analyze.Evidence
	for _, v := range vs {
		if len(out) == n {
			break
		}
		r, err := set.Store.Load(v, 4<<20)
		if err != nil {
			continue
		}
		if f := etcdstore.FormatOf(r.Value); f.Encoding == etcdstore.Encrypted && f.Key == e.f.Key && f.Provider == e.f.Provider {
			out = append(out, analyze.Context(set.Ref(v), fmt.Sprintf("encrypted with %s key %s", f.Provider, f.Key)))
		}
	}
	if len(out) == 0 {
		out = append(out, analyze.Context(set.DB.Ref(), fmt.Sprintf("%d values of %s", e.f.Live, e.typ)))
	}
	return out
}
