// Package images packs programs as the container images that kubeadm expects.
package images

import (
	"archive/tar"
	"bytes"
	"debug/elf"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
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

// Write writes the images of a release as one archive that ctr can import. Like the
// real ones, they have no shell.
func Write(archive string, r *programs.Release) error {
	contents := map[string][]string{
		"pause": {r.Pause},
		"etcd":  {filepath.Join(r.Etcd, "etcd"), filepath.Join(r.Etcd, "etcdctl"), filepath.Join(r.Etcd, "etcdutl")},
		// Nothing runs kube-proxy or CoreDNS, but kubeadm pulls their images if it finds none.
		"kube-proxy": {r.Pause},
		"coredns":    {r.Pause},
	}
	for _, c := range programs.Components {
		contents[c] = []string{filepath.Join(r.Kubernetes, c)}
	}
	images := map[name.Reference]v1.Image{}
	for short, files := range contents {
		tag, err := name.NewTag(r.Images[short])
		if err != nil {
			return err
		}
		if images[tag], err = pack(short, files); err != nil {
			return err
		}
	}
	return tarball.MultiRefWriteToFile(archive, images)
}

// pack makes an image with these programs in /usr/local/bin.
func pack(title string, files []string) (v1.Image, error) {
	var layer bytes.Buffer
	w := tar.NewWriter(&layer)
	for _, file := range files {
		if err := add(w, "usr/local/bin/"+filepath.Base(file), file); err != nil {
			return nil, err
		}
		for _, library := range libraries(file) {
			if err := add(w, "lib64/"+filepath.Base(library), library); err != nil {
				return nil, err
			}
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
			Env:        []string{"PATH=/usr/local/bin", "LD_LIBRARY_PATH=/lib64"},
			Entrypoint: []string{"/usr/local/bin/" + filepath.Base(files[0])},
			Labels:     map[string]string{"org.opencontainers.image.title": title},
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

// libraries returns the loader and the shared libraries that a program needs.
func libraries(program string) []string {
	f, err := elf.Open(program)
	if err != nil {
		return nil
	}
	defer f.Close()
	section := f.Section(".interp")
	if section == nil {
		return nil
	}
	loader, _ := section.Data()
	paths := []string{strings.TrimRight(string(loader), "\x00")}
	out, _ := exec.Command("ldd", program).Output()
	for _, m := range libraryLine.FindAllSubmatch(out, -1) {
		paths = append(paths, string(m[1]))
	}
	return paths
}
