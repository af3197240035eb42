// Package recipe holds commands that belong to no report's recovery plan: the restore of a
// snapshot by itself, and the steps of an upgrade. Every command is safe to paste: names from
// evidence are quoted, and nothing is deleted.
package recipe

import "coldplane/internal/advice/shell"

// Object is the name of an API object as an argument of kubectl, or NAME for one that no
// API server accepts.
func Object(name string) string { return shell.Object(name) }

// Quote makes one word of a POSIX shell of a string from evidence, and never an option.
func Quote(s string) string { return shell.Quote(s) }
