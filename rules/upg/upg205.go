package upg

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/helm"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG205", Name: "helm-releases-with-removed-apis", Scope: analyze.PerCluster, Audit: true,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.Workloads, Reason: reason.UpgradeNote,
	Latent: true,
	Doc: analyze.Doc{
		Title: "Helm releases use API versions that the target version no longer serves",
		Why: "helm upgrade compares a chart with the stored manifest of the deployed revision. If that manifest has an API version that the cluster does not serve, " +
			"helm upgrade fails, even with a corrected chart. The workloads keep running, so this does not block the cluster's upgrade.",
		Fix: "Upgrade the release to a chart that uses supported API versions before you upgrade the cluster. " +
			"If the API version is already removed, first correct the stored manifest with the helm mapkubeapis plugin.",
		Links: []string{
			"https://helm.sh/docs/topics/kubernetes_apis/",
			"https://github.com/helm/helm-mapkubeapis",
		},
		Since: "v0.2",
	},
	Needs: []analyze.Need{helmReleases},
	Wants: []analyze.Need{running.OnNode, running.Config},
	Run:   retiredInReleases,
})

// A retiredAPI is an API of a manifest that the target does not serve.
type retiredAPI struct {
	helm.API
	removed int // the first minor version without it
}

func retiredInReleases(p *analyze.Pass) error {
	t, ok := target(p)
	if !ok {
		return p.NotApplicable("the target is not a Kubernetes 1.x version")
	}
	inv, _ := helmReleases.In(p)
	noteUnread(p, inv)
	if len(inv.Releases) == 0 {
		return nil
	}
	cfg, err := running.Config.Try(p, nil)
	if err != nil {
		cfg = nil
	}
	from, _, _ := current(p, cfg)
	to := tabled(p, t)
	for _, r := range inv.Releases {
		var retired []retiredAPI
		for _, api := range r.APIs {
			if minor, gone := removedBy(api.APIVersion, api.Kind, to); gone {
				retired = append(retired, retiredAPI{api, minor})
			}
		}
		if retired != nil {
			slices.SortStableFunc(retired, func(a, b retiredAPI) int { return cmp.Compare(a.removed, b.removed) })
			p.Report(releaseFinding(r, inv.ref(r), retired, from.Minor, to))
		}
	}
	return nil
}

// noteUnread keeps the rule from passing for releases that were not read.
func noteUnread(p *analyze.Pass, inv inventory) {
	if inv.partial {
		p.Unknown(bundle.KindStore, nil, bundle.NotCollected, msg.Const("the input does not list all Secrets and ConfigMaps, where Helm stores releases"))
	}
	unread := map[helm.Problem][]string{}
	for _, r := range inv.Releases {
		if r.Problem != "" {
			unread[r.Problem] = append(unread[r.Problem], r.Namespace+"/"+r.Name)
		}
	}
	for _, problem := range slices.Sorted(maps.Keys(unread)) {
		names := msg.List(unread[problem], 3)
		switch problem {
		case helm.Encrypted:
			p.Unknown(bundle.KindStore, nil, bundle.Redacted, msg.Sprintf("Helm releases are encrypted at rest; check them with helm get manifest (%s)", names).String())
		case helm.Redacted:
			p.Unknown(bundle.KindStore, nil, bundle.Redacted, msg.Sprintf("the contents of Helm releases were removed from the input; collect a new bundle with this version of coldplane (%s)", names).String())
		case helm.TooLarge:
			p.Unknown(bundle.KindStore, nil, bundle.TooLarge, msg.Sprintf("Helm releases are too large to check (%s)", names).String())
		default:
			p.Unknown(bundle.KindStore, nil, bundle.Undecided, msg.Sprintf("Helm releases cannot be decoded; check them with helm get manifest (%s)", names).String())
		}
	}
	switch inv.Problem {
	case "":
	case helm.TooLarge:
		p.Unknown(bundle.KindStore, nil, bundle.TooLarge, msg.Const("there are too many Helm releases to check all of them"))
	default:
		p.Unknown(bundle.KindStore, nil, bundle.Damaged, msg.Const("Helm releases may be in the unreadable part of the database"))
	}
}

// removedBy returns the minor version that removed an API, and whether that is 1.to or an older one.
func removedBy(apiVersion, kind string, to int) (minor int, gone bool) {
	life, ends := releases.APILife(apiVersion, kind)
	return life.Removed, ends && life.Removed <= to
}

