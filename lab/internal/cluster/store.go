package cluster

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"coldplane/lab/internal/cache"
	"coldplane/lab/internal/images"
	"coldplane/lab/internal/node"
	"coldplane/lab/internal/programs"
)

const containerdRoot = "/var/lib/containerd"

// An imageStore is a directory with containerd's state after the import of the images.
// Nodes copy its small part, "disk", and share the images themselves, "shared", read-only.
type imageStore string

func (s imageStore) disk() string   { return filepath.Join(string(s), "disk") }
func (s imageStore) shared() string { return filepath.Join(string(s), "shared") }

// imageDirs returns the directories below root that hold the content of images.
func imageDirs(root string) ([]string, error) {
	dirs, err := fs.Glob(os.DirFS(root), containerdRoot[1:]+"/io.containerd.snapshotter.v1.overlayfs/snapshots/*/fs")
	return append(dirs, containerdRoot[1:]+"/io.containerd.content.v1.content/blobs"), err
}

func (s imageStore) mounts() (map[string]string, error) {
	dirs, err := imageDirs(s.shared())
	mounts := map[string]string{}
	for _, dir := range dirs {
		mounts["/"+dir] = filepath.Join(s.shared(), dir)
	}
	return mounts, err
}

func (c *Cluster) imageStore(ctx context.Context) (imageStore, error) {
	releases := []*programs.Release{c.settings.Release}
	inputs := []any{*c.settings.Release}
	if c.next != nil {
		releases, inputs = append(releases, c.next), append(inputs, *c.next)
	}
	var sets []images.Set
	for _, r := range releases {
		set := images.Of(r)
		if c.settings.LivedIn {
			var err error
			if set, err = images.LivedIn(ctx, r); err != nil {
				return "", err
			}
			inputs = append(inputs, set)
		}
		sets = append(sets, set)
	}
	dir, err := cache.Dir(ctx, "images/"+c.settings.Version+"-"+cache.Key(inputs...), func(dir string) error {
		return imageStore(dir).fill(ctx, releases[0], sets)
	})
	return imageStore(dir), err
}

func (s imageStore) fill(ctx context.Context, r *programs.Release, sets []images.Set) (err error) {
	site, err := node.NewSite(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, site.Close()) }()
	settings := newSettings(r, One, Options{})
	n, err := site.Add(ctx, settings.Node.Name, settings.Node.Address())
	if err != nil {
		return err
	}
	if err := writeFiles(n, settings); err != nil {
		return err
	}
	if err := n.PowerOn(ctx); err != nil {
		return err
	}
	for _, set := range sets {
		if err := set.Write(n.Path("/tmp/images.tar")); err != nil {
			return err
		}
		if _, err := n.Run(ctx, "systemctl start containerd; ctr -n k8s.io images import /tmp/images.tar; systemctl stop containerd"); err != nil {
			return withJournal(ctx, n, err)
		}
	}
	dirs, err := imageDirs(n.Path("/"))
	if err != nil {
		return err
	}
	for _, dir := range dirs {
		if err := n.Save(ctx, dir, filepath.Join(s.shared(), dir)); err != nil {
			return err
		}
		if err := os.RemoveAll(n.Path(dir)); err != nil {
			return err
		}
	}
	return n.Save(ctx, containerdRoot, filepath.Join(s.disk(), containerdRoot))
}
