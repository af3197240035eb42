package podsettings

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/objects"
	"coldplane/analyze/staticpod"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/model/change"
	"coldplane/internal/model/health"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// A Source is a place that still shows a pod whose manifest is lost or broken.
type Source string

// The sources.
const (
	MirrorPod      Source = "mirror-pod"
	LastContainer  Source = "container"
	BrokenManifest Source = "manifest"
)

// A Remnant is what one source shows of a pod.
type Remnant struct {
	Source    Source
	Settings  Settings
	Volumes   []corev1.Volume
	Container string // its ID, for LastContainer

	worked bool
}

// Over returns some settings as the remnant changes them. A pod that ran shows all its flags, so those that it lacks are left out.
func (r *Remnant) Over(base Settings) Settings {
	out := maps.Clone(base)
	if r.Source != BrokenManifest {
		maps.DeleteFunc(out, func(name, _ string) bool { return strings.HasPrefix(name, Flag) })
	}
	if r.Source == MirrorPod {
		maps.DeleteFunc(out, func(name, _ string) bool { return strings.HasPrefix(name, Env) })
	}
	maps.Copy(out, r.Settings)
	return out
}

// Remnants returns what a node shows of a component's pod, in the order in which they apply. A version that
// has worked goes before one that has not. The broken manifest counts last: the edit that broke it never took effect.
func Remnants(c *analyze.Ctx, component string) (all []*Remnant) {
	for _, r := range []*Remnant{FromMirrorPod(c, component), fromRuns(c, component)} {
		if r != nil {
			all = append(all, r)
		}
	}
	if slices.ContainsFunc(all, func(r *Remnant) bool { return r.worked }) {
		return slices.DeleteFunc(all, func(r *Remnant) bool { return !r.worked })
	}
	if r := FromBrokenManifest(c, component); all == nil && r != nil {
		return []*Remnant{r}
	}
	return all
}

// LastWorking returns the settings of a component's pod when it last worked, or nil if nothing shows them.
func LastWorking(c *analyze.Ctx, component string) (s Settings) {
	for _, r := range Remnants(c, component) {
		if r.worked && s == nil {
			s = maps.Clone(r.Settings)
		} else if r.worked {
			maps.Copy(s, r.Settings)
		}
	}
	return s
}

// FromMirrorPod reads the newest revision of the mirror pod that was ready, or else the newest. The pod may have been deleted.
func FromMirrorPod(c *analyze.Ctx, component string) *Remnant {
	set, err := objects.Cluster.Get(c)
	if err != nil || set.Store == nil {
		return nil
	}
	const maxRevisions, maxBytes, magic = 1000, 1 << 20, "k8s\x00"
	key := change.MirrorKey(set, c.Node(), component)
	revisions, _, _ := set.Store.Revisions(c.Context(), maxRevisions, func(k []byte) bool { return string(k) == key }) // a damaged database gives some
	var newest *Remnant
	for _, v := range slices.Backward(revisions) {
		var envelope runtime.Unknown
		var pod corev1.Pod
		record, err := set.Store.Load(v, maxBytes)
		if err != nil || len(record.Value) <= len(magic) || envelope.Unmarshal(record.Value[len(magic):]) != nil || pod.Unmarshal(envelope.Raw) != nil {
			continue
		}
		if len(pod.Spec.Containers) == 0 || pod.Spec.Containers[0].Name != component {
			continue
		}
		r := &Remnant{Source: MirrorPod, Settings: Of(&pod), Volumes: pod.Spec.Volumes}
		if set.DB.Scrubbed() {
			r.Settings.forgetScrubbed()
		}
		if len(r.Settings.Names(Flag)) == 0 { // a bundle of --level structure
			return nil
		}
		if r.worked = slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.Name == component && s.Ready }); r.worked {
			return r
		}
		newest = cmp.Or(newest, r)
	}
	return newest
}

