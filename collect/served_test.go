//go:build linux

package collect

import (
	"testing"
)

func TestOnlyTheLockedDirectoryIsServed(t *testing.T) {
	restored, running := dataDir{path: "/var/lib/etcd-restore", member: 7}, dataDir{path: "/var/lib/etcd", member: 7, locked: true}
	if got := servedDir([]dataDir{restored, running}, 7); got != running.path {
		t.Errorf("of two with one member ID: %q", got)
	}
	if got := servedDir([]dataDir{restored}, 7); got != "" {
		t.Errorf("etcd writes into its container, and is said to serve %q", got)
	}
}
