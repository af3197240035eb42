// Package sandbox runs programs where they can touch nothing of the host. It needs Linux and bubblewrap.
//
// Enclose starts the calling program again as the first process of new PID, mount and network namespaces: the stage.
// Its scratch space is a tmpfs, so the kernel takes away every file and process when it ends, however it ends.
// The stage starts each program in a bubblewrap sandbox with a root of its own. They share only the stage's loopback network.
package sandbox

import (
	"os"
	"strings"
)

// ProgramDir is where a program finds itself.
const ProgramDir = "/.program/"

// Inside reports whether a stage has started this process as one of its programs.
func Inside() bool { return strings.HasPrefix(os.Args[0], ProgramDir) }

// stageVariable gives the stage the empty directory on which it mounts its scratch space.
const stageVariable = "COLDPLANE_STAGE"

// Enclosed reports whether Enclose has started this process.
func Enclosed() bool { return os.Getpid() == 1 && os.Getenv(stageVariable) != "" }
