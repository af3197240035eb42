//go:build !linux

package cli

// lockedByEtcd cannot tell here. A file that changes while it is read still shows a running etcd.
func lockedByEtcd(any) bool { return false }
