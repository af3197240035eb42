package mcpserver

import (
	"context"
	"reflect"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"coldplane/internal/text/gist"
)

// usage lists the arguments of a tool.
func usage(args reflect.Type) string {
	var names []string
	for _, f := range reflect.VisibleFields(args) {
		if name, _, optional := strings.Cut(f.Tag.Get("json"), ","); optional {
			names = append(names, name)
		} else if name != "" {
			names = append(names, name+" (required)")
		}
	}
	return "This tool takes these arguments, and no flags: " + strings.Join(names, ", ") + "."
}

// withUsage ends the error of a call with the tool's arguments, also if the SDK has rejected it.
func (s *Server[C]) withUsage(next mcp.MethodHandler) mcp.MethodHandler {
	return func(ctx context.Context, method string, request mcp.Request) (mcp.Result, error) {
		result, err := next(ctx, method, request)
		call, isCall := request.(*mcp.CallToolRequest)
		if r, _ := result.(*mcp.CallToolResult); isCall && r != nil && r.GetError() != nil {
			text := strings.TrimSpace(gist.Elide(r.GetError().Error(), 2*noteBytes))
			r.Content = []mcp.Content{&mcp.TextContent{Text: text + "\n" + s.usage[call.Params.Name]}}
		}
		return result, err
	}
}
