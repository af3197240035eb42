package flagfiles

import (
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"coldplane/bundle"
	"coldplane/bundle/decode/yamldoc"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/configcheck"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/text/msg"
)

// A validation is what Kubernetes' validators found in a file.
type validation struct {
	doc      *yamldoc.Doc
	linked   int // their minor version
	problems []configcheck.Problem
	whole    bool // they saw every value
}

// validate returns the collector's result, or else that for the values that the file still shows. It is nil if there is no validator.
func validate(f *bundle.File, b []byte) *validation {
	if masked.BySender(f) {
		b = masked.YAML(b)
	}
	y, _ := yamldoc.Parse(b) // faultOf reports it
	if len(y.Docs) == 0 {
		return nil
	}
	v := &validation{doc: y.Docs[0], linked: configcheck.Linked, whole: true}
	if f.Validation != nil && f.Input.State != "altered" {
		v.linked = f.Validation.Minor
		for _, p := range f.Validation.Problems {
			v.problems = append(v.problems, configcheck.Problem{Problem: p})
		}
		return v
	}
	problems, ok := configcheck.Check(b)
	if !ok {
		return nil
	}
	v.whole = !hides(f, v.doc.Root)
	v.problems = slices.DeleteFunc(problems, func(p configcheck.Problem) bool {
		at := configcheck.Pointer(p.Field)
		for at != "" && v.doc.At(at) == nil {
			at = at[:strings.LastIndexByte(at, '/')]
		}
		ofKeys := p.Type == configcheck.UnknownField || p.Type == string(field.ErrorTypeRequired)
		return !ofKeys && hides(f, v.doc.At(at))
	})
	return v
}

// hides reports whether a value in or below a node is masked.
func hides(f *bundle.File, n *yaml.Node) bool {
	if n == nil {
		return false
	}
	return masked.Possibly(f, n.Value) || len(n.Value) > 2 && n.Value != "*.*" && n.Value != "*/*" && placeholder.MatchString(n.Value) ||
		slices.ContainsFunc(n.Content, func(child *yaml.Node) bool { return hides(f, child) })
}

// FaultIn returns why the component of a minor version refuses the file, or nil. The result is
// certain only if that release is known to validate as the linked one does, and no value is masked that could change it.
func (c *Content) FaultIn(minor int) (f *Fault, certain bool) {
	v := c.validation
	if c.unusable != nil || v == nil {
		return c.unusable, c.unusable != nil
	}
	agrees := configcheck.Agrees(v.doc.String("/kind"), minor, v.linked)
	for _, p := range v.problems {
		mayBeNew := minor > v.linked && (p.Type == configcheck.UnknownField || p.Field == "apiVersion")
		if p.Since <= minor && (p.Before == 0 || minor < p.Before) && !mayBeNew {
			return fault(p.Line, v.describe(p)), agrees
		}
	}
	return nil, agrees && v.whole
}

// describe completes "the file …".
func (v *validation) describe(p configcheck.Problem) (says msg.Text) {
	name := p.Field
	if value := v.doc.String(configcheck.Pointer(name)); value != "" && len(value) < 60 && !redact.Masked([]byte(value)) && shownField.MatchString("."+name) {
		name += " " + strconv.Quote(value)
	}
	switch {
	case p.Field == "":
		says = msg.Text("cannot be decoded")
	case p.Type == configcheck.TooNew:
		says = msg.Sprintf("has %s, which needs Kubernetes 1.%d", name, p.Before)
	case p.Type == configcheck.UnknownField:
		says = msg.Sprintf("has the unknown field %s", p.Field)
	case p.Type == configcheck.Undecodable:
		return msg.Sprintf("has a value of the wrong type in %s", p.Field)
	case p.Type == string(field.ErrorTypeRequired):
		says = msg.Sprintf("lacks %s", p.Field)
	case p.Type == string(field.ErrorTypeDuplicate):
		says = msg.Sprintf("repeats a value in %s", name)
	default:
		says = msg.Sprintf("has an invalid value in %s", name)
	}
	if p.Detail != "" && len(p.Detail) < 140 {
		return msg.Sprintf("%s (%s)", says, redact.String(p.Detail))
	}
	return says
}
