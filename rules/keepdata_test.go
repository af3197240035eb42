package rules

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/pki/pkitest"
	"coldplane/bundle/hostfacts"
	"coldplane/report"
	"coldplane/report/text"
)

const (
	apiManifest  = "etc/kubernetes/manifests/kube-apiserver.yaml"
	etcdManifest = "etc/kubernetes/manifests/etcd.yaml"
	newerObjects = "put /registry/configmaps/shop/order count=3\n"
)

// dataDir writes a member's directory. An index below its revision makes it a restore.
func (s *scene) dataDir(n *sceneNode, dir string, index int, more string) {
	s.put(n, dir+"/member/snap/db!etcd", fmt.Appendf(nil, "%smeta consistent_index=%d term=4 storageVersion=3.6.0 clusterVersion=3.6.0\n%s%s", s.members, index, strings.Join(s.objects, ""), more))
	s.put(n, dir+"!wal", fmt.Appendf(nil, "node %x cluster c1\n%sleader 4\nput /registry/x times=%d\nstate\n", n.id, s.members, index))
}

// restoredDuringOutage is a cluster whose API went down ten minutes ago, and whose data an older snapshot has replaced since.
// sinceRestore is what was written to the restored data.
func restoredDuringOutage(t *testing.T, base string, sinceRestore func(*scene) string) *scene {
	s := newScene(t, base)
	s.base(s.now.Add(-10 * time.Minute))
	s.objects[1] = s.lease("kube-system", "kube-scheduler", "cp1", s.now.Add(-time.Hour))
	for _, n := range s.nodes {
		n.containers["kube-apiserver"] = ctr{attempt: 3, exit: 1, since: s.now.Add(-21 * time.Second), finished: s.now.Add(-20 * time.Second)}
		n.ladder = s.down(n, false)
	}
	s.lay()
	s.laid = true
	for _, n := range s.nodes {
		s.dataDir(n, "var/lib/etcd", 3, sinceRestore(s))
		s.dataDir(n, "var/lib/etcd.old", 50, newerObjects+strings.Join(s.later, ""))
	}
	return s
}

func nothing(*scene) string { return "" }

func (s *scene) mistypeFlag() {
	for _, n := range s.nodes {
		s.edit(n, apiManifest, "--allow-privileged=", "--allow-priviledged=")
		s.log(n, "kube-apiserver", 3, "20s Error: unknown flag: --allow-priviledged")
	}
}

func written(steps []report.Step) (out string) {
	for _, s := range steps {
		out += s.Node + ": " + s.Text + "\n" + s.Command + "\n" + s.Check + "\n"
	}
	return out
}

func wantText(t *testing.T, got, want, not string) {
	t.Helper()
	if !regexp.MustCompile("(?s)"+want).MatchString(got) || not != "" && regexp.MustCompile(not).MatchString(got) {
		t.Errorf("want %q without %q in:\n%s", want, not, got)
	}
}

func TestNeedlessRestoreIsAChoice(t *testing.T) {
	for _, base := range []string{"single", "ha"} {
		s := restoredDuringOutage(t, base, nothing)
		s.mistypeFlag()
		r := s.report("")
		if r.Recovery != nil || len(r.Choices) != 2 || r.Choices[0].Keeps.Path != "/var/lib/etcd.old" || r.Choices[1].Keeps.Path != "/var/lib/etcd" {
			t.Fatalf("%s: no choice between both directories:\n%s%s", base, story(r), written(r.Verdict.Do))
		}
		wantText(t, written(r.Choices[0].Steps), fmt.Sprintf(`(cp -aT /var/lib/etcd.old/member /var/lib/etcd/member.*){%d}allow-priviledged=\|--allow-privileged=`, len(s.nodes)), "")
		wantText(t, written(r.Choices[1].Steps), `allow-priviledged=\|--allow-privileged=`, `etcd\.old|set_aside`)
		wantText(t, r.Choices[1].Loses, `/var/lib/etcd.old.* changes to 3 objects`, "")
	}
}

func TestNeedlessRestoreWithoutAPlan(t *testing.T) {
	s := restoredDuringOutage(t, "single", nothing)
	s.edit(s.nodes["cp1"], apiManifest, "--allow-privileged=true", "--audit-policy-file=/policy.yaml")
	wantText(t, written(s.report("").Verdict.Do), `^: Decide first .* /var/lib/etcd.old on cp1 has newer data.*policy.yaml`, "")
}

