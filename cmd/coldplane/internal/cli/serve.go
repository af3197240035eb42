package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"math"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"coldplane/cmd/coldplane/internal/serve/apiserver"
	"coldplane/internal/advice/shell"
)

type serveFlags struct {
	source
	view       viewFlags
	kubeconfig string
	port       int
}

func newServe(e *env, g *globals) *cobra.Command {
	f := &serveFlags{}
	c := &cobra.Command{
		Use:   "serve INPUT... --kubeconfig FILE",
		Short: "Browse a snapshot or a bundle with kubectl and k9s",
		Long: `Serve the objects of an input as a read-only Kubernetes API, so that kubectl get,
describe, logs and events, and k9s, work on a cluster that no longer runs. INPUT is
anything that coldplane get reads. --rev and --at serve an earlier state. Given the
bundles of all nodes, it serves the newest database and the pod logs of every node.

The server listens on 127.0.0.1, with TLS and a random token. It writes both to a
new kubeconfig that only you can read, and removes that file when you stop it with
Ctrl-C. It never overwrites a file that it did not write.

Every write, exec, attach, port-forward and proxy is refused. Secret values are
replaced by a note, whose size is what kubectl describe shows for them.

Ages in tables, and logs --since, count from the time of the served state. kubectl
describe and kubectl events calculate ages from the present. Logs are the ones in
the input, whatever the revision, with secrets redacted and control characters escaped.

Exit codes:
  2    invalid usage, or the input is missing or has no objects
  3    the database is too damaged to read
  4    coldplane failed
  130  interrupted`,
		Example: "  coldplane serve snapshot.db --kubeconfig snapshot.kubeconfig\n  coldplane serve bundles/*.tar.zst --kubeconfig before.kubeconfig --at 10m",
		Args:    cobra.MinimumNArgs(1),
		RunE:    func(c *cobra.Command, args []string) error { return f.run(c.Context(), e, g, args) },
	}
	c.Flags().StringVar(&f.kubeconfig, "kubeconfig", "", "the kubeconfig to create (required)")
	c.Flags().IntVar(&f.port, "port", 0, "port on 127.0.0.1 (default: any free one)")
	f.view.register(c)
	f.source.register(c)
	// The outermost process removes the kubeconfig: a confined child may not, and may be killed.
	c.PreRun = func(*cobra.Command, []string) {
		if e.child == nil {
			e.atExit = func() {
				if err := apiserver.RemoveKubeconfig(f.kubeconfig, os.Getpid()); err != nil {
					e.warn(visible(err.Error()))
				}
			}
		}
	}
	return c
}

func (f *serveFlags) run(ctx context.Context, e *env, g *globals, inputs []string) error {
	input := strings.Join(inputs, " ")
	switch {
	case f.kubeconfig == "" || f.kubeconfig == "-":
		return usagef("name a file to create, such as --kubeconfig coldplane.kubeconfig", "--kubeconfig FILE is required")
	case f.port < 0 || f.port > math.MaxUint16:
		return usagef("use 1 to 65535, or omit the flag", "invalid --port %d", f.port)
	}
	if err := f.view.check(e); err != nil {
		return err
	}
	// openCluster enters the sandbox, in which no port or file can be opened.
	l, err := apiserver.Listen(f.port)
	if err != nil && f.port != 0 {
		return usagef("choose another port, or omit --port", "%v", err)
	} else if err != nil {
		return err
	}
	defer l.Close()
	if err := f.writeKubeconfig(e, l); err != nil {
		return err
	}
	s, err := f.view.openCluster(ctx, e, g, &storeFlags{source: f.source, output: "text", formats: "text"}, inputs)
	if err != nil {
		return err
	}
	defer s.close()
	view, err := f.view.openView(e, g, s, input)
	if err != nil {
		return err
	}
	handler := apiserver.Handler(view, s.set.All(), l.Token)
	if !g.quiet {
		state := "saved objects"
		if view.HasHistory() {
			state = fmt.Sprintf("revision %d", view.Revision())
		}
		fmt.Fprintf(e.err, "coldplane: serving %s of %s at %s until Ctrl-C. In another terminal, run:\n", state, visible(input), l.URL())
	}
	fmt.Fprintf(e.out, "kubectl --kubeconfig %s get pods -A\n", shell.Quote(resolved(f.kubeconfig)))
	return l.Serve(ctx, handler, slog.NewLogLogger(g.logger(e).Handler(), slog.LevelInfo))
}

func (f *serveFlags) writeKubeconfig(e *env, l *apiserver.Listener) error {
	remover := os.Getpid()
	if e.child != nil {
		remover = os.Getppid()
	}
	err := l.WriteKubeconfig(f.kubeconfig, remover)
	if _, inUse := errors.AsType[*apiserver.InUseError](err); inUse {
		return usagef("stop that server, or choose another file", "--kubeconfig %s: %v", f.kubeconfig, err)
	}
	if errors.Is(err, apiserver.ErrForeignFile) {
		return usagef("name a new file. serve creates it and removes it again", "--kubeconfig %s: %v", f.kubeconfig, err)
	}
	if _, ofPath := errors.AsType[*fs.PathError](err); ofPath {
		return usagef("choose a file in an existing, writable directory", "--kubeconfig %s: %s", f.kubeconfig, pathError(err))
	}
	return err
}
