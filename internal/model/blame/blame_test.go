package blame_test

import (
	"fmt"
	"maps"
	"path"
	"strings"
	"testing"

	"coldplane/analyze/analyzetest"
	"coldplane/bundle/bundletest"
	"coldplane/internal/advice/remedy"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/blame"
	"coldplane/report"
)

// describe puts a culprit on one line, and checks that its steps are translated.
func describe(t *testing.T, c blame.Culprit, ok bool) string {
	t.Helper()
	if !ok {
		return ""
	}
	parts := []string{string(c.Reason), strings.TrimSuffix(c.What.String()+" | "+c.Where.String(), " | ")}
	if c.Suspect {
		parts[0] += "?"
	}
	for _, e := range c.Evidence {
		parts = append(parts, strings.TrimSpace(path.Base(e.Ref.Path)+" "+e.Excerpt))
	}
	for _, s := range remedy.For(shell.Kubeadm, c.Defect) {
		if strings.HasPrefix(s.Text, "Make the change in") {
			break
		}
		parts = append(parts, s.Text)
	}
	return strings.Join(parts, " | ")
}

func TestCulprit(t *testing.T) {
	const tooLarge = "etcdserver: request is too large"
	for _, tc := range []struct{ name, changes, errors, want string }{
		{"misspelt flag", "kube-scheduler --bind-adress=::1", "Error: unknown flag: --bind-adress",
			"UnknownFlag | the unknown flag --bind-adress=::1 | The flag is set in kube-scheduler.yaml, line 18. | kube-scheduler.yaml --bind-adress=::1 | In kube-scheduler.yaml, line 18, change --bind-adress to --bind-address."},
		{"removed flag", "kube-scheduler !--kubeconfig", "--kubeconfig is required",
			"MissingFlag | the missing flag --kubeconfig | The flag is not set in kube-scheduler.yaml. | kube-scheduler.yaml no --kubeconfig | In kube-scheduler.yaml, line 16, add --kubeconfig=/etc/kubernetes/scheduler.conf."},
		{"file outside the mounts", "kube-scheduler --config=/etc/s.yaml\nfile /etc/s.yaml \"kind: x\"", "open /etc/s.yaml: no such file or directory",
			"FileUnreadable | the unreadable file /etc/s.yaml | The path is set in kube-scheduler.yaml, line 18 (--config). | kube-scheduler.yaml --config=/etc/s.yaml | " +
				"Check that /etc/s.yaml exists and is a readable file, or correct the path in kube-scheduler.yaml, line 18. | Add a hostPath volume and a volumeMount for /etc/s.yaml to the pod. No volume covers it."},
		{"secret in a file", "kube-apiserver --encryption-provider-config=/etc/e.yaml\nfile /etc/e.yaml \"keys:\\n- secret: hunter22\"", `keys[0].secret: Invalid value: "hunter22"`,
			"InvalidConfigFile | /etc/e.yaml, line 2 | The file is loaded through --encryption-provider-config. | e.yaml secret: | kube-apiserver.yaml --encryption-provider-config=/etc/e.yaml | " +
				"Correct /etc/e.yaml, line 2. The file is read again when kube-apiserver restarts."},
		{"secret in a flag", "kube-scheduler --db-password=hunter22", "unknown flag: --db-password",
			"UnknownFlag | the unknown flag --db-password=REDACTED | The flag is set in kube-scheduler.yaml, line 18. | kube-scheduler.yaml --db-password=REDACTED | In kube-scheduler.yaml, line 18, correct --db-password. If you remove it, what it was meant to set is lost. Check first that no security setting or stored data depends on that."},
		{"the change that shares a word", "etcd --max-request-bytes=10 --metrics=extensive", tooLarge,
			"InvalidFlagValue? | --max-request-bytes=10 | The flag is set in etcd.yaml, line 34. | etcd.yaml --max-request-bytes=10 | In etcd.yaml, line 34, correct or remove --max-request-bytes."},
		{"the change that is not positive", "kube-scheduler --log-flush-frequency=0s --v=2", "panic: non-positive interval for NewTicker",
			"InvalidFlagValue? | --log-flush-frequency=0s | The flag is set in kube-scheduler.yaml, line 18. | kube-scheduler.yaml --log-flush-frequency=0s | In kube-scheduler.yaml, line 18, correct or remove --log-flush-frequency."},
		{"etcd ignores flags beside its file", "etcd --election-timeout=2500 --config-file=/etc/e.yaml\nfile /etc/e.yaml \"election-timeout: -4\"", "cannot unmarshal number -4 into Go struct field configYAML.election-timeout of type uint",
			"InvalidConfigFile | /etc/e.yaml, line 1 | The file is loaded through --config-file. | e.yaml election-timeout: -4 | etcd.yaml --config-file=/etc/e.yaml | Correct /etc/e.yaml, line 1. The file is read again when etcd restarts."},
		{"a file in place of a flag", "kube-apiserver !--authorization-mode --authorization-config=/etc/a.yaml\nfile /etc/a.yaml \"kind: AuthorizationConfiguration\"", "authorizers: Required value: at least one authorization mode must be defined",
			"InvalidConfigFile? | /etc/a.yaml | The file is loaded through --authorization-config. | a.yaml modified 2026-05-31 22:59:00Z | kube-apiserver.yaml --authorization-config=/etc/a.yaml | Check the last change to /etc/a.yaml, and undo it if it is wrong."},
		{"two changes and no hint", "etcd --metrics=extensive --log-level=debug", tooLarge, ""},
		{"corrected since", "kube-apiserver --event-ttl=168h", `invalid argument "7d" for "--event-ttl" flag`, ""},
		{"file without a known flag", "kubelet\nfile /etc/k.yaml \"kind: K\\nmaxPods: many\"", "failed to load /etc/k.yaml: cannot unmarshal string into Go struct field K.maxPods",
			"InvalidConfigFile | /etc/k.yaml, line 2 | k.yaml maxPods: | Correct /etc/k.yaml, line 2. The file is read again when kubelet restarts."},
		{"denied after a change", "kube-scheduler --leader-elect-resource-namespace=ops", `leases "kube-scheduler" is forbidden: cannot get resource "leases" in the namespace "ops"`,
			"InvalidFlagValue? | --leader-elect-resource-namespace=ops | The flag is set in kube-scheduler.yaml, line 18. | kube-scheduler.yaml --leader-elect-resource-namespace=ops | " +
				"In kube-scheduler.yaml, line 18, correct or remove --leader-elect-resource-namespace."},
		{"hook fails after a change", "kube-apiserver --runtime-config=rbac.authorization.k8s.io/v1=false", `PostStartHook "rbac/bootstrap-roles" failed: timed out waiting for the condition`,
			"InvalidFlagValue? | --runtime-config=rbac.authorization.k8s.io/v1=false | The flag is set in kube-apiserver.yaml, line 42. | kube-apiserver.yaml --runtime-config=rbac.authorization.k8s.io/v1=false | " +
				"In kube-apiserver.yaml, line 42, correct or remove --runtime-config."},
		{"hook fails without etcd", "kube-apiserver --profiling=false", "PostStartHook \"rbac/bootstrap-roles\" failed\ndial tcp 127.0.0.1:2379: connect: connection refused", ""},
		{"no change", "etcd", tooLarge, ""},
		{"dependency down", "kube-apiserver --request-timeout=300s", "context deadline exceeded\ndial tcp 127.0.0.1:2379: connect: connection refused", ""},
		{"lease lost", "kube-scheduler --leader-elect-lease-duration=20s", "leaderelection lost", ""},
		{"damaged data", "etcd --metrics=extensive", "failed to open database /var/lib/etcd/member/snap/db: invalid database", ""},
		{"warning of a healthy run", "etcd", "panic: nil map\n--snapshot-count is deprecated", ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s := scene{before: single(t), timed: true}
			s.after, s.Component, s.Errors = maps.Clone(s.before), strings.Fields(tc.changes)[0], strings.Split(tc.errors, "\n")
			for line := range strings.SplitSeq(tc.changes, "\n") {
				apply(t, s.after, line)
			}
			c, ok := s.find(t)
			if got := describe(t, c, ok); got != tc.want {
				t.Errorf("got  %s\nwant %s", got, tc.want)
			}
		})
	}
}

