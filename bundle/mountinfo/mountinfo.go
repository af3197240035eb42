// Package mountinfo tells which mounts of the running system must not be touched, because
// a dead server makes every call on them hang.
package mountinfo

import (
	"errors"
	"maps"
	"os"
	"slices"
	"strings"
)

// ErrRemote is why nothing is known of a path on such a mount.
var ErrRemote = errors.New("not read, because it is on a network or FUSE file system that may hang")

// Mounts are mount points.
type Mounts []string

// Hold reports that an absolute path without links is one of them or lies below one.
func (ms Mounts) Hold(abs string) bool {
	return slices.ContainsFunc(ms, func(m string) bool { return abs == m || strings.HasPrefix(abs, m+"/") })
}

// Remote are the mount points that a dead server could make hang. Reading
// mountinfo touches none of them.
func Remote() Mounts {
	b, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		return nil
	}
	return mayHang(string(b))
}

// mayHang reads mountinfo. Of several mounts at one place the last one counts: what
// an automounter waits with is harmless once a disk is mounted there.
func mayHang(mountinfo string) (out []string) {
	types := map[string]string{}
	for line := range strings.Lines(mountinfo) {
		f := strings.Fields(line)
		i := slices.Index(f, "-")
		if i >= 5 && i+1 < len(f) {
			types[Unescape(f[4])] = f[i+1]
		}
	}
	for _, p := range slices.Sorted(maps.Keys(types)) {
		switch t := types[p]; {
		case p == "/", t == "fuseblk", t == "fusectl":
		case strings.HasPrefix(t, "nfs"), strings.HasPrefix(t, "fuse"), t == "autofs", t == "cifs", t == "smb3", t == "ceph", t == "9p", t == "glusterfs", t == "lustre", t == "afs", t == "gpfs":
			out = append(out, p)
		}
	}
	return out
}

// Unescape reads a path as mountinfo writes it (proc_pid_mountinfo(5)).
func Unescape(s string) string {
	return strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`).Replace(s)
}
