package runtimeconf

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"coldplane/bundle/redact"
)

type files map[string]string

func (f files) Glob(pattern string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(f)), func(name string) bool { ok, _ := path.Match(pattern, name); return !ok })
}

func (f files) Read(name string) []byte { return []byte(f[name]) }

const (
	mainFile = "/etc/containerd/config.toml"
	dropIn   = "/etc/containerd/conf.d/a.toml"
	v2       = "version = 2\n"
	imports  = v2 + "imports = ['/etc/containerd/conf.d/*.toml']\n"
)

func image(name string) string {
	return "[plugins.'" + criV2 + "']\nsandbox_image = '" + name + "' # ours\n"
}

func driver(runtime string, systemd bool) string {
	return fmt.Sprintf("[plugins.%q.containerd.runtimes.%s.options] # a, b\nSystemdCgroup = %v\n", criV2, runtime, systemd)
}

func redacted(text string) string {
	b := []byte(text)
	redact.RuntimeConfig(b)
	return string(b)
}

func summary(c *Config) string {
	var out []string
	for _, e := range []*Entry{c.Socket, c.SandboxImage, c.SystemdCgroup, c.NoCRI} {
		if e != nil {
			out = append(out, fmt.Sprintf("%s=%s@%s:%d", e.Name(), e.Value, path.Base(e.File), e.Line))
		}
	}
	if c.Partial {
		out = append(out, "partial")
	}
	return strings.Join(out, " ")
}

func TestContainerd(t *testing.T) {
	twoFiles := files{mainFile: imports + image("a"), dropIn: imports + driver("runc", true)}
	for name, c := range map[string]struct {
		release string
		files   files
		want    string
	}{
		"not imported":         {"", files{mainFile: v2 + image("a"), dropIn: v2 + image("b")}, "sandbox_image=a@config.toml:3"},
		"not imported in 2.3":  {"v2.3.9", files{mainFile: v2 + image("a"), dropIn: v2 + image("b")}, "sandbox_image=a@config.toml:3"},
		"no main file":         {"v2.3.9", files{dropIn: v2 + image("b")}, ""},
		"imported":             {"v2.3.9", files{mainFile: imports + image("a"), dropIn: v2 + image("b")}, "sandbox_image=b@a.toml:3"},
		"imports switched off": {"v2.3.9", files{mainFile: "imports = []", dropIn: v2 + image("b")}, ""},
		"1 replaces a plugin":  {"1.7.24~ds1", twoFiles, "SystemdCgroup=true@a.toml:4"},
		"2 merges it":          {"v2.0.0", twoFiles, "sandbox_image=a@config.toml:4 SystemdCgroup=true@a.toml:4"},
		"either":               {"", twoFiles, "SystemdCgroup=true@a.toml:4 partial"},
		"second runtime":       {"", files{mainFile: v2 + driver("runc", true) + driver("gpu", false)}, "SystemdCgroup=true@config.toml:3"},
		"other default":        {"", files{mainFile: v2 + "plugins.'" + criV2 + "'.containerd = {default_runtime_name = 'gpu', runtimes.gpu.options.SystemdCgroup = false}"}, "SystemdCgroup=false@config.toml:2"},
		"version 1":            {"", files{mainFile: "[plugins.cri]\nsandbox_image = 'a'\n" + image("b")}, "sandbox_image=a@config.toml:2"},
		"version 3":            {"", files{mainFile: "version = 3\n[plugins.'" + criImages + "'.pinned_images]\nsandbox = 'a'\n" + image("b")}, "pinned_images.sandbox=a@config.toml:3"},
		"version 4":            {"", files{mainFile: "version = 4\n[plugins.'" + grpcServer + "']\naddress = '/a'"}, "grpc.address=/a@config.toml:3"},
		"list":                 {"", files{mainFile: "disabled_plugins = [\n'zfs', # 'cri'\n'cri',\n]"}, "disabled_plugins=cri@config.toml:3"},
		"flags": {"", files{"/lib/systemd/system/containerd.service": "[Service]\nExecStart=containerd -c /b.toml --address=/a", mainFile: v2 + image("a"), "/b.toml": v2 + image("b")},
			"address=/a@containerd.service:2 sandbox_image=b@b.toml:3"},
		"invalid":       {"", files{mainFile: v2 + image("a") + "b = 'c"}, "partial"},
		"redacted":      {"", files{mainFile: redacted(v2 + "[a]\nb = true # c\nd = {e = false}\nf = \"g\\n\"\n" + driver("runc", true))}, "SystemdCgroup=true@config.toml:7"},
		"masked driver": {"", files{mainFile: redacted(v2 + "[plugins.'" + criV2 + "'.containerd.runtimes.runc]\noptions = {SystemdCgroup = true}")}, "partial"},
	} {
		if got := summary(Containerd(c.files, c.release)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestCRIO(t *testing.T) {
	c := CRIO(files{
		"/etc/crio/crio.conf":           "[crio.api]\nlisten = '/a'\n[crio.image]\npause_image = 'a'\n[crio.runtime.runtimes.kata]\nruntime_path = '/kata'",
		"/etc/crio/crio.conf.d/10.conf": "[crio.image]\npause_image = 'b'",
		"/etc/crio/crio.conf.d/20":      "[crio.image]\npause_image = 'c'",
	})
	if got, want := summary(c), "listen=/a@crio.conf:2 pause_image=c@20:2"; got != want || len(c.Entries) != 2 {
		t.Errorf("got %q of %v, want %q", got, c.Entries, want)
	}
}

func TestChangesOnly(t *testing.T) {
	for after, want := range map[string]bool{"t = {a = 3, b = 2}": true, "t = {b = 2}": true, "": false, "t = {a = 1, b = 3}": false, "t = {a = '3, b = 2}": false} {
		if ChangesOnly("t = {a = 1, b = 2}", after, "a") != want {
			t.Errorf("%q: want %v", after, want)
		}
	}
}

func TestName(t *testing.T) {
	for table, want := range map[string]string{"grpc": "grpc.address", "io.containerd.server.v1.grpc": "grpc.address", "a/b": "a/b.address", "": ".address"} {
		if got := (&Entry{Path: []string{table, "address"}}).Name(); got != want {
			t.Errorf("in the table %q: got %q, want %q", table, got, want)
		}
	}
}

func FuzzContainerd(f *testing.F) {
	f.Add("['a/b']\naddress = 'c'", "")
	f.Add(imports+image("a"), driver("runc", true)+"a = xxxx")
	f.Fuzz(func(t *testing.T, a, b string) { summary(Containerd(files{mainFile: a, dropIn: b}, "")) })
}
