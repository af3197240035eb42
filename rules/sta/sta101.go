package sta

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/kubeadm/render"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "STA101", Name: "stray-file-in-static-pod-directory", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Critical, report.High, report.Medium, report.Low},
	Reason:     reason.DuplicateManifest,
	Doc: analyze.Doc{
		Title: "The static pod directory contains a stray file",
		Why: "The kubelet reads every file in the directory whose name does not start with a dot, whatever its extension. A backup copy next to a manifest " +
			"therefore defines the same pod twice. The kubelet keeps one pod per namespace and name. On each scan the last file by name wins, and a file " +
			"event can switch it in between, so changes to the real manifest seem to be ignored. A file that is not a Pod causes an error in the kubelet " +
			"log every 20 seconds.",
		Fix: "Move the stray file out of the static pod directory, one node at a time. Renaming it inside the directory does not help. A pod of the same name may " +
			"stop for up to 20 seconds.",
		Links: []string{
			"https://kubernetes.io/docs/tasks/configure-pod-container/static-pod/",
			"https://github.com/kubernetes/kubernetes/issues/129364",
			"https://github.com/kubernetes/kubeadm/issues/2718",
		},
		Since: "v0.1",
	},
	Needs:    []analyze.Need{staticpod.Manifests},
	Wants:    []analyze.Need{cri.OnNode},
	Run:      strayFile,
	Fallback: said.Doubted(),
})

// backupName matches names that editors, packages and people give to copies.
var backupName = lazyregexp.New(`(?i)([.-](bak|backup|orig|old|save|saved|rpmnew|rpmsave|rpmorig|dpkg-dist|dpkg-old|dpkg-new|tmp|disabled)[0-9]*|\.ya?ml[._-].+|~)$`)

func strayFile(p *analyze.Pass) error {
	d, _ := staticpod.Manifests.In(p)
	if d.Mirrored {
		p.Unknown(bundle.KindManifests, p.Node(), bundle.NotCollected, "the input has mirror pods, but not their manifests")
		return nil
	}
	byPod := map[string][]*staticpod.Entry{}
	var keys []string
	for _, e := range d.Entries {
		switch {
		case e.Ignored == "hidden":
		case e.Ignored != "":
			ignoredEntry(p, d, e)
		case e.Pod != nil:
			k := e.Pod.Namespace + "/" + e.Pod.Name
			if byPod[k] == nil {
				keys = append(keys, k)
			}
			byPod[k] = append(byPod[k], e)
		case isComponentFile(d, e):
			// STA102 speaks about the components' own manifests.
		default:
			junk(p, d, e)
		}
	}
	slices.Sort(keys)
	for _, k := range keys {
		duplicates(p, d, k, byPod[k])
	}
	for _, e := range d.Entries {
		if e.Pod != nil {
			twin(p, d, e)
		}
	}
	return nil
}

func isComponentFile(d *staticpod.Dir, e *staticpod.Entry) bool {
	for _, c := range staticpod.Components() {
		if d.Broken(c) == e && (d.Component(c) == nil || strings.TrimSuffix(e.File.Name(), path.Ext(e.File.Name())) == c) {
			return true
		}
	}
	return false
}

// duplicates judges the files that give one pod; a single one is judged by its name.
func duplicates(p *analyze.Pass, d *staticpod.Dir, key string, es []*staticpod.Entry) {
	canon := canonical(es)
	last := es[len(es)-1]
	for _, e := range es {
		name := told(e)
		if e == canon {
			if len(es) == 1 && backupName.MatchString(e.File.Name()) {
				p.Report(analyze.Finding{
					Subject: "static pod file " + name, Severity: report.Medium,
					Text:     msg.Sprintf("%s is named like a backup copy, but the kubelet runs it as pod %s.", name, key),
					Evidence: []analyze.Evidence{analyze.See(e.Pod.Ref("/metadata/name"), "name: "+e.Pod.Name)},
					Defect:   defect.StrayManifest{Name: name, Dir: d.Path, Runs: true},
					Args:     report.Args{Path: e.File.Origin},
				})
			}
			continue
		}
		sev, runs := report.High, msg.Sprintf("The kubelet uses only the last file by name, %s.", told(last))
		evidence := []analyze.Evidence{
			analyze.See(e.Pod.Ref("/metadata/name"), "name: "+e.Pod.Name),
			analyze.Expect(canon.Pod.Ref("/metadata/name"), "name: "+canon.Pod.Name),
		}
		if c := runningFrom(p, e.Pod, canon.Pod); c != nil {
			sev, runs = report.Critical, msg.Sprintf("The kubelet uses only the last file by name, %s, and the running container has the command of %s.", told(last), name)
			evidence = append(evidence, analyze.Context(c.Where(), "running: "+strings.Join(c.Command, " ")))
		}
		differ := difference(e.Pod, canon.Pod)
		if at, what := firstDifference(e.Pod, canon.Pod); !at.IsZero() {
			evidence = append(evidence, analyze.Context(at, what))
		}
		p.Report(analyze.Finding{
			Subject: "static pod file " + name, Severity: sev,
			Text:     msg.Sentences(msg.Sprintf("%s and %s both define the pod %s.", name, told(canon), key), differ, runs),
			Evidence: evidence,
			Defect:   rivalOf(d, e, canon.File), Args: report.Args{Path: e.File.Origin},
		})
	}
}

