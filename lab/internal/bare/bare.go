// Package bare runs the real programs without a node.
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

// APIServerFlags are the least with which a kube-apiserver starts, in a directory that has sa.key.
const APIServerFlags = "--etcd-servers=http://127.0.0.1:2379 --advertise-address=192.0.2.1 --service-cluster-ip-range=10.96.0.0/16 " +
	"--service-account-issuer=https://lab.test --service-account-key-file=sa.key --service-account-signing-key-file=sa.key"

// Command runs a program in dir. Its network has only a loopback interface, and all that it starts ends with it.
func Command(ctx context.Context, dir, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "unshare", append([]string{"--net", "--pid", "--mount-proc", "--kill-child", program}, args...)...)
	cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir}
	return cmd
}

// Run is Command for a script, with the programs in path. It returns its standard output.
func Run(ctx context.Context, dir, script string, path ...string) (string, error) {
	cmd := Command(ctx, dir, "bash", "-ec", `eval "$SCRIPT"`)
	cmd.Env = append(cmd.Env, "SCRIPT="+functions+script, "APISERVER_FLAGS="+APIServerFlags, "PATH="+strings.Join(path, ":")+":"+os.Getenv("PATH"))
	return command.Output(cmd)
}