func TestBegunRestoreIsFinished(t *testing.T) {
	s := restoredDuringOutage(t, "single", nothing)
	s.files["etc/kubernetes/kube-apiserver.yaml"] = s.files[apiManifest]
	delete(s.files, apiManifest)
	maps.DeleteFunc(s.files, func(name string, _ []byte) bool { return strings.HasPrefix(name, "crictl/") })
	r := s.report("")
	if r.Recovery == nil || len(r.Choices) != 2 || r.Recovery.Keeps.Path != "/var/lib/etcd" {
		t.Fatalf("the restore is not recommended:\n%s%s", story(r), written(r.Verdict.Do))
	}
	wantText(t, r.Recovery.Loses, `changes to 3 objects`, "")
	wantText(t, written(r.Choices[1].Steps), `cp -aT /var/lib/etcd.old/member.*mv \S*kube-apiserver.* /etc/kubernetes/manifests/`, "")
}

func TestRestoreInUseNamesNewerData(t *testing.T) {
	s := restoredDuringOutage(t, "single", func(s *scene) string { return s.lease("kube-system", "kube-scheduler", "cp1", s.now.Add(-time.Minute)) })
	s.mistypeFlag()
	r := s.report("")
	if r.Recovery == nil || r.Recovery.Plan != "fix-flag" || r.Choices != nil {
		t.Fatalf("a restore that has served is in question:\n%s", story(r))
	}
	var out strings.Builder
	if err := text.Write(&out, r, report.Options{Width: 100}); err != nil {
		t.Fatal(err)
	}
	wantText(t, out.String(), `INFO +DIR104 +The restore left changes to 3 objects behind in\s+/var/lib/etcd.old\n`, "")
}

func TestDataUnderAnOddName(t *testing.T) {
	const odd = "srv/it's $(a) disk"
	lost := func(t *testing.T) *scene {
		s := restoredDuringOutage(t, "single", nothing)
		n := s.nodes["cp1"]
		maps.DeleteFunc(s.files, func(name string, _ []byte) bool { return strings.HasPrefix(name, "var/lib/etcd.old") })
		s.dataDir(n, odd, 50, "put /registry/configmaps/kube-system/kubeadm-config\n"+strings.Join(s.later, ""))
		s.objects = nil
		s.dataDir(n, "var/lib/etcd", 5, "")
		return s
	}
	r := lost(t).report("")
	if r.Recovery == nil {
		t.Fatalf("no plan:\n%s%s", story(r), written(r.Verdict.Do))
	}
	wantText(t, written(r.Recovery.Steps), regexp.QuoteMeta(`|/var/lib/etcd|'\''/srv/it'\'''\''s $(a) disk'\''|'`)+".*"+regexp.QuoteMeta(`--etcd-data-dir '/srv/it'\''s $(a) disk'`), `data-dir=/srv`)

	s := lost(t) // no plan moves a separate write-ahead log
	s.edit(s.nodes["cp1"], etcdManifest, "    - --name=", "    - --wal-dir=/var/lib/etcd/member/wal\n    - --name=")
	wantText(t, written(s.report("").Verdict.Do), `disk`, `other than cp1|[Rr]estore|Replace`)
}

func TestFullDiskAndLostLog(t *testing.T) {
	for _, damaged := range []bool{true, false} {
		s := restoredDuringOutage(t, "single", nothing)
		n := s.nodes["cp1"]
		maps.DeleteFunc(s.files, func(name string, _ []byte) bool { return strings.HasPrefix(name, "var/lib/etcd.old") })
		s.dataDir(n, "var/lib/etcd", 50, "")
		want, not := `^: Make room, but keep /var/backups/weekly.db.*systemctl restart kubelet`, `Room alone`
		if damaged {
			s.put(n, "var/lib/etcd!wal", fmt.Appendf(nil, "node %x cluster c1\n%sleader 4\nput /registry/x times=3\nstate\n", n.id, s.members))
			want, not = `^: Make room, but keep /var/backups/weekly.db.*Room alone does not bring etcd back`, `starts the pods again`
		}
		s.put(n, "var/backups/weekly.db!etcd", []byte(s.members+newerObjects))
		s.put(n, "host/mounts.json", []byte(`[{"device": "/dev/sda1", "mountPoint": "/", "fsType": "ext4", "size": 21474836480, "free": 0, "available": 0}]`))
		maps.DeleteFunc(s.files, func(name string, _ []byte) bool {
			return strings.HasPrefix(name, "crictl/") || name == hostfacts.ProcessesPath
		})
		s.log(n, "etcd", 0, `30s {"level":"fatal","ts":"TS","msg":"failed to save Raft hard state and entries","error":"write /var/lib/etcd/member/wal/0.tmp: no space left on device"}`)
		wantText(t, written(s.report("").Verdict.Do), want, not)
	}
}

