package cli

import (
	"os"
	"strconv"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore/opinion"
	etcdjudge "coldplane/analyze/etcdstore/opinion/judge"
)

// newOpinion is the hidden subcommand that a second opinion runs in.
func newOpinion(e *env) *cobra.Command {
	return &cobra.Command{
		Use: opinion.Command + " FILE REVISION", Hidden: true, Args: cobra.ExactArgs(2),
		DisableFlagParsing: true, // the revision may be negative
		RunE: func(_ *cobra.Command, args []string) error {
			rev, err := strconv.ParseInt(args[1], 10, 64)
			if err != nil {
				return usagef("this command is for internal use", "invalid revision %q", args[1])
			}
			return etcdjudge.Child(e.out, args[0], rev)
		},
	}
}

// secondFlag is --second-opinion.
func secondFlag(fs *pflag.FlagSet, v *string) {
	fs.StringVar(v, "second-opinion", "auto", "also open undamaged databases with bbolt, and start etcd's own store on those up to 1 GiB: on, off, or auto (the store only if members are compared, etcd is failing, records are damaged, or the file is under 64 MiB)")
}

// helper is what a second opinion is asked through: this program, where it runs
// confined and the flag is not off.
func (e *env) helper(second string) (analyze.Helper, error) {
	if err := choose("--second-opinion", &second, "auto", "on", "off"); err != nil {
		return analyze.Helper{}, err
	}
	if second == "off" || e.child == nil {
		return analyze.Helper{}, nil
	}
	exe, err := os.Executable()
	return analyze.Helper{Exe: exe, Dir: e.child.scratch, Auto: second == "auto"}, err
}
