package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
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
	node, out string
	edit      kubeadmedit.Edit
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
configuration from the manifests and prints a warning.

Exit codes:
  0    success
  2    invalid usage, or the input lacks the files needed for the configuration
  4    coldplane failed
  130  interrupted`,
		Example: `  coldplane kubeadm-config / --out full.yaml &&
    kubeadm certs renew all --config full.yaml`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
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
	f.register(c)
	return c
}

func runKubeadmConfig(ctx context.Context, e *env, g *globals, f *kubeadmConfigFlags, input string) error {
	to, err := newTarget(f.out)
	if err != nil {
		return err
	}
	defer to.discard()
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
	cluster, warnings, err := n.ClusterConfiguration()
	if errors.Is(err, kubeadmconfig.ErrNotFound) {
		return &bundle.InputError{Path: input, What: err.Error(), Hint: "include the etcd database, which stores it in the kubeadm-config ConfigMap"}
	} else if err != nil {
		return err
	}
	for _, w := range warnings {
		e.warn(w)
	}
	if err := f.edit.Apply(cluster); err != nil {
		return usagef("valid components: kube-apiserver, kube-controller-manager, kube-scheduler, etcd", "%v", err)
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
		if line := redact.Overwritten(second); line != "" && hasBundle(set) {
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