func TestObstaclesGetNoRestore(t *testing.T) {
	const restores = `(?i)restore the newest|replace this member|coldplane rescue|member remove`
	for _, c := range []struct{ msg, err, want, not string }{
		{"failed to save Raft hard state and entries", "open /var/lib/etcd/member/wal/1.tmp: is a directory", `Move /var/lib/etcd/member/wal/1.tmp out`, restores},
		{"failed to open WAL", "fileutil: file already locked", `other process`, restores},
		{"failed to open WAL", "open /var/lib/etcd/member/wal: operation not permitted", `owner`, restores},
		{"failed to open database", "open /var/lib/etcd/member/snap/db: is a directory", `in the way at /var/lib/etcd/member/snap/db`, restores},
		{"failed to read WAL, cannot be repaired", "walpb: crc mismatch", restores, ""},
	} {
		s := newScene(t, "single")
		s.files, s.laid, s.issued = map[string][]byte{}, true, true
		s.log(s.nodes["cp1"], "etcd", 0, fmt.Sprintf(`5s {"level":"fatal","ts":"TS","caller":"etcdserver/a.go:1","msg":%q,"error":%q}`, c.msg, c.err))
		var all []report.Step
		for _, f := range s.report("").Findings {
			all = slices.Concat(all, f.Fix)
		}
		wantText(t, written(all), c.want, c.not)
	}
}

func TestQuotaInEffect(t *testing.T) {
	withQuota := func(manifest []byte, quota string) []byte {
		return []byte(strings.Replace(string(manifest), "    - --name=", "    - --quota-backend-bytes="+quota+"\n    - --name=", 1))
	}
	for name, c := range map[string]struct{ manifest, copy, process, logged, want string }{
		"the manifest":         {manifest: "16777216", want: `16 MiB \(manifest\)`},
		"a later copy":         {manifest: "4294967296", copy: "16777216", want: `16 MiB \(manifest\)`},
		"an edit not in force": {manifest: "4294967296", process: "16777216", want: `16 MiB \(the running etcd\)`},
		"a refused value":      {manifest: "8GB", logged: "16777216", want: `16 MiB \(etcd's log\)`},
		"nothing else":         {manifest: "8GB", want: `unknown`},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, "single")
			n := s.nodes["cp1"]
			s.meta = "alarm NOSPACE a1\n"
			s.base(s.now)
			s.lay()
			s.laid = true
			if c.copy != "" {
				s.put(n, etcdManifest+".bak", withQuota(s.files[etcdManifest], c.copy))
			}
			s.put(n, etcdManifest, withQuota(s.files[etcdManifest], c.manifest))
			if c.process != "" {
				s.json(n, hostfacts.ProcessesPath, []hostfacts.Process{{PID: 9, Comm: "etcd", Args: []string{"etcd", "--quota-backend-bytes=" + c.process}}})
			}
			if c.logged != "" {
				s.log(n, "etcd", 0, `1h {"level":"info","ts":"TS","msg":"enabled backend quota","quota-size-bytes":`+c.logged+`}`)
			}
			var messages string
			for _, f := range s.report("").Findings {
				messages += f.Message + "\n"
			}
			wantText(t, strings.ReplaceAll(messages, "16.0 MiB", "16 MiB"), `the quota is `+c.want, `sets none`)
		})
	}
}

func TestZramIsTurnedOff(t *testing.T) {
	s := newScene(t, "single")
	s.base(s.now)
	s.lay()
	s.laid = true
	s.edit(s.nodes["cp1"], hostfacts.NodePath, `"swaps":[]`, `"swaps":[{"device":"/dev/zram1"}]`)
	wantText(t, written(s.report("").Verdict.Do), `swapoff -a.*systemctl mask dev-zram1.swap`, `fstab`)
}

func TestCAKeyAmongKeysLeftOut(t *testing.T) {
	const renews, signs = `kubeadm certs renew`, `CA key is not on this node`
	for name, c := range map[string]struct {
		without   string
		external  bool
		want, not string
	}{
		"all keys":              {".key", false, renews, signs},
		"the CA's key":          {"pki/ca.key", false, signs, renews},
		"all, and none to sign": {".key", true, signs, renews},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, "single")
			s.files["x!pki"], s.laid, s.issued = []byte("keys files\napiserver to=2026-05-01\n"), true, true
			if err := pkitest.Make(s.files); err != nil {
				t.Fatal(err)
			}
			maps.DeleteFunc(s.files, func(name string, _ []byte) bool { return strings.HasSuffix(name, c.without) })
			if c.external { // as kubeadm writes it
				const manifest = "etc/kubernetes/manifests/kube-controller-manager.yaml"
				s.edit(s.nodes["cp1"], manifest, "signing-key-file=/etc/kubernetes/pki/ca.key", "signing-key-file=")
				s.edit(s.nodes["cp1"], manifest, "signing-cert-file=/etc/kubernetes/pki/ca.crt", "signing-cert-file=")
			}
			r := s.report("")
			i := slices.IndexFunc(r.Findings, func(f report.Finding) bool { return f.Rule == "PKI101" })
			if i < 0 {
				t.Fatal(story(r))
			}
			wantText(t, written(r.Findings[i].Fix), c.want, c.not)
		})
	}
}
