package adm

import (
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/event"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "ADM301", Name: "encrypted-data-without-key", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High},
	Component:  component.APIServer, Reason: reason.EncryptionKeyMissing,
	Doc: analyze.Doc{
		Title: "API server cannot decrypt objects in etcd",
		Why: "Every encrypted value records the provider and key that it was written with. An API server whose configuration lacks that key cannot read the object. " +
			"Get and list requests for the resource fail, pods that mount the object do not start, and its namespace cannot be deleted. The same happens if a KMS " +
			"plugin holds the key and its socket is unreachable.",
		Fix: "Add the missing key to the encryption configuration on every API server, after the first key. Restart the API servers one at a time. Rewrite the " +
			"objects before you remove the old key. If the key is lost, the objects cannot be recovered. Delete them in etcd or, since 1.37, with " +
			"ignoreStoreReadErrorWithClusterBreakingPotential.",
		Links: []string{
			"https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/#rotating-a-decryption-key",
			"https://github.com/kubernetes/kubernetes/issues/53301",
		},
		Since: "v0.1",
	},
	Wants:    []analyze.Need{objects.Cluster, encryption, logs.OnNode, host.Machine},
	Uses:     []analyze.Need{health.OnNode},
	Run:      missingKey,
	Fallback: said.Reports(),
})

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
		hits := l.Events(signature.APIServer|signature.Events, event.DecryptionFailed)
		if len(hits) == 0 {
			continue
		}
		looked = true
		last := hits[len(hits)-1]
		plugin := strings.Contains(last.Excerpt(), "dial unix ") // only a plugin is asked through a socket
		if k, ok := l.LastEvent(signature.APIServer, event.KMSUnreachable); plugin && ok && episode.Lasts(p, k) {
			continue // the Fallback says so
		}
		f := analyze.Finding{
			Node: n, Subject: "kube-apiserver", Severity: report.High, Confidence: report.Probable, ObservedAt: hits[0].Time,
			Text:     msg.Sprintf("kube-apiserver cannot decrypt objects in etcd. Their key is not in its encryption configuration, or a value is corrupt. The error was logged %s.", logs.SeenMessage(hits)),
			Evidence: []analyze.Evidence{last.See()},
		}
		if plugin {
			f.Text = msg.Sprintf("kube-apiserver cannot reach the KMS plugin, so it cannot decrypt objects in etcd. The error was logged %s.", logs.SeenMessage(hits))
			f.Defect = defect.KMSDown{}
		}
		// A value without any prefix is what was stored before encryption was turned on.
		if c, err := encryption.Try(p, n); err == nil && strings.Contains(last.Excerpt(), "no matching prefix found") {
			if r := c.strict(); r != nil {
				f.Text = msg.Sprintf("kube-apiserver cannot read unencrypted %s in etcd. Its encryption configuration has no identity provider for them. The error was logged %s.", msg.List(r.Resources, 0), logs.SeenMessage(hits))
				f.Evidence, f.Defect = append(f.Evidence, analyze.Context(c.Ref, "no identity provider")), defect.NoIdentityProvider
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
		lacking := defect.OnlyEncrypted{File: c.Ref.Origin}
		for _, t := range set.Store.Types {
			resource := groupResource(t.Type)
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
				types = append(types, fmt.Sprintf("%s: %d", resource, live))
				if i := c.ruleIndex(resource); !slices.Contains(lacking.Rules, i) {
					lacking.Rules = append(lacking.Rules, i)
				}
			}
		}
		if len(types) > 0 {
			p.Report(analyze.Finding{Node: n, Subject: "identity provider", Severity: report.Critical,
				Text:     msg.Sprintf("kube-apiserver cannot read unencrypted objects in etcd (%s). Its encryption configuration has no identity provider for them, so list requests fail.", msg.List(types, 5)),
				Evidence: []analyze.Evidence{analyze.See(c.Ref, "no identity provider"), analyze.Context(set.DB.Ref(), strings.Join(types, ", "))}, Defect: lacking})
		}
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
		name     msg.Text // of the key, as a message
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
			resource := groupResource(e.typ)
			if c.reads(resource, e.f.Provider, e.f.Key) {
				continue
			}
			key := e.f.Provider + " key " + e.f.Key
			m := lacks[key]
			if m == nil {
				m = &miss{name: keyName(e.f.Provider, e.f.Key)}
				lacks[key] = m
			}
			m.count += e.f.Live
			m.types = append(m.types, fmt.Sprintf("%s: %d", resource, e.f.Live))
			m.evidence = append(m.evidence, sampleOf(set, e, 3)...)
		}
		if len(lacks) == 0 {
			replacedKey(p, n, c)
		}
		for _, key := range keys(lacks) {
			m := lacks[key]
			has, instead := "no encryption configuration", msg.Text("It has no encryption configuration.")
			if own := c.Names(); len(own) > 0 {
				has, instead = "only "+msg.Join(own, ", ").String(), msg.Sprintf("Its encryption configuration has only %s.", msg.List(own, 0))
			}
			ev := append([]analyze.Evidence{analyze.See(c.Ref, has)}, m.evidence...)
			p.Report(analyze.Finding{
				Node: n, Subject: key, Severity: report.Critical, Evidence: ev, Defect: whereKeyIs(p, set, n, c),
				Text: msg.Sentences(msg.Count(int(m.count), "kube-apiserver cannot read %d object in etcd, which is encrypted with the missing %s.",
					"kube-apiserver cannot read %d objects in etcd, which are encrypted with the missing %s.", m.name),
					instead, msg.Sprintf("List requests for the affected resources fail (%s).", strings.Join(m.types, ", "))),
			})
		}
	}
	if !found {
		p.Unknown(bundle.KindFiles, nil, bundle.NotCollected, "the input has no encryption configuration for the values that are encrypted with "+strings.Join(names(enc), ", "))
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
		out = append(out, analyze.Context(set.DB.Ref(), fmt.Sprintf("%d encrypted in %s", e.f.Live, e.typ)))
	}
	return out
}
