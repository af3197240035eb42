package main

import (
	"errors"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"coldplane/bundle"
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
	if s == "" {
		return nil, nil
	}
	m, ok := value.ParseMoment(s, now)
	if !ok {
		return nil, usagef("examples: 2h, 2d, 03:24, "+timeExamples, "invalid time or duration %q for %s", s, flag)
	}
	return &m, nil
}

// A period is the values of --as-of, --since and --until.
type period struct {
	asOf         time.Time
	since, until *value.Moment
}

func parsePeriod(asOf, since, until string, now time.Time) (p period, err error) {
	if asOf != "" {
		if p.asOf, err = parseAsOf(asOf, now); err != nil {
			return p, err
		}
	}
	if p.since, err = parseMoment("--since", since, now); err != nil {
		return p, err
	}
	p.until, err = parseMoment("--until", until, now)
	return p, err
}

// resolve returns the bounds, or the zero time for none. It calls inferred only if it needs a reference time.
func (p period) resolve(inferred func() time.Time) (since, until time.Time, err error) {
	if p.asOf.IsZero() && (p.since.Relative() || p.until.Relative()) {
		p.asOf = inferred()
	}
	if since, until = value.Range(p.since, p.until, p.asOf); p.until != nil && until.Before(since) {
		err = usagef("swap the two values. A duration counts back, so --since takes the longer one", "--since is later than --until")
	}
	return since, until, err
}

// notes says which day a time of day was taken to be on.
func (p period) notes(since, until time.Time) (out []string) {
	if p.since.TimeOfDay() {
		out = append(out, "--since is "+bundle.FormatTime(since))
	}
	if p.until.TimeOfDay() {
		out = append(out, "--until is "+bundle.FormatTime(until))
	}
	return out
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
