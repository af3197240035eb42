package clitest

import (
	"encoding/json"
	"fmt"
	"iter"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"coldplane/cmd/coldplane/internal/mcpserver"
)

// An MCPClient is the SDK's client, connected to the built program in its sandbox.
type MCPClient struct {
	*mcp.ClientSession
	t      testing.TB
	Server *exec.Cmd
}

func StartMCP(t testing.TB, args ...string) MCPClient {
	t.Helper()
	server := exec.Command(Program(t), append([]string{"mcp"}, args...)...)
	session, err := mcp.NewClient(&mcp.Implementation{Name: "test"}, nil).Connect(t.Context(), &mcp.CommandTransport{Command: server}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := session.Close(); err != nil {
			t.Errorf("the server did not end well: %v", err)
		}
	})
	return MCPClient{session, t, server}
}

// Call takes the arguments as JSON without its braces.
func (c MCPClient) Call(tool, arguments string) (text string, failed bool) {
	c.t.Helper()
	result, err := c.CallTool(c.t.Context(), &mcp.CallToolParams{Name: tool, Arguments: json.RawMessage("{" + arguments + "}")})
	if err != nil {
		c.t.Fatalf("%s %s: %v", tool, arguments, err)
	}
	if text = result.Content[0].(*mcp.TextContent).Text; text == mcpserver.StillReading {
		return c.Call(tool, arguments)
	}
	return text, result.IsError
}

func (c MCPClient) AllPages(tool, arguments string) string {
	var all strings.Builder
	for page := 1; ; page++ {
		text, _ := c.Call(tool, strings.TrimSuffix(fmt.Sprintf(`"page":%d,%s`, page, arguments), ","))
		if all.WriteString(text + "\n"); !strings.HasSuffix(text, "or narrow it.") {
			return all.String()
		}
	}
}

// Everything yields all that the tools say of an input, by the request.
func (c MCPClient) Everything(types ...string) iter.Seq2[string, string] {
	requests := [][2]string{{"digest"}, {"findings", `"wide":true`}, {"logs"}, {"logs", `"errors":true`}, {"audit"}, {"audit", `"top":"agent"`}, {"timeline"}, {"timeline", `"summary":true`},
		{"etcd"}, {"etcd", `"view":"history"`}, {"etcd", `"view":"members"`}, {"etcd", `"view":"status"`}, {"certificates", `"details":true`}, {"list_files"}}
	for _, typ := range types {
		for _, deleted := range []bool{false, true} {
			requests = append(requests, [2]string{"objects", fmt.Sprintf(`"type":%q,"output":"json","deleted":%t`, typ, deleted)})
		}
	}
	for _, m := range regexp.MustCompile(`(?m)^> (\S*:/\S+)`).FindAllStringSubmatch(c.AllPages("list_files", ""), -1) {
		requests = append(requests, [2]string{"read_file", fmt.Sprintf(`"path":%q`, m[1])})
	}
	return func(yield func(string, string) bool) {
		for _, r := range requests {
			if !yield(r[0]+" "+r[1], c.AllPages(r[0], r[1])) {
				return
			}
		}
	}
}
