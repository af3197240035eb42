package cluster

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"strings"

	"coldplane/lab/internal/node"
)

//go:embed calls.sh
var calls string

// prepareLivedIn is run on a new node, before kubeadm.
const prepareLivedIn = `
mkdir -p /opt/cni && ln -s /usr/lib/cni /opt/cni/bin
systemctl enable --now networking
[ ! -e /etc/haproxy ] || systemctl enable --now haproxy keepalived`

// A template's services are held back, so that traits can change a node before they start.
const (
	holdBack = "systemctl disable containerd kubelet"
	release  = "systemctl enable --now containerd kubelet"
)

// functions returns what the nodes have as /run/lab/functions.sh.
func (s settings) functions() string {
	if s.External {
		return functions + "\netcd_endpoint=https://" + s.EtcdMembers()[0].Address() + ":2379\n"
	}
	if !s.LivedIn {
		return functions
	}
	if s.IPv6() {
		return functions + calls + "\nexport ETCDCTL_ENDPOINTS=https://[::1]:2379\n"
	}
	return functions + calls
}

// AsOperator returns a script that can use $shared. In a lived-in cluster it has nothing else
// of the lab, because a node may lack crictl, and a worker has no administrator's kubeconfig.
func (c *Cluster) AsOperator(lines string) string {
	if c.settings.LivedIn {
		return "shared=/run/lab/shared\n" + lines
	}
	return Script(lines)
}

// checkHost says what the host lacks for these options.
func (o Options) checkHost() error {
	if !o.LivedIn {
		return nil
	}
	needed := [][2]string{{"/usr/lib/cni/ptp", "containernetworking-plugins"}, {"iptables", "iptables"},
		{"conntrack", "conntrack"}, {"haproxy", "haproxy"}, {"keepalived", "keepalived"}}
	for _, t := range []Trait{UFW, Firewalld} {
		if o.Has(t) {
			needed = append(needed, [2]string{string(t), string(t)})
		}
	}
	var missing []string
	for _, p := range needed {
		if _, err := exec.LookPath(p[0]); err != nil {
			missing = append(missing, fmt.Sprintf("%s (package %s)", p[0], p[1]))
		}
	}
	if len(missing) > 0 {
		return errors.New("a lived-in cluster needs " + strings.Join(missing, ", "))
	}
	return nil
}

func (c *Cluster) joinWorkers(ctx context.Context) error {
	return each(c.Workers, func(n *node.Node) error {
		if err := run(ctx, c.Nodes[0], `echo "$(kubeadm token create --print-join-command) --ignore-preflight-errors=all" >$shared/join`); err != nil {
			return err
		}
		return run(ctx, n, `eval "$(<$shared/join)" `+c.settings.patchFlags())
	})
}

// moveIn starts the worker, the add-ons and the workloads of a cluster whose API servers are ready. None
// of the pods is in the template, where they would be stale, and have restarts in their history.
func (c *Cluster) moveIn(ctx context.Context) error {
	first, worker := c.Nodes[0], c.Workers[0]
	if err := await(ctx, first, "kubectl get --raw /readyz && cp $KUBECONFIG $shared/admin.conf"); err != nil {
		return err
	}
	if err := run(ctx, worker, release); err != nil {
		return err
	}
	if err := c.awaitSettled(ctx); err != nil {
		return err
	}
	for _, name := range []string{"kubeadm.yaml", "lived-in/application.yaml", "lived-in/trouble.yaml", "lived-in/move-in.sh"} {
		if err := c.share(name); err != nil {
			return err
		}
	}
	if err := c.runFile(ctx, first, "lived-in/move-in.sh"); err != nil {
		return err
	}
	if c.settings.Has(UFW) || c.settings.Has(Firewalld) {
		knock, err := c.settings.render("files/lived-in/knock.sh")
		if err != nil {
			return err
		}
		if err := c.site.StartOutsider(knock); err != nil {
			return err
		}
	}
	return await(ctx, worker, "trouble_shows && applications_work")
}

// share puts one of files into the shared directory.
func (c *Cluster) share(name string) error {
	content, err := c.settings.render("files/" + name)
	if err != nil {
		return err
	}
	return os.WriteFile(c.Shared(path.Base(name)), []byte(content), 0o644)
}

// runFile runs one of files on a node.
func (c *Cluster) runFile(ctx context.Context, n *node.Node, name string) error {
	script, err := c.settings.on(n).render("files/" + name)
	if err != nil {
		return err
	}
	return run(ctx, n, script)
}
