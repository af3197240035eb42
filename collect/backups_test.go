//go:build linux

package collect

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle/hostfacts"
)

func TestBackupsAreListedAndNotTaken(t *testing.T) {
	db, err := storetest.Build("member 1 name=cp1 peer=https://10.0.0.11:2380\nput /registry/namespaces/default gvk=v1/Namespace")
	if err != nil {
		t.Fatal(err)
	}
	n := newTree(t)
	n.put("var/backups/old.db", string(db))
	n.put("backup/etcd/new.db", string(db)+strings.Repeat("x", 32))
	n.put("var/backups/other.db", "SQLite format 3")
	if err := os.Chtimes(filepath.Join(n.dir, "var/backups/old.db"), time.Time{}, time.Now().Add(-time.Hour)); err != nil {
		t.Fatal(err)
	}
	files, _ := n.collected(func(*Options) {})
	var got []hostfacts.Backup
	for name, content := range files {
		if strings.HasSuffix(name, ".db") {
			t.Errorf("%s is in the bundle", name)
		}
		if strings.HasSuffix("/"+name, hostfacts.BackupsPath) {
			if err := json.Unmarshal([]byte(content), &got); err != nil {
				t.Fatal(err)
			}
		}
	}
	if len(got) != 2 || got[0].Path != "/backup/etcd/new.db" || !got[0].Sealed || got[1].Path != "/var/backups/old.db" || got[1].Sealed {
		t.Errorf("want the sealed new.db, then old.db: %+v", got)
	}
}
