package logs

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/plaintext"
)

// MaxContext bounds Query.Context, whose entries are kept in memory.
const MaxContext = 1000

// A Query selects entries. They must match every field that is set, and one value of each.
type Query struct {
	Grep              []string
	IgnoreCase        bool
	Level             string // the lowest
	Nodes, Components []string
	Cited             []Citation
	Since, Until      time.Time
	Zone              *time.Location // of the times in text; nil is UTC
	Lang              string         // of the list of errors in text
	Width             int            // of the terminal, to which errors are wrapped; 0 for none
	Context           int            // entries of the same file around each match

	level   level
	pattern *pattern
}

// A QueryError means that a query is invalid or does not fit the input.
type QueryError struct{ Problem, Hint string }

func (e *QueryError) Error() string { return e.Problem }

// Compile must be called before the query is used.
func (q *Query) Compile() (err error) {
	name := strings.TrimSuffix(strings.ToLower(strings.TrimSpace(q.Level)), "s")
	i := slices.IndexFunc(Levels, func(l string) bool { return strings.HasPrefix(l, name) })
	if i < 0 {
		return &QueryError{fmt.Sprintf("invalid value %q for --level", q.Level), "valid values: " + strings.Join(Levels, ", ")}
	}
	q.level = level(i)
	if len(q.Grep) > 0 {
		q.pattern, err = compile(q.Grep, q.IgnoreCase)
	}
	return err
}

// CitesLine reports whether a single line is asked for.
func (q *Query) CitesLine() bool {
	return slices.ContainsFunc(q.Cited, func(c Citation) bool { return c.line > 0 })
}

// among reports whether a name is wanted. "kube-" is optional.
func among(wanted []string, name string) bool {
	short := func(s string) string { return strings.TrimPrefix(strings.ToLower(strings.TrimSpace(s)), "kube-") }
	return len(wanted) == 0 || slices.ContainsFunc(wanted, func(w string) bool { return short(w) == short(name) })
}

// choose returns the files that may have matching entries.
func (q *Query) choose(all []*file) ([]*file, error) {
	var nodes, names []string
	for _, f := range all {
		nodes, names = append(nodes, f.node), append(names, f.name)
	}
	for _, n := range q.Nodes {
		if !among(nodes, n) {
			return nil, &QueryError{fmt.Sprintf("no logs of node %q", n), "nodes with logs: " + list(nodes)}
		}
	}
	for _, c := range q.Cited {
		if !slices.ContainsFunc(all, c.names) {
			return nil, &QueryError{fmt.Sprintf("%s is neither a file nor a log in the input", c.name), fmt.Sprintf("for audit logs use coldplane audit, and for any other file coldplane inspect BUNDLE --cat FILE. Logs of %s: %s", list(nodes), list(names))}
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(f *file) bool {
		return !among(q.Nodes, f.node) || !f.mixed && !among(q.Components, f.component()) || len(q.Cited) > 0 && q.citedLines(f) == nil
	}), nil
}

func (q *Query) citedLines(f *file) (lines []int) {
	for _, c := range q.Cited {
		if c.names(f) {
			lines = append(lines, c.line)
		}
	}
	return lines
}

// matcher returns the test for the entries of a chosen file. As with journalctl -u, a
// component includes what systemd says in its log.
func (q *Query) matcher(f *file) func(*entry) bool {
	lines, whole := q.citedLines(f), among(q.Components, f.component())
	return func(e *entry) bool {
		return e.level >= q.level && q.covers(e.time) && (whole || among(q.Components, e.component)) &&
			(lines == nil || slices.ContainsFunc(lines, func(n int) bool { return n == 0 || e.hasLine(n) })) &&
			(q.pattern == nil || q.pattern.matches(e))
	}
}

func (q *Query) covers(t time.Time) bool {
	return !t.Before(q.Since) && (q.Until.IsZero() || !t.IsZero() && !t.After(q.Until))
}

// seeker returns the fastest way to skip lines of a file that cannot match, or nil.
func (q *Query) seeker() seeker {
	switch {
	case q.Context > 0:
	case q.pattern != nil && q.pattern.required != nil:
		return q.pattern.seeker()
	case q.level > levelInfo:
		return seekLevel(q.level)
	case !q.Since.IsZero() || !q.Until.IsZero():
		return seekTime(q.covers)
	}
	return nil
}

// whyEmpty explains that nothing in the chosen files matched. It is an error if a name is wrong.
func (q *Query) whyEmpty(all, chosen []*file) (string, error) {
	var components []string
	for _, f := range all {
		components = slices.AppendSeq(append(components, f.component()), maps.Values(f.components))
	}
	for _, c := range q.Components {
		maySkip := q.seeker() != nil && len(chosen) > 0 && signature.Named(c) != 0 // its lines in a journal
		if !among(components, c) && !maySkip {
			return "", &QueryError{fmt.Sprintf("no entries of component %q", c), "components with logs: " + list(components)}
		}
	}
	var first, last time.Time
	lines := 0
	for _, f := range chosen {
		if last, lines = later(last, f.last), max(lines, f.lines); first.IsZero() {
			first = f.first
		}
	}
	for _, c := range q.Cited {
		if c.line > lines && len(chosen) > 0 {
			return "", &QueryError{fmt.Sprintf("%s has no line %d", c.name, c.line), "it has " + plaintext.Count(lines, "line") + ". Pass the input that the report was made from"}
		}
	}
	why := "nothing matches in " + plaintext.Count(len(chosen), "log")
	if !first.IsZero() {
		why += fmt.Sprintf(" from %s to %s", bundle.FormatTime(first), bundle.FormatTime(last))
	}
	if q.pattern != nil && q.pattern.invalid != nil {
		why += fmt.Sprintf(". --grep was taken as plain text (%v)", q.pattern.invalid)
	}
	return why, nil
}

// list joins the distinct names, or the first of many.
func list(names []string) string {
	const most = 30
	names = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(names))), func(s string) bool { return s == "" })
	if len(names) > most {
		names = append(names[:most], fmt.Sprintf("and %d more", len(names)-most))
	}
	return strings.Join(names, ", ")
}
