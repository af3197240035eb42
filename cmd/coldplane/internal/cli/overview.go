package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// firstScreen is what coldplane prints without arguments.
const firstScreen = `In an outage, run this on a control plane node:
  sudo coldplane analyze /

If you have only an error or a saved terminal:
  kubectl get nodes 2>&1 | coldplane analyze -
  coldplane analyze terminal.txt

For several nodes, or for a ticket, collect each and analyze them together:
  sudo coldplane collect
  coldplane analyze *.tar.zst

After an incident:
  coldplane timeline --summary *.tar.zst

coldplane says what is wrong, why, and what to do. It repairs nothing itself.
All commands: coldplane --help
`

// groupCommands orders --help by what people want to do. cobra lists the rest as additional commands.
func groupCommands(root *cobra.Command) {
	for _, g := range []struct{ title, commands string }{
		{"Find the cause:", "analyze collect timeline diff explain"},
		{"Look at the evidence:", "logs certs etcd get audit serve mcp"},
		{"Recover:", "rescue undelete snapshot verify rehearse kubeadm-config kubeadm-merge"},
		{"Share and report:", "inspect scrub render fleet"},
	} {
		root.AddGroup(&cobra.Group{ID: g.title, Title: g.title})
		for _, c := range root.Commands() {
			if slices.Contains(strings.Fields(g.commands), c.Name()) {
				c.GroupID = g.title
			}
		}
	}
}
