package pki

import (
	"crypto/x509"
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/bundle"
	"coldplane/bundle/decode/bound"
	"coldplane/bundle/decode/spki"
	"coldplane/internal/evidence/certtext"
	"coldplane/internal/text/msg"
)

// MaxFiles bounds how many PEM files of a node are read.
var MaxFiles = bound.New("pki-files", 1024, "certificate and key files per node")

// A Source is one place PEM was read from: a file, or a kubeconfig's field.
type Source struct {
	Node     *bundle.Node
	Path     string // on the node
	Resolved string // after following links; "" for inline data
	Name     string // short, for messages: "etcd/server.crt", "admin.conf"
	Ref      bundle.Ref
	ModTime  time.Time // zero for inline data and when not known
	PEM      spki.File
	Err      error // why it cannot be read; nil when PEM is set
	// Printed is set, with Err, if the input has what openssl printed in place of the file.
	// It has names and dates, and neither key nor signature.
	Printed *x509.Certificate
	inline  bool
}

// Line points at a block of the source: its own line in a file, the field's
// line in a kubeconfig.
func (s *Source) Line(b *spki.Block) bundle.Ref {
	if s.inline || b == nil {
		return s.Ref
	}
	return s.Ref.At(b.Line, "")
}

// Certificates returns the certificate blocks, readable or not.
func (s *Source) Certificates() []*spki.Block {
	var out []*spki.Block
	for i := range s.PEM.Blocks {
		if s.PEM.Blocks[i].Kind == spki.Certificate {
			out = append(out, &s.PEM.Blocks[i])
		}
	}
	return out
}

const onlyPrinted = "the input has only what openssl printed of it"

// given reports that the input has the file, or openssl's text of it.
func (s *Source) given() bool { return s.Err == nil || s.Printed != nil }

// Nothing says why the source gives no certificate.
func (s *Source) Nothing() string { return s.NothingMessage().String() }

// NothingMessage is Nothing as a translatable message.
func (s *Source) NothingMessage() msg.Text {
	switch {
	case s.PEM.Empty:
		return msg.Text("the file is empty")
	case s.PEM.Form != "":
		return msg.Sprintf("it is %s, not plain PEM", s.PEM.Form)
	}
	for i := range s.PEM.Blocks {
		b := &s.PEM.Blocks[i]
		switch {
		case b.Kind == spki.Certificate && b.Err != nil:
			return msg.Plain(b.Err.Error())
		case b.Kind == spki.Certificate && b.Headers:
			return msg.Text("its block has PEM headers, and such blocks are ignored in CA files")
		case strings.HasSuffix(b.Label, "CERTIFICATE"):
			return msg.Sprintf("its block is labeled %s, which openssl accepts but the control plane ignores", b.Label)
		}
	}
	return msg.Text("it has no CERTIFICATE block")
}

// reader reads each PEM file of a node once.
type reader struct {
	node  *bundle.Node
	keys  *Keys
	files map[string]*Source
}

func (r *reader) source(p string) *Source {
	p = path.Clean("/" + p)
	if s, ok := r.files[p]; ok {
		return s
	}
	s := &Source{Node: r.node, Path: p, Name: shortName(p), Ref: r.node.Ref(p)}
	if len(r.files) >= MaxFiles.Get() {
		s.Err = &bundle.MissingError{Evidence: p, Node: r.node.Name, Reason: bundle.LimitReached, Detail: MaxFiles.String()}
		return s
	}
	r.files[p] = s
	f, err := r.node.Stat(p)
	if err != nil {
		s.Err = err
		return s
	}
	s.Resolved, s.Ref, s.ModTime = f.Resolved, f.Ref(), f.ModTime
	b, err := f.Within(spki.MaxBytes)
	if err != nil && f.Fault() != nil {
		s.PEM.Form = f.Fault().Error()
		return s
	}
	if err != nil {
		s.Err = err
		return s
	}
	s.PEM = spki.Parse(b)
	if s.Printed = certtext.InPlaceOf(f, b); s.Printed != nil {
		s.Err = &bundle.MissingError{Evidence: p, Node: r.node.Name, Reason: bundle.NotCollected, Detail: onlyPrinted, Ref: s.Ref}
	}
	clear(b) // it may have held a key
	if l := s.PEM.Truncated; l != nil {
		s.Err = &bundle.MissingError{Evidence: p, Node: r.node.Name, Reason: bundle.LimitReached, Detail: l.String(), Ref: s.Ref}
	}
	return s
}

// walk returns the files below a directory whose names look like PEM, a
// directory's before those of the ones in it. It enters as many directories as
// files may be read, and counts the others.
func (r *reader) walk(dir string) (files []string, left int) {
	dirs := []string{dir}
	for i := 0; i < len(dirs); i++ {
		if i == MaxFiles.Get() {
			return files, len(dirs) - i
		}
		list, err := r.node.ReadDir(dirs[i])
		if err != nil {
			continue
		}
		for _, f := range list {
			switch {
			case f.Mode.IsDir():
				dirs = append(dirs, f.Origin)
			case slices.Contains(bundle.Certificates, path.Ext(f.Name())):
				files = append(files, f.Origin)
			}
		}
	}
	return files, 0
}

// shortName is how messages name a file: below kubeadm's directory the path
// from there, else the whole path.
func shortName(p string) string {
	if s, ok := strings.CutPrefix(p, "/etc/kubernetes/pki/"); ok {
		return s
	}
	if path.Dir(p) == "/etc/kubernetes" {
		return path.Base(p)
	}
	if path.Dir(p) == kubeletPKI {
		return path.Base(p)
	}
	return p
}
