package flagvalue

import (
	"cmp"
	"errors"
	"math"
	"strconv"
	"strings"
	"time"

	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
)

var durationSyntax = lazyregexp.New(`^[-+]?(?:\d+(?:\.\d*)?(?:h|m|[mun]?s))+$`)

func parseDuration(value string) (float64, msg.Text) {
	d, err := time.ParseDuration(value)
	switch {
	case err == nil:
		return float64(d), ""
	case durationSyntax.MatchString(value):
		return 0, beyond(value, "2562047h")
	}
	return 0, msg.Text("It must be a duration with a unit: s, m or h.")
}

// parseNumber reads a value of a type such as uint32, whose kind is uint.
func parseNumber(value, kind, typ string) (n float64, why msg.Text) {
	bits, _ := strconv.Atoi(cmp.Or(typ[len(kind):], "64"))
	var limit string // beyond its range, a parser returns the nearest number that fits
	var err error
	switch kind {
	case "int":
		var i int64
		i, err = strconv.ParseInt(value, 0, bits)
		n, limit = float64(i), strings.TrimPrefix(strconv.FormatInt(i, 10), "-")
	case "uint":
		var u uint64
		u, err = strconv.ParseUint(value, 0, bits)
		n, limit = float64(u), strconv.FormatUint(u, 10)
	default:
		n, err = strconv.ParseFloat(value, bits)
		limit = strconv.FormatFloat(map[int]float64{32: math.MaxFloat32, 64: math.MaxFloat64}[bits], 'g', -1, bits)
	}
	switch {
	case err == nil:
		return n, ""
	case errors.Is(err, strconv.ErrRange):
		return 0, beyond(value, limit)
	case kind == "float":
		return 0, msg.Text("It must be a number without a unit.")
	}
	return 0, msg.Sprintf("It must be a number without a unit, of the type %s.", typ)
}

// beyond is the refusal of a value that its type cannot hold. limit has no sign.
func beyond(value, limit string) msg.Text {
	if strings.HasPrefix(value, "-") {
		return msg.Sprintf("It must be at least %s.", "-"+limit)
	}
	return msg.Sprintf("It must be at most %s.", limit)
}

// amount returns the value of a flag that takes a number or, in nanoseconds, a duration. Its spec has judged the form.
func (f flags) amount(name string) float64 {
	s, _ := typedSpec(f.component, name, f.minor)
	if s == nil {
		return 0
	}
	n, _ := s.parse(f.value(name))
	return n
}

// holds demands that the number in each item of a flag, which a pattern finds, fits a type.
func holds(flag, pattern, typ string) relation {
	re, s := lazyregexp.New(pattern), &spec{typ: typ}
	return relation{[]string{flag}, msg.Sprintf("It has a number that is too large for the type %s.", typ), func(f flags) bool {
		for _, item := range f.list(flag) {
			if m := re.FindStringSubmatch(item); m != nil && s.refuses(m[1]) != "" {
				return true
			}
		}
		return false
	}}
}
