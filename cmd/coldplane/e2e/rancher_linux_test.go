package e2e

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

const (
	k3sServer  = "var/lib/rancher/k3s/server/"
	rke2Server = "var/lib/rancher/rke2/server/"
	k3sUnit    = "etc/systemd/system/k3s.service"
)

var rancherNow = time.Date(2026, 12, 26, 9, 35, 0, 0, time.UTC)

// rancherNodes is a copy of the node roots of one cluster, which a test may change.
type rancherNodes struct {
	*testing.T
	dir string
}

func rancherCluster(t *testing.T, name string) rancherNodes {
	t.Helper()
	dir := filepath.Join(t.TempDir(), name)
	unpack(t, "../../../testdata/rancher/roots/"+name+".tar.zst", dir)
	return rancherNodes{t, dir}
}

func (c rancherNodes) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// put writes a file that was last changed some time ago.
func (c rancherNodes) put(file, content string, age time.Duration) {
	c.Helper()
	p := filepath.Join(c.dir, file)
	c.must(os.MkdirAll(filepath.Dir(p), 0o700))
	c.must(os.WriteFile(p, []byte(content), 0o700))
	c.must(os.Chtimes(p, time.Time{}, rancherNow.Add(-age)))
}

func (c rancherNodes) remove(pattern string) {
	c.Helper()
	for _, p := range c.glob(pattern) {
		c.must(os.RemoveAll(p))
	}
}

func (c rancherNodes) glob(pattern string) []string {
	c.Helper()
	paths, err := filepath.Glob(filepath.Join(c.dir, pattern))
	c.must(err)
	return paths
}

func (c rancherNodes) analyze(inputs ...string) *report.Report {
	c.Helper()
	if inputs == nil {
		inputs = c.glob("*")
	}
	_, out, _ := command(c.T, slices.Concat([]string{"analyze", "-o", "json", "--as-of", rancherNow.Format(time.RFC3339)}, inputs)...)
	return parseReport(c.T, []byte(out))
}

func (c rancherNodes) bundles() (out []string) {
	c.Helper()
	for _, root := range c.glob("*") {
		out = append(out, filepath.Join(c.TempDir(), filepath.Base(root)+".tar.zst"))
		_, _, errs := commandAt(c.T, rancherNow, false, "collect", "-q", "--root", root, "-o", out[len(out)-1], "--rate", "0", "--low-priority=false", "--reserve", "0")
		if _, err := os.Stat(out[len(out)-1]); err != nil {
			c.Fatal(errs)
		}
	}
	return out
}

// plan returns a report's plan as text, after it has checked what holds for every plan of k3s and RKE2.
func (c rancherNodes) plan(r *report.Report) string {
	c.Helper()
	if r.Recovery == nil {
		c.Fatalf("no plan: %+v", r.Verdict.Do)
	}
	steps, text := r.Recovery.Steps, r.Recovery.Title+"\n"
	if !strings.Contains(steps[0].Text, "follows the documentation") || !strings.Contains(steps[0].Text, "has not run it") {
		c.Errorf("the first step does not say that the plan is untried: %s", steps[0].Text)
	}
	checked, begun := map[string]bool{}, false
	for _, s := range steps {
		switch precondition := s.Expect == "passed"; {
		case precondition && (begun || regexp.MustCompile(`systemctl (stop|start)|pkill -|\bmv [^"]*/`).MatchString(s.Command)):
			c.Errorf("a precondition comes late or changes something: %+v", s)
		case precondition:
			checked[s.Node] = true
		case !checked[s.Node]:
			c.Errorf("nothing checks the preconditions of %+v", s)
		default:
			begun = true
		}
		if out, err := exec.CommandContext(c.Context(), "bash", "-n", "-c", s.Command+"\n"+s.Check).CombinedOutput(); err != nil || s.Check == "" {
			c.Errorf("%s in %+v", out, s)
		}
		text += "# on " + s.Node + "\n" + s.Command + "\n# check: " + s.Check + "\n"
	}
	expectText(c.T, text, "", `killall|systemctl (re)?start [^-]`)
	return text
}

