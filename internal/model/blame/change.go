package blame

import (
	"path"
	"strconv"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/internal/model/change"
	"coldplane/internal/model/config"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// The functions that make a report.Change return the zero value when the edit would not be safe.

// SetFlag gives a flag a value. For an absent flag, f.Ref is any place in the file that should have it.
func SetFlag(n *bundle.Node, f staticpod.Flag, value string) report.Change {
	if text := "--" + f.Name + "=" + value; value == "" || change.Masked(text) != text || redact.Masked([]byte(value)) || strings.Contains(value, "$(") || bundle.Obfuscated(value) {
		return report.Change{}
	}
	return edit(n, f, report.SetFlag, value)
}

// CorrectValue gives a flag the value that was meant by one in a wrong form, if that is clear without the program's error.
func CorrectValue(n *bundle.Node, f staticpod.Flag) report.Change {
	return SetFlag(n, f, meant(f.Name, f.Value, ""))
}

// RemoveFlag removes a flag, unless security or stored data may depend on it.
func RemoveFlag(n *bundle.Node, f staticpod.Flag) report.Change {
	if vital.MatchString(f.Name) && !expendable.MatchString(f.Name) {
		return report.Change{}
	}
	return edit(n, f, report.RemoveFlag, "")
}

var (
	vital = lazyregexp.New(`(?i)encr|kms|audit|auth|anonym|oidc|token|passw|account|requestheader|admis|tls|cipher|cert|key|crl|(?:^|-)ca(?:-|file|$)|allowed|secure|privileged|` +
		`config|(?:data|wal|root)-?dir|etcd-(?:servers|prefix)|storage-|quota-backend|^name$|^initial-(?:cluster|adv)|listen|advertise|bind-ad|cidr|ip-range|cloud-provider`)
	// expendable flags only look vital: without them a component is no less strict.
	expendable = lazyregexp.New(`^insecure-|^disable-admission-plugins$|^runtime-config$`)
)

// SetList gives a list flag these items, and removes the flag if there are none.
func SetList(n *bundle.Node, f staticpod.Flag, items []string) report.Change {
	if len(items) == 0 {
		return RemoveFlag(n, f)
	}
	return SetFlag(n, f, strings.Join(items, ","))
}

// UnknownFlag fixes a flag that a minor release of a program does not have. It renames a flag that
// lost its experimental- prefix, has one near name, or has the value of a flag that is now absent.
// It removes any other, unless that may stand for a vital one. The rule must use Needs.
func UnknownFlag(pass *analyze.Pass, n *bundle.Node, program string, minor int, f staticpod.Flag) report.Change {
	if joined := withEquals(f); joined != "" {
		if !config.Editable(n, f.Ref) || change.Masked(joined) != joined {
			return report.Change{}
		}
		return report.Change{Op: report.ReplaceText, Path: f.Ref.Origin, Line: f.Ref.Line, Old: f.Text(), Value: joined}
	}
	if stable, ok := strings.CutPrefix(f.Name, "experimental-"); ok {
		if p, _ := releases.Flag(program, stable, minor); p == releases.Present {
			return edit(n, f, report.RenameFlag, stable)
		}
	}
	p, _ := releases.Flag(program, f.Name, minor)
	switch near := releases.Closest(program, f.Name, minor); {
	case p == releases.Present, p == releases.NoTable:
	case p == releases.Removed:
		return RemoveFlag(n, f)
	case len(near) == 1:
		return edit(n, f, report.RenameFlag, near[0])
	default:
		if same, anyVital := displaced(examine(pass, n, program, time.Time{}), f); len(same) == 1 {
			return edit(n, f, report.RenameFlag, same[0])
		} else if len(near) == 0 && !anyVital {
			return RemoveFlag(n, f)
		}
	}
	return report.Change{}
}

// withEquals corrects one argument that has a space between a flag and its value. It is "" for any other.
func withEquals(f staticpod.Flag) string {
	if !strings.Contains(f.Name, " ") {
		return ""
	}
	name, value, _ := strings.Cut(f.Text(), " ")
	return name + "=" + strings.TrimLeft(value, " =")
}

// displaced returns the absent flags that had the value of f, and whether this node has lost any vital flag.
func displaced(settings []*setting, f staticpod.Flag) (same []string, anyVital bool) {
	_, err := strconv.ParseBool(f.Value)
	telling := err != nil && f.Value != ""
	for _, s := range settings {
		if !s.removed {
			continue
		}
		if telling && s.change.was == f.Value {
			same = append(same, s.Name)
		}
		anyVital = anyVital || vital.MatchString(s.Name) && (s.change.weight == recent || s.directory())
	}
	return same, anyVital
}

// Revert gives a flag of a component the value that it had before, or that kubeadm writes.
// The rule must use Needs.
func Revert(p *analyze.Pass, n *bundle.Node, program, flag string) (c report.Change) {
	for _, s := range examine(p, n, program, time.Time{}) {
		if s.Name == flag {
			c = s.revert()
		}
	}
	return c
}

// ofCluster matches flags whose value kubeadm's defaults cannot tell.
var ofCluster = lazyregexp.New(`cidr|ip-range|cluster-name|issuer`)

func (s *setting) revert() report.Change {
	ch := s.change
	if ch == nil || !ch.had || s.logged || s.repeated || s.directory() || strings.Contains(ch.was, " ") ||
		ch.foreign && (perNode.MatchString(s.Name) || ofCluster.MatchString(s.Name)) {
		return report.Change{}
	}
	if path.IsAbs(ch.was) && path.Ext(ch.was) != "" {
		f := s.open(ch.was, nil, maxNesting)[0]
		if f.unmounted || f.File == nil && path.Ext(ch.was) != ".key" { // keys are not collected
			return report.Change{}
		}
	}
	return SetFlag(s.node, s.Flag, ch.was)
}

func edit(n *bundle.Node, f staticpod.Flag, op report.ChangeOp, value string) report.Change {
	if f.Dynamic && op != report.RenameFlag || !config.Editable(n, f.Ref) { // a new name keeps the value, whatever it is
		return report.Change{}
	}
	return report.Change{Op: op, Path: f.Ref.Origin, Flag: f.Name, Value: value}
}

// Successor is the apiVersion that has the fields of a removed one.
var Successor = map[string]string{
	"audit.k8s.io/v1alpha1": "audit.k8s.io/v1", "audit.k8s.io/v1beta1": "audit.k8s.io/v1",
	"kubescheduler.config.k8s.io/v1beta2": "kubescheduler.config.k8s.io/v1", "kubescheduler.config.k8s.io/v1beta3": "kubescheduler.config.k8s.io/v1",
}

// EditableAt returns a place if it is config.Editable, and else the zero Ref.
func EditableAt(n *bundle.Node, at bundle.Ref) bundle.Ref {
	if !config.Editable(n, at) {
		return bundle.Ref{}
	}
	return at
}
