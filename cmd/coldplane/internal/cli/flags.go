package cli

import (
	"errors"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"coldplane/cmd/coldplane/value"
)

const (
	timeExamples = `2026-01-31, "2026-01-31 08:00" (UTC), 2026-01-31T17:00+09:00, now`
	asOfHelp     = `reference time for expiry checks, e.g. "2026-01-31 08:00" or now (default: the collection time, or else inferred)`
)

// choose replaces a flag's value with the choice that it means.
func choose(flag string, v *string, choices ...string) error {
	name, ok := value.Choice(*v, choices)
	if !ok {
		return usagef("valid values: "+strings.Join(choices, ", "), "invalid value %q for %s", *v, flag)
	}
	*v = name
	return nil
}

// A unitFlag is a size or a duration.
type unitFlag[T ~int64] struct {
	v    *T
	unit unit
}

func unitVar[T ~int64](fs *pflag.FlagSet, v *T, u unit, name string, def T, usage string) {
	*v = def
	fs.Var(unitFlag[T]{v, u}, name, usage)
}

func (f unitFlag[T]) Type() string { return [...]string{"int", "size", "duration"}[f.unit] }

func (f unitFlag[T]) String() string {
	if *f.v < 0 { // chosen automatically; the usage says how
		return ""
	}
	return f.unit.format(int64(*f.v))
}

func (f unitFlag[T]) Set(s string) error {
	v, ok := f.unit.parse(s)
	if !ok {
		return errors.New("expected " + f.unit.example())
	}
	*f.v = T(v)
	return nil
}

// parseAsOf parses --as-of.
func parseAsOf(s string, now time.Time) (time.Time, error) {
	t, ok := value.Time(s, now)
	if !ok {
		return t, usagef("examples: "+timeExamples, "invalid time %q for --as-of", s)
	}
	return t, nil
}

// parseMoment parses a flag such as --since; it returns nil for "".
func parseMoment(flag, s string, now time.Time) (*value.Moment, error) {
	return parseMomentIn(flag, s, now, time.UTC)
}

func parseMomentIn(flag, s string, now time.Time, zone *time.Location) (*value.Moment, error) {
	if s == "" {
		return nil, nil
	}
	m, ok := value.ParseMomentIn(s, now, zone)
	if !ok {
		return nil, usagef("examples: 2h, 2d, 03:24, "+timeExamples, "invalid time or duration %q for %s", s, flag)
	}
	return &m, nil
}

// A plainBool hides a flag's IsBoolFlag method, for which pflag's help would print
// --quiet[=true|false]. Parsing does not use that method.
type plainBool struct{ pflag.Value }

// plainBools makes the boolean flags of c and its subcommands show as --quiet.
func plainBools(c *cobra.Command) {
	c.InitDefaultHelpFlag()
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if _, ok := f.Value.(interface{ IsBoolFlag() bool }); ok {
			f.Value = plainBool{f.Value}
		}
	})
	for _, s := range c.Commands() {
		plainBools(s)
	}
}
