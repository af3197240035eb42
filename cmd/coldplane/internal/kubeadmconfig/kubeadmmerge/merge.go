// Package kubeadmmerge compares the files that kubeadm has generated in a directory with those of the node.
// It carries the node's own settings into them, and refuses what would change an identity.
package kubeadmmerge

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/model/podsettings"
)

// A Merge is about one node and one directory, which is laid out like the node's root.
type Merge struct {
	Node *analyze.Ctx
	Dir  string

	// These have files, as paths on the node or below /etc/kubernetes.
	Replace    []string // the old file counts for nothing
	NewSubject []string // the certificate may get another subject

	// These are for a manifest, and have the names of package podsettings.
	Remnants func(component string) []*podsettings.Remnant
	Set      []string // as NAME=VALUE
	Remove   []string
	Require  []string

	result Result
}

// A Result has a line for each difference.
type Result struct {
	Carried []string
	Refused []string // if there are any, the directory is as it was
}

// Run changes the directory, and never the node.
func (m *Merge) Run() (Result, error) {
	merged, found := map[string][]byte{}, false
	err := fs.WalkDir(os.DirFS(m.Dir), "etc", func(name string, entry fs.DirEntry, err error) error {
		merge := m.mergerOf("/" + name)
		if err != nil || merge == nil || !entry.Type().IsRegular() {
			return err
		}
		found = true
		generated, err := os.ReadFile(filepath.Join(m.Dir, name))
		if err != nil {
			return err
		}
		if isAmong(m.Replace, "/"+name) {
			return nil
		}
		if isCopy := bytes.Equal(generated, m.read("/"+name)); isCopy && !isManifest(name) {
			return nil
		}
		content, err := merge("/"+name, generated)
		if err != nil {
			return fmt.Errorf("%s: %w", filepath.Join(m.Dir, name), err)
		}
		if !bytes.Equal(content, generated) {
			merged[name] = content
		}
		return nil
	})
	if err == nil && !found {
		err = fmt.Errorf("%s has no certificate, kubeconfig or manifest", m.Dir)
	}
	if err != nil || len(m.result.Refused) > 0 {
		return m.result, err
	}
	for name, content := range merged {
		if err := os.WriteFile(filepath.Join(m.Dir, name), content, 0o600); err != nil {
			return m.result, err
		}
	}
	return m.result, nil
}

// mergerOf returns the function that gives a generated file its final content, or nil.
func (m *Merge) mergerOf(file string) func(file string, generated []byte) ([]byte, error) {
	switch {
	case path.Ext(file) == ".crt":
		return m.certificate
	case path.Ext(file) == ".conf":
		return m.kubeconfig
	case isManifest(file):
		return m.manifest
	}
	return nil
}

func isManifest(file string) bool { return path.Base(path.Dir(file)) == "manifests" }

// read returns a file of the node, or nil. One that is there and cannot be read refuses the merge, because it cannot be compared.
func (m *Merge) read(file string) (content []byte) {
	f, err := m.Node.Node().Stat(file)
	if err == nil {
		content, err = f.Bytes(1 << 20)
	}
	if reason := bundle.ReasonOf(err); err != nil && file != "" && reason != bundle.Absent && reason != bundle.NotCollected {
		m.refuse(file, "the node's file cannot be read (%s), so nothing shows what would change", reason)
	}
	return content
}

func isAmong(names []string, file string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return strings.HasSuffix(file, "/"+strings.TrimPrefix(name, "/")) })
}

func (m *Merge) carry(file, what string) { m.result.Carried = append(m.result.Carried, file+": "+what) }

func (m *Merge) refuse(file, format string, args ...any) {
	if line := file + ": " + fmt.Sprintf(format, args...); !slices.Contains(m.result.Refused, line) {
		m.result.Refused = append(m.result.Refused, line)
	}
}
