//go:build linux

// Package programs finds the real programs for a rehearsal in directories and saved images.
package programs

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"coldplane/analyze/releases"
	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
	"coldplane/internal/text/lazyregexp"
)

// A Program is one that has told its version.
type Program struct {
	Name    string           `json:"name"`
	Version string           `json:"version"`
	Source  string           `json:"source"` // the file or archive that it is from
	Path    string           `json:"-"`
	Release releases.Version `json:"-"`
}

// A Shelf is the places that the user has named.
type Shelf struct {
	stage    *sandbox.Stage
	dirs     []string
	archives []string
	found    map[string][]Program
	lacks    []lack
	Used     []Program
}

// A Want is a program of some release. With a zero one, any will do.
type Want struct {
	Name    string
	Release releases.Version
}

// An Error says which program is lacking, and how to get it.
type Error struct{ Problem, Hint string }

func (e *Error) Error() string { return e.Problem }

// Open takes directories and image archives. A directory may hold archives too.
func Open(stage *sandbox.Stage, places []string) *Shelf {
	s := &Shelf{stage: stage, found: map[string][]Program{}}
	for _, place := range places {
		place = filepath.Clean(place)
		entries, err := os.ReadDir(place)
		if err != nil {
			s.archives = append(s.archives, place)
			continue
		}
		s.dirs = append(s.dirs, Dirs(place)...)
		for _, e := range entries {
			if IsArchive(e.Name()) {
				s.archives = append(s.archives, filepath.Join(place, e.Name()))
			}
		}
	}
	return s
}

// Dirs returns where programs are looked for in a directory: there, in bin, and where the releases of Kubernetes and etcd unpack them.
func Dirs(place string) []string {
	dirs := []string{place, filepath.Join(place, "bin"), filepath.Join(place, "kubernetes", "server", "bin")}
	entries, _ := os.ReadDir(place) // an archive has none
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), "etcd-v") && !IsArchive(e.Name()) {
			dirs = append(dirs, filepath.Join(place, e.Name()))
		}
	}
	return dirs
}

var (
	archiveName = lazyregexp.New(`\.(?:tar|tar\.gz|tgz)$`)
	versionText = lazyregexp.New(`\d+\.\d+\.\d+`)
)

// IsArchive reports whether a file in a directory of programs is searched for images.
func IsArchive(name string) bool { return archiveName.MatchString(name) }

// Get returns a program of the minor version of want: that very patch, or else the latest. With a zero version, any will do.
func (s *Shelf) Get(ctx context.Context, name string, want releases.Version) (Program, error) {
	all, err := s.all(ctx, name)
	if err != nil {
		return Program{}, err
	}
	var others []string
	var best Program
	for _, p := range all {
		switch v := p.Release; {
		case !want.IsZero() && (v.Major != want.Major || v.Minor != want.Minor):
			others = append(others, p.Source+" is "+p.Version)
		case best.Path == "", v.Patch == want.Patch, best.Release.Patch != want.Patch && best.Release.Less(v):
			best = p
		}
	}
	if best.Path == "" {
		s.lacks = append(s.lacks, lack{Want{name, want}, others})
		return best, s.Lack()
	}
	if !slices.Contains(s.Used, best) {
		s.Used = append(s.Used, best)
	}
	return best, nil
}

// A lack is a program that Get has not found.
type lack struct {
	Want
	others []string // the versions that are there
}

// Lack returns an Error that names all programs that Get has not found, or nil.
func (s *Shelf) Lack() error {
	if s.lacks == nil {
		return nil
	}
	var names, others, archives []string
	add := func(list *[]string, texts ...string) {
		for _, text := range texts {
			if !slices.Contains(*list, text) {
				*list = append(*list, text)
			}
		}
	}
	for _, l := range s.lacks {
		name, archive := l.Name, "the server binaries of Kubernetes"
		if l.Name == "etcd" {
			archive = "a release of etcd"
		}
		if !l.Release.IsZero() {
			name, archive = name+" "+l.Release.MinorString(), archive+" "+l.Release.MinorString()
		}
		add(&names, name)
		add(&others, l.others...)
		add(&archives, archive)
	}
	hint := "unpack " + strings.Join(archives, " and ") + " there"
	if !slices.ContainsFunc(s.lacks, func(l lack) bool { return l.Name == "kubeadm" }) { // which has no image
		hint += ", or save the images on a node: ctr -n k8s.io images export images.tar IMAGE..."
	}
	return &Error{strings.Join(append([]string{"--programs has no " + strings.Join(names, ", no ")}, others...), "; "), hint}
}

func (s *Shelf) all(ctx context.Context, name string) ([]Program, error) {
	if all, searched := s.found[name]; searched {
		return all, nil
	}
	var all []Program
	for _, dir := range s.dirs {
		if file, _ := filepath.Abs(filepath.Join(dir, name)); isFile(file) {
			all = append(all, Program{Path: file, Source: filepath.Join(dir, name)})
		}
	}
	for _, archive := range s.archives {
		files, err := unpack(archive, name, s.stage.Programs)
		if errors.Is(err, errNoImages) && slices.Contains(s.dirs, filepath.Dir(archive)) {
			continue // such as the release that the programs were unpacked from
		} else if err != nil {
			return nil, &Error{fmt.Sprintf("--programs %s: %v", archive, err), "name a directory of programs, or an archive from docker save or ctr images export"}
		}
		for _, file := range files {
			all = append(all, Program{Path: file, Source: archive})
		}
	}
	for i := range all {
		all[i].Name = name
		if err := s.askVersion(ctx, &all[i]); err != nil {
			return nil, err
		}
	}
	s.found[name] = all
	return all, nil
}

func isFile(name string) bool {
	fi, err := os.Stat(name)
	return err == nil && fi.Mode().IsRegular()
}

func (s *Shelf) askVersion(ctx context.Context, p *Program) error {
	root, err := os.MkdirTemp(s.stage.Scratch, "")
	if err != nil {
		return err
	}
	question := "--version"
	if p.Name == "kubeadm" {
		question = "version"
	}
	answer, err := s.stage.Run(ctx, sandbox.Command{Program: p.Path, Args: []string{question}, Root: root})
	if err != nil {
		return err
	}
	said, _, _ := strings.Cut(answer.Log(), "\n")
	p.Version = versionText.FindString(answer.Log())
	switch p.Release, _ = releases.Parse(p.Version); {
	case answer.Code == 0 && p.Version != "":
		return nil
	case strings.HasPrefix(said, "bwrap: ") && !strings.HasPrefix(said, "bwrap: execvp"):
		return fmt.Errorf("%w: %s", sandbox.ErrUnavailable, said)
	}
	return &Error{fmt.Sprintf("%s does not tell its version: %s", p.Source, said), "it must be executable, built for this machine, no script, and able to start within --memory"}
}
