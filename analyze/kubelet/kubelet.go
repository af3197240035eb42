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
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/evidence/systemd"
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
		if err := out.decode(d); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// Docs returns the main file and its drop-ins, in the order in which they apply.
func (c *Config) Docs() []*yamlfile.Doc { return c.docs }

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

// File is the KubeletConfiguration of a node: the file that --config names, and the drop-ins
// below --config-dir. Only kubeadm reads the instance configuration, when it writes that file.
var File = &analyze.Fact[*Config]{
	Name:  "kubelet.config",
	Kinds: []bundle.Kind{bundle.KindKubelet},
	Needs: []analyze.Need{CommandLine},
	Compute: func(c *analyze.Ctx) (*Config, error) {
		if dir := layout.Of(c.Node()).KubeletConfigDir; dir != "" && len(c.Node().Glob(dir+"/*.conf")) > 0 { // k3s and RKE2 have no main file
			cfg := &Config{}
			if err := cfg.dropIns(c.Node(), dir, 0); err != nil {
				return nil, err
			} else if len(cfg.docs) > 0 {
				return cfg, nil
			}
		}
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
	if err := c.decode(y.Docs[0]); err != nil {
		return yamlfile.Fault(f, err)
	}
	c.docs = append(c.docs, y.Docs[0])
	return nil
}

// decode reads a document. The address and domain of cluster DNS may be masked, because no other setting depends on them.
func (c *Config) decode(d *yamlfile.Doc) error {
	err := d.Decode(&c.KubeletConfiguration)
	if err == nil || bundle.ReasonOf(err) != bundle.Redacted {
		return err
	}
	return d.Decode(&struct {
		KubeletConfiguration
		ClusterDNS    ignored `json:"clusterDNS"`
		ClusterDomain ignored `json:"clusterDomain"`
	}{})
}

// ignored takes any value.
type ignored struct{}

func (*ignored) UnmarshalJSON([]byte) error { return nil }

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

// CommandLine is the flags of the kubelet's ExecStart, with its variables expanded. Without the
// unit, they are those of kubeadm-flags.env and the defaults files.
var CommandLine = &analyze.Fact[Flags]{
	Name:  "kubelet.flags",
	Kinds: []bundle.Kind{bundle.KindKubelet},
	Compute: func(c *analyze.Ctx) (Flags, error) {
		n := c.Node()
		unit := systemd.Load(layout.FS(n), "kubelet", distro.KubeletEnvFiles...)
		files := map[string]*bundle.File{}
		var firstErr error
		for _, name := range unit.Files() {
			f, err := n.Stat(name)
			if err != nil {
				if firstErr == nil || bundle.IsAbsent(firstErr) { // flags may stand in any of them
					firstErr = err
				}
			} else if _, err := f.Within(bundle.MaxFile); err != nil {
				firstErr = err
			} else {
				files[name] = f
			}
		}
		if len(files) == 0 {
			return nil, firstErr
		}
		var out Flags
		for _, flag := range unit.Flags() {
			if f := files[flag.File]; f != nil && flag.Dashes == "--" {
				out = append(out, flagIn(f, flag))
			}
		}
		return out, nil
	},
}

func flagIn(f *bundle.File, flag systemd.Flag) Flag {
	word := masked.ValueIn(f, "--"+flag.Name+"="+flag.Value)
	name, value, _ := strings.Cut(strings.TrimPrefix(word, "--"), "=")
	if strings.Contains(value, "${") { // the input does not show the variable
		value = masked.Unknown
	}
	// The kubelet takes --a_b for --a-b, as all of Kubernetes does.
	return Flag{strings.ReplaceAll(name, "_", "-"), value, f.Line(flag.Line)}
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
