package e2e

import (
	"archive/tar"
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle/bundletest"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

// Files of the sample's second node.
const (
	cp2DB   = "var/lib/etcd/member/snap/db"
	cp2Log  = "var/log/pods/kube-system_etcd-cp2_00000000000000000000000000000002/etcd/0.log"
	cp2Etcd = "etc/kubernetes/manifests/etcd.yaml"
)

// A changed is a copy of that node.
type changed struct {
	*testing.T
	root string
}

func change(t *testing.T) changed {
	c := changed{t, filepath.Join(t.TempDir(), "cp2")}
	c.must(os.CopyFS(c.root, os.DirFS("../../../testdata/incident/nodes/cp2")))
	return c
}

func (c changed) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c changed) read(name string) string {
	b, err := os.ReadFile(filepath.Join(c.root, name))
	c.must(err)
	return string(b)
}

func (c changed) write(name, text string) { bundletest.Write(c, c.root, map[string]string{name: text}) }

func (c changed) link(name, target string) {
	c.write(name, "")
	c.must(os.Remove(filepath.Join(c.root, name)))
	c.must(os.Symlink(target, filepath.Join(c.root, name)))
}

func (c changed) bundle(args ...string) string {
	out := filepath.Join(c.TempDir(), "b.tar")
	args = append([]string{"collect", "-q", "--root", c.root, "-o", out, "--compress", "none", "--rate", "0", "--low-priority=false", "--reserve", "0"}, args...)
	if code, _, errs := coldplane(c.T, args...); code != 0 {
		c.Fatalf("exit %d: %s", code, errs)
	}
	return out
}

// says checks a rule's outcome for an input with its flags.
func (c changed) says(rule string, want report.Outcome, args ...string) {
	c.Helper()
	_, out, errs := coldplane(c.T, append([]string{"analyze", "-o", "json", "--rules", rule, "--as-of", "2026-05-12T09:30:00Z"}, args...)...)
	var r report.Report
	if err := json.Unmarshal([]byte(out), &r); err != nil || len(r.Results) != 1 || r.Results[0].Outcome != want {
		c.Errorf("%s of %v: want %s: %+v %s", rule, args, want, r.Results, errs)
	}
}

// TestFlawedEvidenceNeverPasses: what a rule looks for may lie in the part that was not read.
func TestFlawedEvidenceNeverPasses(t *testing.T) {
	c := change(t)
	for _, rule := range []string{"CAP101", "ADM101", "QRM106", "STA101", "DIR105"} {
		c.says(rule, report.Pass, c.root)
	}
	c.says("ADM101", report.Unknown, c.root, "--limit", "object-bytes=200")
	c.says("RST101", report.Unknown, c.root, "--limit", "yaml-depth=2")
	c.says("STA102", report.Unknown, c.root, "--limit", "yaml-bytes=1KiB")
	c.says("DIR105", report.Unknown, c.root, "--limit", "raft-snapshot=10")
	c.says("STA101", report.Unknown, c.bundle("--skip", "manifests"))
	cut := c.bundle("--log-bytes", "4096")
	c.says("QRM106", report.Unknown, cut)
	c.says("CAP101", report.Pass, cut)                           // the database answers it
	c.says("QRM101", report.Fail, filepath.Join(c.root, cp2Log)) // it lists the members, and one of them does not answer
	c.write(cp2Log, strings.Repeat("\x93\x00\xf1q\n", 500))
	c.says("QRM106", report.Unknown, c.root)
	db := c.read(cp2DB)
	c.write(cp2DB, db[:len(strings.TrimRight(db, "\x00"))/2])
	c.says("CAP101", report.Unknown, c.root)
	c.says("ADM101", report.Unknown, c.root)
	c.write(cp2DB, strings.ReplaceAll(db, "\x12\x03Pod\x12", "\x12\x03Pod\x17"))
	c.says("HAV401", report.Unknown, c.root)
	c.write(cp2DB, strings.ReplaceAll(db, `"peerURLs":`, `"peerURLs";`))
	c.says("DIR105", report.Unknown, c.root)
	if code, out, _ := coldplane(t, "verify", filepath.Join(c.root, cp2DB)); code == 0 || !strings.Contains(out, "3 records of etcd's own state are malformed") {
		t.Errorf("exit %d: %s", code, out)
	}
}

