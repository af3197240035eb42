package runtimeconf

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/semver"

	"coldplane/internal/evidence/systemd"
)

// The names of containerd's plugins.
const (
	criV1      = "cri"
	criV2      = "io.containerd.grpc.v1.cri"
	criRuntime = "io.containerd.cri.v1.runtime" // from version 3
	criImages  = "io.containerd.cri.v1.images"  // from version 3
	grpcServer = "io.containerd.server.v1.grpc" // from version 4
	shimV1     = "io.containerd.runtime.v1.linux"
)

const (
	socketKey      = "grpc/address"
	sandboxKey     = "cri/pinned_images/sandbox"
	snapshotterKey = "cri/snapshotter"
	runtimesKey    = "cri/containerd/runtimes/"
)

var (
	topLevel = []string{"version", "root", "state", "temp", "plugin_dir", "imports", "disabled_plugins", "required_plugins", "oom_score"}
	// renamed are the keys of the CRI plugin that version 3 calls otherwise.
	renamed = map[string]string{"cri/sandbox_image": sandboxKey, "cri/containerd/snapshotter": snapshotterKey}
)

// containerd follows LoadConfig in containerd's server/config/config.go.
type containerd struct {
	*Config
	release string // such as "v1.7"; "" if it is not known
}

func (c *containerd) atLeast(release string) bool { return semver.Compare(c.release, release) >= 0 }

// Containerd reads containerd's configuration. release is the program's version, or "".
func Containerd(fs systemd.FS, release string) *Config {
	c := containerd{Config: &Config{Service: systemd.Load(fs, "containerd")}}
	if parts := strings.Split(strings.TrimPrefix(release, "v"), "."); len(parts) > 1 {
		c.release = semver.MajorMinor("v" + parts[0] + "." + parts[1])
	}
	c.Main = c.pathFlag("/etc/containerd/config.toml", "config", "c")
	for _, entries := range c.readAll(fs) {
		c.merge(entries)
	}
	c.applyFlags(map[string]string{"address": socketKey, "a": socketKey, "root": "root", "state": "state"})
	c.resolve()
	return c.Config
}

// readAll returns the entries of the main file and of its imports, breadth first. Only a file
// that was loaded imports others: the imports line of "containerd config default" is no default of the daemon.
func (c *containerd) readAll(fs systemd.FS) (files [][]Entry) {
	var main []Entry
	if len(fs.Glob(c.Main)) > 0 {
		main = c.read(fs, c.Main)
	}
	c.release = cmp.Or(c.release, map[int]string{3: "v2.0", 4: "v2.3"}[versionOf(main)]) // the first that read it
	add := func(entries []Entry) {
		files, c.Version = append(files, entries), max(c.Version, versionOf(entries))
		for _, e := range valuesOf(entries, "imports") {
			if path.IsAbs(e.Value) {
				c.Imports = append(c.Imports, path.Clean(e.Value))
			} else if e.Value != "" {
				c.Imports = append(c.Imports, path.Join(path.Dir(e.File), e.Value))
			}
		}
		if len(c.Imports) > maxFiles {
			c.Imports, c.Partial = c.Imports[:maxFiles], true
		}
	}
	add(main)
	for i := 0; i < len(c.Imports); i++ {
		for _, file := range fs.Glob(c.Imports[i]) {
			if !slices.Contains(c.Files, file) {
				add(c.read(fs, file))
			}
		}
	}
	return files
}

func valuesOf(entries []Entry, key string) []Entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e Entry) bool { return keyOf(e.Path) != key })
}

func versionOf(entries []Entry) (version int) {
	for _, e := range valuesOf(entries, "version") {
		version, _ = strconv.Atoi(e.Value)
	}
	return version
}

