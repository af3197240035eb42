// Package msg builds the sentences of a report so that they can be translated.
//
// As in gettext, the ID of a message is its English format. A Text carries the ID and the
// arguments until it is written into a report, whose fields are plain English. The analysis's
// Table keeps them from there on. A string made with + or fmt.Sprintf has no ID and stays
// English in every language.
package msg

import (
	"fmt"
	"slices"
	"strings"
)

// Sprintf is fmt.Sprintf for a message. An argument may be another message, or have a
// method Message that returns its String as one.
func Sprintf(format string, args ...any) Text {
	english := fmt.Sprintf(format, args...)
	if len(args) == 0 {
		return Plain(english)
	}
	texts := make([]Text, len(args))
	for i, s := range formatted(format, args) {
		texts[i] = argument(args[i], s)
		if s == english {
			return texts[i] // the format adds nothing
		}
	}
	return encode(english, format, texts)
}

// argument returns the text of an argument that its verb wrote as s.
func argument(arg any, s string) Text {
	var t Text
	switch arg := arg.(type) {
	case Text:
		t = arg
	case interface{ Message() Text }:
		t = arg.Message()
	}
	if t.String() != s { // no message, or quoted or padded by its verb
		return Plain(s)
	}
	return t
}

// Const marks a constant of type string as a message, so that translators find it. The fields
// Message, Text and Says and the steps of package look are found without it.
func Const(s string) string { return s }

// Count is Sprintf with the format that agrees with n, which is its first argument.
func Count(n int, one, other string, args ...any) Text {
	format := other
	if n == 1 {
		format = one
	}
	return Sprintf(format, append([]any{n}, args...)...)
}

// Join is strings.Join for messages or plain strings. It leaves out empty parts.
func Join[T Text | string](parts []T, sep string) Text {
	var args []any
	for _, p := range parts {
		if p != "" {
			args = append(args, p)
		}
	}
	return Sprintf(strings.Join(slices.Repeat([]string{"%s"}, len(args)), strings.ReplaceAll(sep, "%", "%%")), args...)
}

// Sentences joins whole sentences, and leaves out empty ones.
func Sentences(sentences ...Text) Text { return Join(sentences, " ") }

// List writes "a, b and c". If there are more than limit items, it writes the first and
// "and 3 more". A limit of 0 keeps all.
func List[T Text | string](items []T, limit int) Text {
	switch n := len(items); {
	case limit > 0 && n > limit:
		return Sprintf("%s and %d more", Join(items[:limit], ", "), n-limit)
	case n > 1:
		return Sprintf("%s and %s", Join(items[:n-1], ", "), items[n-1])
	}
	return Join(items, "")
}
