package over

import (
	"testing"

	"coldplane/analyze/host"
	"coldplane/bundle"
	"coldplane/bundle/hostfacts"
)

func TestUnmeasuredMountShowsNoRoom(t *testing.T) {
	for _, c := range []struct {
		nfs, path string
		want      bool
	}{
		{"/mnt", "/mnt/audit.log", false},
		{"/var/lib/etcd", "", false},
		{"/mnt", "/var/log/audit.log", true},
		{"/mnt", "", true},
	} {
		mounts := &host.List[hostfacts.Mount]{Refs: make([]bundle.Ref, 2),
			Items: []hostfacts.Mount{{MountPoint: "/", Size: 100, Available: 50}, {MountPoint: c.nfs, FSType: "nfs4"}}}
		if got := HasRoom(mounts, c.path); got != c.want {
			t.Errorf("NFS at %s: HasRoom(%q) = %v", c.nfs, c.path, got)
		}
	}
}
