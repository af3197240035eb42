package main

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"coldplane/analyze"
	"coldplane/analyze/facts"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/redact"
)

type kubeadmConfigFlags struct {
	node, out string
	source
}

func newKubeadmConfig(e *env, g *globals) *cobra.Command {
	f := &kubeadmConfigFlags{}
	c := &cobra.Command{
		Use:   "kubeadm-config INPUT",
		Short: "Write the configuration kubeadm needs while the API server is down",
		Long: `kubeadm asks the API server for the cluster's configuration. Without an answer
it takes defaults: another certificate directory, another etcd, other names in
the certificates. This command writes what kubeadm's --config takes, from the
files of a node alone: an InitConfiguration with the node's name and address, and
the ClusterConfiguration as the cluster remembers it.

Exit codes:
  0    written
  2    wrong usage, or an input without the configuration or the node's manifest
  4    the tool itself failed
  130  interrupted`,
		Example: `  coldplane kubeadm-config / > full.yaml
  kubeadm certs renew all --config full.yaml`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			return runKubeadmConfig(c.Context(), e, g, f, args[0])
		},
	}
	fs := c.Flags()
	fs.StringVar(&f.node, "node", "", "the node it is for, when the input holds several control-plane nodes")
	fs.StringVar(&f.out, "out", "", "write to this file instead of stdout")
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
		return &bundle.InputError{Path: input, What: "it was changed after it was collected, and kubeadm would believe it: " + in.Detail, Hint: "collect the node again"}
	}
	eng := analyze.New(ctx, set, analyze.Options{Now: e.now(), Witnesses: facts.Witnesses(), Kubeadm: facts.Kubeadm, Mixed: facts.Mixed})
	cfg, err := running.Config.Get(eng.Ctx(nil))
	if err != nil {
		return &bundle.InputError{Path: input, What: "it holds no ClusterConfiguration: " + err.Error(), Hint: "it lies in the ConfigMap kubeadm-config, in etcd"}
	}
	var found []string
	var init map[string]any
	for _, n := range set.Nodes {
		d, err := staticpod.Manifests.Get(eng.Ctx(n))
		if err != nil || f.node != "" && n.Name != f.node {
			continue
		}
		if api := d.Component(staticpod.APIServer); api != nil {
			found = append(found, n.Name)
			init = initConfiguration(cfg, n.Name, api)
		}
	}
	switch {
	case len(found) == 0 && f.node != "":
		return usagef("the input's manifests name them", "no API server of a node %q is in %s", f.node, input)
	case len(found) == 0:
		return &bundle.InputError{Path: input, What: "it holds no kube-apiserver manifest, which has the node's address", Hint: "give the root of a control-plane node"}
	case len(found) > 1:
		return usagef("choose one with --node", "the input holds several control-plane nodes: %s", strings.Join(found, ", "))
	}
	return to.write(e.out, func(w io.Writer) error {
		first, err := yaml.Marshal(init)
		if err != nil {
			return err
		}
		js, err := cfg.Doc.JSON()
		if err != nil {
			return err
		}
		second, err := yaml.JSONToYAML(js)
		if err != nil {
			return err
		}
		if line := redact.Overwritten(second); line != "" && redacted(set) {
			return &bundle.InputError{Path: input, What: "values of its configuration were overwritten when it was collected, and kubeadm would believe them: " + line,
				Hint: "run coldplane kubeadm-config / on the node, or give its disk"}
		}
		_, err = fmt.Fprintf(w, "%s---\n%s", first, second)
		return err
	})
}

func initConfiguration(cfg *kubeadm.Config, node string, api *staticpod.Pod) map[string]any {
	endpoint := map[string]any{}
	if a, ok := api.Flag("advertise-address"); ok {
		endpoint["advertiseAddress"] = a.Value
	}
	if p, ok := api.Flag("secure-port"); ok {
		if n, err := strconv.Atoi(p.Value); err == nil {
			endpoint["bindPort"] = n
		}
	}
	return map[string]any{
		"apiVersion": cfg.APIVersion, "kind": "InitConfiguration",
		"localAPIEndpoint": endpoint,
		"nodeRegistration": map[string]any{"name": node},
	}
}
