package cli

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/get/resources"
)

// splitUndeleteArgs takes the last argument and the paths before it as inputs, and the rest as
// types and names. A built-in type that comes first is one also beside a directory "deploy".
// The inputs may come first if something follows them that is no path.
func splitUndeleteArgs(args []string) (targets, inputs []string) {
	if targets, inputs, ok := splitInputsFirst(args); ok && slices.ContainsFunc(targets, func(arg string) bool { return !isPath(arg) }) &&
		(namesType(targets[0]) || !isPath(args[len(args)-1])) {
		return targets, inputs
	}
	first := len(args) - 1
	for first > 0 && isPath(args[first-1]) {
		first--
	}
	if first == 0 && len(args) > 1 && resources.IsBuiltin(args[0]) {
		first = 1
	}
	return args[:first], args[first:]
}

func isPath(arg string) bool {
	_, err := os.Lstat(arg)
	return !errors.Is(err, fs.ErrNotExist)
}

// checkUndeletePaths reports a mistyped path before it is taken for a type or a name.
func checkUndeletePaths(targets, inputs []string) error {
	for _, arg := range slices.Concat(targets, inputs) {
		_, err := os.Stat(arg)
		if err != nil && (slices.Contains(inputs, arg) || looksLikePath(arg, arg != targets[0] && !strings.Contains(targets[0], "/"))) {
			return &bundle.InputError{Path: arg, What: pathError(err), Hint: "check the path. The inputs come before or after all types and names"}
		}
	}
	if len(targets) > 1 && isPath(targets[0]) && !resources.IsBuiltin(targets[0]) {
		last := targets[len(targets)-1]
		return &bundle.InputError{Path: last, What: "no such file or directory", Hint: "check the path. The inputs come before or after all types and names"}
	}
	return nil
}

// looksLikePath reports that an argument cannot be TYPE or TYPE/NAME, or else NAME.
func looksLikePath(arg string, isName bool) bool {
	if isName { // a name may end in .db
		return strings.Contains(arg, "/")
	}
	typ, name, _ := strings.Cut(arg, "/")
	return typ == "" || typ[0] == '.' || strings.Contains(name, "/") || strings.HasSuffix(arg, "/") ||
		slices.Contains([]string{".db", ".tar", ".gz", ".tgz", ".zst", ".xz", ".zip", ".age"}, filepath.Ext(typ))
}
