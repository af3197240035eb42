// Package msg builds the sentences of a report so that they can be translated.
//
// As in gettext, the ID of a message is its English format. The functions here return plain
// English, because the text fields of findings and facts are strings. While a Recorder is open,
// they also note the ID and the arguments of each text, and the report stores those notes.
// A text made with + or fmt.Sprintf is not noted and stays English in every language.
package msg

import (
	"fmt"
	"slices"
	"strings"
)

// Sprintf is fmt.Sprintf for a message. An argument may be another message.
func Sprintf(format string, args ...any) string {
	text := fmt.Sprintf(format, args...)
	note(text, format, args)
	return text
}

// Text marks a constant as a message, so that translators find it. The fields Message, Text and
// Says and the steps of package look are found without it.
func Text(s string) string { return s }

// Count is Sprintf with the format that agrees with n, which is its first argument.
func Count(n int, one, other string, args ...any) string {
	format := other
	if n == 1 {
		format = one
	}
	return Sprintf(format, append([]any{n}, args...)...)
}

// Join is strings.Join for messages. It leaves out empty parts.
func Join(parts []string, sep string) string {
	var args []any
	for _, p := range parts {
		if p != "" {
			args = append(args, p)
		}
	}
	return Sprintf(strings.Join(slices.Repeat([]string{"%s"}, len(args)), strings.ReplaceAll(sep, "%", "%%")), args...)
}

// Sentences joins whole sentences, and leaves out empty ones.
func Sentences(sentences ...string) string { return Join(sentences, " ") }

// List writes "a, b and c". If there are more than limit items, it writes the first and
// "and 3 more". A limit of 0 keeps all.
func List(items []string, limit int) string {
	switch n := len(items); {
	case limit > 0 && n > limit:
		return Sprintf("%s and %d more", Join(items[:limit], ", "), n-limit)
	case n > 1:
		return Sprintf("%s and %s", Join(items[:n-1], ", "), items[n-1])
	}
	return Join(items, "")
}
