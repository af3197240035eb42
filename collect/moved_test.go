//go:build linux

package collect

import (
	"strings"
	"testing"

	"coldplane/bundle/decode/walframe/walframetest"
)

func TestMovedMemberHasItsLogIndexed(t *testing.T) {
	n := newTree(t)
	n.full()
	files, err := walframetest.Build("node 1 cluster c\nput /registry/pods/default/x times=3\nstate\n")
	if err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{"var/lib/etcd/member", "var/lib/etcd/member.old", "root/member-copy"} {
		n.put(dir+"/snap/db", "")
		for _, f := range files {
			n.put(dir+"/"+f.Name, string(f.Data))
		}
	}
	entries, _ := n.collected(func(*Options) {})
	for _, name := range []string{"etcd/wal-index-var-lib-etcd-member.old.jsonl", "etcd/wal-index-root-member-copy.jsonl"} {
		if !strings.Contains(entries[name], `"LastIndex":3`) {
			t.Errorf("%s is %q", name, entries[name])
		}
	}
}
