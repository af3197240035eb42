package helm

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"errors"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/klauspost/compress/gzip"
)

var (
	errSyntax = errors.New("not the JSON of a release")
	errBudget = errors.New("over the limit")
)

// decode lists the APIs in the manifest of a release. The payload is JSON in gzip in base64
// (helm/helm pkg/storage/driver/util.go), and gzip is optional. It is read as a stream, because
// the chart in it can be larger than the collector's memory.
func decode(payload []byte, left *budget) ([]API, Problem) {
	var r io.Reader = base64.NewDecoder(base64.StdEncoding, bytes.NewReader(payload))
	if bytes.HasPrefix(payload, []byte("H4sI")) { // gzip's magic number in base64
		z, err := gzip.NewReader(r)
		if err != nil {
			return nil, Damaged
		}
		r = z
	}
	m := &manifest{left: left}
	switch err := scanRelease(bufio.NewReader(metered{r, left}), m.line); {
	case left.spent():
		return nil, TooLarge
	case err != nil: // after a wrong checksum, any text of the release may be in the place of a name
		return nil, Damaged
	}
	m.endDocument()
	return m.apis, m.problem
}

// metered charges what is read to a budget.
type metered struct {
	r    io.Reader
	left *budget
}

func (m metered) Read(p []byte) (int, error) {
	if m.left.spent() {
		return 0, errBudget
	}
	n, err := m.r.Read(p)
	m.left.work -= n
	return n, err
}

// scanRelease reads a JSON object to the end of the stream, and calls line for each line of its
// member "manifest". It follows only strings and nesting.
func scanRelease(r *bufio.Reader, line func([]byte)) error {
	const member = `manifest"`
	depth, isValue, isManifest := 0, false, false
	for {
		c, err := r.ReadByte()
		if err != nil {
			return err
		}
		switch {
		case c <= ' ':
		case depth == 0 && c != '{':
			return errSyntax
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			if depth--; depth == 0 {
				_, err := io.Copy(io.Discard, r) // gzip checks its sum at the end
				return err
			}
		case depth == 1 && (c == ':' || c == ','):
			isValue = c == ':'
		case c != '"':
		case depth == 1 && isValue && isManifest:
			err = scanLines(r, line)
		case depth == 1 && !isValue:
			next, _ := r.Peek(len(member))
			isManifest = string(next) == member
			fallthrough
		default:
			err = skipString(r)
		}
		if err != nil {
			return err
		}
	}
}

// skipString reads past the quote that closes a JSON string.
func skipString(r *bufio.Reader) error {
	for backslashes := 0; ; {
		part, err := r.ReadSlice('"')
		if err != nil && err != bufio.ErrBufferFull {
			return err
		}
		part = bytes.TrimSuffix(part, []byte(`"`))
		rest := bytes.TrimRight(part, `\`)
		if len(rest) > 0 {
			backslashes = 0
		}
		backslashes += len(part) - len(rest)
		if err == nil {
			if backslashes%2 == 0 {
				return nil
			}
			backslashes = 0
		}
	}
}

// scanLines decodes the rest of a JSON string line by line. A line is cut when it is longer
// than maxOutline.
func scanLines(r *bufio.Reader, line func([]byte)) error {
	var text []byte
	for {
		c, err := r.ReadByte()
		if err != nil {
			return err
		}
		if c == '"' {
			line(text)
			return nil
		}
		if c == '\\' {
			if c, err = unescape(r); err != nil {
				return err
			}
		}
		if c == '\n' {
			line(text)
			text = text[:0]
		} else if len(text) <= maxOutline {
			text = append(text, c)
		}
	}
}

// unescape reads what follows a backslash. An escape beyond ASCII becomes a question mark,
// which is valid in no name either.
func unescape(r *bufio.Reader) (byte, error) {
	c, err := r.ReadByte()
	if i := strings.IndexByte(`nrtbf"\/`, c); i >= 0 {
		return "\n\r\t\b\f\"\\/"[i], nil
	}
	if err != nil || c != 'u' {
		return 0, errSyntax
	}
	digits, _ := r.Peek(4)
	code, err := strconv.ParseUint(string(digits), 16, 16)
	if err != nil {
		return 0, errSyntax
	}
	if code >= utf8.RuneSelf {
		code = '?'
	}
	_, err = r.Discard(4)
	return byte(code), err
}