// canonical picks the file that should give the pod: the one named after it,
// else one that is not named like a copy, else the first.
func canonical(es []*staticpod.Entry) *staticpod.Entry {
	for _, e := range es {
		if b := e.File.Name(); b == e.Pod.Name+".yaml" || b == e.Pod.Name+".yml" || b == e.Pod.Name+".json" {
			return e
		}
	}
	for _, e := range es {
		if !backupName.MatchString(e.File.Name()) {
			return e
		}
	}
	return es[0]
}

// runningFrom returns the running container when it has the command of the
// stray manifest and not that of the canonical one.
func runningFrom(p *analyze.Pass, stray, canon *staticpod.Pod) *cri.Container {
	s := health.Of(p, p.Node(), stray.Component())
	if s == nil || stray.Component() == "" {
		return nil
	}
	c := s.Running()
	if c == nil || !c.Inspected {
		return nil
	}
	words := func(pod *staticpod.Pod) []string {
		s := pod.Spec.Containers[pod.Main()]
		return slices.Concat(s.Command, s.Args)
	}
	if slices.Equal(c.Command, words(stray)) && !slices.Equal(words(stray), words(canon)) {
		return c
	}
	return nil
}

const shown = 4 // differences named in a message

// difference names what differs between two pods.
func difference(a, b *staticpod.Pod) msg.Text {
	var out []msg.Text
	ca, cb := a.Spec.Containers[a.Main()], b.Spec.Containers[b.Main()]
	if ca.Image != cb.Image {
		out = append(out, msg.Sprintf("image (%s vs %s)", ca.Image, cb.Image))
	}
	out = append(out, differingFlags(a, b)...)
	out = append(out, differingPaths(a, b)...)
	switch {
	case len(out) == 0 && !slices.Equal(variables(a), variables(b)):
		return msg.Text("They differ in their environment variables.")
	case len(out) == 0 && slices.Equal(ca.Command, cb.Command) && slices.Equal(ca.Args, cb.Args):
		return msg.Text("They have the same image, command and host paths.")
	case len(out) == 0:
		return msg.Text("They differ in their commands.")
	}
	return msg.Sprintf("They differ in %s.", msg.List(out, shown))
}

// differingPaths names the hostPath volumes that lead elsewhere, with both ends.
func differingPaths(a, b *staticpod.Pod) []msg.Text {
	paths := func(p *staticpod.Pod) map[string]string {
		m := map[string]string{}
		for _, v := range p.Spec.Volumes {
			if v.HostPath != nil {
				m[v.Name] = v.HostPath.Path
			}
		}
		return m
	}
	pa, pb := paths(a), paths(b)
	var out []msg.Text
	for _, name := range slices.Sorted(maps.Keys(pa)) {
		if other, ok := pb[name]; ok && other != pa[name] {
			out = append(out, msg.Sprintf("hostPath of %s (%s in %s, %s in %s)", name, pa[name], a.File().Name(), other, b.File().Name()))
		}
	}
	return out
}

// variables is the main container's variables as written.
func variables(p *staticpod.Pod) []string {
	var out []string
	for _, e := range p.Spec.Containers[p.Main()].Env {
		out = append(out, e.String())
	}
	return out
}

