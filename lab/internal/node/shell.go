package node

import (
	"bufio"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"coldplane/lab/internal/command"
)

// A Shell is one bash that keeps its variables, functions and directory between commands,
// as that of a person who pastes them does. It ends with its node.
type Shell struct {
	input  io.Writer
	output *os.File
	lines  *bufio.Reader
}

// Shell starts a shell on the node.
func (n *Node) Shell(ctx context.Context) (*Shell, error) {
	return startShell(n.Command(ctx, "bash"))
}

func startShell(cmd *exec.Cmd) (*Shell, error) {
	input, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer w.Close()
	cmd.Stdout, cmd.Stderr = w, w
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	go cmd.Wait()
	return &Shell{input: input, output: r, lines: bufio.NewReader(r)}, nil
}

// Run gives the shell some lines, and returns what they printed and the status of the last.
// They have no standard input. After an error the shell is of no more use.
func (s *Shell) Run(ctx context.Context, lines string) (output string, status int, err error) {
	defer context.AfterFunc(ctx, func() { _ = s.output.SetReadDeadline(time.Now()) })()
	end := rand.Text()
	if _, err := fmt.Fprintf(s.input, "eval %s </dev/null\necho %s $?\n", command.Quote(lines), end); err != nil {
		return "", 0, fmt.Errorf("the shell has ended: %w", err)
	}
	var out strings.Builder
	for {
		line, err := s.lines.ReadString('\n')
		text, code, done := strings.Cut(line, end+" ")
		out.WriteString(text)
		switch {
		case done:
			status, err = strconv.Atoi(strings.TrimSpace(code))
			return out.String(), status, err
		case ctx.Err() != nil:
			return out.String(), 0, ctx.Err()
		case err != nil:
			return out.String(), 0, fmt.Errorf("the shell has ended: %w", err)
		}
	}
}
