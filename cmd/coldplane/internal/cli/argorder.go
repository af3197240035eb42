package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"coldplane/cmd/coldplane/internal/get/resources"
)

// subcommandFirst turns "etcd INPUT... history" into "etcd history INPUT...", and likewise for fleet.
func subcommandFirst(root *cobra.Command, args []string) []string {
	group, rest, err := root.Find(args)
	if err != nil || group.Name() != "etcd" && group.Name() != "fleet" || slices.Contains(rest, "--help") || slices.Contains(rest, "-h") {
		return args
	}
	for i, arg := range rest {
		switch {
		case slices.ContainsFunc(group.Commands(), func(c *cobra.Command) bool { return c.Name() == arg }):
			return slices.Concat([]string{group.Name(), arg}, rest[:i], rest[i+1:])
		case !isPath(arg) && !slices.Contains([]string{"-q", "--quiet", "-v", "-vv", "--verbose"}, arg):
			return args // after another flag, the word may be its value
		}
	}
	return args
}

// splitInputsFirst separates INPUT... TYPE [NAME...] [INPUT...]. ok is false unless the arguments
// can only be meant in that order.
func splitInputsFirst(args []string) (targets, inputs []string, ok bool) {
	n := slices.IndexFunc(args, func(arg string) bool {
		return namesType(arg) && !strings.Contains(arg, "/") || !isPath(arg) && !looksLikePath(arg, false)
	})
	if n <= 0 {
		return nil, nil, false
	}
	rest := args[n:]
	switch clearly := looksLikePath(args[0], false); {
	case slices.ContainsFunc(rest, isPath) && !(clearly && isPath(args[0])): // a type may have a directory's name, or end in .db
		return nil, nil, false
	case !clearly && !namesType(rest[0]) && (n > 1 || namesType(args[0])):
		return nil, nil, false
	}
	end := len(rest)
	for end > 1 && isGetInput(rest[end-1], strings.Contains(rest[0], "/")) {
		end--
	}
	return rest[:end], slices.Concat(args[:n], rest[end:]), true
}

// namesType reports whether an argument begins with a built-in type, as TYPE[,TYPE...] and TYPE/NAME do.
func namesType(arg string) bool {
	if i := strings.IndexAny(arg, ",/"); i >= 0 {
		arg = arg[:i]
	}
	return arg == "all" || resources.IsBuiltin(arg)
}
