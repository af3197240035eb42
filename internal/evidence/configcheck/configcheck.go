// Package configcheck validates the configuration files of the control plane with Kubernetes' own
// decoders and validators. It reads no file and makes no connection.
package configcheck

import (
	"bytes"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"coldplane/bundle/archive"
	"coldplane/bundle/decode/yamldoc"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/text/lazyregexp"
)

// Linked is the minor version of Kubernetes whose validators are linked.
const Linked = 37

// The types of a problem, beside those of field.ErrorType.
const (
	UnknownField = "UnknownField" // or one that is there twice
	Undecodable  = "Undecodable"
	TooNew       = "TooNew" // a later release has introduced it
)

const (
	maxSize     = 256 << 10
	maxProblems = 20
)

// A Problem is a reason for which some releases refuse a file.
type Problem struct {
	archive.Problem
	Detail string // the validator's words, which may quote the file

	takenOut bool // somebody has put a placeholder for its value
}

// Check validates the first document of a file. ok is false if that is of no kind that has a validator.
func Check(b []byte) (problems []Problem, ok bool) {
	if len(b) > maxSize || !namesKind.Match(b) {
		return nil, false
	}
	f, _ := yamldoc.Parse(b) // the programs read only the first document
	if len(f.Docs) == 0 {
		return nil, false
	}
	doc := f.Docs[0]
	k, ok := kinds[doc.String("/kind")]
	if !ok {
		return nil, false
	}
	defer func() {
		if recover() != nil {
			problems, ok = nil, false
		}
	}()
	problems = append(k.check(b), tooNew(doc)...)
	problems = problems[:min(len(problems), maxProblems)]
	for i, p := range problems {
		problems[i].takenOut = masked.TakenOut(doc.String(Pointer(p.Field)))
		problems[i].Line = max(1, doc.Line(Pointer(p.Field)))
	}
	return problems, true
}

// Record is what a bundle keeps of some problems. It names a field only as far as the masked file shows its keys.
// It is nil for a file that was masked before.
func Record(problems []Problem, stored []byte) *archive.Validation {
	if slices.ContainsFunc(problems, func(p Problem) bool { return p.takenOut }) {
		return nil
	}
	v := &archive.Validation{Minor: Linked}
	for _, p := range problems {
		if p.Type == UnknownField && slices.ContainsFunc(strings.Split(index.ReplaceAllString(p.Field, ""), "."), func(key string) bool { return !bytes.Contains(stored, []byte(key)) }) {
			p.Field = ""
		}
		v.Problems = append(v.Problems, p.Problem)
	}
	return v
}

// Pointer turns a field such as rules[0].level into a JSON pointer.
func Pointer(field string) string {
	return strings.TrimSuffix("/"+strings.NewReplacer(".", "/", "[", "/", "]", "").Replace(field), "/")
}

var (
	namesKind = lazyregexp.New(`\bkind["']? *: *["']?(?:Policy|\w+Config)`)
	index     = lazyregexp.New(`\[\d+\]`)
	strictKey = lazyregexp.New(`(?:unknown|duplicate) field "(.*)"`)
	typedKey  = lazyregexp.New(`Go struct field \w*\.(\S+) of type`)
)

func problem(field, typ, detail string) Problem {
	return Problem{Problem: archive.Problem{Field: field, Type: typ}, Detail: detail}
}

func (k kind) check(b []byte) (problems []Problem) {
	object, _, err := decoder().Decode(b, nil, nil)
	if strict, ok := runtime.AsStrictDecodingError(err); ok {
		for _, err := range strict.Errors() {
			p := problem(submatch(strictKey, err), UnknownField, "")
			if p.Since = k.strictSince; p.Since > 0 {
				problems = append(problems, p)
			}
		}
	} else if runtime.IsNotRegisteredError(err) || runtime.IsMissingVersion(err) || runtime.IsMissingKind(err) {
		return []Problem{problem("apiVersion", string(field.ErrorTypeNotSupported), "")}
	} else if err != nil {
		return []Problem{problem(submatch(typedKey, err), Undecodable, err.Error())}
	}
	return append(problems, validate(object)...)
}

func submatch(re *lazyregexp.Regexp, err error) string {
	if m := re.FindStringSubmatch(err.Error()); m != nil {
		return m[1]
	}
	return ""
}

func problemsOf(errs field.ErrorList) (problems []Problem) {
	for _, e := range errs {
		detail, _, _ := strings.Cut(e.Detail, "\n")
		problems = append(problems, problem(e.Field, string(e.Type), detail))
	}
	return problems
}
