package mcpserver

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"sync"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	"github.com/modelcontextprotocol/go-sdk/mcp"
)

const parseError = `{"jsonrpc":"2.0","id":null,"error":{"code":-32700,"message":"send one JSON-RPC message on each line"}}` + "\n"

// transport answers a line that is no message, at which the SDK would end the session.
func transport(in io.Reader, out io.Writer) mcp.Transport {
	const maxRequest = 4 << 20
	requests, valid := io.Pipe()
	w := &lockedWriter{w: out}
	go func() {
		lines := bufio.NewScanner(in)
		lines.Buffer(nil, maxRequest)
		var err error
		for err == nil && lines.Scan() {
			line := bytes.TrimSpace(lines.Bytes())
			isBatch := bytes.HasPrefix(line, []byte("[{"))
			if _, invalid := jsonrpc.DecodeMessage(line); json.Valid(line) && (invalid == nil || isBatch) {
				_, err = fmt.Fprintf(valid, "%s\n", line)
			} else if len(line) > 0 {
				_, err = io.WriteString(w, parseError)
			}
		}
		valid.CloseWithError(cmp.Or(err, lines.Err()))
	}()
	return &mcp.IOTransport{Reader: requests, Writer: w}
}

type lockedWriter struct {
	mu sync.Mutex
	w  io.Writer
}

func (l *lockedWriter) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.w.Write(p)
}

func (*lockedWriter) Close() error { return nil }
