package node

import (
	"context"
	"errors"
	"os/exec"
	"testing"
	"time"
)

func TestShell(t *testing.T) {
	shell, err := startShell(exec.CommandContext(t.Context(), "bash"))
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		lines, output string
		status        int
	}{
		{"greet() {\n  printf 'hello %s' \"$1\"\n}\nname=you", "", 0},
		{"greet $name", "hello you", 0},
		{"echo no >&2; false", "no\n", 1},
		{"cat", "", 0},
		{"cat <<'END'\n$name\nEND", "$name\n", 0},
	} {
		output, status, err := shell.Run(t.Context(), step.lines)
		if err != nil || output != step.output || status != step.status {
			t.Errorf("%q: got %q, %d, %v; want %q, %d", step.lines, output, status, err, step.output, step.status)
		}
	}
	if _, _, err := shell.Run(t.Context(), "exit 0"); err == nil {
		t.Error("a command that ends the shell is not an error")
	}
}

func TestShellGivesUp(t *testing.T) {
	shell, err := startShell(exec.CommandContext(t.Context(), "bash"))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, _, err := shell.Run(ctx, "sleep 5"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want the deadline", err)
	}
}
