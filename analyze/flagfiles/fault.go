package flagfiles

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"coldplane/bundle/decode/yamldoc"
	"coldplane/internal/text/msg"
)

// A Fault is what makes a component refuse a configuration file at its start.
type Fault struct {
	Line    int
	Says    string   // completes "the file …"
	Message msg.Text // Says, translatable
}

func fault(line int, says msg.Text) *Fault { return &Fault{line, says.String(), says} }

// kinds are what the files of flags must be; the API server also takes the older name
// of an EncryptionConfiguration.
var kinds = map[string][]string{
	"audit-policy-file": {"Policy"}, "encryption-provider-config": {"EncryptionConfiguration", "EncryptionConfig"},
	"admission-control-config-file": {"AdmissionConfiguration"}, "authentication-config": {"AuthenticationConfiguration"},
	"authorization-config": {"AuthorizationConfiguration"}, "egress-selector-config-file": {"EgressSelectorConfiguration"}, "config": {"KubeSchedulerConfiguration"},
}

var levels = []string{"None", "Metadata", "Request", "RequestResponse"}

// faultOf judges a file as the component that a flag gives it to does: by its first
// document, and an audit policy by its rules.
func faultOf(flag string, b []byte) *Fault {
	want := kinds[flag]
	if want == nil {
		return nil
	}
	f, err := yamldoc.Parse(b)
	if bad := (*yamldoc.Error)(nil); errors.As(err, &bad) && bad.Class == yamldoc.Syntax && len(f.Docs) == 0 {
		return fault(bad.Line, msg.Sprintf("is not valid YAML (%s)", bad.Msg))
	}
	if f == nil || len(f.Docs) == 0 || f.Docs[0].Root == nil {
		if err == nil {
			return fault(1, msg.Sprintf("is empty (expected kind %s)", want[0]))
		}
		return nil
	}
	d := f.Docs[0]
	if placeholder.MatchString(d.Root.Value) { // all of it was taken out
		return nil
	}
	switch kind := d.String("/kind"); {
	case kind == "":
		return fault(max(d.Line("/kind"), 1), msg.Sprintf("has no kind (expected %s)", want[0]))
	case !slices.Contains(want, kind):
		return fault(d.Line("/kind"), msg.Sprintf("has kind %s instead of %s", kind, want[0]))
	case d.String("/apiVersion") == "":
		return fault(max(d.Line("/apiVersion"), 1), msg.Text("has no apiVersion"))
	case kind == "Policy":
		return policyFault(d)
	}
	return nil
}

// policyFault is the first rule that makes an audit policy invalid: k8s.io/apiserver
// pkg/apis/audit/validation.
func policyFault(d *yamldoc.Doc) *Fault {
	rules := d.At("/rules")
	if rules == nil || len(rules.Content) == 0 {
		return fault(max(d.Line("/rules"), 1), msg.Text("has no rules"))
	}
	for i := range rules.Content {
		at := fmt.Sprintf("/rules/%d/level", i)
		switch level := d.String(at); {
		case level == "":
			return fault(d.Line(at), msg.Sprintf("has no level in rule %d", i+1))
		case !slices.Contains(levels, level) && !placeholder.MatchString(level):
			return fault(d.Line(at), msg.Sprintf("has the invalid level %s in rule %d (expected one of %s)", level, i+1, strings.Join(levels, ", ")))
		}
	}
	return nil
}
