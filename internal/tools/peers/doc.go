// Package peers pins etcdutl, which makes real restores in tests and is what the
// speed of the page reader is measured against. It is a module of its own,
// so that nothing of theirs moves a version of coldplane's.
package peers