func TestBaselines(t *testing.T) {
	const manifest = "etc/kubernetes/manifests/etcd.yaml"
	good := single(t)
	apply(t, good, "etcd --max-request-bytes=10485760 --max-txn-ops=256")
	bad := maps.Clone(good)
	apply(t, bad, "etcd --max-request-bytes=10")
	started := func(value string) []byte {
		return fmt.Appendf(nil, `{"level":"info","ts":"2026-05-31T10:00:00.000Z","caller":"etcdmain/etcd.go:64","msg":"Running: ","args":["etcd","--max-request-bytes=%s"]}`+"\n", value)
	}
	for name, tc := range map[string]struct {
		files map[string][]byte
		want  string
	}{
		"backup":     {map[string][]byte{manifest: bad[manifest], "etc/kubernetes/etcd.yaml.bak": good[manifest]}, "etcd.yaml.bak --max-request-bytes=10485760"},
		"other node": {map[string][]byte{"nodes/a/" + manifest: bad[manifest], "nodes/b/" + manifest: good[manifest]}, "etcd.yaml --max-request-bytes=10485760"},
		"earlier start": {map[string][]byte{"etcd.log": append(started("10485760"), started("10")...)},
			"In the configuration of etcd, correct --max-request-bytes. It was --max-request-bytes=10485760 before."},
	} {
		c, ok := find(t, analyzetest.Write(t, tc.files), failure{Component: "etcd", Errors: []string{"etcdserver: request is too large"}})
		if got := describe(t, c, ok); !c.Suspect || !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s\nwant %s", name, got, tc.want)
		}
	}
}

