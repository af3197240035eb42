package helm

import "bytes"

// An outline is a YAML document without the values that do not identify an object. Parsing
// whole documents would be slow, and a CRD would take more memory than the collector has.
type outline struct {
	text     []byte
	tooLarge bool
	flow     bool // the document is in flow style, as JSON is, and is kept whole
	skipping bool // the value of a key
	column   int  // of that key
}

// add takes the next line of the document.
func (o *outline) add(line []byte) {
	content := bytes.TrimLeft(line, " ")
	indent := len(line) - len(content)
	if o.skipping && indent > o.column {
		return
	}
	if content = bytes.TrimSpace(content); len(content) == 0 || content[0] == '#' {
		return
	}
	if o.flow = o.flow || len(o.text) == 0 && content[0] == '{'; o.flow {
		o.keep(line)
		return
	}
	column := indent
	item := content[0] == '-' && (len(content) == 1 || content[1] == ' ')
	if item {
		column = len(line) - len(bytes.TrimLeft(line[indent+1:], " "))
	}
	key, isKey := cutKey(line[column:])
	if o.skipping && (item && indent == o.column || !item && !isKey) {
		return // a list or a quoted text need not be indented
	}
	if o.skipping, o.column = isKey && !identifies(key), column; o.skipping {
		line = line[:column+len(key)+len(":")]
	}
	o.keep(line)
}

func (o *outline) keep(line []byte) {
	if o.tooLarge = o.tooLarge || len(o.text)+len(line) > maxOutline; !o.tooLarge {
		o.text = append(append(o.text, line...), '\n')
	}
}

// cutKey returns the key with which an entry of a block mapping begins.
func cutKey(content []byte) (key []byte, ok bool) {
	key, value, ok := bytes.Cut(content, []byte(":"))
	return key, ok && !bytes.ContainsAny(key, "{[#") && (len(value) == 0 || value[0] <= ' ')
}

func identifies(key []byte) bool {
	switch string(bytes.Trim(key, `"' `)) {
	case "apiVersion", "kind", "metadata", "name", "items":
		return true
	}
	return false
}