// merge lays a file over the earlier ones. containerd 2 migrates each file by its own version and
// merges key by key. containerd 1 has one version, and replaces the whole table of a plugin.
func (c *containerd) merge(entries []Entry) {
	version := versionOf(entries)
	if !c.atLeast("v2.0") {
		version = c.Version
		plugins, before := map[string]bool{}, len(c.Entries)
		for _, e := range entries {
			plugins[pluginOf(e)] = pluginOf(e) != ""
		}
		c.drop(func(e Entry) bool { return plugins[pluginOf(e)] })
		if c.release == "" && len(c.Entries) < before {
			c.Partial = true
		}
	}
	var used []Entry
	for _, e := range entries {
		e.key = c.keyIn(version, e)
		switch {
		case e.key == "":
			c.Ignored = append(c.Ignored, e)
		case e.Value != "" || pluginOf(e) != "": // outside a plugin, an empty value overrides nothing
			used = append(used, e)
		}
	}
	c.override(used)
}

func pluginOf(e Entry) string {
	if len(e.Path) > 2 && e.Path[0] == "plugins" {
		return e.Path[1]
	}
	return ""
}

// keyIn returns the key of an entry in a file of some version, or "" if containerd ignores it there.
func (c *containerd) keyIn(version int, e Entry) string {
	plugin := pluginOf(e)
	if plugin == "" {
		key := keyOf(e.Path)
		unknown := len(e.Path) == 1 && !slices.Contains(topLevel, key)
		moved := version >= 4 && e.Path[0] == "grpc"
		if unknown || moved {
			return ""
		}
		return key
	}
	rest, short := keyOf(e.Path[2:]), !strings.Contains(plugin, ".")
	switch {
	case short && version >= 2, !short && version < 2 && !c.atLeast("v2.0"):
		return ""
	case plugin == criV2 && version >= 3: // only the streaming server is left there
		if !strings.Contains(rest, "stream") {
			return ""
		}
	case plugin == criV1, plugin == criV2:
		return cmp.Or(renamed["cri/"+rest], "cri/"+rest)
	case plugin == criRuntime, plugin == criImages:
		if semver.Major(c.release) == "v1" {
			return ""
		}
		return "cri/" + rest
	case plugin == grpcServer:
		if !c.atLeast("v2.3") {
			return ""
		}
		return "grpc/" + rest
	case plugin == "linux":
		plugin = shimV1
	}
	return plugin + "/" + rest
}

// resolve drops the runtimes and snapshotters that static pods do not use, and finds the settings that rules ask for.
func (c *containerd) resolve() {
	name := c.value("cri/containerd/default_runtime_name", "runc")
	runtime := runtimesKey + name
	c.keepOnly(runtimesKey, name)
	c.keepOnly("io.containerd.snapshotter.v1.", c.value(runtime+"/snapshotter", c.value(snapshotterKey, "overlayfs")))
	c.drop(func(e Entry) bool { return strings.HasPrefix(e.key, "cri/containerd/untrusted_workload_runtime/") })
	driver := runtime + "/options/SystemdCgroup"
	if c.value(runtime+"/runtime_type", "") == shimV1 {
		driver = "cri/systemd_cgroup"
	} else {
		c.drop(func(e Entry) bool { return strings.HasPrefix(e.key, shimV1) })
	}
	c.Socket, c.SandboxImage, c.SystemdCgroup = c.find(socketKey), c.find(sandboxKey), c.find(driver)
	for i, e := range c.Entries {
		if e.key == "disabled_plugins" && slices.Contains([]string{criV1, criV2, criRuntime, criImages}, e.Value) {
			c.NoCRI = &c.Entries[i]
		}
		// Redaction masks inline tables and the values of dotted keys, and these may hold the driver.
		decidesDriver := e.Name() == "default_runtime_name" || strings.HasPrefix(strings.ToLower(driver), e.key)
		if decidesDriver && isMasked(e.Value) {
			c.Partial, c.SystemdCgroup = true, nil
		}
	}
	unconfigured := len(c.Files) == 0
	switch {
	case c.Version >= 3, unconfigured && c.atLeast("v2.0"):
		c.SandboxKey = "pinned_images.sandbox"
	case !unconfigured, c.release != "":
		c.SandboxKey = "sandbox_image"
	}
}
