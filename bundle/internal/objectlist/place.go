package objectlist

import (
	"regexp"
	"strings"
	"sync"
)

// A Place is what the path of a file says about the objects in it.
type Place struct {
	Kind             // zero when the path names no kind that is known
	Namespace string // empty for cluster-scoped objects
	Listed    bool   // a list in this file is unfiltered
	Each      bool   // the directory has one file for every object of the kind
	Nulls     bool   // the tool writes the string "null" for empty values
}

type layout struct {
	path *regexp.Regexp
	Place
}

// places are the layouts of the tools. The first that matches counts.
var places = sync.OnceValue(func() []layout {
	return []layout{
		// troubleshoot
		{regexp.MustCompile(`/cluster-resources/(?P<type>[a-z-]+)(?:/(?P<ns>[^/]+))?\.json$`), Place{Listed: true}},
		// must-gather
		{regexp.MustCompile(`/cluster-scoped-resources/(?P<group>core)/(?P<type>nodes)/[^/]+\.yaml$`), Place{Each: true}},
		{regexp.MustCompile(`/(?:cluster-scoped-resources|namespaces/(?P<ns>[^/]+))/(?P<group>[^/]+)/(?P<type>[a-z]+)\.yaml$`), Place{Listed: true}},
		{regexp.MustCompile(`/web_hooks/(?P<type>[a-z]+)\.yaml$`), Place{Listed: true}},
		// support-bundle-kit
		{regexp.MustCompile(`/yamls/(?:cluster|namespaced/(?P<ns>[^/]+))/(?:(?P<group>[^/]+)/)?v[^/]+/(?P<type>[a-z]+)\.yaml$`), Place{Listed: true, Nulls: true}},
		// sosreport
		{regexp.MustCompile(`/sos_commands/.*_get_-o_json_(?:--namespace_(?P<ns>[^_/]+)_)?(?P<type>[a-z]+)$`), Place{Listed: true}},
		// talosctl support
		{regexp.MustCompile(`/kubernetesResources/(?:system)?(?P<type>[A-Za-z]+)\.yaml$`), Place{Listed: true}},
		// insights-operator, which takes only some objects
		{regexp.MustCompile(`/config/(?P<type>node|pod|[a-z]+webhookconfigurations)/(?:[^/]+/)?[^/]+\.json$`), Place{}},
		// kubectl cluster-info dump, and files named by hand
		{regexp.MustCompile(`/(?P<type>[\w-]+)\.(?:json|ya?ml)$`), Place{}},
	}
})

// PlaceOf reads the path of a file inside its input.
func PlaceOf(path string) Place {
	for _, p := range places() {
		m := p.path.FindStringSubmatch("/" + path)
		if m == nil {
			continue
		}
		part := map[string]string{}
		for i, name := range p.path.SubexpNames() {
			part[name] = m[i]
		}
		p.Kind, p.Namespace = kindNamed(part["group"], part["type"]), part["ns"]
		if i := strings.LastIndexAny(part["type"], "-_"); p.Kind.Kind == "" && !p.Listed && i >= 0 { // kube-system-pods.yaml
			p.Kind = kindNamed("", part["type"][i+1:])
		}
		return p.Place
	}
	return Place{}
}
