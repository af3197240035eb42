package runner

import (
	"context"

	"coldplane/lab/internal/node"
	"coldplane/lab/internal/scenario"
)

// Reboot cuts the power of all control plane nodes that are on, and starts them again.
// No kubelet has reached an API server afterwards, unless one comes up.
func (r *Session) Reboot(ctx context.Context, onBoot ...scenario.Action) error {
	settle := "sleep 45" // a component that cannot reach etcd takes 20 seconds to exit
	if r.Perform(ctx, "before the reboot", scenario.Action{Node: scenario.All, Run: "api_ready"}) == nil {
		settle = "until api_ready || ((SECONDS > 120)); do sleep 2; done; " + settle
	}
	r.log.heading("reboot")
	live := r.cluster.Live()
	for _, toggle := range []func(*node.Node) error{(*node.Node).PowerOff, func(n *node.Node) error { return n.PowerOn(ctx) }} {
		for _, n := range live {
			if err := toggle(n); err != nil {
				return err
			}
		}
	}
	if err := r.Perform(ctx, "boot", onBoot...); err != nil {
		return err
	}
	return r.Perform(ctx, "after the reboot", scenario.Action{Node: scenario.All, Run: settle + "; [ ! -e /root/.ssh/id_ed25519 ] || allow_ssh"})
}
