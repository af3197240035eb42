package blame

import (
	"strconv"
	"strings"

	"coldplane/internal/text/lazyregexp"
)

var withUnit = lazyregexp.New(`^(\d{1,6}) ?(?:([KkMmGg])i?[Bb]?|(d))$`)

// inPlainUnits writes a value in the units that flags accept: a size as bytes, and days as
// hours. It is "" for any other value. Sizes are taken as powers of 1024, as etcd's documentation does.
func inPlainUnits(flag, value, refusal string) string {
	m := withUnit.FindStringSubmatch(value)
	if m == nil {
		return ""
	}
	n, _ := strconv.ParseInt(m[1], 10, 64) // the pattern bounds it
	switch {
	case m[3] != "" && strings.Contains(refusal, "duration"): // other flags count days themselves
		return strconv.FormatInt(n*24, 10) + "h"
	case m[2] != "" && strings.HasSuffix(flag, "-bytes"):
		return strconv.FormatInt(n<<(10*(1+strings.Index("KMG", strings.ToUpper(m[2])))), 10)
	}
	return ""
}
