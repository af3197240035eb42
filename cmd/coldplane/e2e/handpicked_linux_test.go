package e2e

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"coldplane/analyze/analyzetest"
	"coldplane/bundle/bundletest"
)

// Folders with a few files that somebody chose, and may have masked.
func TestHandPickedFiles(t *testing.T) {
	base, err := analyzetest.Base("single")
	if err != nil {
		t.Fatal(err)
	}
	manifests := func(pattern, mask string) map[string]string {
		files := map[string]string{}
		for _, name := range []string{"etcd.yaml", "kube-apiserver.yaml"} {
			files[name] = regexp.MustCompile(pattern).ReplaceAllLiteralString(string(base["etc/kubernetes/manifests/"+name]), mask)
		}
		return files
	}
	kind := func(console string) map[string]string {
		return map[string]string{"kind-version.txt": "kind v0.29.0\n", "cp/kubernetes-version.txt": "v1.34.0", "cp/serial.log": console,
			"cp/kubelet.log": "May 12 09:29:00 cp kubelet[9]: I0512 09:29:00.000000       9 server.go:1] \"Started kubelet\"\n"}
	}
	const (
		address, alarm = `\d+\.\d+\.\d+\.\d+`, `CRITICAL|HIGH|MEDIUM|because of an error`
		noise, booted  = "\x1b[0;1;31mFailed to look up module alias 'autofs4'\x1b[0m\n", "[  OK  ] Reached target multi-user.target - Multi-User System.\n"
		exit           = "X Exiting due to GUEST_START: failed to start node\n"
	)
	for name, c := range map[string]struct {
		files      map[string]string
		has, lacks string
	}{
		"two":       {manifests("", ""), "^UNKNOWN", alarm},
		"manifests": {manifests("", ""), "is missing", "because of an error"},
		"brackets":  {manifests(address, "<ip>"), "^UNKNOWN", alarm},
		"stars":     {manifests(address, "***"), "^UNKNOWN", alarm},
		"ports":     {manifests(`6443|23[78]\d`, "[REDACTED]"), "^UNKNOWN", alarm},
		"typo":      {manifests(`servers=https://127.0.0.1:2379`, "servers=https://10.0.0.11:2380"), "STA201", "^UNKNOWN"},
		"stopped": {map[string]string{"etc/hostname": "cp1\n", "host/processes.json": `[{"pid":1,"comm":"systemd"}]`, "journal/k3s.log": "2026-05-12T09:29:00+0000 cp1 systemd[1]: Stopping k3s.service...\n" +
			"2026-05-12T09:29:01+0000 cp1 systemd[1]: k3s.service: Deactivated successfully.\n"}, `^(CRITICAL|HIGH) cp1: k3s.service is stopped`, "recurred"},
		"booted":       {kind(noise + booted), "^UNKNOWN", "Not read"},
		"not-booted":   {kind(noise), "shows a failure", "version.txt"},
		"unit-failed":  {kind(noise + "[FAILED] Failed to start containerd.\n" + booted), "shows a failure", "version.txt"},
		"last-start":   {map[string]string{"logs.txt": "==> Last Start <==\nW0512 09:29:00.000000    2000 out.go:1] " + exit}, "^HIGH.*GUEST_START", "Not read"},
		"terminal":     {map[string]string{"out.txt": "* minikube v1.35.0\n" + exit}, "^HIGH.*GUEST_START", "Not read"},
		"second-start": {map[string]string{"out.txt": exit + "* Done! kubectl is now configured\n"}, "^UNKNOWN", alarm},
	} {
		dir := filepath.Join(t.TempDir(), name)
		bundletest.Write(t, dir, c.files)
		_, out, stderr := coldplane(t, "analyze", dir)
		if text := strings.Join(strings.Fields(out), " "); !regexp.MustCompile(c.has).MatchString(text) || regexp.MustCompile(c.lacks).MatchString(text) {
			t.Errorf("%s: want %q without %q:\n%s%s", name, c.has, c.lacks, out, stderr)
		}
	}
}
