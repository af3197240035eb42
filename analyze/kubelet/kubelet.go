// Package kubelet holds facts about the kubelet's configuration: its
// KubeletConfiguration file with drop-ins, and the flags it is started with.
package kubelet

import (
	"errors"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/yamlfile"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/evidence/masked"
)

// Paths kubeadm uses: cmd/kubeadm/app/constants and the kubelet unit of the
// Kubernetes packages.
const (
	ConfigPath         = "/var/lib/kubelet/config.yaml"
	InstanceConfigPath = "/var/lib/kubelet/instance-config.yaml"
	FlagsEnvPath       = "/var/lib/kubelet/kubeadm-flags.env"
	DefaultStaticPods  = "/etc/kubernetes/manifests"
)

// A Config is the kubelet's configuration as far as it is known.
type Config struct {
	KubeletConfiguration
	docs []*yamlfile.Doc // what it was put together from; later ones win
}

// Ref points at the place that decides a value, at the configuration file when
// none sets it.
func (c *Config) Ref(pointer string) bundle.Ref {
	for _, d := range slices.Backward(c.docs) {
		if d.At(pointer) != nil {
			return d.Ref(pointer)
		}
	}
	return c.docs[0].Ref(pointer)
}

// Main is the file that --config names, without the drop-ins.
func (c *Config) Main() *yamlfile.Doc { return c.docs[0] }

