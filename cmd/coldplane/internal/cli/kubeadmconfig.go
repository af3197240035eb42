package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"coldplane/analyze"
	"coldplane/analyze/facts"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/cmd/coldplane/internal/kubeadmconfig"
	"coldplane/cmd/coldplane/internal/kubeadmconfig/kubeadmedit"
)

type kubeadmConfigFlags struct {
	node, out, configMap string
	edit                 kubeadmedit.Edit

	storedOnly, keepSANs, kubelet bool
	asConfigMap, check            bool
	source
}

func newKubeadmConfig(e *env, g *globals) *cobra.Command {
	f := &kubeadmConfigFlags{}
	c := &cobra.Command{
		Use:   "kubeadm-config INPUT",
		Short: "Write the configuration kubeadm needs while the API server is down",
		Long: `Write a configuration file for kubeadm's --config from the files of a node.

kubeadm reads the cluster's configuration from the API server. If the API server
is down, kubeadm uses defaults, which can mean the wrong certificate directory,
etcd settings and certificate SANs.

The output has an InitConfiguration with the node's name and address, and the
ClusterConfiguration from the kubeadm-config ConfigMap in etcd. Without the
ConfigMap, the command uses a configuration file on the node, or else rebuilds the
configuration from the manifests and prints a warning. A node with an external etcd
has no database: give it the ConfigMap with --config-map.

With --as-config-map, INPUT is the ConfigMap as kubectl prints it, or - for stdin.
The output is that ConfigMap with only the requested changes, for kubectl replace.
An edit sorts the keys of the ClusterConfiguration and drops its comments.

Exit codes:
  0    success
  1    with --check: the ConfigMap lacks a change
  2    invalid usage, or the input lacks the files needed for the configuration
  4    coldplane failed
  130  interrupted`,
		Example: `  coldplane kubeadm-config / --out full.yaml &&
    kubeadm certs renew all --config full.yaml

  kubectl -n kube-system get configmap kubeadm-config -o yaml |
    coldplane kubeadm-config - --as-config-map --add-cert-san api.example.com |
    kubectl replace -f -`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			for _, name := range f.edit.CertSANs {
				if !kubeadmedit.IsSAN(name) {
					return usagef("give one IP address or DNS name in lowercase, without a scheme or a port", "--add-cert-san %q: kubeadm would reject it", name)
				}
			}
			if f.asConfigMap || f.check {
				return editConfigMap(e, g, f, args[0])
			}
			return runKubeadmConfig(c.Context(), e, g, f, args[0])
		},
	}
	fs := c.Flags()
	fs.StringVar(&f.node, "node", "", "node to use, if the input contains several control plane nodes")
	fs.StringVar(&f.out, "out", "", "write the output to this file instead of stdout")
	outShorthand(c, "yaml")
	fs.StringVar(&f.edit.EtcdDataDir, "etcd-data-dir", "", "set etcd.local.dataDir")
	fs.StringArrayVar(&f.edit.CertSANs, "add-cert-san", nil, "add a name or address to apiServer.certSANs (repeatable)")
	fs.StringArrayVar(&f.edit.Set, "set-arg", nil, "set one of the extraArgs, as COMPONENT:FLAG=VALUE (repeatable)")
	fs.StringArrayVar(&f.edit.Rename, "rename-arg", nil, "rename one of the extraArgs, as COMPONENT:FLAG=NEW (repeatable)")
	fs.StringArrayVar(&f.edit.Remove, "remove-arg", nil, "remove one of the extraArgs, as COMPONENT:FLAG (repeatable)")
	fs.BoolVar(&f.keepSANs, "keep-cert-sans", false, "add the SANs that the node's certificates have now")
	fs.BoolVar(&f.kubelet, "kubelet", false, "add the KubeletConfiguration of the kubelet-config ConfigMap, if the input has it")
	fs.StringVar(&f.configMap, "config-map", "", "take the ClusterConfiguration from this file, which may hold the whole ConfigMap")
	fs.BoolVar(&f.storedOnly, "stored-only", false, "fail if the ConfigMap cannot be read, instead of using other sources")
	fs.BoolVar(&f.asConfigMap, "as-config-map", false, "edit the ConfigMap in INPUT")
	fs.BoolVar(&f.check, "check", false, "like --as-config-map, but only test that the ConfigMap has the changes")
	f.register(c)
	return c
}

// readConfigMap reads a small file, or stdin for "-".
func readConfigMap(e *env, name string) (text []byte, err error) {
	from := e.in
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return nil, configMapError(name, errors.New(pathError(err)))
		}
		defer file.Close()
		from = file
	}
	const limit = 4 << 20 // a ConfigMap has at most 1 MiB of data
	if text, err = io.ReadAll(io.LimitReader(from, limit)); err != nil {
		return nil, configMapError(name, errors.New(pathError(err)))
	}
	return text, nil
}

func configMapError(name string, err error) error {
	return &bundle.InputError{Path: name, What: err.Error(), Hint: "use the output of kubectl -n kube-system get configmap kubeadm-config -o yaml"}
}

func editError(err error) error {
	if errors.Is(err, kubeadmedit.ErrCannotRename) {
		return usagef("check the extraArgs, and use --set-arg and --remove-arg", "%v", err)
	}
	return usagef("valid components: kube-apiserver, kube-controller-manager, kube-scheduler, etcd", "%v", err)
}

