package auditlog

import (
	"bytes"
	"encoding/json"
)

// A cursor walks over one line of JSON without allocating. Decoding with encoding/json
// takes several times as long, and most of a line is not wanted. After an error bad is set
// and every method returns at once. Skipped values are checked for balance, not for syntax.
type cursor struct {
	b   []byte
	i   int
	bad bool
}

func (c *cursor) fail() { c.bad, c.i = true, len(c.b) }

// peek returns the next byte that is not white space, 0 at the end.
func (c *cursor) peek() byte {
	for ; c.i < len(c.b); c.i++ {
		if b := c.b[c.i]; b > ' ' || b != ' ' && b != '\t' && b != '\r' {
			return b
		}
	}
	return 0
}

// take consumes the next byte if it is b.
func (c *cursor) take(b byte) bool {
	if c.peek() != b {
		return false
	}
	c.i++
	return true
}

// raw returns a string's content with its escapes. Any other value is skipped and gives nil.
func (c *cursor) raw() []byte {
	if !c.take('"') {
		c.skip()
		return nil
	}
	start := c.i
	for {
		n := bytes.IndexByte(c.b[c.i:], '"')
		if n < 0 {
			c.fail()
			return nil
		}
		end := c.i + n
		c.i = end + 1
		slashes := 0
		for c.b[end-1-slashes] == '\\' { // stops at the opening quote
			slashes++
		}
		if slashes%2 == 0 {
			return c.b[start:end]
		}
	}
}

// skip passes over any value and returns its text.
func (c *cursor) skip() []byte {
	first := c.peek()
	start := c.i
	switch first {
	case '"':
		c.raw()
	case '{', '[':
		c.skipNested()
	default:
		for c.i < len(c.b) && c.b[c.i] > ' ' && c.b[c.i] != ',' && c.b[c.i] != '}' && c.b[c.i] != ']' && c.b[c.i] != '"' {
			c.i++
		}
		if c.i == start {
			c.fail()
		}
	}
	return c.b[start:c.i]
}

func (c *cursor) skipNested() {
	for depth := 0; c.i < len(c.b); {
		switch c.b[c.i] {
		case '"':
			c.raw()
			continue
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		}
		if c.i++; depth == 0 {
			return
		}
	}
	c.fail()
}

// object enters an object and returns its first key. Any other value is skipped.
func (c *cursor) object() (key []byte, ok bool) {
	if !c.take('{') {
		c.skip()
		return nil, false
	}
	if c.take('}') {
		return nil, false
	}
	return c.key()
}

// next returns the key after a value, or leaves the object.
func (c *cursor) next() (key []byte, ok bool) {
	if c.take(',') {
		return c.key()
	}
	if !c.take('}') {
		c.fail()
	}
	return nil, false
}

func (c *cursor) key() ([]byte, bool) {
	key := c.raw()
	if key == nil || !c.take(':') {
		c.fail()
	}
	return key, !c.bad
}

// unescape returns the text of what raw returned.
func (c *cursor) unescape(raw []byte) []byte {
	if bytes.IndexByte(raw, '\\') < 0 {
		return raw
	}
	// Go writes every & of a query like this.
	if amp := []byte(`\u0026`); bytes.Count(raw, amp) == bytes.Count(raw, amp[:1]) {
		return bytes.ReplaceAll(raw, amp, []byte("&"))
	}
	var s string
	if json.Unmarshal([]byte(`"`+string(raw)+`"`), &s) != nil {
		c.fail()
	}
	return []byte(s)
}
