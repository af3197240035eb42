package survey

import (
	"context"
	_ "embed"
	"os"
	"path/filepath"
	"strings"

	"coldplane/lab/internal/bare"
)

// examples has settings, each after what the real programs did with it.
const examples = "testdata/examples.txt"

//go:embed examples.sh
var examplesScript string

// TryExamples tries each example on the programs in path, and rewrites its outcome.
func TryExamples(ctx context.Context, path ...string) error {
	work, err := os.MkdirTemp("", "survey")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	text, err := os.ReadFile(examples)
	if err == nil {
		err = os.WriteFile(filepath.Join(work, "examples"), text, 0o600)
	}
	if err != nil {
		return err
	}
	tried, err := bare.Run(ctx, work, examplesScript, path...)
	if err != nil {
		return err
	}
	return os.WriteFile(examples, []byte(strings.TrimSpace(tried)+"\n"), 0o644)
}
