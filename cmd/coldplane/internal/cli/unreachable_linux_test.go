package cli

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/bundle/archive"
	"coldplane/report"
)

func TestSSHFailure(t *testing.T) {
	for line, want := range map[string]archive.SSHFailure{
		"ssh: connect to host fd00::2 port 22: No route to host":             archive.SSHNoRoute,
		"ssh: connect to host fd00::2 port 22: Network is unreachable":       archive.SSHNoRoute,
		"channel 0: open failed: connect failed: No route to host":           archive.SSHNoRoute,
		"ssh: connect to host fd00::2 port 22: Connection timed out":         archive.SSHTimeout,
		"Connection timed out during banner exchange":                        archive.SSHTimeout,
		"ssh: connect to host fd00::2 port 22: Connection refused":           archive.SSHRefused,
		"ssh: Could not resolve hostname fd00::2: Name or service not known": archive.SSHUnresolved,
		"root@fd00::2: Permission denied (publickey).":                       archive.SSHLogin,
		"Host key verification failed.":                                      archive.SSHHostKey,
		"sudo: a password is required":                                       archive.SSHSudo,
		"sudo-rs: interactive authentication is required":                    archive.SSHSudo,
		"sudo-rs: I'm sorry ops. I'm afraid I can't do that":                 archive.SSHSudo,
		"sudo: I'm sorry ops. I'm afraid I can't do that":                    archive.SSHSudo,
		"sudo: Sorry, user ops may not run sudo on cp1.":                     archive.SSHSudo,
		"Sorry, user ops is not allowed to execute 'sh' as root on cp1.":     archive.SSHSudo,
		"sudo-rs: Maximum 3 incorrect authentication attempts":               archive.SSHSudo,
		"sudo: sudo must be owned by uid 0 and have the setuid bit set":      archive.SSHSudo,
		"kex_exchange_identification: read: Connection reset by peer":        archive.SSHClosed,
		"ssh: connect to host bastion port 22: Connection refused":           archive.SSHJumpHost,
		"root@bastion: Permission denied (publickey).":                       archive.SSHJumpHost,
		"sudo: unable to resolve host cp1: Name or service not known":        "",
		"coldplane: etcd: dial tcp 127.0.0.1:2379: connection refused":       "",
	} {
		if got := sshFailure(line, map[string]string{"hostname": "fd00::2", "proxyjump": "bastion"}); got != want {
			t.Errorf("%s: %q, want %q", line, got, want)
		}
	}
}

func TestReportOfUnreachableNodes(t *testing.T) {
	const power = "Check the power, the VM and the network of cp2 (SSH: no route to host) and cp3 (SSH: no route to host) first."
	for _, c := range []struct {
		input         string
		failure       archive.SSHFailure
		year          int
		first, banner string
	}{
		{"quorum-lost", archive.SSHNoRoute, 2100, power, power},
		{"quorum-lost", archive.SSHRefused, 2100, "Check sshd and the firewall of cp2 (SSH: connection refused) and cp3", "which are up"},
		{"member-wiped-first", archive.SSHLogin, 2100, "Fix your access to cp2", "which are up"},
		{"untouched-three/cp1.tar.zst", archive.SSHTimeout, 2100, "", "which are up"}, // etcd works there
		{"untouched-three", archive.SSHNoRoute, 2000, "", ""},                         // collected since
	} {
		dir := t.TempDir()
		for _, node := range []string{"cp2", "admin@cp3.example.com"} {
			run := &remoteRun{flags: &collectFlags{compress: "zstd"}, node: node, say: func(string) {}}
			if err := run.record(dir, time.Date(c.year, 1, 1, 0, 0, 0, 0, time.UTC), archive.Unreachable{Failure: c.failure}); err != nil {
				t.Fatal(err)
			}
		}
		files, _ := filepath.Glob(dir + "/*.tar.zst")
		for _, records := range [][]string{files, {dir}} {
			_, out, errs := command(t, append([]string{"analyze", "-o", "json", "../../../../testdata/corpus/" + c.input}, records...)...)
			var r report.Report
			if err := json.Unmarshal([]byte(out), &r); err != nil {
				t.Fatal(err, errs)
			}
			if b, _ := report.Fact[report.Banner](&r, report.FactBanner); !strings.Contains(b.Warning, c.banner) || c.banner == "" && b.Warning != "" {
				t.Errorf("%s, %s: the warning is %q", c.input, c.failure, b.Warning)
			}
			if c.first != "" && (!strings.HasPrefix(r.FirstAction(r.HeadlineFinding()), c.first) || !strings.HasPrefix(r.Verdict.Do[0].Text, c.first) || strings.Contains(out, "to get a recovery plan")) {
				t.Errorf("%s, %s: the steps are %+v", c.input, c.failure, r.Verdict.Do)
			}
		}
	}
}