func editConfigMap(e *env, g *globals, f *kubeadmConfigFlags, input string) error {
	if f.keepSANs || f.kubelet || f.configMap != "" || f.node != "" {
		return usagef("leave out --as-config-map and --check to use a node's files", "--keep-cert-sans, --kubelet, --config-map and --node need a node as INPUT")
	}
	if f.check && reflect.ValueOf(f.edit).IsZero() {
		return usagef("name a change, such as --add-cert-san NAME", "--check has nothing to test")
	}
	to, err := newTarget(f.out)
	if err != nil {
		return err
	}
	defer to.discard()
	text, err := readConfigMap(e, input)
	if err != nil {
		return err
	}
	e.enter(g, nil, to)
	edited, changes, err := f.edit.ApplyToConfigMap(text)
	switch {
	case errors.Is(err, kubeadmedit.ErrNoConfigMap):
		return configMapError(input, err)
	case err != nil:
		return editError(err)
	case f.check && changes:
		fmt.Fprintln(e.err, "coldplane: the ConfigMap does not have these changes")
		return exitError(exitFindings)
	case f.check:
		return nil
	}
	return to.write(e.out, func(w io.Writer) error {
		_, err := w.Write(edited)
		return err
	})
}

// clusterConfiguration takes the one that was given, if any, or else the node's.
func (f *kubeadmConfigFlags) clusterConfiguration(e *env, n kubeadmconfig.Node, input string, given []byte) (map[string]any, error) {
	if f.configMap != "" {
		cluster, err := kubeadmedit.Decode(given)
		if err != nil {
			return nil, configMapError(f.configMap, err)
		}
		return cluster, nil
	}
	const hint = "include the etcd database, which stores it in the kubeadm-config ConfigMap, or use --config-map"
	if f.storedOnly && !n.HasConfigMap() {
		return nil, &bundle.InputError{Path: input, What: "the cluster's configuration cannot be read", Hint: hint}
	}
	cluster, warnings, err := n.ClusterConfiguration()
	if errors.Is(err, kubeadmconfig.ErrNotFound) {
		return nil, &bundle.InputError{Path: input, What: err.Error(), Hint: hint}
	}
	for _, w := range warnings {
		e.warn(w)
	}
	return cluster, err
}

func runKubeadmConfig(ctx context.Context, e *env, g *globals, f *kubeadmConfigFlags, input string) error {
	to, err := newTarget(f.out)
	if err != nil {
		return err
	}
	defer to.discard()
	var given []byte
	if f.configMap != "" {
		if given, err = readConfigMap(e, f.configMap); err != nil {
			return err
		}
	}
	if err := f.enter(e, g, []string{input}, to); err != nil {
		return err
	}
	set, err := f.open(ctx, e, g, []string{input})
	if err != nil {
		return err
	}
	defer set.Close()
	if in := set.Inputs[0]; in.State == "altered" || in.State == "ambiguous" {
		return &bundle.InputError{Path: input, What: "the bundle was changed after collection and is not safe to use with kubeadm: " + in.Detail, Hint: "collect the node again"}
	}
	eng := analyze.New(ctx, set, analyze.Options{Now: e.now(), Witnesses: facts.Witnesses(), Kubeadm: facts.Kubeadm, Mixed: facts.Mixed})
	n, err := chooseNode(eng, f.node, input)
	if err != nil {
		return err
	}
	cluster, err := f.clusterConfiguration(e, n, input, given)
	if err != nil {
		return err
	}
	if f.keepSANs {
		n.KeepSANs(&f.edit, cluster)
	}
	if err := f.edit.Apply(cluster); err != nil {
		return editError(err)
	}
	init := n.InitConfiguration(cluster)
	if init == nil {
		return &bundle.InputError{Path: input, What: "the node's address was not found in any manifest or kubeconfig", Hint: "use the root directory of a control plane node"}
	}
	return to.write(e.out, func(w io.Writer) error {
		first, err := yaml.Marshal(init)
		if err != nil {
			return err
		}
		second, err := yaml.Marshal(cluster)
		if err != nil {
			return err
		}
		if kubelet := n.KubeletConfiguration(); f.kubelet && kubelet != nil {
			third, err := yaml.Marshal(kubelet)
			if err != nil {
				return err
			}
			second = slices.Concat(second, []byte("---\n"), third)
		}
		if line := redact.Overwritten(second); line != "" && hasBundle(set) && f.configMap == "" {
			return &bundle.InputError{Path: input, What: "the configuration has redacted values and is not safe to use with kubeadm: " + line,
				Hint: "run coldplane kubeadm-config / on the node, or use its mounted disk"}
		}
		_, err = fmt.Fprintf(w, "%s---\n%s", first, second)
		return err
	})
}

// chooseNode finds the control-plane node of a name, or the only one.
func chooseNode(eng *analyze.Engine, name, input string) (n kubeadmconfig.Node, err error) {
	var found []string
	for _, node := range kubeadmconfig.Nodes(eng) {
		if name == "" || node.Name == name {
			found, n = append(found, node.Name), node
		}
	}
	switch {
	case len(found) == 0 && name != "":
		err = usagef("omit --node to use the only node, or to list the nodes", "control plane node %q not found in %s", name, input)
	case len(found) == 0:
		err = &bundle.InputError{Path: input, What: "no control plane manifest found, so the node's address is unknown", Hint: "use the root directory of a control plane node"}
	case len(found) > 1:
		err = usagef("choose one with --node", "the input contains several control plane nodes: %s", strings.Join(found, ", "))
	}
	return n, err
}