// refused checks that a report has no plan, and says why with a link.
func (c rancherNodes) refused(why string) {
	c.Helper()
	r := c.analyze()
	if r.Recovery != nil {
		c.Fatalf("got the plan %s", c.plan(r))
	}
	expectText(c.T, r.Verdict.Do[len(r.Verdict.Do)-1].Text, why+`.* Follow https://docs\.(k3s|rke2)\.io/`, "")
}

// snapshotOf is a snapshot of a cluster with a token.
func (c rancherNodes) snapshotOf(token string) string {
	db, err := storetest.Build(fmt.Sprintf("member 1 name=cp1 peer=https://10.0.0.11:2380\nput /bootstrap/%.6x size=100\ntrailer\n", sha256.Sum256([]byte(token))))
	c.must(err)
	return string(db)
}

func (c rancherNodes) zipped(content string) string {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	w, err := z.Create("etcd-snapshot")
	c.must(err)
	_, err = w.Write([]byte(content))
	c.must(err)
	c.must(z.Close())
	return b.String()
}

// rehearse runs a node's steps inside its root, with stubs for every program that acts on a machine.
// It returns what the stubs were asked, and what the steps printed.
func (c rancherNodes) rehearse(r *report.Report, node, execStart string) (log string, ok bool) {
	c.Helper()
	root, bin := filepath.Join(c.dir, node), c.TempDir()
	for _, tool := range strings.Fields("cat cp cut df du env find grep gzip head ls mkdir mv od rm sed sha256sum tail touch tr") {
		p, err := exec.LookPath(tool)
		if err != nil {
			testenv.Missing(c.T, "needs %s", tool)
		}
		c.must(os.Symlink(p, filepath.Join(bin, tool)))
	}
	const kubectl = `case "$*" in *creationTimestamp*) echo 2020-01-01T00:00:00Z;; *) echo ok;; esac`
	server := `[ "$1" = kubectl ] && exec "$ROOT"/var/lib/rancher/rke2/bin/kubectl "$@"
printf 'server:'; printf ' [%s]' "$@"; echo " name=$K3S_NODE_NAME"
for db in "$ROOT"/var/lib/rancher/*/server/db; do touch "$db/reset-flag"; done`
	for name, script := range map[string]string{"mountpoint": "exit 1", "curl": `cat "$ROOT"/health 2>/dev/null || echo 000`, "pkill": `echo "pkill $*"; exit 1`, "k3s": server,
		"systemctl": `case $1 in show) echo "ExecStart={ path=x ; argv[]=$START ; ignore_errors=no }";; is-active) [ "${3%agent}" = "$3" ];;
start) echo "systemctl $*"; cat "$ROOT"/etc/rancher/*/config.yaml.d/* 2>/dev/null; true;; *) echo "systemctl $*";; esac`} {
		c.must(os.WriteFile(filepath.Join(bin, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700))
	}
	for file, script := range map[string]string{"usr/local/bin/k3s": server, "usr/local/bin/rke2": server, "var/lib/rancher/rke2/bin/kubectl": kubectl} {
		c.put(node+"/"+file, "#!/bin/sh\n"+script+"\n", 0)
	}
	c.must(os.MkdirAll(filepath.Join(root, "proc/1/fd"), 0o700))
	inside := regexp.MustCompile(`/(var/lib/rancher|etc/rancher|etc/systemd|usr/local/bin|root|proc)/`)
	var script string
	for _, s := range r.Recovery.Steps {
		if s.Node == node {
			script += "{ :\n" + s.Command + "\n} && { " + s.Check + "\n} | grep -F " + s.Expect + " || exit 1\n"
		}
	}
	cmd := exec.CommandContext(c.Context(), "bash", "--norc", "-c", inside.ReplaceAllString(script, root+"$0"))
	cmd.Env, cmd.Dir = []string{"PATH=" + bin, "ROOT=" + root, "START=" + execStart}, root
	out, err := cmd.CombinedOutput()
	return strings.ReplaceAll(string(out), root, ""), err == nil
}

func TestK3sRestore(t *testing.T) {
	c := rancherCluster(t, "rawcopy")
	expectText(t, c.plan(c.analyze()), `systemctl stop k3s.*# on cp1\n[^#]*set_aside \S+/db/etcd [^#]*k3s server --cluster-reset --cluster-reset-restore-path=/`+k3sServer+`db/snapshots/etcd-snapshot-cp1-\d+ `+
		`.*# on cp2\n[^#]*set_aside[^#]*systemctl start.*# on cp3\n[^#]*set_aside[^#]*systemctl start`, "")
}

func TestRancherRestoreOnAJoinedServer(t *testing.T) {
	c := rancherCluster(t, "rke2-restore")
	expectText(t, c.plan(c.analyze()), `# on cp2\n[^#]*set_aside \S+/db/etcd [^#]*rke2 server --cluster-reset --cluster-reset-restore-path=\S+cp2-\d+ --etcd-s3=false --server= &&\n`+
		`.*# on cp1\n[^#]*server: https://10\.0\.0\.12:9345[^#]*set_aside.*# on cp3\n[^#]*server: https://10\.0\.0\.12:9345`, "")
}

func TestRancherRestorePrefersTheFirstServer(t *testing.T) {
	c := rancherCluster(t, "rke2-first")
	expectText(t, c.plan(c.analyze()), `^Restore etcd from \S+cp1-\d+\n`, `--server=|config\.yaml\.d`)

	// A snapshot of a later round wins, and the first server then needs a URL and a token.
	c.put("cp3/"+rke2Server+"db/snapshots/etcd-snapshot-cp3-new", c.snapshotOf("secret"), time.Minute)
	c.put("cp1/etc/rancher/rke2/config.yaml", "cni: canal\n", 0)
	c.put("cp1/"+rke2Server+"token", "K10abc::server:secret\n", 0)
	r := c.analyze()
	expectText(t, c.plan(r), `^Restore etcd from \S+cp3-new\n`, "")
	log, ok := c.rehearse(r, "cp1", "")
	expectText(t, log, `start --no-block rke2-server\nserver: https://10\.0\.0\.13:9345\ntoken-file: /`+rke2Server+"token\n", "")
	if !ok || c.glob("cp1/etc/rancher/rke2/config.yaml.d/*") != nil || c.glob("cp1/"+rke2Server+"db/etcd") != nil || c.glob("cp1/"+rke2Server+"db/etcd.before-*/member/snap/db") == nil {
		t.Errorf("the drop-in stays, or the data was not set aside:\n%s", log)
	}
}

func TestSlowRancherVerifyPrintsNoCommands(t *testing.T) {
	c := rancherCluster(t, "rke2-first")
	_, out, _ := command(t, "verify", c.glob("cp2/" + rke2Server + "db/snapshots/*")[0])
	expectText(t, out, `coldplane\s+analyze.*https://docs\.rke2\.io/`, `systemctl|mv -T|etcdutl`)

	snapshot := c.snapshotOf("secret")
	c.put("cp2/"+rke2Server+"db/snapshots/copy", snapshot[:len(snapshot)-sha256.Size], 0)
	_, out, _ = command(t, "verify", filepath.Join(c.dir, "cp2", rke2Server, "db/snapshots/copy"))
	expectText(t, out, `RKE2 itself restores only a snapshot.*coldplane rescue`, `cluster-reset`)
}

func TestSlowRancherCompressedSnapshot(t *testing.T) {
	c := rancherCluster(t, "zip")
	const want = `^Restore etcd from \S+\.zip\n.*unzip -p.*--cluster-reset-restore-path=/root/\S+/restore\.db `
	expectText(t, c.plan(c.analyze()), want, "")
	expectText(t, c.plan(c.analyze(c.bundles()...)), want, "")
	c.put("cp1/etc/os-release", "ID=debian\n", 0) // a whole root file system is not searched for archives
	c.put("cp1/"+rke2Server+"db/snapshots/unfinished.zip", c.zipped(c.snapshotOf("secret"))[:400], time.Minute)
	expectText(t, c.plan(c.analyze()), want, "unfinished")
}

// The first step stops the plan for whatever the restore would find out too late.
func TestRancherRestorePreconditions(t *testing.T) {
	const snapshot = "cp1/" + rke2Server + "db/snapshots/etcd-snapshot-new.zip"
	const config = "cp1/etc/rancher/rke2/config.yaml"
	for want, change := range map[string]func(rancherNodes){
		`server: \[server\] \[--cluster-reset\].*start --no-block`: func(rancherNodes) {},
		"STOP: server/token":                  func(c rancherNodes) { c.put("cp1/"+rke2Server+"token", "K10abc::server:other\n", 0) },
		"STOP: the snapshot is missing":       func(c rancherNodes) { c.put(snapshot, c.zipped("x"+c.snapshotOf("se:cret")[1:]), 0) },
		"STOP: this node is not a server":     func(c rancherNodes) { c.remove("cp1/" + rke2Server) },
		"STOP: this plan has already run":     func(c rancherNodes) { c.put("cp1/"+rke2Server+"db/etcd.before-recovery-20261226-0935/name", "", 0) },
		"etcd-snapshot-new.zip: No such file": func(c rancherNodes) { c.remove(snapshot) },
		"STOP: the configured token":          func(c rancherNodes) { c.put(config, "token: other\n", 0) },
	} {
		t.Run(want, func(t *testing.T) {
			c := rancherCluster(t, "zip")
			c.put(snapshot, c.zipped(c.snapshotOf("se:cret")), time.Minute)
			c.put("cp1/"+rke2Server+"token", "K10abc::server:se:cret\n", 0)
			c.put(config, "token: se:cret\n", 0)
			r := c.analyze()
			change(c)
			log, ok := c.rehearse(r, "cp1", "")
			expectText(t, log, want, "")
			if works := strings.HasPrefix(want, "server:"); ok != works || strings.Contains(log, "systemctl stop") != works {
				t.Errorf("succeeded: %v\n%s", ok, log)
			}
		})
	}
}

func TestSlowRancherPrefersAValidChecksum(t *testing.T) {
	c := rancherCluster(t, "rawcopy")
	good := c.snapshotOf("secret")
	for i := range 4 {
		c.put(fmt.Sprintf("cp1/var/backups/copy%d.db", i), good[:len(good)-sha256.Size], time.Minute)
	}
	c.put("cp2/"+k3sServer+"db/snapshots/etcd-snapshot-cp2.part", good[:len(good)-5000], time.Minute)
	c.put("cp3/"+k3sServer+"db/snapshots/etcd-snapshot-cp3", good[:len(good)-sha256.Size]+strings.Repeat("\x00", sha256.Size), time.Minute)
	const want = `^Restore etcd from \S+/etcd-snapshot-cp1-\d+\n`
	expectText(t, c.plan(c.analyze()), want, "")
	expectText(t, c.plan(c.analyze(c.bundles()...)), want, "")

	c.remove("cp1/" + k3sServer + "db/snapshots")
	c.refused("No snapshot on the servers has a checksum")
}

func TestRancherResetKeepsTheUnitsArguments(t *testing.T) {
	c := rancherCluster(t, "rawcopy")
	expectText(t, c.plan(c.analyze()), `k3s server --cluster-reset [^\n]* --node-ip 10\.0\.0\.11 --node-name cp1 --secrets-encryption &&\n`, "")

	// As the installer writes it, with secrets that no report may hold.
	args := []string{"--node-ip=10.0.0.11", "--node-name", "first", "--agent-token", "agent-secret", "-s", "https://lb.example:6443", "--etcd-snapshot-schedule-cron", "0 * * * *", "--disable-network-policy=true"}
	c.put("cp1/"+k3sUnit, "[Service]\nEnvironmentFile=-/etc/systemd/system/%N.service.env\nExecStart=/usr/local/bin/k3s \\\n    server \\\n\t'"+strings.Join(args, "' \\\n\t'")+"' \\\n\n", 0)
	c.put("cp1/"+k3sUnit+".env", "K3S_TOKEN='env-secret'\nK3S_NODE_NAME=\"named\"\n", 0)
	c.put("cp1/"+k3sServer+"token", "K10abc::server:env-secret\n", 0)
	c.put("cp1/"+k3sServer+"db/snapshots/etcd-snapshot-new", c.snapshotOf("env-secret"), time.Minute)
	for _, r := range []*report.Report{c.analyze(), c.analyze(c.bundles()...)} {
		expectText(t, c.plan(r), "--server= ", `-secret|xxx|lb\.example`)
		log, ok := c.rehearse(r, "cp1", "/usr/local/bin/k3s server "+strings.Join(args, " "))
		for _, want := range []string{`\[--node-ip\] \[10\.0\.0\.11\]`, `\[--node-name\] \[first\]`, `\[--agent-token\] \[agent-secret\]`, `\[--disable-network-policy=true\]`, `name=named\n`} {
			expectText(t, log, want, `lb\.example|cron`)
		}
		if !ok {
			t.Error(log)
		}
		c.remove("cp1/" + k3sServer + "db/etcd.before-*")
	}
}

func TestSlowRancherResetWithoutTheConfiguration(t *testing.T) {
	c := rancherCluster(t, "rke2-restore")
	c.remove("*/etc/rancher")
	expectText(t, c.plan(c.analyze()), ` --server= `, "")
}

func TestSlowRancherFailedRestoreCanBeRepeated(t *testing.T) {
	c := rancherCluster(t, "zip")
	r := c.analyze()
	r.Recovery.Steps = slices.DeleteFunc(r.Recovery.Steps, func(s report.Step) bool { return s.Expect != "done" })
	r.Recovery.Steps[0].Command = "checked=passed\n" + r.Recovery.Steps[0].Command // in the shell of the first attempt
	c.put("cp1/"+rke2Server+"db/etcd.before-recovery-20261226-0935/member/snap/db", "old", 0)
	if log, ok := c.rehearse(r, "cp1", ""); !ok || string(readFile(t, c.glob("cp1/" + rke2Server + "db/etcd.before-*/member/snap/db")[0])) != "old" {
		t.Errorf("it fails, or overwrites the old data:\n%s", log)
	}
}

func TestSlowRancherPlanGoesOnAfterACut(t *testing.T) {
	for _, name := range []string{"rke2-first", "rawcopy", "k3s-replace"} {
		c := rancherCluster(t, name)
		r := c.analyze()
		r.Recovery.Steps = slices.DeleteFunc(r.Recovery.Steps, func(s report.Step) bool { return s.Expect != "stopped" })
		for i := range r.Recovery.Steps {
			s := &r.Recovery.Steps[i]
			s.Command, s.Check = "checked=passed\n"+s.Command, "echo stopped"
			if log, ok := c.rehearse(r, s.Node, ""); !ok {
				t.Fatal(log)
			}
		}
		holds := c.glob("*/etc/systemd/system/*.d/zz-recovery-*")
		if holds == nil {
			t.Fatalf("%s: nothing keeps the servers stopped", name)
		}
		next := c.plan(c.analyze())
		for _, s := range r.Recovery.Steps {
			expectText(t, next, `# on `+s.Node+`\n[^#]*rm -f \S+/`+filepath.Base(holds[0])+`[^#]*systemctl start`, "")
		}
	}
}

func TestSlowRancherTriesTheUnitsURLFirst(t *testing.T) {
	c := rancherCluster(t, "k3s-replace")
	c.put("cp3/"+k3sUnit, "[Service]\nExecStart=/usr/local/bin/k3s server --server https://10.0.0.99:6443\n", 0)
	expectText(t, c.plan(c.analyze()), `/cacerts.*checked=passed.*member remove.*/cacerts[^#]*set_aside`, "")
}

func TestSlowRancherRotatesOnlyServersOfOneRole(t *testing.T) {
	c := rancherCluster(t, "k3s-expired")
	c.put("cp3/etc/rancher/k3s/config.yaml.d/role.yaml", "disable-etcd: true\n", 0)
	c.refused("separate roles")
}

func TestSlowRancherRefusesWhatItCannotConfirm(t *testing.T) {
	for why, files := range map[string]map[string]string{
		"cannot repeat them":     {"cp1/" + k3sUnit: "[Service]\nExecStart=/usr/local/bin/k3s server $ARGS\n"},
		"needs the arguments":    {"cp1/" + k3sUnit + ".d/a.conf": "[Service]\nExecStart=\nExecStart=/opt/wrapper.sh\n"},
		"separate roles":         {"cp3/etc/rancher/k3s/config.yaml.d/role.yaml": "disable-apiserver: true\n"},
		"cp2 joins through cp3":  {"cp2/" + k3sUnit: "[Service]\nExecStart=/usr/local/bin/k3s server --server https://10.0.0.13:6443\n"},
		"cannot be overridden":   {"cp2/etc/rancher/k3s/config.yaml.d/zzz.yaml": "server: https://10.0.0.13:6443\n"},
		"not use the embedded e": {"cp1/etc/rancher/k3s/config.yaml": "datastore-endpoint: https://10.0.0.50:2379\n"},
	} {
		t.Run(why, func(t *testing.T) {
			c := rancherCluster(t, "rawcopy")
			for file, content := range files {
				c.put(file, content, 0)
			}
			c.refused(why)
		})
	}
}

func TestSlowRancherRenewalWaitsOnlyWithQuorum(t *testing.T) {
	const rotate = `\n[^#]*certificate rotate &&\nsystemctl start --no-block \S+\n# check: `
	for _, name := range []string{"etcdcerts", "k3s-expired"} {
		c := rancherCluster(t, name)
		expectText(t, c.plan(c.analyze()), `# on cp1`+rotate+`[^#]*within 30 'started' [^\n]*\n# on cp2`+rotate+`[^#]*/readyz;?\s\}\nwithin 300 'ok' [^\n]*\n# on cp3`+rotate+`[^#]*/readyz;?\s\}\nwithin 300 'ok' [^\n]*\n# on cp1\n\n# check: [^#]*/readyz;?\s\}\nwithin 300 'ok' [^\n]*\n# on cp1\nfunction api\(\) [^#]*# check: [^#]*renewed kube-node-lease cp1 &&\s+echo works\n\}\nwithin 300 'works' [^\n]*\n$`, "")
	}
	c := rancherCluster(t, "etcdcerts") // while the certificates are valid, one server at a time
	_, out, _ := command(t, slices.Concat([]string{"analyze", "-o", "json", "--as-of", "2026-12-23T00:00:00Z"}, c.glob("*"))...)
	expectText(t, c.plan(parseReport(t, []byte(out))), `# on cp1`+rotate+`[^#]*/readyz;?\s\}\nwithin 300 'ok' [^\n]*\n# on cp2`, "echo started")
}

// guarded matches the command that refuses a step until the preconditions have passed.
const guarded = `: "\$\{checked:\?\}" &&\n`

func TestSlowRancherStartsEveryStoppedServer(t *testing.T) {
	c := rancherCluster(t, "k3s-expired")
	units := readFile(t, filepath.Join(rancherCluster(t, "k3s-stopped").dir, "cp1/host/units.json"))
	c.remove("*/" + k3sServer + "tls")
	c.remove("*/var/lib/rancher/k3s/agent")
	c.remove("*/var/log")
	for _, node := range []string{"cp1", "cp2", "cp3"} {
		c.put(node+"/host/units.json", string(units), 0)
	}
	expectText(t, c.plan(c.analyze()), `^Start k3s on cp1, cp2, cp3\n.*# on cp1\n`+guarded+`systemctl start --no-block k3s\n# check: [^#]*within 30 'started' [^\n]*\n# on cp2\n[^#]*# check: [^#]*/readyz`, "")
}

func TestSlowRancherStopsOnlyTheControlPlane(t *testing.T) {
	c := rancherCluster(t, "rke2-moved")
	expectText(t, c.plan(c.analyze()), `# on cp3\n`+guarded+`[^#]*AssertPathExists[^#]*systemctl stop rke2-server &&\n\{ pkill -f '\^etcd --config-file=/data/rke2/server/db/etcd/config'.*`+
		`# on cp3\n`+guarded+`\{ test [^\n]*-lname '/data/rke2/server/db/etcd/member/\*'[^#]*set_aside /data/rke2/`, `/var/lib/rancher`)
}

func TestRancherMovesNoDataThatIsInUse(t *testing.T) {
	c := rancherCluster(t, "rke2-first")
	r, fds := c.analyze(), filepath.Join(c.dir, "cp2/proc/7/fd")
	c.must(os.MkdirAll(fds, 0o700))
	c.must(os.Symlink(filepath.Join(c.dir, "cp2", rke2Server, "db/etcd/member/snap/db"), filepath.Join(fds, "3")))
	r.Recovery.Steps = slices.DeleteFunc(r.Recovery.Steps, func(s report.Step) bool { return s.Expect == "stopped" }) // its check is ignored
	if log, ok := c.rehearse(r, "cp2", ""); ok || !strings.Contains(log, "passed") || c.glob("cp2/"+rke2Server+"db/etcd/member") == nil {
		t.Errorf("the data was moved:\n%s", log)
	}
}

func TestRancherResetsToTheSurvivor(t *testing.T) {
	c := rancherCluster(t, "k3s-replace")
	const db = k3sServer + "db/etcd/member/snap/db"
	c.put("cp1/"+db, string(readFile(t, filepath.Join(c.dir, "cp3", db))), time.Minute)
	expectText(t, c.plan(c.analyze()), `^If the lost members[^\n]*cp2\n.*test ! -e \S+/reset-flag.*cp -aT \S+/etcd \S+ && mv -T \S+ \S+/etcd\.before-[^#]*} &&\n\S+ server --cluster-reset --server= &&\n`+
		`.*# on cp1\n[^#]*server: https://10\.0\.0\.12:6443`, `etcdctl|restore-path`)
}

func TestSlowRancherAgent(t *testing.T) {
	c := rancherCluster(t, "rke2-agent")
	const want, not = `^Restart the agent on w1 .*systemctl start --no-block rke2-agent\n`, `(stop|block) rke2-server|rotate|# on cp`
	expectText(t, c.plan(c.analyze()), want, not)
	expectText(t, c.plan(c.analyze(c.bundles()...)), want, not)
	c.remove("w1/etc/systemd") // its files show the role too
	r := c.analyze(c.glob("w1")...)
	expectText(t, c.plan(r), want, not)
	expectText(t, fmt.Sprint(r.Findings), "", `-u rke2-server|status rke2-server`)
}

func TestRancherReplaceChecksEtcdctlAndQuorum(t *testing.T) {
	c := rancherCluster(t, "k3s-replace")
	r := c.analyze()
	expectText(t, c.plan(r), `^Replace .*\n# on cp1\n[^#]*type -P etcdctl.*endpoint health --cluster[^\n]*-e //10\.0\.0\.11: -e //10\.0\.0\.12:\)" -ge 2.*checked=passed.*systemctl stop k3s.*member remove`, "")
	if log, ok := c.rehearse(r, "cp1", ""); ok || !strings.Contains(log, "STOP: k3s has no etcdctl") {
		t.Errorf("without etcdctl: %s", log)
	}
}

func TestSlowRancherThreads(t *testing.T) {
	expectText(t, advice(t, "DIR105", testenv.Shared(t, "threads/e28-rke2-restore-blocked-by-damaged-db.tar.zst"), "--as-of", "2022-12-20T18:53:00Z"),
		`move /var/lib/rancher/rke2/server/db/etcd aside, and only then restore.*https://docs\.rke2\.io/`, "")
	expectText(t, advice(t, "", testenv.Shared(t, "threads/e17-k3s-cred-newer-than-datastore.tar.zst"), "--as-of", "2024-10-08T18:32:19Z"),
		`^Put the cluster's token[^\n]*server/token.*Move the files`, "Fix what the error names")
}

// kubeadm's restore reads the decompressed file, and takes a newer copy only if nothing has a checksum.
func TestKubeadmRestoresTheVerifiedSnapshot(t *testing.T) {
	c := rancherNodes{t, t.TempDir()}
	const node = "cp1"
	unpack(t, corpusDir+"/corrupt-database/cp1.tar.zst", filepath.Join(c.dir, node))
	c.remove(node + "/coldplane")                                                // a root, not an altered bundle
	c.put(node+"/var/lib/etcd/member/snap/db", strings.Repeat("\x00", 1<<16), 0) // nothing to rescue
	plan := func() string { return advice(t, "", c.dir) }

	c.put(node+"/host/backups.json", `[{"path":"/root/copy.db","size":8192,"modTime":"2026-05-04T00:00:00Z"},
{"path":"/root/unread.db","size":8224,"modTime":"2026-05-03T00:00:00Z","sealed":true},
{"path":"/root/a.db.zst","size":99,"modTime":"2026-05-02T00:00:00Z","sealed":true,"verified":true,"compressed":true}]`, 0)
	expectText(t, plan(), `zstd -dc /root/a\.db\.zst > (/root/recovery\S+/restore\.db).*snapshot restore /root/recovery\S+/restore\.db`, "skip-hash-check")

	c.put(node+"/host/backups.json", `[{"path":"/root/cut.db","size":8000,"modTime":"2026-05-04T00:00:00Z"},{"path":"/root/copy.db","size":8192,"modTime":"2026-05-03T00:00:00Z"}]`, 0)
	expectText(t, plan(), `snapshot restore /root/copy\.db .*--skip-hash-check`, "")

	var gz bytes.Buffer
	w := gzip.NewWriter(&gz)
	_, err := w.Write([]byte(c.snapshotOf("")))
	c.must(err)
	c.must(w.Close())
	c.remove(node + "/host/backups.json")
	c.put(node+"/var/backups/etcd.db.gz", gz.String(), 0)
	expectText(t, plan(), `gzip -dc /var/backups/etcd\.db\.gz > .*snapshot restore /root/recovery\S+/restore\.db`, "")
}

// The first server has no URL that shows the others.
func TestSlowRancherRestoresNoServerAlone(t *testing.T) {
	c := rancherCluster(t, "rke2-first")
	c.remove("cp1/" + rke2Server + "db/etcd/member/wal")
	c.put("cp1/"+rke2Server+"db/etcd/member/snap/db", strings.Repeat("\x00", 1<<16), time.Minute)
	if r := c.analyze(c.glob("cp1")...); r.Recovery != nil {
		expectText(t, r.Recovery.Loses, "Go on only if etcd ran on no node but cp1", "")
	} else {
		expectText(t, r.Verdict.Do[0].Text, "^Collect every node that runs etcd", "")
	}
}

func TestSlowRancherLeavesAHealthyMemberAlone(t *testing.T) {
	c := rancherCluster(t, "rke2-first")
	r := c.analyze()
	c.put("cp2/health", "200", 0)
	if log, ok := c.rehearse(r, "cp2", ""); ok || !strings.Contains(log, "passed") || strings.Contains(log, "systemctl stop") {
		t.Errorf("the confirmation does not stop the plan:\n%s", log)
	}
}

func TestSlowRancherRepairsWhatBlocksAStart(t *testing.T) {
	const config = "cp2/etc/rancher/rke2/config.yaml"
	c := rancherCluster(t, "rke2-first")
	c.put(config, string(readFile(t, filepath.Join(c.dir, config)))+"kube-apiserver-arg:\n  - audit-log-maxag=3\n", 0)
	expectText(t, c.plan(c.analyze()), `# on cp2\n[^#]*systemctl stop.*# on cp2\n[^#]*audit-log-maxage.*--cluster-reset`, "")
}
