package upg

import (
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/analyze/releases"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG203", Name: "crd-stored-versions", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium, report.Info},
	Component:  component.Workloads, Reason: reason.UpgradeNote,
	Latent: true,
	Doc: analyze.Doc{
		Title: "Custom resources are stored in a version that their CRD cannot serve",
		Why: "An object cannot be read if its CustomResourceDefinition no longer defines the stored version, or if the conversion webhook is down. " +
			"List requests for the resource, namespace deletion and garbage collection then fail. This often follows an operator upgrade that drops an old version. " +
			"status.storedVersions lists every version that was ever the storage version, so only the etcd database shows which versions are still in use.",
		Fix: "Make the storage version served and convertible. Rewrite all objects of the resource, with a StorageVersionMigration or kubectl replace. " +
			"Check that none is left in the old version. Then remove that version from status.storedVersions and from the definition.",
		Links: []string{
			"https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definition-versioning/",
			"https://github.com/kubernetes-sigs/cluster-api/issues/6691",
		},
		Since: "v0.1",
	},
	Needs:    []analyze.Need{objects.Any},
	Run:      crdVersions,
	Fallback: said.Reports(),
})

func crdVersions(p *analyze.Pass) error {
	set, _ := objects.Any.In(p)
	l := set.CRDs()
	if !l.Complete() {
		p.Unknown(bundle.KindStore, nil, l.Reason(), l.Unread("CustomResourceDefinitions"))
	}
	for _, o := range l.Items {
		judgeCRD(p, set, o)
	}
	if set.Exported() {
		p.Unknown(bundle.KindStore, nil, bundle.NotCollected, "only the etcd database shows the version in which an object is stored")
	} else if p.Target() != "" {
		unserved(p, set)
	}
	return nil
}

// A customs is what is really stored of a custom resource. An export has no versions: the
// API server converted its objects to the one that was asked for.
type customs struct {
	live    int64
	version map[string]etcdstore.FormatStats
}

func storedOf(set *objects.Set, c *objects.CRD) customs {
	out := customs{version: map[string]etcdstore.FormatStats{}}
	for _, t := range set.Types() {
		if t.Type != c.Spec.Group+"/"+c.Spec.Names.Plural {
			continue
		}
		out.live = t.Live
		for _, f := range t.Formats {
			if v, ok := strings.CutPrefix(f.APIVersion, c.Spec.Group+"/"); ok && f.Live > 0 && !set.Exported() {
				out.version[v] = f
			}
		}
	}
	return out
}

