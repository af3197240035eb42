//go:build linux

package collect

import (
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"coldplane/collect/containerdtest"
	"coldplane/internal/tools/testenv"
)

// A real containerd with a running and a failed container: it is asked over its
// socket, and the answers have crictl's shapes and none of the secrets.
func TestRealContainerd(t *testing.T) {
	c, err := containerdtest.Start(t, "")
	if err != nil {
		testenv.Missing(t, "%v", err)
	}
	n := newTree(t)
	logs := filepath.Join(n.dir, "var/log/pods/kube-system_kube-apiserver-cp1_0123456789abcdef")
	if err := c.Pod("kube-apiserver-cp1", logs, map[string][]string{"kube-apiserver": {"--advertise-address=10.0.0.1", "--token=CaNaRy-argument"}, "init": {"fail"}}); err != nil {
		testenv.Missing(t, "%v", err)
	}
	if err := c.Ended("init"); err != nil {
		t.Fatal(err)
	}

	root, err := openRoot("/")
	if err != nil {
		t.Fatal(err)
	}
	defer root.close()
	r := &run{o: options("/", t).withDefaults(), root: root, scan: newScan(), paths: wiring{sockets: []string{c.Socket}}}
	k := &sink{run: r, src: &source{name: "cri"}, spool: &spoolFile{dir: n.dir, room: r.o.Room}, absent: map[string]bool{}, dirs: map[string]bool{}, capsHit: map[string]bool{}}
	if err := r.cri(t.Context(), k); err != nil {
		t.Fatalf("containerd serves CRI, and the collector got: %v", err)
	}
	got := map[string]string{}
	for _, s := range k.staged {
		got[s.entry.Path] = string(s.mem)
		if strings.Contains(string(s.mem), containerdtest.Secret) {
			t.Errorf("%s holds a secret: %s", s.entry.Path, s.mem)
		}
	}
	if k.failed > 0 {
		t.Errorf("%v", k.res.Notes)
	}
	var ps struct {
		Containers []struct {
			ID, State string
			Metadata  struct{ Name string }
		}
	}
	if err := json.Unmarshal([]byte(got["crictl/ps.json"]), &ps); err != nil || len(ps.Containers) != 2 {
		t.Fatalf("%v: %s", err, got["crictl/ps.json"])
	}
	for _, x := range ps.Containers {
		state, code := "CONTAINER_RUNNING", `"exitCode": 0`
		if x.Metadata.Name == "init" {
			state, code = "CONTAINER_EXITED", `"exitCode": 3`
		}
		if in := got["crictl/inspect/"+x.ID+".json"]; x.State != state || !strings.Contains(in, code) || !strings.Contains(in, `"key": "DB_PASSWORD"`) {
			t.Errorf("%+v: %s", x, in)
		}
	}
	for p, want := range map[string]string{"crictl/version.json": `"runtimeName": "containerd"`, "crictl/info.json": `"RuntimeReady"`, "crictl/pods.json": `"SANDBOX_READY"`, "crictl/images.json": containerdtest.Image} {
		if !strings.Contains(got[p], want) {
			t.Errorf("%s: no %s in %s", p, want, got[p])
		}
	}
	compareWithCrictl(t, c.Socket, got)
}

// compareWithCrictl holds the collected files against what crictl prints, where it is
// installed: the same fields with the same values, fewer of them.
func compareWithCrictl(t *testing.T, sock string, got map[string]string) {
	t.Helper()
	bin := testenv.OptionalTool(t, "crictl")
	if bin == "" {
		return
	}
	for p, text := range got {
		var args []string
		switch name := strings.TrimSuffix(filepath.Base(p), ".json"); {
		case strings.HasPrefix(p, "crictl/inspect/"):
			args = []string{"inspect", name}
		case name == "ps":
			args = []string{"ps", "-a", "-o", "json"}
		case name == "version":
			continue // which crictl prints as text
		default:
			args = []string{name, "-o", "json"}
		}
		out, err := exec.Command(bin, append([]string{"--runtime-endpoint", "unix://" + sock, "--image-endpoint", "unix://" + sock}, args...)...).Output()
		if err != nil {
			t.Fatalf("crictl %v: %v", args, err)
		}
		var ours, theirs any
		if err := errors.Join(json.Unmarshal([]byte(text), &ours), json.Unmarshal(out, &theirs)); err != nil {
			t.Fatal(err)
		}
		within(t, p, ours, theirs)
	}
}

func within(t *testing.T, at string, ours, theirs any) {
	switch o := ours.(type) {
	case nil: // a field that this crictl does not know
	case map[string]any:
		their, _ := theirs.(map[string]any)
		for k, v := range o {
			if _, ok := their[k]; !ok && v == "" {
				continue // of a newer CRI than this crictl knows
			} else if !ok && v != nil {
				t.Errorf("%s: crictl has no field %s", at, k)
				continue
			}
			within(t, at+"."+k, v, their[k])
		}
	case []any:
		their, _ := theirs.([]any)
		if len(their) != len(o) {
			t.Errorf("%s: %d elements, crictl has %d", at, len(o), len(their))
			return
		}
		id := func(v any) string { m, _ := v.(map[string]any); s, _ := m["id"].(string); return s }
		for _, l := range [][]any{o, their} { // crictl sorts by time
			slices.SortStableFunc(l, func(a, b any) int { return strings.Compare(id(a), id(b)) })
		}
		for i := range o {
			within(t, fmt.Sprintf("%s[%d]", at, i), o[i], their[i])
		}
	case string:
		their, _ := theirs.(string)
		if o == "1970-01-01T00:00:00Z" && their == "0001-01-01T00:00:00Z" {
			return // never: newer crictl prints it so
		}
		if o != their && (len(o) != len(their) || !strings.Contains(o, "xxxx")) {
			t.Errorf("%s: %q, crictl has %q", at, o, their)
		}
	default:
		if ours != theirs {
			t.Errorf("%s: %v, crictl has %v", at, ours, theirs)
		}
	}
}
