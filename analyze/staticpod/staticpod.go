// Package staticpod holds facts about a node's static pods: every entry of
// the manifest directory as the kubelet would see it, its flags with their
// lines, and where on the host each path in a flag really lies.
package staticpod

import (
	"cmp"
	"errors"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/yamlfile"
	"coldplane/bundle"
	"coldplane/bundle/decode/yamldoc"
)

// Names of kubeadm's control-plane components.
const (
	APIServer         = "kube-apiserver"
	ControllerManager = "kube-controller-manager"
	Scheduler         = "kube-scheduler"
	Etcd              = "etcd"
)

// Components lists the control-plane components in the order reports use.
func Components() []string { return []string{APIServer, ControllerManager, Scheduler, Etcd} }

// A Dir is a static-pod directory.
type Dir struct {
	Node    *bundle.Node
	Path    string     // on the node
	From    bundle.Ref // what names the directory; zero: kubeadm's default
	Entries []*Entry   // all of them, sorted by name as the kubelet sorts
	// Mirrored says that the directory is not in the input, and exported mirror pods stand in
	// for it. Other pods may exist, and nothing is known about the files.
	Mirrored bool

	held map[string]*Pod // by component
}

// An Entry is one name in the static-pod directory.
type Entry struct {
	File    *bundle.File
	Ignored string // why the kubelet does not read it: "hidden", "directory", "not a regular file"; "" when it does
	Err     error  // *bundle.MissingError: unreadable or not a Pod; nil when Pod is set
	Pod     *Pod
	Kind    string // apiVersion and kind found, when it is YAML of something else
	Doc     *yamlfile.Doc
	Dups    []yamldoc.Duplicate
	Next    int // line of a further document, which the kubelet does not read; 0 when there is none
}

// Broken reports that the kubelet cannot read the entry either, as opposed to coldplane
// alone, for a limit or a permission.
func (e *Entry) Broken() bool {
	r := bundle.ReasonOf(e.Err)
	return r == bundle.Damaged || r == bundle.TooLarge && yamldoc.KubeletBytes < max(e.File.Size, int64(yamldoc.MaxBytes.Get())+1)
}

// Manifests is the static-pod directory of a node.
var Manifests = &analyze.Fact[*Dir]{
	Name:  "staticpod.manifests",
	Kinds: []bundle.Kind{bundle.KindManifests},
	Needs: []analyze.Need{kubelet.StaticPods},
	Compute: func(c *analyze.Ctx) (*Dir, error) {
		sp, err := kubelet.StaticPods.Get(c)
		if err != nil {
			return nil, err
		}
		if sp.Path == "" {
			sp.Path = kubelet.DefaultStaticPods
		}
		files, err := c.Node().ReadDir(sp.Path)
		if err != nil && sp.Path != kubelet.DefaultStaticPods {
			if more, err2 := c.Node().ReadDir(kubelet.DefaultStaticPods); err2 == nil {
				files, err = more, nil
				sp = kubelet.StaticPodPath{Path: kubelet.DefaultStaticPods}
			}
		}
		if err == nil && len(files) == 0 { // a collector may have seen the directory and not into it
			err = c.Node().Whole(sp.Path)
		}
		d := &Dir{Node: c.Node(), Path: sp.Path, From: sp.Ref}
		if bundle.ReasonOf(err) == bundle.NotCollected {
			if c.Node().HasDir(sp.Path) { // the plan's files show why it is empty
				if d.held = d.heldByPlan(); len(d.held) > 0 {
					return d, nil
				}
			}
			if d := mirrored(c); d != nil {
				return d, nil
			}
		}
		if err != nil {
			return nil, err
		}
		for _, f := range files {
			e := readEntry(c.Node(), f)
			if m := (*bundle.MissingError)(nil); errors.As(e.Err, &m) && m.Reason.Flawed() && !e.Broken() {
				c.Omit(m)
			}
			d.Entries = append(d.Entries, e)
		}
		d.held = d.heldByPlan()
		return d, nil
	},
}

// readEntry treats one entry as the kubelet's file source does: names with a
// leading dot are skipped, directories are not entered, any extension is read.
func readEntry(n *bundle.Node, f *bundle.File) *Entry {
	e := &Entry{File: f}
	if strings.HasPrefix(f.Name(), ".") {
		e.Ignored = "hidden"
		return e
	}
	if t, err := n.Stat(f.Origin); err != nil {
		e.Err = err
		return e
	} else if t.Mode.IsDir() {
		e.Ignored = "directory"
		return e
	} else if !t.Mode.IsRegular() {
		e.Ignored = "not a regular file"
		return e
	}
	y, err := yamlfile.Read(f)
	if y != nil && len(y.Docs) > 0 {
		e.Doc, e.Dups = y.Docs[0], y.Duplicates
		for _, d := range y.Docs[1:] {
			if e.Next == 0 && d.Root != nil && d.Root.Tag != "!!null" {
				e.Next = d.Root.Line
			}
		}
		e.Kind = strings.TrimPrefix(e.Doc.String("/apiVersion")+" "+e.Doc.String("/kind"), " ")
	}
	if err != nil {
		if e.Doc == nil {
			e.Err = err
			return e
		}
		// The first document is whole: a fault behind it does not concern the kubelet.
		var m *bundle.MissingError
		if errors.As(err, &m) && e.Next == 0 {
			e.Next = max(m.Ref.Line, 1)
		}
	}
	e.Pod, e.Err = decodePod(f, e)
	return e
}