func judgeCRD(p *analyze.Pass, set *objects.Set, o objects.Object[objects.CRD]) {
	c := o.Value
	name := c.Spec.Names.Plural + "." + c.Spec.Group
	real := storedOf(set, c)
	has := []string{}
	storage := ""
	for _, v := range c.Spec.Versions {
		has = append(has, v.Name)
		if v.Storage {
			storage = v.Name
		}
	}
	if len(has) == 0 && c.Spec.Version != "" {
		has, storage = []string{c.Spec.Version}, c.Spec.Version
	}
	said := fmt.Sprintf("versions %s, storage version %s, storedVersions %s", strings.Join(has, ","), storage, strings.Join(c.Status.StoredVersions, ","))
	var old []msg.Text
	var oldLive int64
	for _, v := range sortedKeys(real.version) {
		f := real.version[v]
		if !slices.Contains(has, v) {
			ev := append([]analyze.Evidence{analyze.See(o.Ref, said)}, samples(set, c.Spec.Group+"/"+c.Spec.Names.Plural, f, 3)...)
			p.Report(analyze.Finding{Subject: name + " " + v, Severity: report.High, Evidence: ev,
				Text: msg.Sentences(msg.Count(int(f.Live), "%d object of %s is stored as %s, which its CRD no longer defines.", "%d objects of %s are stored as %s, which their CRD no longer defines.", name, v),
					msg.Sprintf("The CustomResourceDefinition has only %s. Objects in other versions cannot be read, so list requests for the resource fail.", msg.List(has, 0))),
				Fix: steps(look.Do(msg.Sprintf("Add version %s to the CRD again. Setting served: false is enough to read the stored objects.", v)),
					look.Do(msg.Sprintf("Rewrite all objects unchanged (kubectl replace), which stores them as %s.", storage)),
					report.Step{Text: "Check that none is left in the old version. Then remove that version from status.storedVersions and from the definition."})})
			continue
		}
		if v != storage {
			old = append(old, msg.Sprintf("%d as %s", f.Live, v))
			oldLive += f.Live
		}
	}
	if svc := conversion(c); svc != nil && (len(real.version) > 0 || set.Exported() && real.live > 0) && (oldLive > 0 || servedOthers(c, storage)) {
		if b := set.Backend(svc.Namespace, svc.Name); b.Dead {
			ev := []analyze.Evidence{analyze.See(o.Ref, "conversion webhook "+b.Service)}
			if !b.Ref.IsZero() {
				ev = append(ev, analyze.Context(b.Ref, "service "+b.Service))
			}
			p.Report(analyze.Finding{Subject: name + " conversion", Severity: report.High, Evidence: ev,
				Text: msg.Sentences(msg.Sprintf("The conversion webhook of %s is unavailable, because %s.", name, b.Message),
					msg.Count(int(real.live), "%d object can be read only in its stored version.", "%d objects can be read only in their stored version."))})
			return
		}
	}
	if p.Target() == "" || set.Exported() {
		return
	}
	switch {
	case oldLive > 0:
		p.Report(analyze.Finding{Subject: name, Severity: report.Medium, Evidence: []analyze.Evidence{analyze.See(o.Ref, said)},
			Text: msg.Sprintf("Some %s objects are still stored in an old version (%s). The storage version is %s. They will become unreadable if an operator upgrade drops the old version.", name, msg.Join(old, ", "), storage)})
	case len(c.Status.StoredVersions) > 1 && real.live > 0:
		p.Report(analyze.Finding{Subject: name, Severity: report.Info, Evidence: []analyze.Evidence{analyze.See(o.Ref, said)},
			Text: msg.Sprintf("status.storedVersions of %s lists unused versions. It lists %s, but every object is stored as %s. You can remove the other versions from the list.", name, msg.List(c.Status.StoredVersions, 0), storage)})
	}
}

// conversion is the service that converts a custom resource, or nil.
func conversion(c *objects.CRD) *objects.ServiceRef {
	x := c.Spec.Conversion
	switch {
	case x.Strategy != "Webhook":
	case x.Webhook != nil && x.Webhook.ClientConfig != nil:
		return x.Webhook.ClientConfig.Service
	case x.WebhookClientConfig != nil:
		return x.WebhookClientConfig.Service
	}
	return nil
}

// servedOthers reports whether a version besides the stored one is served.
func servedOthers(c *objects.CRD, storage string) bool {
	for _, v := range c.Spec.Versions {
		if v.Served && v.Name != storage {
			return true
		}
	}
	return false
}

// unserved counts built-in objects stored in versions the target can decode
// but no longer serves: nothing to do, yet worth knowing.
func unserved(p *analyze.Pass, set *objects.Set) {
	t, ok := target(p)
	if !ok {
		return
	}
	to := min(t.Minor, releases.NewestMinor())
	var what []string
	var n int64
	for _, typ := range set.Store.Types {
		for _, f := range typ.Formats {
			l, ok := releases.APILife(f.APIVersion, f.Kind)
			if !ok || l.Removed == 0 || l.Removed > to || f.Live == 0 {
				continue
			}
			if pr, builtin := releases.Decodable(f.APIVersion, f.Kind, to); !builtin || pr != releases.Present {
				continue // UPG201
			}
			what = append(what, fmt.Sprintf("%d %s %s", f.Live, f.APIVersion, f.Kind))
			n += f.Live
		}
	}
	if n > 0 {
		p.Report(analyze.Finding{Subject: "built-in objects", Severity: report.Info, Evidence: []analyze.Evidence{analyze.See(set.DB.Ref(), msg.List(what, 5).String())},
			Text: msg.Count(int(n), "%d built-in object is stored in an API version that 1.%d no longer serves. It can still be read (%s).",
				"%d built-in objects are stored in API versions that 1.%d no longer serves. They can still be read (%s).", to, msg.List(what, 5))})
	}
}
