package e2e

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/cmd/coldplane/internal/cli"
)

// A bundle is checked while it comes in.
func TestVerifyStdin(t *testing.T) {
	root := t.TempDir()
	if err := os.MkdirAll(filepath.Join(root, "etc/kubernetes/manifests"), 0o755); err != nil {
		t.Fatal(err)
	}
	code, b, errs := coldplane(t, "collect", "-q", "--root", root, "-o", "-", "--low-priority=false", "--reserve", "0")
	if len(b) == 0 {
		t.Fatalf("collect: %d: %s", code, errs)
	}
	for want, in := range map[string]string{"stdin: intact": b, "stdin: incomplete": b[:len(b)/2]} {
		var out, errs bytes.Buffer
		e := cli.Console{In: strings.NewReader(in), Out: &out, Err: &errs, Now: time.Now, Getenv: func(string) string { return "" }}
		cli.Run(context.Background(), e, []string{"verify", "-"})
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q, want %q: %s", out.String(), want, errs.String())
		}
	}
}
