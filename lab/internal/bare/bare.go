// Package bare runs scripts that need a kube-apiserver, but no node.
package bare

import (
	"context"
	_ "embed"
	"os"
	"os/exec"
	"strings"

	"coldplane/lab/internal/command"
)

//go:embed functions.sh
var functions string

// Run runs a script in dir with the programs in path, and returns its standard output. Its
// network has only a loopback interface, and all that it starts ends with it.
func Run(ctx context.Context, dir, script string, path ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "unshare", "--net", "--pid", "--mount-proc", "--kill-child", "bash", "-ec", `eval "$SCRIPT"`)
	cmd.Dir = dir
	cmd.Env = []string{"SCRIPT=" + functions + script, "HOME=" + dir, "PATH=" + strings.Join(path, ":") + ":" + os.Getenv("PATH")}
	return command.Output(cmd)
}
