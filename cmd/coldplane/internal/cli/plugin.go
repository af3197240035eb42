package cli

import (
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
)

// kubectlPlugin tells from the program's name whether kubectl started it, and
// returns the arguments to run. kubectl asks kubectl_complete-NAME for completions.
func kubectlPlugin(program string, args []string) (bool, []string) {
	switch strings.TrimSuffix(filepath.Base(program), ".exe") {
	case "kubectl-coldplane":
		return true, args
	case "kubectl_complete-coldplane":
		return true, append([]string{cobra.ShellCompRequestCmd}, args...)
	}
	return false, args
}

// nameAsPlugin makes help and usage errors say "kubectl coldplane". Examples with
// sudo or ssh stay as they are, because the plugin is not on the PATH there.
func nameAsPlugin(c *cobra.Command) {
	if !c.HasParent() {
		c.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl coldplane"}
	}
	c.Example = strings.ReplaceAll("\n"+c.Example, "\n  coldplane ", "\n  kubectl coldplane ")[1:]
	for _, s := range c.Commands() {
		nameAsPlugin(s)
	}
}
