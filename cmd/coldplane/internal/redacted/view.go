// Package redacted presents any input as a bundle with the default options would hold it.
//
// The redaction lies below every reader, so that no search or selector sees a secret. View.Analyze is the one exception. A file that has no known treatment cannot be read.
package redacted

import (
	"bytes"
	"context"
	"errors"
	"io"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"coldplane/analyze"
	nodelogs "coldplane/analyze/logs"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/allowlist"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/observed"
)

// A View is a set without its secrets. It is closed with the set that it was made of.
type View struct {
	Set *bundle.Set

	ctx      context.Context
	raw      *bundle.Set
	scanner  *redact.Scanner
	values   *redact.Values
	nodes    map[string]*node // by name
	logs     map[place]bool   // true if all of the file is log
	files    sync.Map         // place to func() result
	inMemory atomic.Int64     // bytes of redacted copies
	drafting atomic.Bool      // while Analyze lets an analysis read drafts
}

// A node is what a node's original files say about the roles of the others.
type node struct {
	*bundle.Node
	layout    *distro.Layout
	manifests string
}

// A place identifies a file. Several nodes may share one.
type place struct{ input, path, origin string }

func placeOf(f *bundle.File) place { return place{f.Input.ID, f.Path, f.Origin} }

// A result is what has become of a file.
type result struct {
	file    *bundle.File
	content *io.SectionReader // nil if it is read as it is
	// forChecks says that only the analysis may read it. A bundle has what is derived from it, such as the fingerprint of a key.
	forChecks bool
	concealed bool // it held a secret that is known from another file
	// final is set if the content is a draft, and makes the redacted log of it.
	final func() result
	err   error
}

// Open makes the view. It scrubs the databases at once, because logs are searched for their Secrets, and any other file when it is first read.
func Open(ctx context.Context, raw *bundle.Set) (*View, error) {
	v := &View{Set: raw, ctx: ctx, raw: raw, scanner: redact.NewScanner(), nodes: map[string]*node{}, logs: map[place]bool{}}
	if raw.Redacted() {
		return v, nil
	}
	v.Set, v.values = raw.Filtered(filter{v}), redact.NewValues(redact.LevelValues, v.scanner.Secret)
	e := analyze.New(ctx, raw, analyze.Options{})
	for _, n := range append(slices.Concat(raw.History...), raw.All()...) {
		v.survey(e.Ctx(n))
	}
	for _, n := range v.Set.All() {
		v.scrubDatabases(e.Ctx(v.nodes[n.Name].Node), n)
	}
	if export := v.Set.Export(); export != nil { // reading them teaches the scanner their values
		bundle.ReadObjects(export.Objects("secrets", ""), func(bundle.Object, []byte, error) bool { return ctx.Err() == nil })
	}
	return v, ctx.Err()
}

// survey learns a node's credentials, its layout and which files are its logs.
func (v *View) survey(c *analyze.Ctx) {
	n := &node{Node: c.Node(), layout: layout.Of(c.Node())}
	if dir, err := staticpod.Manifests.Get(c); err == nil {
		n.manifests = dir.Path
	}
	v.nodes[n.Name] = n
	layout.LearnCredentials(&v.scanner.Files, n.Node)
	v.learnSecretManifests(n.Node)
	for _, t := range observed.On(c).Texts {
		if t.Transcript != nil && t.Transcript.Wrapped && !t.File.Collected() && t.File.Origin == t.File.Resolved {
			v.logs[placeOf(t.File)] = true
		}
	}
	for _, s := range nodelogs.List(c).Streams {
		ofWorkload := s.Namespace != "" && s.Program == 0 && !allowlist.PodLogs(s.Namespace+"_"+s.Pod)
		leadsElsewhere := path.Base(s.File.Resolved) != s.File.Name() && !strings.Contains(path.Base(s.File.Resolved), ".log")
		if !ofWorkload && !leadsElsewhere {
			v.logs[placeOf(s.File)] = s.File.Part.Pod == "" // a dump has objects between its logs
		}
	}
}

// Scan is the collector's final scan, for a text that is about to be shown. It overwrites what it can, and fails if a secret is left.
func (v *View) Scan(text []byte) error {
	if _, err := v.scanner.Conceal(memory(text), 0, int64(len(text))); err != nil {
		return err
	}
	if v.scanner.Screen("", bytes.NewReader(text)) == nil {
		return nil
	}
	if redact.Check(text); v.scanner.Screen("", bytes.NewReader(text)) != nil {
		return errors.New("the output is withheld, because it still holds a secret after redaction")
	}
	return nil
}

// filter implements bundle.Filter.
type filter struct{ *View }

func (v filter) Object(key string, json []byte) { v.values.ScrubRow([]byte(key), json) }

func (v filter) Open(f *bundle.File, open func() (bundle.Content, error)) (bundle.Content, error) {
	once, _ := v.files.LoadOrStore(placeOf(f), sync.OnceValue(func() result {
		original, err := open()
		if err != nil {
			return result{file: f, err: err}
		}
		defer original.Close()
		r := v.treat(f, original)
		if r.file = f; r.err != nil && bundle.ReasonOf(r.err) == "" {
			r.err = missing(f, bundle.Unreadable, r.err.Error())
		}
		return r
	}))
	r := once.(func() result)()
	if r.final != nil && !v.drafting.Load() {
		r = r.final()
	}
	switch {
	case r.err != nil:
		return nil, r.err
	case r.content == nil:
		return open()
	default:
		return shared{r.content}, nil
	}
}

// shared is a content that outlives its readers.
type shared struct{ *io.SectionReader }

func (shared) Close() error { return nil }

func missing(f *bundle.File, reason bundle.Reason, detail string) error {
	return &bundle.MissingError{Evidence: f.Origin, Node: f.Node.Name, Reason: reason, Detail: detail, Ref: f.PeekRef()}
}

func withheld(f *bundle.File) result {
	return result{err: missing(f, bundle.Redacted, "a bundle would not hold its content")}
}
