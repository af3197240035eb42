// Package shellword quotes arguments of the commands that reports print.
package shellword

import (
	"fmt"
	"strings"

	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// Quote makes one word of a POSIX shell of a string from evidence, and never an option:
// what begins with a dash becomes a file of that name. What a report would not show as
// it is, printf spells.
func Quote(s string) string {
	if strings.HasPrefix(s, "-") {
		s = "./" + s
	}
	switch {
	case bareWord.MatchString(s):
		return s
	case printable.MatchString(s) && !strings.Contains(s, " ::") && report.Visible(s, 0) == s:
		return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
	}
	var b strings.Builder
	head := strings.TrimRight(s, "\n") // the shell drops these from an output
	for i := range len(head) {
		if c := head[i : i+1]; c != "%" && bareWord.MatchString(c) {
			b.WriteString(c)
		} else {
			fmt.Fprintf(&b, `\%03o`, c[0])
		}
	}
	return `"$(printf '` + b.String() + `')"` + strings.Repeat(`$'\012'`, len(s)-len(head))
}

var (
	bareWord  = lazyregexp.New(`^[\w/.:=@%+,-]+$`)
	printable = lazyregexp.New(`^[ -~]*$`)
)
