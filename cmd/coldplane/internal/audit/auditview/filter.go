// Package auditview is what `coldplane audit` shows: the requests that match a filter, as a
// list or ranked. Each view takes one pass over a trail, in bounded memory.
package auditview

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/internal/evidence/auditlog"
	"coldplane/internal/evidence/kubetypes"
	"coldplane/internal/text/lazyregexp"
)

// Terms are a filter as a user writes it. A request must match one term of each list that
// is not empty.
type Terms struct {
	Verbs      []string
	Resources  []string // RESOURCE[.GROUP][/SUBRESOURCE]; also singular or a short name
	Names      []string // * stands for any text here, in Namespaces and in Users
	Namespaces []string
	Users      []string // also matches the impersonated user
	Codes      []string // 404 or 4xx
}

// A TermError means that a term can match no request.
type TermError struct{ Problem, Hint string }

func (e *TermError) Error() string { return e.Problem }

// A Filter selects requests.
type Filter struct {
	Since, Until time.Time // inclusive; the zero time is no bound
	tests        []test
}

type test func(*auditlog.Event) bool

// Compile checks the terms and returns their filter.
func (t Terms) Compile() (*Filter, error) {
	f := &Filter{}
	for _, field := range []struct {
		flag    string
		terms   []string
		compile func(string) (test, error)
	}{
		{"--verb", t.Verbs, verbTest}, {"--code", t.Codes, codeTest}, {"--resource", t.Resources, resourceTest},
		{"--namespace", t.Namespaces, textTest(func(e *auditlog.Event) string { return e.Namespace })},
		{"--name", t.Names, textTest(func(e *auditlog.Event) string { return e.Name })},
		{"--user", t.Users, userTest},
	} {
		var tests []test
		for _, term := range field.terms {
			if term == "" {
				return nil, &TermError{field.flag + " is empty", "set a value or omit the flag"}
			}
			one, err := field.compile(term)
			if err != nil {
				return nil, err
			}
			tests = append(tests, one)
		}
		if tests != nil {
			f.tests = append(f.tests, func(e *auditlog.Event) bool { return slices.ContainsFunc(tests, func(t test) bool { return t(e) }) })
		}
	}
	return f, nil
}

// Match reports whether the filter selects a request.
func (f *Filter) Match(e *auditlog.Event) bool {
	if e.Time.Before(f.Since) || !f.Until.IsZero() && e.Time.After(f.Until) {
		return false
	}
	for _, t := range f.tests {
		if !t(e) {
			return false
		}
	}
	return true
}

// verbs are those of resources, then the HTTP methods that other paths log.
var verbs = strings.Fields("get list watch create update patch delete deletecollection proxy post put head options connect")

// verbTest takes delete for deletecollection and evictions too: who asks for one wants all.
func verbTest(term string) (test, error) {
	verb := strings.ToLower(strings.TrimSpace(term))
	if !slices.Contains(verbs, verb) {
		return nil, &TermError{fmt.Sprintf("unknown verb %q for --verb", term), "valid verbs: " + strings.Join(verbs, ", ")}
	}
	return func(e *auditlog.Event) bool {
		return e.Verb == verb || verb == "delete" && e.Deletes()
	}, nil
}

var codeForm = lazyregexp.New(`^[1-5](?:\d\d|xx)$`)

func codeTest(term string) (test, error) {
	code := strings.ToLower(strings.TrimSpace(term))
	if !codeForm.MatchString(code) {
		return nil, &TermError{fmt.Sprintf("invalid status %q for --code", term), "examples: 404, 5xx"}
	}
	low, _ := strconv.Atoi(strings.ReplaceAll(code, "x", "0")) // the form was checked
	high, _ := strconv.Atoi(strings.ReplaceAll(code, "x", "9"))
	return func(e *auditlog.Event) bool { return low <= e.Code && e.Code <= high }, nil
}

// resourceTest needs no discovery: a log names custom resources by their plural too.
func resourceTest(term string) (test, error) {
	rest, sub, _ := strings.Cut(strings.ToLower(strings.TrimSpace(term)), "/")
	name, group, _ := strings.Cut(rest, ".")
	if name == "" {
		return nil, &TermError{fmt.Sprintf("invalid resource %q for --resource", term), "examples: pods, deploy, ingresses.networking.k8s.io, pods/exec"}
	}
	plurals := []string{kubetypes.Expand(name), name + "s", name + "es", strings.TrimSuffix(name, "y") + "ies"}
	return func(e *auditlog.Event) bool {
		return slices.Contains(plurals, e.Resource) && (sub == "" || e.Subresource == sub) &&
			(group == "" || e.Group == group || strings.HasPrefix(e.Group, group+"."))
	}, nil
}

func userTest(term string) (test, error) {
	is := matcher(term)
	return func(e *auditlog.Event) bool { return is(e.User) || is(e.Impersonated) }, nil
}

func textTest(field func(*auditlog.Event) string) func(string) (test, error) {
	return func(term string) (test, error) {
		is := matcher(term)
		return func(e *auditlog.Event) bool { return is(field(e)) }, nil
	}
}

// matcher compares with a term in which * stands for any text. Nothing matches "".
func matcher(term string) func(string) bool {
	re, err := regexp.Compile(`(?s)^` + strings.ReplaceAll(regexp.QuoteMeta(term), `\*`, ".*") + `$`)
	if err != nil || !strings.Contains(term, "*") { // the error is for invalid UTF-8
		return func(s string) bool { return s == term }
	}
	return func(s string) bool { return s != "" && re.MatchString(s) }
}
