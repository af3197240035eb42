package logline

import "coldplane/internal/text/lazyregexp"

// leads are what stands before a line that somebody copied or a tool passed on:
// blanks, mail's "> ", zeros of a power cut, and the names that stern, grep,
// compose and kubetail put there. The group is the container's name.
var leads = lazyregexp.New(`^[ \t\x00>]*(?:(?:[a-z0-9][a-z0-9.-]* ){1,2}([a-z0-9][a-z0-9-]*) |[\w./-]+[:-](?:\d+[:-])? ?|[\w.-]+ +\| |\[[\w. -]+\] )?$`)

const maxLead = 200

// lead returns the length of what stands before a line of a known shape, and the
// container it names; 0 for other lines.
func lead(b []byte) (n int, container []byte) {
	for i := range min(len(b), maxLead) {
		if i > 0 && !word(b[i-1]) && begins(b[i:]) {
			m := leads.FindSubmatch(b[:i])
			if m == nil {
				return 0, nil
			}
			var l Line
			if l.inner(l.unwrap(b[i:])); l.When().IsZero() || l.Format == Plain && len(l.Ident) == 0 && l.Wrap != CRI {
				return 0, nil
			}
			return i, m[1]
		}
		switch c := b[i]; {
		case word(c), c == ' ', c == '\t', c == 0, c == '>', c == '|', c == ':', c == '-', c == '.', c == '/', c == '[', c == ']':
		default:
			return 0, nil
		}
	}
	return 0, nil
}

func word(c byte) bool {
	return c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c == '_'
}

// begins reports whether a line of a program may begin here. It is asked often.
func begins(b []byte) bool {
	if len(b) < 20 {
		return false
	}
	digit := func(c byte) bool { return c >= '0' && c <= '9' }
	switch c := b[0]; {
	case c == '{':
		return b[1] == '"'
	case c == 'I' || c == 'W' || c == 'E' || c == 'F':
		return digit(b[1]) && digit(b[4]) && b[5] == ' ' && b[8] == ':'
	case c == '2':
		return b[4] == '-' && b[7] == '-' && b[13] == ':'
	case c == 't':
		return string(b[:6]) == `time="`
	}
	return month(b) != 0 && b[3] == ' ' && b[9] == ':'
}

// Without returns a line without what somebody or a tool put before it.
func Without(b []byte) []byte {
	n, _ := lead(b)
	return b[n:]
}
