package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// splitGetArgs separates types and names from the inputs. Unless the inputs clearly come first,
// the first argument is a type, and the last an input.
func splitGetArgs(args []string) (targets, inputs []string) {
	if targets, inputs, ok := splitInputsFirst(args); ok {
		return targets, inputs
	}
	first := len(args) - 1
	for first > 1 && isGetInput(args[first-1], strings.Contains(args[0], "/")) {
		first--
	}
	return args[:first], args[first:]
}

// isGetInput tells an input from a NAME, or from a TYPE/NAME. A bare word is a name even if a
// file has it: "get node cp1 cp1" reads the Node cp1 from the directory cp1.
func isGetInput(arg string, typedNames bool) bool {
	fi, err := os.Stat(arg)
	switch ext := filepath.Ext(arg); {
	case slices.Contains([]string{".zst", ".gz", ".tgz", ".xz", ".bz2", ".age"}, ext):
		return err == nil || strings.Contains(arg, ".tar.") || !typedNames && strings.Contains(arg, "/")
	case err == nil && !fi.IsDir() && slices.Contains([]string{".db", ".snapshot", ".tar", ".zip", ".yaml", ".yml", ".json"}, ext):
		return true
	case typedNames:
		return looksLikePath(arg, false) || err == nil && !strings.Contains(arg, "/")
	}
	return strings.ContainsAny(arg, "/"+string(filepath.Separator))
}
