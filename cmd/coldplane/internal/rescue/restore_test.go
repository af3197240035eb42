package rescue

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore"
	"coldplane/internal/tools/testenv"
	"coldplane/report/columns"
)

func restoreText(t *testing.T, r Restore, width int) string {
	t.Helper()
	var text strings.Builder
	w := columns.New(&text, width)
	r.WriteText(w)
	if err := w.Flush(); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestRestoreSteps(t *testing.T) {
	with := func(name, url string) []etcdstore.Member {
		return []etcdstore.Member{{Name: "cp1", PeerURLs: []string{"https://192.0.2.1:2380"}}, {Name: name, PeerURLs: []string{url}}, {Learner: true}}
	}
	const url = "https://192.0.2.2:2380"
	for name, c := range map[string]struct {
		Restore
		want, not string
	}{
		"members": {Restore{File: "a b.db", Revision: 7, Highest: 1e9 + 9, Members: with("cp2", url)},
			"On cp2:\n        etcdutl snapshot restore 'a b.db' --name cp2 --initial-cluster cp1=https://192.0.2.1:2380,cp2=" + url + " --initial-cluster-token rescued-2000000007" +
				" --initial-advertise-peer-urls " + url + " --data-dir /var/lib/etcd/rescued-2000000007 --bump-revision 2000000000 --mark-compacted\n", "NODE"},
		"the plan's line":   {Restore{Highest: 2e9}, "\nRevision bump: 3000000000\n", "alone"},
		"unknown members":   {Restore{}, "--name NODE ", "On :"},
		"command in a name": {Restore{Members: with("\n$(odd)", url)}, "--name NODE ", "odd"},
		"member in a URL":   {Restore{Members: with("cp2", url+"/,odd="+url)}, "--name NODE ", "odd"},
		"etcd 3.4":          {Restore{ClusterVersion: "3.4.0"}, "etcdctl snapshot restore", "etcdutl"},
		"text in a version": {Restore{ClusterVersion: "3.6.odd"}, "etcdutl of etcd 3.6.\n", "odd"},
		"controllers":       {Restore{ControllersDelete: true}, "6.  Start kube-apiserver alone.", "Start kube-apiserver,"},
	} {
		for _, width := range []int{0, 80} {
			got := regexp.MustCompile(`\\\n +`).ReplaceAllString(restoreText(t, c.Restore, width), "")
			if !strings.Contains(got, c.want) || strings.Contains(got, c.not) {
				t.Errorf("%s, width %d: want %q and not %q in%s", name, width, c.want, c.not, got)
			}
		}
	}
}

func TestRestoreKeepsOldData(t *testing.T) {
	testenv.Tool(t, "flock")
	dir := t.TempDir()
	replace := strings.Join(replaceData(dir, dir+"/new"), "\n")
	const restored = "mkdir -p new/member/snap; touch new/member/snap/1.snap; printf >new/member/snap/db "
	for _, c := range []struct{ name, before, want string }{
		{"no old data", restored + "a", "a"},
		{"old data", restored + "b", "ba"},
		{"pasted twice", "", "ba"},
		{"failed restore", "mkdir -p new/member/snap", "ba"},
		{"etcd runs", restored + "c; exec 9<member/snap/db; flock 9", "ba"},
		{"second restore", "", "cab"},
	} {
		sh := exec.CommandContext(t.Context(), "sh", "-c", c.before+"\n"+replace)
		sh.Dir = dir
		out, err := sh.CombinedOutput()
		got := ""
		for _, member := range []string{"member", "member.~1~", "member.~2~"} {
			data, _ := os.ReadFile(filepath.Join(dir, member, "snap/db"))
			got += string(data)
		}
		if got != c.want {
			t.Fatalf("%s: the databases are %q, want %q: %v\n%s", c.name, got, c.want, err, out)
		}
	}
}
