package flagfiles

import (
	"errors"
	"slices"

	"coldplane/bundle"
	"coldplane/bundle/decode/yamldoc"
	"coldplane/internal/text/msg"
)

// A Fault is what makes a component refuse a configuration file at its start.
type Fault struct {
	Line    int
	Says    string       // completes "the file …"
	Message msg.Text     // Says, translatable
	In      *bundle.File // the file that it is in, if the configuration only names that; else nil
}

func fault(line int, says msg.Text) *Fault {
	return &Fault{Line: line, Says: says.String(), Message: says}
}

// kinds are what the files of flags must be; the API server also takes the older name
// of an EncryptionConfiguration.
var kinds = map[string][]string{
	"audit-policy-file": {"Policy"}, "encryption-provider-config": {"EncryptionConfiguration", "EncryptionConfig"},
	"admission-control-config-file": {"AdmissionConfiguration"}, "authentication-config": {"AuthenticationConfiguration"},
	"authorization-config": {"AuthorizationConfiguration"}, "egress-selector-config-file": {"EgressSelectorConfiguration"}, "config": {"KubeSchedulerConfiguration"},
	"tracing-config-file": {"TracingConfiguration"}, podSecurity: {"PodSecurityConfiguration"},
}

// faultOf reports a file whose first document is not of the kind that a flag asks for.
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
	}
	return nil
}
