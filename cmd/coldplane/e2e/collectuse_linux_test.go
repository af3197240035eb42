package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"coldplane/bundle/bundletest"
	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/report"
)

// A source that does not exist is a wrong command line, not an empty bundle or a
// full one.
func TestUnknownSource(t *testing.T) {
	for _, flag := range []string{"--skip", "--only"} {
		out := filepath.Join(t.TempDir(), "b.tar.zst")
		code, _, errs := command(t, "collect", "--root", t.TempDir(), "-o", out, flag, "logs,jurnal")
		if _, err := os.Stat(out); code != exitUsage || err == nil || !strings.Contains(errs, `invalid value "jurnal"`) || !strings.Contains(errs, "journal, logs, audit, etcd") {
			t.Errorf("%s: exit %d, %s", flag, code, errs)
		}
	}
}

// A bundle for somebody else is not a bundle of another kind.
func TestOtherIdentity(t *testing.T) {
	dir := t.TempDir()
	bundletest.Write(t, dir, map[string]string{"root/etc/hostname": "cp1\n"})
	var ids [2]*age.X25519Identity
	for i := range ids {
		id, err := age.GenerateX25519Identity()
		if err != nil {
			t.Fatal(err)
		}
		ids[i] = id
		bundletest.Write(t, dir, map[string]string{fmt.Sprintf("id%d", i): id.String() + "\n"})
	}
	out := filepath.Join(dir, "b.tar.zst.age")
	if code, _, errs := command(t, "collect", "--root", filepath.Join(dir, "root"), "-o", out, "--reserve", "0", "--recipient", ids[0].Recipient().String()); code != exitOK {
		t.Fatal(errs)
	}
	for _, verb := range []string{"verify", "inspect"} {
		if code, _, errs := command(t, verb, "--identity", filepath.Join(dir, "id0"), out); code != exitOK {
			t.Errorf("%s: exit %d: %s", verb, code, errs)
		}
		code, _, errs := command(t, verb, "--identity", filepath.Join(dir, "id1"), out)
		if code != exitUsage || !strings.Contains(errs, "for a different identity") || strings.Contains(errs, "not a coldplane bundle") {
			t.Errorf("%s with another identity: exit %d: %s", verb, code, errs)
		}
	}
}

// A dead node's disk stands still: its bundle is judged at the time its directory is,
// whenever somebody made it.
func TestDeadDiskIsJudgedAtItsOwnTime(t *testing.T) {
	root := filepath.Join(sampleDir, "nodes/cp2")
	out := filepath.Join(t.TempDir(), "cp2.tar.zst")
	if code, _, errs := command(t, "collect", "--root", root, "-o", out, "--reserve", "0", "--rate", "0"); code != exitOK {
		t.Fatal(errs)
	}
	asOf := func(input string) time.Time {
		_, o, errs := command(t, "analyze", input, "--fail-on", "none", "-o", "json")
		var r report.Report
		if err := json.Unmarshal([]byte(o), &r); err != nil {
			t.Fatal(err, errs)
		}
		if r.AsOf == nil {
			t.Fatalf("%s is judged at no time", input)
		}
		return *r.AsOf
	}
	if a, b := asOf(root), asOf(out); !a.Equal(b) {
		t.Errorf("the disk is judged at %s, its bundle at %s", a, b)
	}
}

// A stream that nobody reads any more ends its collection, also between two pieces
// that may be minutes apart.
func TestNobodyReads(t *testing.T) {
	c := exec.Command(clitest.Program(t), "collect", "--root", nodeTree(t, "cp1"), "-o", "-", "--rate", "10000", "--reserve", "0", "--low-priority=false")
	out, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	defer c.Process.Kill()  //nolint:errcheck // it has ended, or must
	time.Sleep(time.Second) // nothing comes yet: what is packed is held back
	out.Close()
	ended := make(chan error, 1)
	go func() { ended <- c.Wait() }()
	select {
	case <-ended:
	case <-time.After(20 * time.Second): // the log alone takes minutes
		t.Error("it works on for a reader that is gone")
	}
}
