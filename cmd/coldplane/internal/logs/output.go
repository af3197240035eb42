package logs

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"

	"coldplane/cmd/coldplane/internal/pseudonym"
	"coldplane/report"
)

// Formats are the output formats.
var Formats = []string{"text", "wide", "json"}

// An output writes items as they come: text as it is, and JSON as one document with a line per item.
type output struct {
	w     *bufio.Writer // keeps its first error
	json  bool
	items int
}

func (s *Set) newOutput(w io.Writer, format, kind string) *output {
	o := &output{w: bufio.NewWriterSize(w, 64<<10), json: format == "json"}
	switch {
	case o.json && s.names != nil:
		fmt.Fprintf(o.w, `{"apiVersion":%q,"kind":%q,"anonymized":%q,"items":[`, report.APIVersion, kind, pseudonym.Notice)
	case s.names != nil:
		fmt.Fprintln(o.w, "#", pseudonym.Notice)
	case o.json:
		fmt.Fprintf(o.w, `{"apiVersion":%q,"kind":%q,"items":[`, report.APIVersion, kind)
	}
	return o
}

func (o *output) item(b []byte) error {
	if o.items++; o.json && o.items > 1 {
		o.w.WriteByte(',')
	}
	_, err := o.w.Write(b)
	return err
}

func (o *output) close() error {
	if o.json {
		o.w.WriteString("\n]}\n")
	}
	return o.w.Flush()
}

func appendJSON(b []byte, item any) []byte {
	text, _ := json.Marshal(item) // strings, numbers, and times that logline has bounded
	return append(append(b, '\n'), text...)
}