func TestServerConfiguration(t *testing.T) {
	dir := analyzetest.Write(t, map[string][]byte{
		"etc/rancher/k3s/config.yaml": []byte("kube-apiserver-arg:\n- profiling=false\n- event-ttl=7d\n"),
		"k3s.log":                     []byte(`time="2026-05-31T10:00:00Z" level=info msg="Running kube-apiserver --event-ttl=7d --secure-port=6444"` + "\n"),
	})
	c, ok := find(t, dir, failure{Component: "server", Errors: []string{`invalid argument "7d" for "--event-ttl" flag`}})
	if want := "--event-ttl=7d | The flag is set in config.yaml, line 3."; !ok || c.What.String()+" | "+c.Where.String() != want {
		t.Errorf("got %q, want %q", c.What+" | "+c.Where, want)
	}
}

func TestMirrorPod(t *testing.T) {
	files := bundletest.Members(t, "../../../testdata/corpus/untouched-one/cp1.tar.zst", func(name string) bool {
		return strings.HasPrefix(name, "etc/") || name == "etcd/snapshot.db"
	})
	apply(t, files, "etcd --max-request-bytes=10")
	input := analyzetest.Write(t, files)
	c, ok := find(t, input, failure{Component: "etcd", Errors: []string{"an error that names nothing"}})
	want := "InvalidFlagValue? | --max-request-bytes=10 | The flag is set in etcd.yaml, line 36. | etcd.yaml --max-request-bytes=10 | snapshot.db no --max-request-bytes |"
	if got := describe(t, c, ok); !strings.HasPrefix(got, want) {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestChange(t *testing.T) {
	for _, tc := range []struct{ changes, errors, want string }{
		{"kube-scheduler --bind-adress=::1", "unknown flag: --bind-adress", "rename:kube-scheduler.yaml:bind-adress=bind-address"},
		{"kube-scheduler --frobnicate=1", "unknown flag: --frobnicate", "remove:kube-scheduler.yaml:frobnicate"},
		{"kube-apiserver --experimental-encryption-provider-config=x", "unknown flag: --experimental-encryption-provider-config",
			"rename:kube-apiserver.yaml:experimental-encryption-provider-config=encryption-provider-config"},
		{"kube-apiserver --encrypt-everything=true", "unknown flag: --encrypt-everything", ""},
		{"kube-apiserver --event-ttl=7d", `invalid argument "7d" for "--event-ttl" flag: time: unknown unit "d" in duration "7d"`, "set:kube-apiserver.yaml:event-ttl=168h"},
		{"kube-apiserver --audit-log-maxage=7d", `invalid argument "7d" for "--audit-log-maxage" flag`, ""},
		{"kube-apiserver --feature-gates=A=true,B=7", `invalid argument "A=true,B=7" for "--feature-gates" flag`, ""},
		{"kube-apiserver --authorization-mode=Node,RBAK", `authorization-mode "RBAK" is not a valid mode`, "set:kube-apiserver.yaml:authorization-mode=Node,RBAC"},
		{"kube-apiserver --service-cluster-ip-range=10.0.0/33", "--service-cluster-ip-range is not valid", "set:kube-apiserver.yaml:service-cluster-ip-range=10.96.0.0/12"},
		{"kube-scheduler !--kubeconfig\nfile /etc/kubernetes/scheduler.conf \"kind: Config\"", "--kubeconfig is required", "set:kube-scheduler.yaml:kubeconfig=/etc/kubernetes/scheduler.conf"},
		{"kube-apiserver --client-ca-file=/etc/kubernetes/pki/c.crt\nfile /etc/kubernetes/pki/ca.crt \"x\"", "open /etc/kubernetes/pki/c.crt: no such file or directory",
			"set:kube-apiserver.yaml:client-ca-file=/etc/kubernetes/pki/ca.crt"},
		{"etcd --max-request-bytes=10", "etcdserver: request is too large", ""}, // a suspect
	} {
		s := scene{before: single(t), timed: true}
		s.after, s.Component, s.Errors = maps.Clone(s.before), strings.Fields(tc.changes)[0], []string{tc.errors}
		for line := range strings.SplitSeq(tc.changes, "\n") {
			apply(t, s.after, line)
		}
		if c, ok := s.find(t); !ok || analyzetest.Change(c.Args.Change) != tc.want {
			t.Errorf("%s: found %t, change %+v, want %q", tc.changes, ok, c.Args.Change, tc.want)
		}
	}
}

func TestNamesField(t *testing.T) {
	for _, c := range []struct {
		word, field string
		want        bool
	}{
		{"maxpods", "maxPods", true},
		{"logging.options.text.infoBufferSize", "logging.options.text.infoBufferSize", true},
		{"KubeProxyConfiguration.KubeProxyIPTablesConfiguration.MinSyncPeriod", "iptables.minSyncPeriod", true},
		{"KubeProxyConfiguration.Mode", "mode", true},
		{"logging.format", "logging.format", true},
		{"mode", "mode", false},
		{"api.example.address", "address", false},
	} {
		if got := blame.NamesField(c.word, report.ChangedField{Name: c.field}); got != c.want {
			t.Errorf("%q and the field %s: got %v", c.word, c.field, got)
		}
	}
}
