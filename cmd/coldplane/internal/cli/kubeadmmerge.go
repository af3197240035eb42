package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/kubeadmconfig/kubeadmmerge"
	"coldplane/internal/model/podsettings"
)

type kubeadmMergeFlags struct {
	root  string
	from  []string
	merge kubeadmmerge.Merge
}

func newKubeadmMerge(e *env) *cobra.Command {
	f := &kubeadmMergeFlags{}
	c := &cobra.Command{
		Use:   "kubeadm-merge DIR",
		Short: "Compare what kubeadm has generated with the node, before it is installed",
		Long: `Compare the files that kubeadm --rootfs DIR has generated with those of the node,
and carry the node's own settings into them. Recovery plans run this before they
install such files. It changes only DIR.

  certificate  It must keep its subject and all its SANs, and a CA its key.
  kubeconfig   Its certificate must keep its subject. It gets the old server, if the
               API server's certificate has that name.
  manifest     It gets the settings that --from, --remove and --set give, in this order.
               If the node has a valid one, nothing else may change.

A setting is named --FLAG, env:NAME, mount:PATH, image, or like a field such as
resources, whose value is JSON. A mount's value is the path on the host, followed
by ,ro if it is read-only.

--from takes mirror-pod (in the node's etcd database), container (the output of
crictl inspect, saved as DIR/crictl/inspect-last.json) and manifest (the node's
file that does not parse). A source that no longer exists is skipped.

Exit codes:
  0    the files can be installed
  1    installing them would change or lose something; DIR is unchanged
  2    invalid usage
  4    coldplane failed
  130  interrupted`,
		Example: `  kubeadm init phase control-plane scheduler --rootfs /root/new --config /kubeadm.yaml &&
    coldplane kubeadm-merge /root/new --from mirror-pod`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error { return f.run(c.Context(), e, args[0]) },
	}
	fs := c.Flags()
	fs.StringVar(&f.root, "root", "/", "root directory of the node")
	fs.StringArrayVar(&f.merge.Replace, "replace", nil, "a file, such as pki/apiserver.crt, whose old version is not compared (repeatable)")
	fs.StringArrayVar(&f.merge.NewSubject, "new-subject", nil, "a file whose certificate may get another subject (repeatable)")
	fs.StringSliceVar(&f.from, "from", nil, "where to read the old pod: mirror-pod, container, manifest")
	fs.StringArrayVar(&f.merge.Remove, "remove", nil, "a setting that the manifest must not have (repeatable)")
	fs.StringArrayVar(&f.merge.Set, "set", nil, "a setting for the manifest, as NAME=VALUE (repeatable)")
	fs.StringArrayVar(&f.merge.Require, "require", nil, "a setting without which the command fails (repeatable)")
	return c
}

func (f *kubeadmMergeFlags) run(ctx context.Context, e *env, dir string) error {
	for _, name := range f.from {
		if !slices.Contains([]podsettings.Source{podsettings.MirrorPod, podsettings.LastContainer, podsettings.BrokenManifest}, podsettings.Source(name)) {
			return usagef("use mirror-pod, container or manifest", "--from %s: unknown source", name)
		}
	}
	for _, setting := range f.merge.Set {
		if err := podsettings.Validate(setting); err != nil {
			return usagef("coldplane kubeadm-merge --help lists the settings", "--set %s: %v", setting, err)
		}
	}
	saved := filepath.Join(dir, "crictl/inspect-last.json") // empty if crictl did not find the container
	if text, _ := os.ReadFile(saved); slices.Contains(f.from, string(podsettings.LastContainer)) && len(text) > 0 && !json.Valid(text) {
		return &bundle.InputError{Path: saved, What: "not valid JSON", Hint: "save the output of crictl inspect again"}
	}
	set, err := bundle.Open(ctx, []string{f.root}, bundle.Options{})
	if err != nil {
		return err
	}
	defer set.Close()
	if len(set.Nodes) != 1 || hasBundle(set) {
		return &bundle.InputError{Path: f.root, What: "not the root directory of one node", Hint: "run the command on the node. A bundle masks values"}
	}
	f.merge.Dir, f.merge.Node = dir, analyze.New(ctx, set, analyze.Options{Now: e.now()}).Ctx(set.Nodes[0])
	f.merge.Remnants = func(component string) []*podsettings.Remnant { return f.remnants(ctx, component) }
	result, err := f.merge.Run()
	if err != nil {
		return usagef("give the directory that kubeadm had as --rootfs", "%v", err)
	}
	for _, line := range result.Refused {
		fmt.Fprintln(e.err, "coldplane: "+visible(line))
	}
	if len(result.Refused) > 0 {
		return exitError(exitFindings)
	}
	for _, line := range result.Carried {
		fmt.Fprintln(e.out, "kept in "+visible(line))
	}
	return nil
}

func (f *kubeadmMergeFlags) remnants(ctx context.Context, component string) (all []*podsettings.Remnant) {
	for _, name := range f.from {
		var r *podsettings.Remnant
		switch podsettings.Source(name) {
		case podsettings.MirrorPod:
			r = podsettings.FromMirrorPod(f.merge.Node, component)
		case podsettings.LastContainer:
			r = podsettings.FromContainer(savedContainer(ctx, f.merge.Dir, component))
		case podsettings.BrokenManifest:
			r = podsettings.FromBrokenManifest(f.merge.Node, component)
		}
		if r != nil {
			all = append(all, r)
		}
	}
	return all
}

// savedContainer reads a directory as the input that it looks like. It is nil if that has no such container.
func savedContainer(ctx context.Context, dir, name string) *cri.Container {
	set, err := bundle.Open(ctx, []string{dir}, bundle.Options{})
	if err != nil {
		return nil
	}
	defer set.Close()
	engine := analyze.New(ctx, set, analyze.Options{})
	for _, n := range set.All() {
		if view, err := cri.OnNode.Get(engine.Ctx(n)); err == nil {
			return view.Newest(name)
		}
	}
	return nil
}
