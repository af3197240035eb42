// Package flagfiles holds what control-plane flags' files contain, reduced to
// what can be compared between nodes without keeping a secret: public keys of
// PEM files, and a digest of everything else.
package flagfiles

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"path"
	"slices"
	"strings"

	sigsyaml "sigs.k8s.io/yaml"

	"coldplane/analyze"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/decode/spki"
	"coldplane/internal/evidence/certtext"
	"coldplane/internal/evidence/configcheck"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/model/config"
	"coldplane/internal/text/lazyregexp"
)

// A Content is what a file holds.
type Content struct {
	File *bundle.File
	Keys []string // fingerprints of the public keys and certificates of a PEM file, sorted, each once
	Sum  string   // digest of anything else, YAML and JSON by meaning; "" for PEM
	// Redacted says that secrets were taken out of the file before it was
	// collected, so that equal sums prove only equal structure.
	Redacted bool
	Err      error // a *bundle.MissingError; the rest is then empty
	// APIVersion is that of a configuration file, and Line where it stands.
	APIVersion string
	Line       int
	Fault      *Fault // nil where the newest release can read it; see FaultIn

	fields     map[string]string // the values that hold no secret
	unusable   *Fault            // for every release
	validation *validation
}

// A Key is a file in the sight of one component.
type Key struct{ Component, Path string }

// Flags whose files must be alike on every control-plane node.
var flags = map[string]bool{
	"service-account-key-file": true, "client-ca-file": true, "encryption-provider-config": true, "audit-policy-file": true,
	"admission-control-config-file": true, "authentication-config": true, "authorization-config": true, "egress-selector-config-file": true,
	"tracing-config-file": true,
	"config":              true, // the scheduler's
}

// OnNode is the contents of the files that the API server's flags name, by the
// path in the flag.
var OnNode = &analyze.Fact[map[Key]*Content]{
	Name:  "flagfiles.contents",
	Kinds: []bundle.Kind{bundle.KindFiles},
	Needs: []analyze.Need{config.ControlPlane},
	Compute: func(c *analyze.Ctx) (map[Key]*Content, error) {
		all, err := config.ControlPlane.Get(c)
		if err != nil {
			return nil, err
		}
		out := map[Key]*Content{}
		for _, component := range []string{staticpod.APIServer, staticpod.Scheduler} {
			program := all.Program(component)
			if program == nil {
				continue
			}
			for _, f := range program.Flags {
				for _, file := range f.List() {
					if at := program.Mount(file); flags[f.Name] && !f.Dynamic && path.IsAbs(file) && at.Kind == staticpod.Host {
						content := Read(c.Node(), at.HostPath, f.Name)
						content.followFiles(program, path.Dir(file))
						out[Key{component, path.Clean(file)}] = content
					}
				}
			}
		}
		return out, nil
	},
}

// Read returns what a file of the node holds that a flag names.
func Read(n *bundle.Node, p, flag string) *Content {
	f, err := n.Stat(p)
	if err != nil {
		return &Content{Err: err}
	}
	b, err := f.Within(bundle.MaxFile)
	if err != nil {
		return &Content{File: f, Err: err}
	}
	c := &Content{File: f}
	pem := spki.Parse(b)
	if pem.Marker != "" && len(pem.Blocks) == 0 || certtext.InPlaceOf(f, b) != nil {
		c.Redacted = true
		return c
	}
	if len(pem.Blocks) > 0 && (kinds[flag] == nil || !apiVersion.Match(b)) { // a configuration may hold a certificate
		for _, blk := range pem.Blocks {
			if !blk.SPKI.IsZero() {
				c.Keys = append(c.Keys, blk.SPKI.String())
			}
		}
		slices.Sort(c.Keys)
		c.Keys = slices.Compact(c.Keys)
		return c
	}
	c.Sum, c.Redacted = sum(b)
	if doc := map[string]any{}; sigsyaml.Unmarshal(b, &doc) == nil {
		c.fields = map[string]string{}
		if masked.In(f) {
			masked.Document(doc)
		}
		fields(doc, "", c.fields)
	}
	if m := apiVersion.FindSubmatchIndex(b); m != nil {
		c.APIVersion, c.Line = string(b[m[2]:m[3]]), bytes.Count(b[:m[0]], []byte("\n"))+1
	}
	if c.unusable = faultOf(flag, b); kinds[flag] != nil && c.Removed() == 0 {
		c.validation = validate(f, b)
	}
	c.Fault, _ = c.FaultIn(configcheck.Linked)
	return c
}

// apiVersion finds the version of a document that is one configuration.
var apiVersion = lazyregexp.New(`(?m)^apiVersion: *["']?([^\s"'#]+)`)

// removed are the versions of configuration files that a minor release no longer
// reads: the folders of k8s.io/kube-scheduler config and k8s.io/apiserver
// pkg/apis/audit at each minor.
var removed = map[string]int{
	"kubescheduler.config.k8s.io/v1alpha1": 19, "kubescheduler.config.k8s.io/v1alpha2": 19, "kubescheduler.config.k8s.io/v1beta1": 23,
	"kubescheduler.config.k8s.io/v1beta2": 28, "kubescheduler.config.k8s.io/v1beta3": 29,
	"audit.k8s.io/v1alpha1": 24, "audit.k8s.io/v1beta1": 24,
}

// Removed is the minor release that no longer reads the file, 0 if none is known.
func (c *Content) Removed() int { return removed[c.APIVersion] }

// placeholder matches what stands in place of a secret.
var placeholder = lazyregexp.New(`(?i)^\W*(redacted|removed|masked|x{3,}|\*+)\W*$`)

// sum digests a document by its meaning.
func sum(b []byte) (string, bool) {
	redacted := false
	var v any
	if err := sigsyaml.Unmarshal(b, &v); err == nil {
		switch v.(type) {
		case map[string]any, []any:
			walk(v, func(s string) { redacted = redacted || placeholder.MatchString(s) || masked.Value(s) != s })
			if canon, err := json.Marshal(v); err == nil {
				b = canon
			}
		}
	}
	h := sha256.Sum256(b)
	return hex.EncodeToString(h[:]), redacted
}

func walk(v any, each func(string)) {
	switch v := v.(type) {
	case map[string]any:
		for _, x := range v {
			walk(x, each)
		}
	case []any:
		for _, x := range v {
			walk(x, each)
		}
	case string:
		each(strings.TrimSpace(v))
	}
}
