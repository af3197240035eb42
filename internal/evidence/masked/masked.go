// Package masked recognizes the values that the collector or a sender overwrote, so that readers can put
// Unknown in their place before a rule sees them.
package masked

import (
	"strings"

	"coldplane/bundle"
	"coldplane/bundle/archive"
	"coldplane/bundle/redact"
	"coldplane/internal/text/userinfo"
)

// Unknown stands for a masked value. It has the form of a container's variable, which is the
// other kind of value that a manifest does not show.
const Unknown = "$(MASKED)"

// In reports whether a file went through the collector. Its bundle may have been unpacked since.
func In(f *bundle.File) bool {
	if f.Input.Verification != nil || f.Filtered() {
		return true
	}
	_, err := f.Node.Stat("/" + archive.HeaderPath)
	return err == nil
}

// Value returns a value of a collected file, or Unknown if it is masked. Of an argument such as
// --name=value it keeps the name.
func Value(s string) string {
	if !strings.ContainsAny(s, "x1") {
		return s
	}
	if name, value, ok := strings.Cut(s, "="); ok && strings.HasPrefix(s, "-") && !overwritten(name) {
		if overwritten(value) || redact.Masked([]byte(value)) && redact.Withheld(s) {
			return name + "=" + Unknown
		}
		return s
	}
	switch {
	case !overwritten(s):
		return s
	case strings.HasPrefix(s, "--"):
		return "--" + Unknown
	}
	return Unknown
}

// Possibly reports whether a value of a file may have been masked. Unlike ValueIn, it also suspects 111 and x1.11, so it is for those who would refuse a value.
func Possibly(f *bundle.File, s string) bool {
	return strings.Contains(ValueIn(f, s), Unknown) || In(f) && (redact.Masked([]byte(s)) || Credentials(s))
}

// Credentials reports a text with a URL whose credentials were overwritten.
func Credentials(s string) bool {
	for start, end := range userinfo.All([]byte(s)) {
		if overwritten(s[start:end]) {
			return true
		}
	}
	return false
}

// TakenOut reports a value that the collector or a sender has replaced, whatever file it is in.
func TakenOut(s string) bool {
	return overwritten(s) || strings.Contains(s, "REDACTED") || len(s) > 2 && hasPlaceholder(s)
}

// overwritten leaves out what has digits only: 1 and 1.1.1.1 are ordinary values.
func overwritten(s string) bool { return strings.Contains(s, "xx") && redact.Masked([]byte(s)) }

// Document applies Value to every string of decoded JSON, in place.
func Document(v any) any {
	switch v := v.(type) {
	case string:
		return Value(v)
	case []any:
		for i := range v {
			v[i] = Document(v[i])
		}
	case map[string]any:
		for k := range v {
			v[k] = Document(v[k])
		}
	}
	return v
}