// TestOverwritingMakesNoFault, and hides none.
func TestOverwritingMakesNoFault(t *testing.T) {
	c := change(t)
	manifest := c.read(cp2Etcd)
	byVariable := func(flag, value string) string {
		return strings.NewReplacer("--data-dir=/var/lib/etcd", flag, "    image:", "    env: [{name: DATA, value: "+value+"}]\n    image:").Replace(manifest)
	}
	c.write(cp2Etcd, byVariable("--data-dir=$(DATA)", "/var/lib/etcd"))
	c.says("DIR101", report.Pass, c.root)
	c.says("DIR101", report.Pass, c.bundle())
	c.write(cp2Etcd, strings.ReplaceAll(c.read(cp2Etcd), "DATA", "SECRET"))
	c.says("DIR101", report.Unknown, c.bundle())
	c.write(cp2Etcd, byVariable("--data-dir="+strings.Repeat("$(DATA)", 300), strings.Repeat("a", 10_000)))
	c.says("DIR101", report.Unknown, c.root) // more than any process is started with
	c.write(cp2Etcd, strings.Repeat("\x00", len(manifest)))
	c.says("STA102", report.Fail, c.bundle())

	c = change(t)
	c.write("moved", c.read(cp2DB))
	c.link(cp2DB, "/moved")
	c.says("CAP101", report.Pass, c.root)
}

// TestOtherPlaces: links and unusual directories change no answer.
func TestOtherPlaces(t *testing.T) {
	c := change(t)
	c.must(os.MkdirAll(filepath.Join(c.root, "nodes/x/etc/kubernetes"), 0o755))
	c.says("STA101", report.Pass, c.root)
	c.write("data/keep", "")
	for _, dir := range []string{"var/lib/etcd/member/wal", "var/lib/etcd"} {
		c.must(os.Rename(filepath.Join(c.root, dir), filepath.Join(c.root, "data", filepath.Base(dir))))
		c.link(dir, "/data/"+filepath.Base(dir))
	}
	c.write("srv/tls/server.crt", c.read("etc/kubernetes/pki/etcd/server.crt"))
	c.write(cp2Etcd, strings.ReplaceAll(c.read(cp2Etcd), "/etc/kubernetes/pki/etcd", "/srv/tls"))
	b := c.bundle()
	c.says("DIR104", report.Pass, b)
	c.says("DIR105", report.Pass, b)
	if _, out, errs := coldplane(t, "inspect", b, "--cat", "srv/tls/server.crt"); out != c.read("srv/tls/server.crt") {
		t.Errorf("the certificate is not in the bundle: %s", errs)
	}
}

// TestFlawedArchives: a refused database is not an empty one, and behind a cut lie other nodes.
func TestFlawedArchives(t *testing.T) {
	c := change(t)
	pack := func(dir string, more ...*tar.Header) string {
		var b bytes.Buffer
		w := tar.NewWriter(&b)
		c.must(w.AddFS(os.DirFS(dir)))
		for _, h := range more {
			c.must(w.WriteHeader(h))
		}
		c.write("../a.tar", b.String()+strings.Repeat("\x00", 2048))
		return filepath.Join(c.root, "../a.tar")
	}
	several := t.TempDir()
	c.must(os.CopyFS(filepath.Join(several, "nodes/cp2"), os.DirFS(c.root)))
	c.says("RST101", report.Pass, pack(several))
	c.says("RST101", report.Unknown, pack(several, &tar.Header{Name: "cut", Size: 1 << 20}))
	c.must(os.Remove(filepath.Join(c.root, cp2DB)))
	c.says("DIR105", report.Unknown, pack(c.root, &tar.Header{Name: cp2DB, Typeflag: tar.TypeLink, Linkname: "other"}))
}

// TestNothingLeavesUnderAnotherName: by a link, a label, an encoding, or as a key of etcd.
func TestNothingLeavesUnderAnotherName(t *testing.T) {
	c := change(t)
	c.write("etc/shadow", "of-the-shadow\n")
	c.link(cp2Log, "/etc/shadow")
	c.write("root/0.log.3", "of-the-shadow\n")
	c.link(cp2Log+".3", "/root/0.log.3")
	c.write(cp2Log+".1", "\xff\xfeof-another-encoding")
	c.write("var/lib/docker/a-json.log", "of-docker\n")
	c.link(cp2Log+".2", "/var/lib/docker/a-json.log")
	c.link("var/log/journal/machine", t.TempDir())
	_, key, _ := ed25519.GenerateKey(nil)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	c.must(err)
	mislabelled := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	c.write("etc/kubernetes/pki/x.crt", mislabelled)
	name := "glpat-" + strings.Repeat("job7-", 5)
	db, err := storetest.Build("put /registry/jobs/a/" + name + " gvk=batch/v1/Job count=3")
	c.must(err)
	c.write(cp2DB, string(db))

	made := c.bundle()
	if _, out, errs := coldplane(t, "get", "jobs", made, "-A", "-o", "name"); strings.Count(out, "\n") != 3 {
		t.Errorf("three jobs became %q %s", out, errs)
	}
	c.holds(made, map[string]bool{
		"of-the-shadow": false, "of-another-encoding": false, strings.Split(mislabelled, "\n")[1]: false, name: false,
		"of-docker": true, "/var/log/journal/machine is a symbolic link": true,
	})
}

