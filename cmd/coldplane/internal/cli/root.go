package cli

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
	"coldplane/report"
)

func visible(s string) string { return report.Visible(s, 0) }

// counted writes a number with its noun: "1 entry", "2 entries".
func counted[T int | int64](n T, noun string) string { return plaintext.Count(n, noun) }

// globals are the flags of every command.
type globals struct {
	verbose int
	quiet   bool
	lang    language
	zone    *time.Location // of reports; nil is UTC
	limits  limits         // of commands that read evidence
}

func (g *globals) logger(e *env) *slog.Logger {
	level := slog.LevelError + 4 // off
	switch {
	case g.verbose >= 2:
		level = slog.LevelDebug
	case g.verbose == 1:
		level = slog.LevelInfo
	}
	return slog.New(slog.NewTextHandler(e.err, &slog.HandlerOptions{Level: level}))
}

// run executes a command line and returns the exit code.
func run(ctx context.Context, e *env, args []string) int {
	root := newRoot(e)
	if e.plugin {
		nameAsPlugin(root)
	}
	if slices.Contains(args, cobra.ShellCompRequestCmd) || slices.Contains(args, cobra.ShellCompNoDescRequestCmd) {
		completeFlags(root)
	}
	e.args = args
	root.SetArgs(subcommandFirst(root, args))
	err := root.ExecuteContext(ctx)
	if e.atExit != nil {
		e.atExit()
	}
	if err != nil && ctx.Err() != nil && err != error(exitError(exitInterrupted)) {
		err = context.Canceled
	}
	return finish(e, err)
}

func newRoot(e *env) *cobra.Command {
	g := &globals{}
	root := &cobra.Command{
		Use:   "coldplane",
		Short: "Diagnose a broken Kubernetes control plane offline",
		Long: `coldplane diagnoses a Kubernetes control plane from its files: static pod
manifests, certificates, kubeconfigs, the etcd database and logs. It reports the
root cause, the evidence and the steps to fix it. It works offline, needs no API
server and never modifies its inputs.

` + exitHelp,
		SilenceErrors: true, SilenceUsage: true,
		CompletionOptions: cobra.CompletionOptions{HiddenDefaultCmd: false},
	}
	root.SetIn(e.in)
	root.SetOut(e.out)
	root.SetErr(e.err)
	root.PersistentFlags().CountVarP(&g.verbose, "verbose", "v", "log to stderr (repeat for more detail)")
	root.PersistentFlags().BoolVarP(&g.quiet, "quiet", "q", false, "do not print progress or hints")
	g.lang.register(root.PersistentFlags())
	root.SetFlagErrorFunc(flagError)
	root.AddCommand(newAnalyze(e, g), newAudit(e, g), newDiff(e, g), newCerts(e, g), newCollect(e, g), newEtcd(e, g), newFleet(e, g), newGet(e, g), newInspect(e, g), newKubeadmConfig(e, g), newKubeadmMerge(e), newLimits(e), newLogs(e, g), newMCP(e, g), newOpinion(e), newRehearse(e, g), newRender(e, g), newRescue(e, g), newScrub(e, g), newServe(e, g), newSnapshot(e), newTimeline(e, g), newUndelete(e, g), newVerify(e, g), newRules(e, g), newExplain(e, g), newVersion(e, g))
	for _, c := range root.Commands() {
		wrapArgs(c)
	}
	root.PersistentPreRunE = func(c *cobra.Command, _ []string) error {
		notices, err := g.lang.resolve(e.getenv)
		if err := cmp.Or(err, noneEmpty(c), outputAsOut(c)); err != nil {
			return err
		}
		if e.child == nil && !sandbox.Enclosed() && !g.quiet { // a child's parent has printed them
			for _, notice := range slices.Concat(notices, outputNotices(c), rowsNotices(c)) {
				e.warn(visible(notice))
			}
		}
		return nil
	}
	showVersion := root.Flags().Bool("version", false, "print the version")
	root.Args = unknownCommand
	root.RunE = func(c *cobra.Command, _ []string) error {
		if *showVersion {
			return printVersion(e, g)
		}
		_, err := io.WriteString(c.OutOrStdout(), firstScreen)
		return err
	}
	groupCommands(root)
	for _, c := range root.Commands() {
		switch c.Name() {
		case "analyze", "audit", "diff", "certs", "etcd", "get", "inspect", "kubeadm-config", "logs", "mcp", "render", "rescue", "serve", "timeline", "undelete", "verify":
			confined(c)
		}
	}
	inConfinement(root, e, g)
	plainBools(root)
	help := root.HelpFunc()
	root.SetHelpFunc(func(c *cobra.Command, args []string) {
		plainBools(c) // cobra adds help and completion later
		w := e.text()
		c.SetOut(w)
		help(c, args)
		_ = w.Flush() // nobody to tell
	})
	return root
}

// unknownCommand checks the arguments of a command that only has subcommands, and
// suggests what was meant.
func unknownCommand(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	near := suggestions(c, args[0])
	if _, err := os.Stat(args[0]); err == nil && len(near) == 0 {
		if c.HasParent() && c.Name() != "fleet" {
			near = []string{c.CommandPath() + " status " + args[0]}
		} else {
			near = []string{c.CommandPath() + " analyze " + args[0]}
		}
	}
	hint := "see " + c.CommandPath() + " --help"
	if len(near) > 0 {
		hint = "did you mean " + strings.Join(near, " or ") + "?"
	}
	return usagef(hint, "unknown command %q", args[0])
}

// suggestions lists the subcommands of c that resemble typed, or else those one level down.
func suggestions(c *cobra.Command, typed string) (near []string) {
	if len(typed) < 2 {
		return nil
	}
	c.SuggestionsMinimumDistance = min(2, len(typed)/2)
	for _, name := range c.SuggestionsFor(typed) {
		near = append(near, c.CommandPath()+" "+name)
	}
	if len(near) == 0 {
		for _, s := range c.Commands() {
			near = append(near, suggestions(s, typed)...)
		}
	}
	return near
}

// noneEmpty refuses a flag that is given and empty where nothing would then be asked:
// in a script that is a variable nobody set, and the audit or the comparison would
// silently not happen.
func noneEmpty(c *cobra.Command) error {
	for _, name := range []string{"target", "baseline", "config", "as-of", "second-opinion", "since", "until"} {
		if f := c.Flags().Lookup(name); f != nil && f.Changed && f.Value.Type() == "string" && f.Value.String() == "" {
			return usagef("set a value or omit the flag", "--%s is empty", name)
		}
	}
	return nil
}

// wrapArgs turns a wrong number of arguments into a usage error.
func wrapArgs(c *cobra.Command) {
	check := c.Args
	if check == nil {
		return
	}
	c.Args = func(c *cobra.Command, args []string) error {
		if err := check(c, args); err != nil {
			var ue *usageError
			if errors.As(err, &ue) {
				return err
			}
			return usagef("usage: "+c.UseLine(), "%s", err.Error())
		}
		return nil
	}
	for _, s := range c.Commands() {
		wrapArgs(s)
	}
}
