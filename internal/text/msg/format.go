package msg

import (
	"fmt"
	"strconv"
	"strings"

	"coldplane/internal/text/lazyregexp"
)

// maxFilled bounds a text that Fill makes: a saved report can hold any format.
const maxFilled = 1 << 16

// verb matches a verb of package fmt. Its groups are the flags, the argument index and the letter.
var verb = lazyregexp.New(`%([-+# 0-9.]*)(?:\[(\d+)\])?([a-zA-Z%])`)

// Verbs returns, for each verb of a format, the index of the argument that it takes.
func Verbs(format string) (indexes []int) {
	scan(format, func(string) {}, func(_ string, i int) { indexes = append(indexes, i) })
	return indexes
}

// HasWords reports whether a format has anything to translate.
func HasWords(format string) bool {
	return strings.ContainsAny(strings.ToLower(verb.ReplaceAllString(format, "")), "abcdefghijklmnopqrstuvwxyz")
}

// Fill puts formatted arguments into a format, whatever its verbs. It returns false if
// an argument is missing or the text is too long.
func Fill(format string, args []string) (string, bool) {
	var b strings.Builder
	ok := true
	write := func(s string) {
		if ok = ok && b.Len()+len(s) <= maxFilled; ok {
			b.WriteString(s)
		}
	}
	scan(format, write, func(_ string, i int) {
		if ok = ok && i >= 0 && i < len(args); ok {
			write(args[i])
		}
	})
	return b.String(), ok
}

// formatted returns each argument as its verb writes it.
func formatted(format string, args []any) []string {
	out := make([]string, len(args))
	scan(format, func(string) {}, func(v string, i int) {
		if i >= 0 && i < len(args) {
			out[i] = fmt.Sprintf(v, args[i])
		}
	})
	return out
}

// scan calls literal for the text between verbs, and argument for each verb, without its index.
func scan(format string, literal func(string), argument func(verb string, index int)) {
	end, next := 0, 0
	for _, m := range verb.FindAllStringSubmatchIndex(format, -1) {
		literal(format[end:m[0]])
		end = m[1]
		letter := format[m[6]:m[7]]
		if letter == "%" {
			literal("%")
			continue
		}
		if m[4] >= 0 {
			n, _ := strconv.Atoi(format[m[4]:m[5]])
			next = n - 1
		}
		argument("%"+format[m[2]:m[3]]+letter, next)
		next++
	}
	literal(format[end:])
}
