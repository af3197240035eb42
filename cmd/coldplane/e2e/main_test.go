// Package e2e tests the commands from their command line to their output.
package e2e

import (
	"runtime/debug"
	"testing"

	"coldplane/cmd/coldplane/internal/clitest"
)

// The documented exit codes.
const (
	exitOK          = 0
	exitFindings    = 1
	exitUsage       = 2
	exitIncomplete  = 3
	exitFailure     = 4
	exitInterrupted = 130
)

var readFile = clitest.ReadFile

func TestMain(m *testing.M) {
	debug.SetGCPercent(1000) // the heap is small, and collecting it often took a sixth of the time
	clitest.Main(m)
}
