// Package images packs programs as the container images that kubeadm expects.
package images

import (
	"archive/tar"
	"bytes"
	"debug/elf"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"coldplane/lab/internal/programs"
)

// An Image is made of files of the host. Like the real ones, it has no shell.
type Image struct {
	Title    string
	Programs []string // they go to /usr/local/bin, and the first is the entry point
	Plugins  []string // libraries that the programs load by their paths
	Env      []string
}

// A Set has images by their names.
type Set map[string]Image

// Of returns the images of a release.
func Of(r *programs.Release) Set {
	contents := map[string][]string{
		"pause": {r.Pause},
		"etcd":  {filepath.Join(r.Etcd, "etcd"), filepath.Join(r.Etcd, "etcdctl"), filepath.Join(r.Etcd, "etcdutl")},
		// Only a lived-in cluster runs kube-proxy and CoreDNS, but kubeadm pulls their images if it finds none.
		"kube-proxy": {r.Pause},
		"coredns":    {r.Pause},
	}
	for _, c := range programs.Components {
		contents[c] = []string{filepath.Join(r.Kubernetes, c)}
	}
	set := Set{}
	for short, files := range contents {
		set[r.Images[short]] = Image{Title: short, Programs: files}
	}
	return set
}

// Write writes the images as one archive that ctr can import.
func (s Set) Write(archive string) error {
	images := map[name.Reference]v1.Image{}
	for reference, image := range s {
		tag, err := name.NewTag(reference)
		if err != nil {
			return err
		}
		if images[tag], err = image.pack(); err != nil {
			return err
		}
	}
	return tarball.MultiRefWriteToFile(archive, images)
}

func (i Image) pack() (v1.Image, error) {
	sources := map[string]string{}
	for _, file := range i.Programs {
		sources["usr/local/bin/"+filepath.Base(file)] = file
	}
	for _, file := range i.Plugins {
		sources[file[1:]] = file
	}
	for _, file := range slices.Concat(i.Programs, i.Plugins) {
		for _, library := range libraries(file) {
			sources["lib64/"+filepath.Base(library)] = library
		}
	}
	var layer bytes.Buffer
	w := tar.NewWriter(&layer)
	for _, path := range slices.Sorted(maps.Keys(sources)) {
		if err := add(w, path, sources[path]); err != nil {
			return nil, err
		}
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	image, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{
		OS:           "linux",
		Architecture: runtime.GOARCH,
		RootFS:       v1.RootFS{Type: "layers"},
		Config: v1.Config{
			Env:        append([]string{"PATH=/usr/local/bin", "LD_LIBRARY_PATH=/lib64"}, i.Env...),
			Entrypoint: []string{"/usr/local/bin/" + filepath.Base(i.Programs[0])},
			Labels:     map[string]string{"org.opencontainers.image.title": i.Title},
		},
	})
	if err != nil {
		return nil, err
	}
	return mutate.AppendLayers(image, static.NewLayer(layer.Bytes(), types.DockerUncompressedLayer))
}

func add(w *tar.Writer, name, file string) error {
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if err := w.WriteHeader(&tar.Header{Name: name, Mode: 0o755, Size: int64(len(data))}); err != nil {
		return err
	}
	_, err = w.Write(data)
	return err
}

var libraryLine = regexp.MustCompile(`=> (/\S+) \(0x`)

// libraries returns the loader and the shared libraries that a program or a library needs.
func libraries(program string) []string {
	f, err := elf.Open(program)
	if err != nil {
		return nil
	}
	defer f.Close()
	var paths []string
	if section := f.Section(".interp"); section != nil {
		loader, _ := section.Data()
		paths = append(paths, strings.TrimRight(string(loader), "\x00"))
	}
	out, _ := exec.Command("ldd", program).Output()
	for _, m := range libraryLine.FindAllSubmatch(out, -1) {
		paths = append(paths, string(m[1]))
	}
	return paths
}