// successor returns the API version to change to, or "". The cluster must serve it both when the
// release is upgraded and after the removal.
func (api retiredAPI) successor(from int) string {
	serves := func(version string, minor int) bool {
		_, gone := removedBy(version, api.Kind, minor)
		presence, _ := releases.Decodable(version, api.Kind, minor)
		return presence == releases.Present && !gone
	}
	life, _ := releases.APILife(api.APIVersion, api.Kind)
	announced, _, _ := strings.Cut(life.Replacement, " ")
	group, _, _ := strings.Cut(api.APIVersion, "/")
	for _, version := range []string{group + "/v2", group + "/v1", announced} {
		if serves(version, max(from, api.removed-1)) && serves(version, max(from, api.removed)) {
			return version
		}
	}
	return ""
}

// releaseFinding describes one release. retired begins with the API that is removed first.
func releaseFinding(r helm.Release, at bundle.Ref, retired []retiredAPI, from, to int) analyze.Finding {
	id := r.Namespace + "/" + r.Name
	f := analyze.Finding{Subject: "Helm release " + id, Severity: report.High}
	var used []string
	var changes []msg.Text
	for _, api := range retired {
		used = append(used, api.APIVersion+" "+api.Kind)
		names := slices.DeleteFunc(slices.Clone(api.Names), func(name string) bool { return name == "" })
		excerpt := fmt.Sprintf("%s revision %d: %s %s %s", id, r.Revision, api.APIVersion, api.Kind, msg.List(names, 5))
		f.Evidence = append(f.Evidence, analyze.See(at, strings.TrimSpace(excerpt)))
		if next := api.successor(cmp.Or(from, to)); next != "" {
			changes = append(changes, msg.Sprintf("Use %s for %s.", next, api.Kind))
		} else {
			changes = append(changes, msg.Sprintf("Replace or remove %s %s.", api.APIVersion, api.Kind))
		}
	}
	args := shell.Object(r.Name) + " --namespace " + shell.Object(r.Namespace)
	f.Fix = steps(look.Anywhere("Find the templates that use these API versions.",
		fmt.Sprintf("helm get manifest %s --revision %d | grep -E '^(# Source|apiVersion|kind):'", args, r.Revision)))
	change := msg.Sentences(slices.Compact(changes)...)

	if retired[0].removed > from {
		f.Text = msg.Sentences(msg.Sprintf("Helm release %s uses %s, which Kubernetes 1.%d no longer serves.", id, msg.List(used, 2), to),
			msg.Sprintf("Its workloads will keep running, but helm upgrade fails on 1.%d and later.", retired[0].removed))
		f.Fix = append(f.Fix,
			look.Do(msg.Sentences(msg.Sprintf("Upgrade the release to a corrected chart before the cluster reaches 1.%d.", retired[0].removed), change)),
			report.Step{Text: "If the cluster was upgraded first, correct the stored manifest with the helm mapkubeapis plugin. Then upgrade the release."})
		return f
	}
	// The release is broken now, and the upgrade makes that no worse.
	f.Severity = report.Medium
	already := slices.IndexFunc(retired, func(api retiredAPI) bool { return api.removed > from })
	if already < 0 {
		already = len(retired)
	}
	f.Text = msg.Sentences(msg.Sprintf("Helm release %s uses %s, which this cluster no longer serves.", id, msg.List(used[:already], 2)),
		msg.Text("Its workloads keep running, but the next helm upgrade will fail."))
	if already < len(retired) {
		f.Severity = report.High
		f.Text = msg.Sentences(f.Text, msg.Sprintf("Kubernetes 1.%d also no longer serves %s.", to, msg.List(used[already:], 2)))
	}
	if r.Latest > r.Revision {
		f.Fix = append(f.Fix, look.Anywhere(msg.Sprintf("Back up and delete the Secrets or ConfigMaps of the revisions after %d, which are not deployed. helm mapkubeapis changes only the latest revision.", r.Revision), "helm history "+args))
	}
	f.Fix = append(f.Fix,
		look.Anywhere("Preview how the helm mapkubeapis plugin would correct the stored manifest. If it finds nothing, add the API version to its --mapfile.", "helm mapkubeapis "+args+" --dry-run"),
		report.Step{Text: "Run the same command without --dry-run. It changes only Helm's records."},
		look.Do(msg.Sentences(msg.Text("Upgrade the release to a corrected chart."), change)))
	return f
}