// WithMain returns the configuration that another main file would give.
func (c *Config) WithMain(main *yamlfile.Doc) (*Config, error) {
	out := &Config{docs: append([]*yamlfile.Doc{main}, c.docs[1:]...)}
	for _, d := range out.docs {
		if err := d.Decode(&out.KubeletConfiguration); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// KubeletConfiguration is the part of kubelet.config.k8s.io/v1beta1 that rules ask for.
type KubeletConfiguration struct {
	APIVersion                string            `json:"apiVersion"`
	Kind                      string            `json:"kind"`
	StaticPodPath             *string           `json:"staticPodPath"`
	CgroupDriver              string            `json:"cgroupDriver"`
	ClusterDNS                []string          `json:"clusterDNS"`
	ClusterDomain             string            `json:"clusterDomain"`
	ContainerRuntimeEndpoint  string            `json:"containerRuntimeEndpoint"`
	FailSwapOn                *bool             `json:"failSwapOn"`
	FailCgroupV1              *bool             `json:"failCgroupV1"`
	EventRecordQPS            *int32            `json:"eventRecordQPS"`
	FeatureGates              map[string]bool   `json:"featureGates"`
	RotateCertificates        *bool             `json:"rotateCertificates"`
	ServerTLSBootstrap        bool              `json:"serverTLSBootstrap"`
	TLSCertFile               string            `json:"tlsCertFile"`
	TLSPrivateKeyFile         string            `json:"tlsPrivateKeyFile"`
	FileCheckFrequency        string            `json:"fileCheckFrequency"`
	EvictionHard              map[string]string `json:"evictionHard"`
	NodeStatusUpdateFrequency string            `json:"nodeStatusUpdateFrequency"`
	NodeLeaseDurationSeconds  *int32            `json:"nodeLeaseDurationSeconds"`
	Authentication            struct {
		X509 struct {
			ClientCAFile string `json:"clientCAFile"`
		} `json:"x509"`
	} `json:"authentication"`
	MemorySwap struct {
		SwapBehavior string `json:"swapBehavior"`
	} `json:"memorySwap"`
}

// File is the KubeletConfiguration of a node: the file that --config names, the
// drop-ins below --config-dir, and kubeadm's instance configuration (a patch of
// containerRuntimeEndpoint since 1.32).
var File = &analyze.Fact[*Config]{
	Name:  "kubelet.config",
	Kinds: []bundle.Kind{bundle.KindKubelet},
	Needs: []analyze.Need{CommandLine},
	Compute: func(c *analyze.Ctx) (*Config, error) {
		flags, _ := CommandLine.Get(c)
		p := ConfigPath
		if f, ok := flags.Get("config"); ok && path.IsAbs(f.Value) {
			p = f.Value
		}
		f, err := c.Node().Stat(p)
		if err != nil {
			return nil, err
		}
		cfg := &Config{}
		if err := cfg.merge(f); err != nil {
			return nil, err
		}
		if dir, ok := flags.Get("config-dir"); ok && path.IsAbs(dir.Value) {
			if err := cfg.dropIns(c.Node(), path.Clean(dir.Value), 0); err != nil {
				return nil, err
			}
		}
		if f, err := c.Node().Stat(InstanceConfigPath); err == nil {
			inst := &Config{}
			if err := inst.merge(f); err == nil && inst.ContainerRuntimeEndpoint != "" {
				cfg.ContainerRuntimeEndpoint = inst.ContainerRuntimeEndpoint
			}
		}
		return cfg, nil
	},
}

// merge lays a file over what is known, as the kubelet's JSON merge patch does.
func (c *Config) merge(f *bundle.File) error {
	y, err := yamlfile.Read(f)
	if err != nil {
		return err
	}
	if len(y.Docs) == 0 || y.Docs[0].Root == nil {
		return yamlfile.Fault(f, errors.New("the file is empty"))
	}
	if err := y.Docs[0].Decode(&c.KubeletConfiguration); err != nil {
		return yamlfile.Fault(f, err)
	}
	c.docs = append(c.docs, y.Docs[0])
	return nil
}

const maxDropInDepth = 8

// dropIns merges *.conf below a directory in the order of filepath.WalkDir, as
// cmd/kubelet/app does. What cannot be read leaves the configuration unknown.
func (c *Config) dropIns(n *bundle.Node, dir string, depth int) error {
	files, err := n.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, f := range files {
		switch {
		case f.Mode.IsDir() && depth < maxDropInDepth:
			err = c.dropIns(n, f.Origin, depth+1)
		case !f.Mode.IsDir() && path.Ext(f.Name()) == ".conf":
			err = c.merge(f)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// A Flag is one flag the kubelet is started with. A value that the collector overwrote reads "$(MASKED)".
type Flag struct {
	Name, Value string
	Ref         bundle.Ref
}

// Flags are the kubelet's flags, in the order in which the unit kubeadm ships
// puts them on the command line; the last of a name wins.
type Flags []Flag

// Get returns the value of the last flag of that name.
func (fs Flags) Get(name string) (Flag, bool) {
	for i := len(fs) - 1; i >= 0; i-- {
		if fs[i].Name == name {
			return fs[i], true
		}
	}
	return Flag{}, false
}

// CommandLine is the kubelet's flags from its unit with drop-ins, the files of
// variables these name, kubeadm-flags.env and the defaults files.
var CommandLine = &analyze.Fact[Flags]{
	Name:  "kubelet.flags",
	Kinds: []bundle.Kind{bundle.KindKubelet},
	Compute: func(c *analyze.Ctx) (Flags, error) {
		n := c.Node()
		var out Flags
		var firstErr error
		found := false
		files := units(n)
		named := variableFiles(files)
		for _, p := range []string{FlagsEnvPath, "/etc/default/kubelet", "/etc/sysconfig/kubelet"} {
			if !slices.Contains(named, p) {
				named = append(named, p)
			}
		}
		for _, p := range named {
			f, err := n.Stat(p)
			if err == nil {
				files = append(files, f)
			} else if firstErr == nil || bundle.IsAbsent(firstErr) { // flags may stand in any of them
				firstErr = err
			}
		}
		for _, f := range files {
			b, err := f.Within(bundle.MaxFile)
			if err != nil {
				firstErr = err
				continue
			}
			found = true
			for i, line := range strings.Split(string(b), "\n") {
				out = append(out, parseLine(f, i+1, line)...)
			}
		}
		if !found {
			return nil, firstErr
		}
		return out, nil
	},
}

// units are the kubelet's unit files, then their drop-ins.
func units(n *bundle.Node) (out []*bundle.File) {
	for _, p := range []string{"kubelet.service", "kubelet.service.d/*.conf"} {
		for _, dir := range []string{"/usr/lib", "/lib", "/etc"} {
			for _, f := range n.Glob(dir + "/systemd/system/" + p) {
				if !slices.ContainsFunc(out, func(o *bundle.File) bool { return o.Resolved == f.Resolved }) {
					out = append(out, f)
				}
			}
		}
	}
	return out
}

// variableFiles are the files that units take variables from (EnvironmentFile=),
// in order.
func variableFiles(units []*bundle.File) (out []string) {
	for _, u := range units {
		b, err := u.Bytes(1 << 20)
		if err != nil {
			continue
		}
		for line := range strings.Lines(string(b)) {
			p, ok := strings.CutPrefix(strings.TrimSpace(line), "EnvironmentFile=")
			if p = strings.TrimPrefix(p, "-"); ok && path.IsAbs(p) && !slices.Contains(out, p) {
				out = append(out, p)
			}
		}
	}
	return out
}

// parseLine finds the flags of a NAME="--a=b --c" line or an Environment= one.
func parseLine(f *bundle.File, line int, s string) Flags {
	s = strings.TrimSpace(s)
	if strings.HasPrefix(s, "#") || strings.HasPrefix(s, ";") {
		return nil
	}
	i := strings.Index(s, "--")
	if i < 0 {
		return nil
	}
	var out Flags
	for _, w := range strings.Fields(strings.Trim(s[i:], `"'`)) {
		w = strings.Trim(w, `"'`)
		if hidden := masked.Value(w); hidden != w && masked.In(f) {
			w = hidden
		}
		name, ok := strings.CutPrefix(w, "--")
		if !ok {
			if len(out) > 0 && out[len(out)-1].Value == "" && (w == masked.Unknown || !strings.HasPrefix(w, "$")) {
				out[len(out)-1].Value = w
			}
			continue
		}
		name, value, _ := strings.Cut(name, "=")
		// The kubelet takes --a_b for --a-b, as all of Kubernetes does.
		out = append(out, Flag{strings.ReplaceAll(name, "_", "-"), value, f.Line(line)})
	}
	return out
}

// A StaticPodPath is the directory the kubelet reads static pods from, and
// what says so.
type StaticPodPath struct {
	Path string     // "" when static pods are switched off
	Ref  bundle.Ref // zero when it is kubeadm's default, assumed
}

// StaticPods decides the static-pod directory of a node. Without the kubelet's
// configuration it is kubeadm's default, and Ref is zero.
var StaticPods = &analyze.Fact[StaticPodPath]{
	Name:  "kubelet.static-pod-path",
	Kinds: []bundle.Kind{bundle.KindKubelet},
	Needs: []analyze.Need{File, CommandLine},
	Compute: func(c *analyze.Ctx) (StaticPodPath, error) {
		if l := layout.Of(c.Node()); !l.Kubeadm && l.StaticPods != "" {
			return StaticPodPath{Path: l.StaticPods}, nil
		}
		out := StaticPodPath{Path: DefaultStaticPods}
		if cfg, err := File.Get(c); err == nil {
			out = StaticPodPath{Ref: cfg.Ref("/staticPodPath")}
			if cfg.StaticPodPath != nil && *cfg.StaticPodPath != "" {
				out.Path = path.Clean(*cfg.StaticPodPath)
			}
		}
		if fs, err := CommandLine.Get(c); err == nil {
			if f, ok := fs.Get("pod-manifest-path"); ok {
				out = StaticPodPath{Path: f.Value, Ref: f.Ref}
			}
		}
		return out, nil
	},
}