// forgetScrubbed leaves the settings that a scrubbed database keeps, and the names of the variables.
func (s Settings) forgetScrubbed() {
	for name, value := range s {
		switch kind, _ := split(name); {
		case kind == Env:
			s[name] = masked.Unknown
		case !IsWiring(name, value):
			delete(s, name)
		}
	}
}

// fromRuns reads the newest container that did not fail at its start, or else the newest.
func fromRuns(c *analyze.Ctx, component string) (newest *Remnant) {
	h, _ := health.OnNode.Get(c) // always there
	for _, run := range slices.Backward(h.Of(report.ComponentName(component)).Runs) {
		r := FromContainer(run.Container)
		if r == nil {
			continue
		}
		if r.worked = !run.Crashed() || run.Ready(); r.worked {
			return r
		}
		newest = cmp.Or(newest, r)
	}
	return newest
}

// ofKubelet matches the variables and the mounts that the kubelet gives every container.
var ofKubelet = lazyregexp.New(`_SERVICE_(?:HOST|PORT)|_PORT(?:$|_\d+_)|/pods/[^/]+/(?:etc-hosts|containers/|volume)`)

// FromContainer reads a container, which may be nil.
func FromContainer(c *cri.Container) *Remnant {
	if c == nil || !c.Inspected {
		return nil
	}
	s := Settings{}
	if s.addFlags(c.Command); len(s) == 0 {
		return nil
	}
	if c.Image != "" && !strings.HasPrefix(c.Image, "sha256:") {
		s[Image] = c.Image
	}
	for name, value := range c.Env {
		switch {
		case ofKubelet.MatchString(name):
		case value == nil:
			s[Env+name] = masked.Unknown
		default:
			s[Env+name] = masked.Value(*value)
		}
	}
	for _, m := range c.Mounts {
		if m.Host != "" && !ofKubelet.MatchString(m.Host) {
			s[Mount+path.Clean(m.Container)] = mountValue(path.Clean(m.Host), m.ReadOnly)
		}
	}
	return &Remnant{Source: LastContainer, Settings: s, Container: c.ID}
}

var flagLine = lazyregexp.New(`^[\s-]*-\s*["']?(--[a-z][\w-]*(?:=[^\s"']*)?)["']?\s*(?:#.*)?\n`)

// FromBrokenManifest reads the flags of a manifest that does not parse, and its mounts if their own lines do.
func FromBrokenManifest(c *analyze.Ctx, component string) *Remnant {
	dir, err := staticpod.Manifests.Get(c)
	if err != nil || dir.Broken(component) == nil {
		return nil
	}
	content, err := dir.Broken(component).File.Bytes(1 << 20)
	if err != nil {
		return nil
	}
	main := corev1.Container{}
	for line := range strings.Lines(string(content)) {
		if m := flagLine.FindStringSubmatch(line); m != nil { // the last line of a truncated file has no line break
			main.Command = append(main.Command, m[1])
		}
	}
	if main.Command == nil {
		return nil
	}
	main.VolumeMounts = listUnder[corev1.VolumeMount](string(content), "volumeMounts:")
	volumes := listUnder[corev1.Volume](string(content), "volumes:")
	s := Of(&corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{main}, Volumes: volumes}})
	maps.DeleteFunc(s, func(name, _ string) bool { return strings.HasPrefix(name, volume) })
	return &Remnant{Source: BrokenManifest, Settings: s, Volumes: volumes}
}

// listUnder parses only the list that follows a key. It is nil if that does not parse either.
func listUnder[T any](text, key string) (list []T) {
	lines := strings.Split(text, "\n")
	start := slices.IndexFunc(lines, func(line string) bool { return strings.TrimSpace(line) == key })
	if start < 0 {
		return nil
	}
	indent, end := lines[start][:strings.Index(lines[start], key)], start+1
	for end < len(lines) && (strings.HasPrefix(lines[end], indent+" ") || strings.HasPrefix(lines[end], indent+"- ")) {
		end++
	}
	if yaml.Unmarshal([]byte(strings.Join(lines[start+1:end], "\n")), &list) != nil {
		return nil
	}
	return list
}
