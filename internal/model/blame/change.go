package blame

import (
	"path"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/internal/advice/look"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// The functions that make a report.Change return the zero value when the edit would not be safe.

// SetFlag gives a flag a value. For an absent flag, f.Ref is any place in the file that should have it.
func SetFlag(n *bundle.Node, f staticpod.Flag, value string) report.Change {
	if text := "--" + f.Name + "=" + value; value == "" || masked(text) != text || redact.Masked([]byte(value)) || strings.Contains(value, "$(") || bundle.Obfuscated(value) {
		return report.Change{}
	}
	return edit(n, f, report.SetFlag, value)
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

// UnknownFlag fixes a flag that a minor release of a program does not have. It renames
// a flag that lost its experimental- prefix or has one near name, and removes any other.
func UnknownFlag(n *bundle.Node, program string, minor int, f staticpod.Flag) report.Change {
	if stable, ok := strings.CutPrefix(f.Name, "experimental-"); ok {
		if p, _ := releases.Flag(program, stable, minor); p == releases.Present {
			return edit(n, f, report.RenameFlag, stable)
		}
	}
	p, _ := releases.Flag(program, f.Name, minor)
	switch near := releases.Closest(program, f.Name, minor); {
	case p == releases.Present, p == releases.NoTable:
	case p == releases.Removed, len(near) == 0:
		return RemoveFlag(n, f)
	case len(near) == 1:
		return edit(n, f, report.RenameFlag, near[0])
	}
	return report.Change{}
}

// Revert gives a flag of a component the value that it had before, or that kubeadm writes.
// The rule must use Needs.
func Revert(p *analyze.Pass, n *bundle.Node, program, flag string) (c report.Change) {
	for _, s := range load(p, n, program, time.Time{}) {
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
	if f.Dynamic || !Editable(n, f.Ref) {
		return report.Change{}
	}
	return report.Change{Op: op, Path: f.Ref.Origin, Flag: f.Name, Value: value}
}

// Editable reports whether a flag's place is a file that the administrator maintains,
// and not a stored object or a file that the distribution generates.
func Editable(n *bundle.Node, at bundle.Ref) bool {
	if n == nil || at.Key != "" {
		return false
	}
	if f, err := n.Stat(at.Origin); err != nil || f.Ref().Path != at.Path {
		return false
	}
	l := layout.Of(n)
	for _, f := range layout.Glob(n, l.ConfigFiles...) {
		if f.Origin == at.Origin {
			return true
		}
	}
	return l.Kubeadm
}

// Edit returns the steps for a change to a component's flags or pod. The sentence must be
// right on every distribution. Where kubeadm is in use, a second step names the file.
func Edit(at bundle.Ref, sentence msg.Text) []report.Step {
	steps := []report.Step{look.Do(sentence)}
	if at.Key == "" && path.Base(path.Dir(at.Origin)) == "manifests" {
		steps = append(steps, look.Kubeadm(msg.Sprintf("Make the change in %s, and in kubeadm-config if the setting is there too. Do not leave a backup copy in the manifest directory.", at.Origin), ""))
	}
	return steps
}

// Successor is the apiVersion that has the fields of a removed one.
var Successor = map[string]string{
	"audit.k8s.io/v1alpha1": "audit.k8s.io/v1", "audit.k8s.io/v1beta1": "audit.k8s.io/v1",
	"kubescheduler.config.k8s.io/v1beta2": "kubescheduler.config.k8s.io/v1", "kubescheduler.config.k8s.io/v1beta3": "kubescheduler.config.k8s.io/v1",
}
