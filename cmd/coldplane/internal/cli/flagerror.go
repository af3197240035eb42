package cli

import (
	"cmp"
	"errors"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	upstream "coldplane/analyze/releases"
)

// flagError turns an error of parsing flags into a usage error, and suggests what was meant.
func flagError(c *cobra.Command, err error) error {
	if args := c.Flags().Args(); c.HasSubCommands() && len(args) > 0 { // the flag is the mistyped command's
		return unknownCommand(c, args)
	}
	hint := "see " + c.CommandPath() + " --help"
	if unknown := (*pflag.NotExistError)(nil); errors.As(err, &unknown) {
		typed := unknown.GetSpecifiedName()
		if letters := unknown.GetSpecifiedShortnames(); letters != "" { // a long flag with one dash
			typed, _, _ = strings.Cut(letters, "=")
		}
		if near := similarFlags(c.Flags(), typed); len(near) > 0 {
			hint = "did you mean --" + strings.Join(near, " or --") + "?"
		}
	}
	return usagef(cmp.Or(otherMeaning(c, err), hint), "%s", err.Error())
}

// similarFlags returns the flags that typed abbreviates, or else the one of which it is a misspelling.
func similarFlags(fs *pflag.FlagSet, typed string) []string {
	var names, longer []string
	fs.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		names = append(names, f.Name)
		if len(typed) >= 3 && strings.HasPrefix(f.Name, typed) {
			longer = append(longer, f.Name)
		}
	})
	if name := upstream.Misspelled(typed, names); name != "" && longer == nil {
		return []string{name}
	}
	return longer
}
