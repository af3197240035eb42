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
	Used     []Program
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
		s.dirs = append(s.dirs, place, filepath.Join(place, "bin"))
		for _, e := range entries {
			if IsArchive(e.Name()) {
				s.archives = append(s.archives, filepath.Join(place, e.Name()))
			}
		}
	}
	return s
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
		return best, lacking(name, want, others)
	}
	if !slices.Contains(s.Used, best) {
		s.Used = append(s.Used, best)
	}
	return best, nil
}

func lacking(name string, want releases.Version, others []string) error {
	what, release := name, "your cluster's release"
	if !want.IsZero() {
		what, release = fmt.Sprintf("%s %d.%d", name, want.Major, want.Minor), "v"+want.String()
	}
	if !want.IsZero() && want.Patch == 0 {
		release = fmt.Sprintf("a v%d.%d release", want.Major, want.Minor)
	}
	hint := "put it there from the Kubernetes server binaries of " + release
	if strings.HasPrefix(name, "etcd") {
		hint = "put it there from etcd's archive of " + release
	}
	if name != "kubeadm" {
		hint += fmt.Sprintf(", or save its image on a node: ctr -n k8s.io images export %s.tar IMAGE", imageOf(name))
	}
	return &Error{strings.Join(append([]string{"--programs has no " + what}, others...), "; "), hint}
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
	if p.Name == "kubeadm" || imageOf(p.Name) != p.Name {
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
