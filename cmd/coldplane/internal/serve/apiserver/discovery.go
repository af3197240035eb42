package apiserver

import (
	"io"
	"slices"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/version"

	"coldplane/cmd/coldplane/internal/get/kubetable"
	"coldplane/cmd/coldplane/internal/get/resources"
)

// A resource is a type in one of the versions that it is served in.
type resource struct {
	resources.Type
	gvr     schema.GroupVersionResource
	printer func() *kubetable.Printer
}

// A catalog is what the server offers.
type catalog struct {
	resources map[schema.GroupVersionResource]*resource
	lists     map[schema.GroupVersion][]metav1.APIResource
	groups    []metav1.APIGroup // without the core group
	minor     func() int        // of Kubernetes, which decides the columns
}

var readVerbs = []string{"get", "list", "watch"}

func newCatalog(types []resources.Type, minor func() int) *catalog {
	c := &catalog{minor: minor, resources: map[schema.GroupVersionResource]*resource{}, lists: map[schema.GroupVersion][]metav1.APIResource{}}
	events := eventType(types)
	for _, t := range types {
		if t.IsEvent() {
			c.add(events, schema.GroupVersion{Version: "v1"})
			c.add(events, schema.GroupVersion{Group: resources.EventsGroup, Version: "v1"})
			continue
		}
		for _, v := range t.Versions {
			c.add(t, schema.GroupVersion{Group: t.Group, Version: v})
		}
	}
	for _, r := range reviewResources {
		c.announce(schema.GroupVersion{Group: r.group, Version: "v1"},
			metav1.APIResource{Name: r.name(), SingularName: strings.ToLower(r.kind), Kind: r.kind, Verbs: []string{"create"}})
	}
	for i := range c.groups {
		g := &c.groups[i]
		slices.SortFunc(g.Versions, func(a, b metav1.GroupVersionForDiscovery) int {
			return version.CompareKubeAwareVersionStrings(b.Version, a.Version)
		})
		g.PreferredVersion = g.Versions[0]
	}
	return c
}

func (c *catalog) add(t resources.Type, gv schema.GroupVersion) {
	gvr := gv.WithResource(t.Resource)
	if c.resources[gvr] != nil || !servable(gvr, t.Kind) {
		return
	}
	printed := gv.WithKind(t.Kind)
	if t.IsEvent() {
		printed.Group = "" // see decode
	}
	c.resources[gvr] = &resource{t, gvr, sync.OnceValue(func() *kubetable.Printer { return kubetable.For(printed, t.CRD).Release(c.minor()) })}
	r := metav1.APIResource{Name: t.Resource, SingularName: t.Singular, Namespaced: t.Namespaced, Kind: t.Kind,
		Verbs: readVerbs, ShortNames: t.ShortNames, Categories: t.Categories}
	if t.IsEvent() {
		r.ShortNames = []string{"ev"}
	}
	c.announce(gv, r)
	if t.Key == "pods" {
		c.announce(gv, metav1.APIResource{Name: "pods/log", Namespaced: true, Kind: t.Kind, Verbs: []string{"get"}})
	}
}

// servable reports whether names can be parts of a URL. Those of a damaged database may
// not, and one bad group makes clients report that discovery has failed.
func servable(gvr schema.GroupVersionResource, kind string) bool {
	return plainName(gvr.Resource) && plainName(kind) && plainName(gvr.Version) && (plainName(gvr.Group) || gvr.Group == "" && gvr.Version == "v1")
}

// plainName reports whether a name has only letters, digits, dashes and dots, and not only dots.
func plainName(s string) bool {
	return strings.Trim(s, ".") != "" && strings.Trim(strings.ToLower(s), "abcdefghijklmnopqrstuvwxyz0123456789.-") == ""
}

func (c *catalog) announce(gv schema.GroupVersion, r metav1.APIResource) {
	if c.lists[gv] == nil && gv.Group != "" {
		i := c.group(gv.Group)
		if i < 0 {
			i, c.groups = len(c.groups), append(c.groups, metav1.APIGroup{Name: gv.Group})
		}
		c.groups[i].Versions = append(c.groups[i].Versions, metav1.GroupVersionForDiscovery{GroupVersion: gv.String(), Version: gv.Version})
	}
	c.lists[gv] = append(c.lists[gv], r)
}

func (c *catalog) group(name string) int {
	return slices.IndexFunc(c.groups, func(g metav1.APIGroup) bool { return g.Name == name })
}

func v1Kind(kind string) metav1.TypeMeta { return metav1.TypeMeta{Kind: kind, APIVersion: "v1"} }

func (c *catalog) writeCore(w io.Writer) error {
	return writeJSON(w, metav1.APIVersions{TypeMeta: v1Kind("APIVersions"), Versions: []string{"v1"}, ServerAddressByClientCIDRs: []metav1.ServerAddressByClientCIDR{}})
}

func (c *catalog) writeGroups(w io.Writer) error {
	return writeJSON(w, metav1.APIGroupList{TypeMeta: v1Kind("APIGroupList"), Groups: c.groups})
}

func (c *catalog) writeGroup(w io.Writer, name string) error {
	i := c.group(name)
	if i < 0 {
		return errNoRoute
	}
	g := c.groups[i]
	g.TypeMeta = v1Kind("APIGroup")
	return writeJSON(w, g)
}

func (c *catalog) writeResources(w io.Writer, gv schema.GroupVersion) error {
	if c.lists[gv] == nil {
		return errNoRoute
	}
	return writeJSON(w, metav1.APIResourceList{TypeMeta: v1Kind("APIResourceList"), GroupVersion: gv.String(), APIResources: c.lists[gv]})
}
