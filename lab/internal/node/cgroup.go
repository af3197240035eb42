package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const cgroupRoot = "/sys/fs/cgroup"

// A hierarchy is one mounted tree of cgroups.
type hierarchy struct {
	name    string // its directory in cgroupRoot; "." where there is only cgroup v2
	options string // the controllers of a v1 hierarchy; empty for v2
	parent  string // where the cgroups of nodes are made
}

// hierarchies returns the host's hierarchies. Nodes stay below the lab's own cgroup, and
// so within its limits, except where there is only cgroup v2: there a cgroup with
// processes cannot give controllers to its children.
func hierarchies() ([]hierarchy, error) {
	if _, err := os.Stat(cgroupRoot + "/cgroup.controllers"); err == nil {
		return []hierarchy{{name: ".", parent: cgroupRoot}}, nil
	}
	own, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		return nil, err
	}
	var all []hierarchy
	for line := range strings.Lines(string(own)) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		h := hierarchy{name: strings.TrimPrefix(fields[1], "name="), options: fields[1]}
		if h.name == "" {
			h.name = "unified"
		}
		h.parent = filepath.Join(cgroupRoot, h.name, fields[2])
		if _, err := os.Stat(h.parent); err == nil {
			all = append(all, h)
		}
	}
	return all, nil
}

// confine moves a process into a new cgroup of that name.
func (h hierarchy) confine(name string, pid int) error {
	dir := filepath.Join(h.parent, name)
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	// A new cpuset is empty and takes no process.
	for _, file := range []string{"cpuset.cpus", "cpuset.mems"} {
		if value, err := os.ReadFile(filepath.Join(h.parent, file)); err == nil {
			if err := os.WriteFile(filepath.Join(dir, file), value, 0); err != nil {
				return err
			}
		}
	}
	return os.WriteFile(filepath.Join(dir, "cgroup.procs"), fmt.Append(nil, pid), 0)
}

// removeCgroup removes a cgroup and those below it, as soon as their last processes are gone.
func removeCgroup(dir string) error {
	for deadline := time.Now().Add(10 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		var dirs []string
		_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err == nil && d.IsDir() {
				dirs = append(dirs, path)
			}
			return nil
		})
		var failed error
		for _, d := range slices.Backward(dirs) {
			failed = errors.Join(failed, os.Remove(d))
		}
		if failed == nil || time.Now().After(deadline) {
			return failed
		}
	}
}

// removeAbandoned removes the empty cgroups and directories of labs that were killed.
func removeAbandoned() {
	parents := []string{os.TempDir()}
	all, _ := hierarchies()
	for _, h := range all {
		parents = append(parents, h.parent)
	}
	for _, parent := range parents {
		dirs, _ := filepath.Glob(filepath.Join(parent, sitePrefix+"*"))
		for _, dir := range dirs {
			var pid int
			if _, err := fmt.Sscanf(filepath.Base(dir), sitePrefix+"%d-", &pid); err != nil {
				continue
			}
			if _, err := os.Stat(fmt.Sprint("/proc/", pid)); err == nil {
				continue
			}
			if strings.HasPrefix(dir, cgroupRoot) {
				_ = removeCgroup(dir)
			} else {
				_ = os.Remove(dir)
			}
		}
	}
}