func differingFlags(a, b *staticpod.Pod) []msg.Text {
	values := func(p *staticpod.Pod) map[string]string {
		m := map[string]string{}
		for _, f := range p.Flags {
			if f.Container == p.Main() {
				m["--"+f.Name] = strings.TrimSpace(m["--"+f.Name] + " " + cmp.Or(f.Value, msg.Const("set")))
			}
		}
		return m
	}
	va, vb := values(a), values(b)
	both := maps.Clone(va)
	maps.Copy(both, vb)
	var out []msg.Text
	for _, k := range slices.Sorted(maps.Keys(both)) {
		if va[k] != vb[k] {
			x, y := render.Contrast(cmp.Or(va[k], msg.Const("not set")), cmp.Or(vb[k], msg.Const("not set")))
			out = append(out, msg.Sprintf("%s (%s vs %s)", k, x, y))
		}
	}
	return out
}

// firstDifference points at the first flag of a that b has not or has otherwise.
func firstDifference(a, b *staticpod.Pod) (bundle.Ref, string) {
	for _, f := range a.Flags {
		if g, ok := b.Flag(f.Name); f.Container == a.Main() && (!ok || g.Text() != f.Text()) {
			return f.Ref, f.Text()
		}
	}
	return bundle.Ref{}, ""
}

func ignoredEntry(p *analyze.Pass, d *staticpod.Dir, e *staticpod.Entry) {
	what := msg.Sprintf("The kubelet ignores %s in %s because it is a directory.", told(e), d.Path)
	if e.Ignored != "directory" {
		what = msg.Sprintf("The kubelet ignores %s in %s because it is not a regular file.", told(e), d.Path)
	}
	p.Report(analyze.Finding{
		Subject: "static pod directory entry " + told(e), Severity: report.Low,
		Text:     what,
		Evidence: []analyze.Evidence{analyze.See(e.File.Ref(), e.Ignored)},
		Defect:   defect.StrayManifest{Name: told(e), Dir: d.Path, Ignored: true},
		Args:     report.Args{Path: e.File.Origin},
	})
}

// told is a file's name as messages have it: quoted when it could pass for words of
// ours.
func told(e *staticpod.Entry) string { return shell.Quote(e.File.Name()) }

// junk is a file that gives no Pod and is none of the components' manifests.
func junk(p *analyze.Pass, d *staticpod.Dir, e *staticpod.Entry) {
	var m *bundle.MissingError
	if !e.Broken() {
		p.UnknownErr(bundle.KindManifests, p.Node(), e.Err)
		return
	}
	name := told(e)
	why := msg.Text("")
	ref := e.File.Ref()
	if asMissing(e.Err, &m) {
		why = unparsed(m.Detail)
		if !m.Ref.IsZero() {
			ref = m.Ref
		}
	}
	excerpt := name
	if e.Kind != "" {
		excerpt = e.Kind
	}
	evidence := []analyze.Evidence{analyze.See(ref, excerpt)}
	stray, args := defect.StrayManifest{Name: told(e), Dir: d.Path}, report.Args{Path: e.File.Origin}
	for _, pod := range d.Pods() {
		for _, f := range pod.Flags {
			if mnt := pod.Resolve(f.Container, f.Value); strings.HasPrefix(f.Value, "/") && mnt.Kind == staticpod.Host && mnt.HostPath == e.File.Origin {
				evidence = append(evidence, analyze.Context(f.Ref, f.Text()))
				stray.Pod, stray.Flag = pod.Name, "--"+f.Name
				args.Path = "" // moving it would break that pod
			}
		}
	}
	p.Report(analyze.Finding{
		Subject: "static pod file " + name, Severity: report.Medium,
		Text:     msg.Sentences(msg.Sprintf("%s in %s is not a Pod manifest.", name, d.Path), why, msg.Text("The kubelet logs an error each time it scans the directory.")),
		Evidence: evidence,
		Defect:   stray, Args: args,
	})
}

// rivalOf is a file that competes with the one that should stay.
func rivalOf(d *staticpod.Dir, e *staticpod.Entry, stays *bundle.File) defect.StrayManifest {
	return defect.StrayManifest{Name: told(e), Path: e.File.Origin, Dir: d.Path, Rival: stays.Origin}
}
