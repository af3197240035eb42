// Package peers pins etcd and etcdutl, which make real restores in tests. The speed
// of the page reader is measured against etcdutl. It is a module of its own,
// so that nothing of theirs moves a version of coldplane's.
package peers