func TestAddedEntryLeavesABundleChecked(t *testing.T) {
	c := change(t)
	b, err := os.ReadFile(c.bundle())
	c.must(err)
	more := bytes.NewBuffer(b[:len(b)-1024])
	w := tar.NewWriter(more)
	c.must(w.WriteHeader(&tar.Header{Name: "nodes/x/etc/kubernetes/", Typeflag: tar.TypeDir}))
	c.must(w.Close())
	c.write("more.tar", more.String())
	if _, out, _ := coldplane(t, "analyze", filepath.Join(c.root, "more.tar"), "-o", "json"); !strings.Contains(out, `"state": "altered"`) {
		t.Errorf("%.900s", out)
	}
}

// TestNothingReadIsOverwritten, under whichever flag and by whichever way.
func TestNothingReadIsOverwritten(t *testing.T) {
	c := change(t)
	c.write("../mine", "")
	c.link("../way", "cp2/etc")
	c.link("out", "../mine")
	t.Chdir(filepath.Join(c.root, "../way"))
	for _, args := range [][]string{
		{"analyze", c.root, "--identity", "../../mine", "--out", "../../mine"}, {"analyze", c.root, "--config", "../../mine", "--report", "json=../../mine"},
		{"analyze", c.root, "--out", "../" + cp2DB}, {"analyze", c.root, "--out", "../out"}, {"analyze", c.root, "--spool", "."},
		{"collect", "--root", c.root, "-o", filepath.Dir(c.root) + "/way/../b.tar"},
	} {
		if code, _, errs := coldplane(t, args...); code != exitUsage || !strings.Contains(errs, " input ") {
			t.Errorf("%v: exit %d: %s", args, code, errs)
		}
	}
	c.root = ".."
	c.says("STA101", report.Pass, c.bundle())
}

// TestUsersLinks lead root neither to what the user may not read, nor over evidence.
func TestUsersLinks(t *testing.T) {
	if os.Geteuid() != 0 {
		testenv.Missing(t, "only root can make another user's files")
	}
	c := change(t)
	c.write("root/private/config", "of-root: 1\n")
	c.write("home/a/own", "of-the-user: 1\nroot:$6$a-hash::\n")
	c.must(os.Chown(filepath.Join(c.root, "home/a/own"), 999, 999))
	for link, target := range map[string]string{"a/.kube/config": "../own", "b/.kube/config": "/root/private/config", "c/.kube": "/root/private",
		"d/.kube/config": "/" + cp2DB, "e/.kube/config": "/" + cp2Log, "f/.kube/config": "/var/lib/kubelet/config.yaml"} {
		c.link("home/"+link, target)
		c.must(os.Lchown(filepath.Join(c.root, "home", link), 999, 999))
	}
	c.must(os.Rename(filepath.Join(c.root, "var/lib/etcd"), filepath.Join(c.root, "root/private/moved")))
	c.link("var/lib/etcd", "/root/private/moved")
	c.must(errors.Join(os.Chmod(filepath.Join(c.root, "var/lib"), 0o755), os.Lchown(filepath.Join(c.root, "var/lib/etcd"), 1001, 1001))) // root's all the same
	b := c.bundle()
	c.holds(b, map[string]bool{"of-root": false, "a-hash": false, "of-the-user": true})
	for _, rule := range []string{"CAP101", "QRM106", "STA102"} {
		c.says(rule, report.Pass, b)
	}
}

// TestHangingIsNotAlive, and a control plane that is down is an incident without any finding.
func TestHangingIsNotAlive(t *testing.T) {
	c := change(t)
	own := regexp.MustCompile(`--advertise-client-urls=(\S+)`).FindStringSubmatch(c.read(cp2Etcd))[1]
	c.write("host/processes.json", `[{"pid":7,"comm":"etcd","state":"D"}]`)
	c.write("probe/ladder.json", `[{"name":"etcd","url":"`+own+`","rungs":[{"step":"tcp","ok":true},{"step":"tls","error":"context deadline exceeded"}]},
		{"name":"local","rungs":[{"step":"get","status":302}]}]`)
	_, out, _ := coldplane(t, "analyze", c.root, "-o", "json", "--rules", "STA101")
	for _, want := range []string{`"state": "dead",\s+"text": "\S+ accepts connections but does not respond`, "The control plane is down"} {
		if !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("the report lacks %s", want)
		}
	}
}
