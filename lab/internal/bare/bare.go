// Package bare runs the real programs without a kubelet.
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

// Confined returns the command line that stands in for a container. The mounts that setup makes are the program's alone,
// and its memory is limited, which a huge value would otherwise take from the host.
func Confined(setup string, command ...string) []string {
	return append([]string{"unshare", "--mount", "sh", "-ec", setup + `; exec prlimit --data=4000000000 "$@"`, "sh"}, command...)
}

// Command runs a program in dir. Its network has only a loopback interface, and all that it starts ends with it.
func Command(ctx context.Context, dir, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "unshare", append([]string{"--net", "--pid", "--mount-proc", "--kill-child"}, Confined("ip link set lo up", append([]string{program}, args...)...)...)...)
	cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir, "PATH=" + os.Getenv("PATH")}
	return cmd
}

// Run is Command for a script, with the programs in path. It returns its standard output.
func Run(ctx context.Context, dir, script string, path ...string) (string, error) {
	cmd := Command(ctx, dir, "bash", "-ec", `eval "$SCRIPT"`)
	cmd.Env = append(cmd.Env, "SCRIPT="+functions+script, "APISERVER_FLAGS="+APIServerFlags, "PATH="+strings.Join(path, ":")+":"+os.Getenv("PATH"))
	return command.Output(cmd)
}
