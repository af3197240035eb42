package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"coldplane/lab/internal/command"
)

const (
	sitePrefix = "coldplane-lab-"
	gateway    = "10.77.0.1"
)

// A Site is a network that leads nowhere else, and the memory that holds the disks of its nodes.
type Site struct {
	Dir    string // a tmpfs that lasts as long as the site
	bridge *exec.Cmd
	nodes  []*Node

	outsiders []*exec.Cmd
}

// NewSite makes an empty site. Any number of them can use the same addresses.
func NewSite(ctx context.Context) (_ *Site, err error) {
	if !isolated() {
		return nil, errors.New("node.Isolate has not been called")
	}
	dir, err := os.MkdirTemp("", fmt.Sprintf("%s%d-", sitePrefix, os.Getpid()))
	if err != nil {
		return nil, err
	}
	if err := syscall.Mount("lab", dir, "tmpfs", 0, "mode=700"); err != nil {
		return nil, errors.Join(err, os.Remove(dir))
	}
	s := &Site{Dir: dir}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.Close())
		}
	}()
	holder := exec.Command("sleep", "infinity")
	holder.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL, Setsid: true}
	if err := holder.Start(); err != nil {
		return nil, err
	}
	s.bridge = holder
	return s, s.atBridge(ctx, "ip link add br0 up type bridge && ip address add "+gateway+"/24 dev br0")
}

// atBridge runs a script in the network namespace of the bridge.
func (s *Site) atBridge(ctx context.Context, script string) error {
	return command.Run(ctx, "nsenter", "--net", "--target", fmt.Sprint(s.bridge.Process.Pid), "sh", "-c", script)
}

// StartOutsider runs a bash script on the site's network, at the gateway's address, until the site is closed.
func (s *Site) StartOutsider(script string) error {
	cmd := exec.Command("nsenter", "--net", "--target", fmt.Sprint(s.bridge.Process.Pid), "bash", "-c", script)
	cmd.Env = []string{searchPath}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setsid: true}
	if err := cmd.Start(); err != nil {
		return err
	}
	s.outsiders = append(s.outsiders, cmd)
	return nil
}

// Close powers every node off and removes all that the site has made.
func (s *Site) Close() error {
	var err error
	for _, n := range s.nodes {
		err = errors.Join(err, n.PowerOff())
	}
	for _, cmd := range s.outsiders {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		_ = cmd.Wait()
	}
	if s.bridge != nil {
		_ = s.bridge.Process.Kill()
		_ = s.bridge.Wait()
	}
	return errors.Join(err, syscall.Unmount(s.Dir, syscall.MNT_DETACH), os.Remove(s.Dir))
}

// Add makes a node that is powered off. Its disk is an ext4 file system, as etcd should
// have, and starts as a copy of these directories, each laid over the one before.
func (s *Site) Add(ctx context.Context, name, address string, contents ...string) (*Node, error) {
	n := &Node{Name: name, Address: address, site: s, dir: filepath.Join(s.Dir, name)}
	if err := mountDisk(ctx, n.Path("/"), "20G"); err != nil {
		return nil, err
	}
	for _, dir := range contents {
		if err := copyTree(ctx, dir, n.Path("/")); err != nil {
			return nil, err
		}
	}
	s.nodes = append(s.nodes, n)
	return n, nil
}

// AddDisk makes a disk that is small enough to be filled with files, and returns where it is mounted.
func (n *Node) AddDisk(ctx context.Context) (string, error) {
	dir := filepath.Join(n.dir, "spare")
	return dir, mountDisk(ctx, dir, "1G", "-N", "2048")
}

// AddDataDisk moves a directory of a node that is powered off to a disk of its own.
func (n *Node) AddDataDisk(ctx context.Context, name string) error {
	dir := filepath.Join(n.dir, "data")
	if err := mountDisk(ctx, dir, "20G"); err != nil {
		return err
	}
	if err := copyTree(ctx, n.Path(name), dir); err != nil {
		return err
	}
	n.Mounts[name] = dir
	return os.RemoveAll(n.Path(name))
}

// mountDisk makes a file system in a file beside dir, and mounts it there.
func mountDisk(ctx context.Context, dir, size string, options ...string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	disk := dir + ".disk"
	if err := command.Run(ctx, "mkfs.ext4", append(options, "-q", "-O", "^has_journal", disk, size)...); err != nil {
		return err
	}
	return command.Run(ctx, "mount", "-o", "loop,discard,noinit_itable", disk, dir)
}

func copyTree(ctx context.Context, from, to string) error {
	return command.Run(ctx, "cp", "--archive", "--sparse=always", "--no-target-directory", from, to)
}
