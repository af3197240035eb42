package metrics

import (
	"bytes"
	"strings"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/text/lazyregexp"
)

const (
	deprecatedFamily = "apiserver_requested_deprecated_apis"
	maxDeprecated    = 5000 // samples of one node
)

// A DeprecatedAPI is one that some client has requested since the API server started.
type DeprecatedAPI struct {
	Group, Version, Resource string
	RemovedRelease           string // "1.32"; "" if no removal is planned
	Ref                      bundle.Ref
	Text                     string
}

// DeprecatedAPIs are the samples of apiserver_requested_deprecated_apis. The fact is missing
// unless a saved page has that family, with or without samples.
var DeprecatedAPIs = &analyze.Fact[[]DeprecatedAPI]{
	Name:  "metrics.deprecated-apis",
	Kinds: []bundle.Kind{bundle.KindProbe},
	Compute: func(c *analyze.Ctx) ([]DeprecatedAPI, error) {
		var out []DeprecatedAPI
		found := false
		for f, page := range pages(c.Node()) {
			n := 0
			for line := range bytes.Lines(page) {
				n++
				found = found || bytes.HasPrefix(line, []byte("# TYPE "+deprecatedFamily+" "))
				if !bytes.HasPrefix(line, []byte(deprecatedFamily+"{")) || len(out) == maxDeprecated {
					continue
				}
				if api, ok := parseDeprecated(strings.TrimSpace(string(line))); ok {
					api.Ref = f.Line(n)
					out, found = append(out, api), true
				}
			}
		}
		if !found {
			return nil, analyze.Missing(bundle.KindProbe, c.Node().Name, bundle.NotCollected, "no saved metrics of the API server")
		}
		return out, nil
	},
}

var label = lazyregexp.New(`(\w+)="([^"]*)"`)

// parseDeprecated reads a sample. Its value is 1 if the API was requested.
func parseDeprecated(line string) (api DeprecatedAPI, ok bool) {
	labels, value, _ := strings.Cut(line, "} ")
	of := map[string]string{}
	for _, m := range label.FindAllStringSubmatch(labels, 16) {
		of[m[1]] = m[2]
	}
	api = DeprecatedAPI{Group: of["group"], Version: of["version"], Resource: of["resource"], RemovedRelease: of["removed_release"], Text: line}
	return api, strings.HasPrefix(value, "1") && api.Version != "" && api.Resource != ""
}
