package userrules

import "strings"

// unknownValue stands in a message for a value that is not known.
const unknownValue = "(unknown)"

// A template is the message of a rule: text with ${placeholders} that are filled in from a T.
type template[T any] []func(T) string

// parseTemplate reads the message of a rule. compile gets each placeholder, and what precedes it.
func parseTemplate[T any](f *file, message string, compile func(placeholder, before string) func(T) string) (t template[T]) {
	for rest := message; rest != ""; {
		text, after, found := strings.Cut(rest, "${")
		t = append(t, func(T) string { return text })
		if !found {
			break
		}
		before := message[:len(message)-len(after)]
		end := closingBrace(after)
		if end < 0 {
			f.failAt(f.lineOf("/message", before), "close it with }", "message: ${ is not closed")
			break
		}
		t, rest = append(t, compile(after[:end], before)), after[end+1:]
	}
	return t
}

// closingBrace returns the index of the first } that closes no { in s, or -1.
func closingBrace(s string) int {
	depth := 0
	for i, c := range s {
		switch c {
		case '{':
			depth++
		case '}':
			if depth--; depth < 0 {
				return i
			}
		}
	}
	return -1
}

func (t template[T]) fill(from T) string {
	var b strings.Builder
	for _, part := range t {
		b.WriteString(part(from))
	}
	return sentence(b.String())
}
