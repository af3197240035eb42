//go:build linux

package collect

import (
	"archive/zip"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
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
	n.put("backup/etcd/new.db", withChecksum(db))
	n.put("backup/etcd/damaged.db", strings.ReplaceAll(string(db), "k8s\x00\x0a", "k8s\x00\x0b")) // no older than new.db, so it is read
	n.put("var/backups/other.db", "SQLite format 3")
	if err := os.Chtimes(filepath.Join(n.dir, "var/backups/old.db"), time.Time{}, time.Now().Add(-time.Hour)); err != nil {
		t.Fatal(err)
	}
	files, _ := n.collected(func(*Options) {})
	for name := range files {
		if strings.HasSuffix(name, ".db") {
			t.Errorf("%s is in the bundle", name)
		}
	}
	got := listedBackups(t, files)
	if len(got) != 2 || got[0].Path != "/backup/etcd/new.db" || !got[0].Sealed || got[1].Path != "/var/backups/old.db" || got[1].Sealed {
		t.Errorf("want the sealed new.db, then old.db: %+v", got)
	}
}

func withChecksum(db []byte) string {
	sum := sha256.Sum256(db)
	return string(db) + string(sum[:])
}

func TestBackupsAreVerified(t *testing.T) {
	db, err := storetest.Build("member 1 name=cp1 peer=https://10.0.0.11:2380\nput /registry/namespaces/default gvk=v1/Namespace size=40000")
	if err != nil {
		t.Fatal(err)
	}
	good := withChecksum(db)
	zipped := func(content string) string {
		var b strings.Builder
		z := zip.NewWriter(&b)
		w, _ := z.Create("snapshot")
		if _, err := io.WriteString(w, content); err != nil || z.Close() != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	gz := gzipped(t, good)
	wrong := string(db) + strings.Repeat("x", sha256.Size)
	for name, c := range map[string]struct {
		files [][2]string // the newest first
		want  string
	}{
		"zip":                         {[][2]string{{"a.db.zip", zipped(good)}, {"b.db", good}}, "a.db.zip verified, b.db"},
		"gzip":                        {[][2]string{{"a.db.gz", gz}}, "a.db.gz verified"},
		"wrong checksum":              {[][2]string{{"a.db", wrong}, {"b.db.zip", zipped(wrong)}, {"c.db", good}}, "c.db verified"},
		"unfinished downloads":        {[][2]string{{"a.db", good[:len(db)-8192]}, {"b.db.gz", gz[:len(gz)-20]}, {"c.db.zip", zipped(good)[:300]}, {"d.db", good}}, "d.db verified"},
		"damaged before it was saved": {[][2]string{{"a.db", withChecksum([]byte(strings.ReplaceAll(string(db), `{"id"`, `["id"`)))}, {"b.db", good}}, "b.db verified"},
		"not a database":              {[][2]string{{"a.db.zip", zipped("text")}, {"b.db", good}}, "b.db verified"},
		"behind many copies":          {append(slices.Repeat([][2]string{{"", string(db)}}, maxBackups+2), [2]string{"z.db", good}), "z.db verified"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newTree(t)
			for i, f := range c.files {
				p := "var/backups/" + cmp.Or(f[0], fmt.Sprintf("copy%d.db", i))
				n.put(p, f[1])
				if err := os.Chtimes(filepath.Join(n.dir, p), time.Time{}, time.Now().Add(-time.Duration(i)*time.Hour)); err != nil {
					t.Fatal(err)
				}
			}
			files, _ := n.collected(func(*Options) {})
			var got []string
			for _, b := range listedBackups(t, files) {
				if b.Verified {
					b.Path += " verified"
				}
				if b.Sealed {
					got = append(got, filepath.Base(b.Path))
				}
			}
			if strings.Join(got, ", ") != c.want {
				t.Errorf("got %q, want %s", got, c.want)
			}
		})
	}
}

func TestBackupsAreDatedByTheirData(t *testing.T) {
	n := newTree(t)
	monday := time.Date(2026, 1, 5, 0, 0, 0, 0, time.UTC)
	for age, name := range []string{"monday.db.gz", "tuesday.db", "wednesday.db"} { // the older data was copied last
		db, err := storetest.Build("member 1 name=cp1 peer=https://10.0.0.11:2380\nput /registry/configmaps/a/b count=2000 size=900\nobject\n" +
			"{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: a, namespace: kube-system}, spec: {renewTime: '" +
			monday.AddDate(0, 0, age).Format("2006-01-02T15:04:05.000000Z") + "'}}\nend\nput /registry/configmaps/a/c")
		if err != nil {
			t.Fatal(err)
		}
		content := withChecksum(db)
		if age == 0 {
			content = gzipped(t, content)
		}
		n.put("var/backups/"+name, content)
		if err := os.Chtimes(filepath.Join(n.dir, "var/backups", name), time.Time{}, time.Now().Add(-time.Duration(age)*time.Hour)); err != nil {
			t.Fatal(err)
		}
	}
	files, _ := n.collected(func(*Options) {})
	got := listedBackups(t, files)
	if len(got) != 3 || got[0].Path != "/var/backups/wednesday.db" || !got[1].Verified || got[0].Revision != 2003 || !got[2].LastWrite.Equal(monday) {
		t.Errorf("want wednesday.db at revision 2003, the verified tuesday.db, then monday.db.gz: %+v", got)
	}
}

func listedBackups(t *testing.T, files map[string]string) (listed []hostfacts.Backup) {
	t.Helper()
	for name, content := range files {
		if strings.HasSuffix("/"+name, hostfacts.BackupsPath) {
			if err := json.Unmarshal([]byte(content), &listed); err != nil {
				t.Fatal(err)
			}
		}
	}
	return listed
}

func gzipped(t *testing.T, content string) string {
	t.Helper()
	var b strings.Builder
	w := gzip.NewWriter(&b)
	if _, err := io.WriteString(w, content); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	return b.String()
}
