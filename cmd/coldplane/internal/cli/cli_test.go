package cli

import (
	"strings"
	"testing"
	"time"
)

const (
	sampleDir = "../../../../testdata/incident"
	goldenDir = "../../../../testdata/golden"
)

// command runs a command line without a terminal.
func command(t *testing.T, args ...string) (code int, stdout, stderr string) {
	var out, errs strings.Builder
	now := func() time.Time { return time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC) }
	code = Run(t.Context(), Console{In: strings.NewReader(""), Out: &out, Err: &errs, Now: now, Getenv: func(string) string { return "" }}, args)
	return code, out.String(), errs.String()
}

func TestTimelineIsConfined(t *testing.T) {
	if c, _, _ := Commands().Find([]string{"timeline"}); !isConfined(c) {
		t.Error("timeline is not confined")
	}
}