func decodePod(f *bundle.File, e *Entry) (*Pod, error) {
	fault := func(line int, msg string) error {
		return yamlfile.Fault(f, &yamldoc.Error{Class: yamldoc.Shape, Line: line, Msg: msg})
	}
	switch {
	case e.Doc == nil || e.Doc.Root == nil:
		return nil, fault(0, "the file is empty")
	case e.Doc.String("/kind") != "Pod":
		k := e.Doc.String("/kind")
		if k == "" {
			return nil, fault(e.Doc.Line("/kind"), "kind is missing, expected Pod")
		}
		return nil, fault(e.Doc.Line("/kind"), "kind is "+k+", not Pod")
	case e.Doc.String("/apiVersion") != "v1":
		return nil, fault(e.Doc.Line("/apiVersion"), "apiVersion is "+quoted(e.Doc.String("/apiVersion"))+", not v1")
	}
	p := &Pod{entry: e}
	if err := e.Doc.DecodeMasked(&p.Pod); err != nil {
		return nil, yamlfile.Fault(f, err)
	}
	switch {
	case p.Name == "":
		return nil, fault(e.Doc.Line("/metadata/name"), "metadata.name is empty")
	case len(p.Spec.Containers) == 0:
		return nil, fault(e.Doc.Line("/spec/containers"), "spec.containers is empty")
	}
	for i, c := range p.Spec.Containers {
		// Of a file that came without its directory somebody may have left out the end.
		if (c.Name == "" || c.Image == "") && f.Node.Whole(path.Dir(f.Origin)) != nil {
			p.Spec.Containers[i].Name = cmp.Or(c.Name, p.Name)
			continue
		}
		if c.Name == "" || c.Image == "" {
			return nil, fault(e.Doc.Line("/spec/containers/"+itoa(i)), "a container has no name or no image")
		}
	}
	if p.Namespace == "" {
		p.Namespace = corev1.NamespaceDefault
	}
	p.parse()
	return p, nil
}

func quoted(s string) string {
	if s == "" {
		return "missing"
	}
	return `"` + s + `"`
}

// Pods returns the pods the kubelet would run, one per namespace and name:
// its store is keyed by them, so the last file by name wins.
func (d *Dir) Pods() []*Pod {
	var out []*Pod
	for _, e := range d.Entries {
		if e.Pod == nil {
			continue
		}
		out = slices.DeleteFunc(out, func(p *Pod) bool { return p.Namespace == e.Pod.Namespace && p.Name == e.Pod.Name })
		out = append(out, e.Pod)
	}
	return out
}

// Component returns the pod of a control-plane component, or nil. Where
// several give it, the one named most plainly counts, then the one whose file
// has the component's own name, then the last, as for the kubelet. One that
// a recovery plan has stopped for a while is still the node's: see Held.
func (d *Dir) Component(name string) *Pod {
	found := d.held[name]
	best := -1
	for _, e := range d.Entries {
		if e.Pod == nil {
			continue
		}
		c, rank := e.Pod.identify()
		if c != name {
			continue
		}
		rank *= 2
		if path.Base(e.File.Origin) == name+".yaml" {
			rank++
		}
		if rank >= best {
			found, best = e.Pod, rank
		}
	}
	return found
}

// Broken returns the entry that should hold a component by its file name and
// holds no Pod the kubelet could run, or nil.
func (d *Dir) Broken(component string) *Entry {
	for _, e := range d.Entries {
		if e.Err == nil || e.Ignored != "" {
			continue
		}
		base := strings.TrimSuffix(e.File.Name(), path.Ext(e.File.Name()))
		if base == component || e.Doc != nil && e.Doc.String("/kind") == "Pod" && e.Doc.String("/metadata/name") == component {
			return e
		}
	}
	return nil
}

// ControlPlane reports whether the directory holds any control-plane pod
// other than etcd.
func (d *Dir) ControlPlane() bool {
	for _, c := range []string{APIServer, ControllerManager, Scheduler} {
		if d.Component(c) != nil {
			return true
		}
	}
	return false
}
