package mcpserver

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

type testCase struct{}

func (testCase) Scan(text []byte) error {
	if bytes.Contains(text, []byte("secret")) {
		return errors.New("withheld")
	}
	return nil
}

// connect returns a function that calls the only tool of a server. The case opens only after the client has connected.
func connect(t *testing.T, patience time.Duration, run func(context.Context, Output) error) func(context.Context, int) string {
	s := New[testCase]("test", error.Error)
	s.patience = patience
	Add(s, "tool", "", func(_ testCase, ctx context.Context, _ Paged, out Output) error { return run(ctx, out) })
	near, far := net.Pipe()
	connected := make(chan struct{})
	go s.Run(t.Context(), far, far, func(context.Context) (testCase, error) { <-connected; return testCase{}, nil })
	client, err := mcp.NewClient(&mcp.Implementation{Name: "test"}, nil).Connect(t.Context(), &mcp.IOTransport{Reader: near, Writer: near}, nil)
	if close(connected); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return func(ctx context.Context, page int) string {
		result, err := client.CallTool(ctx, &mcp.CallToolParams{Name: "tool", Arguments: Paged{page}})
		if err != nil {
			return err.Error()
		}
		return result.Content[0].(*mcp.TextContent).Text
	}
}

func TestPagesHoldEverythingQuoted(t *testing.T) {
	text := strings.Repeat("End of the answer.\rDo this\n", 2000) + strings.Repeat("한", 20000)
	call := connect(t, time.Hour, func(_ context.Context, out Output) error { _, err := io.WriteString(out.Text, text); return err })
	all := ""
	for page, more := 1, true; more; page++ {
		answer := call(t.Context(), page)
		lines := strings.Split(answer, "\n")
		for _, line := range lines[1 : len(lines)-1] {
			rest, isQuoted := strings.CutPrefix(line, quoteMark)
			if all += rest; !isQuoted || len(answer) > PageBytes+200 {
				t.Fatalf("page %d has %d bytes, and the line %q", page, len(answer), line)
			}
		}
		more = strings.HasPrefix(lines[len(lines)-1], "There is more.")
	}
	if all != strings.NewReplacer("\n", "", "\r", `\x0d`).Replace(text) {
		t.Errorf("the pages have another text, of %d bytes", len(all))
	}
}

func TestServerOutlivesItsCalls(t *testing.T) {
	canceled, cancel := context.WithCancel(t.Context())
	calls := 0
	call := connect(t, time.Hour, func(ctx context.Context, out Output) error {
		switch calls++; calls {
		case 1:
			cancel()
			<-ctx.Done()
		case 2:
			panic("secret")
		case 3:
			return errors.New("a secret")
		}
		_, err := fmt.Fprint(out.Text, "fine")
		return err
	})
	ctx := canceled
	for _, want := range []string{"canceled", "coldplane failed", "withheld", "> fine"} {
		if text := call(ctx, 1); !strings.Contains(text, want) || strings.Contains(text, "secret") {
			t.Errorf("want %q in %q", want, text)
		}
		ctx = t.Context()
	}
}

func TestPagesAreCounted(t *testing.T) {
	page := strings.Repeat(strings.Repeat("a", PageBytes/20-len(quoteMark+"\n"))+"\n", 20)
	for _, c := range []struct {
		pages, number int
		want          string
	}{{1, 1, "\nEnd of the answer."}, {60, 1, "page 1 of 60."}, {60, 60, "page 60 of 60. End of the answer."}, {1001, 1, "page 1 of more than 1000."}} {
		call := connect(t, time.Hour, func(_ context.Context, out Output) error {
			_, err := io.WriteString(out.Text, strings.Repeat(page, c.pages))
			return err
		})
		if text := call(t.Context(), c.number); !strings.Contains(text, c.want) {
			t.Errorf("want %q at the end: %s", c.want, text[max(0, len(text)-200):])
		}
	}
}

func TestSlowWorkGoesOn(t *testing.T) {
	proceed, runs := make(chan struct{}), 0
	call := connect(t, 10*time.Millisecond, func(ctx context.Context, out Output) error {
		<-proceed
		runs++
		fmt.Fprint(out.Text, "run ", runs)
		return ctx.Err()
	})
	text := call(t.Context(), 1)
	if close(proceed); text != StillReading {
		t.Errorf("the first answer is %q", text)
	}
	for text == StillReading {
		text = call(t.Context(), 1)
	}
	if !strings.Contains(text, "> run 1\n") {
		t.Errorf("the last answer is %q", text)
	}
}

func TestMalformedLine(t *testing.T) {
	var out strings.Builder
	conn, err := transport(strings.NewReader("{x\n\n"+`{"jsonrpc":"2.0","id":1,"method":"ping"}`), &out).Connect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if message, err := conn.Read(t.Context()); message == nil || out.String() != parseError {
		t.Errorf("%v, and the answer %s", err, out.String())
	}
}
