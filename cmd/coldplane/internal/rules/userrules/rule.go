package userrules

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"coldplane/analyze"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
	"coldplane/rules"
)

// apiVersion is the version of the file format and of the view.
const apiVersion = "coldplane/v1"

var ruleID = lazyregexp.New(`^[A-Z]{3}[0-9]{3}$`)

// components are those that a rule may be about.
var components = []report.ComponentName{
	component.Host, component.Runtime, component.Kubelet, component.PKI, component.Etcd, component.EtcdCluster, component.APIServer,
	component.Endpoint, component.Extensions, component.RBAC, component.ControllerManager, component.Scheduler, component.Node,
	component.Client, component.Kubeadm, component.Workloads, component.Server, component.Cluster, component.Backup,
}

// A spec is a rule as its file writes it.
type spec struct {
	apiVersion, id, title, why, fix string
	links                           []string
	severity                        report.Severity
	component                       report.ComponentName
	kind                            report.FindingKind
	reason                          report.Reason
	message                         string

	signature                          yaml.Node
	forEach, resource, namespace, when string
}

// readRule reads one rule. Its ID must differ from those of the others.
func readRule(path string, others []*Rule) (*Rule, *Error) {
	f, err := readFile(path)
	if err != nil {
		return nil, err
	}
	var s spec
	f.decode("", map[string]any{
		"apiVersion": &s.apiVersion, "id": &s.id, "title": &s.title, "severity": &s.severity, "why": &s.why, "fix": &s.fix, "links": &s.links,
		"component": &s.component, "kind": &s.kind, "reason": &s.reason, "message": &s.message,
		"signature": &s.signature, "forEach": &s.forEach, "resource": &s.resource, "namespace": &s.namespace, "when": &s.when,
	})
	s.validate(f, others)
	if f.err != nil {
		return nil, f.err
	}
	r := &Rule{Rule: &analyze.Rule{
		ID: s.id, Name: "custom-" + strings.ToLower(s.id), File: path, Scope: analyze.PerCluster, Severities: []report.Severity{s.severity},
		Doc:       analyze.Doc{Title: strings.TrimSuffix(oneLine(s.title), "."), Why: oneLine(s.why), Fix: sentence(s.fix), Links: s.links},
		Component: s.component, Reason: cmp.Or(reason.Class(s.reason).General(), s.reason),
	}}
	// A log line tells of something that happened. An expression may as well be about a policy.
	if s.forEach == "" {
		r.setKind(cmp.Or(s.kind, report.Fault))
		r.findSignature(f, &s)
	} else {
		r.setKind(cmp.Or(s.kind, report.Risk))
		r.evaluateExpression(f, &s)
	}
	return r, f.err
}

func (r *Rule) setKind(k report.FindingKind) {
	r.Latent, r.Symptom = k == report.Risk, k == report.Symptom
}

func (s *spec) validate(f *file, others []*Rule) {
	oneOf(f, "/apiVersion", s.apiVersion, apiVersion)
	const idHint = "use three capital letters of your own and three digits, as in ACM001"
	if !ruleID.MatchString(s.id) {
		f.fail("/id", idHint, "invalid id %q", s.id)
	} else if slices.ContainsFunc(rules.All(), func(r *analyze.Rule) bool { return r.Family() == report.Family(s.id) }) {
		f.fail("/id", idHint, "id %s: %s is reserved for built-in rules", s.id, report.Family(s.id))
	} else if i := slices.IndexFunc(others, func(r *Rule) bool { return r.ID == s.id }); i >= 0 {
		f.fail("/id", "give each rule its own id", "id %s is also used by %s", s.id, others[i].File)
	}
	for _, text := range []struct{ key, value, says string }{{"title", s.title, "what is wrong"}, {"why", s.why, "why it matters"}, {"fix", s.fix, "what to do"}} {
		if strings.Trim(oneLine(text.value), ".") == "" {
			f.fail("/"+text.key, "add "+text.key+", which says "+text.says, "%s is missing", text.key)
		}
	}
	oneOf(f, "/severity", s.severity, report.Severities()...)
	oneOf(f, "/kind", s.kind, "", report.Fault, report.Symptom, report.Risk)
	oneOf(f, "/component", cmp.Or(s.component, component.Cluster), components...)
	if s.reason != "" && !reason.Known(s.reason) && reason.Class(s.reason).General() == "" {
		f.fail("/reason", "use the reason of a built-in finding, such as DiskFull, or a class: "+join(classes()), "unknown reason %q", s.reason)
	}
	for _, link := range s.links {
		if u, err := url.Parse(link); err != nil || u.Scheme != "https" && u.Scheme != "http" || report.Visible(link, 0) != link || strings.ContainsAny(link, " <>") {
			f.fail("/links", "example: links: [https://wiki.example.com/etcd]", "invalid link %q", link)
		}
	}
	if expression := s.forEach+s.when+s.resource+s.namespace != ""; expression == !s.signature.IsZero() {
		f.fail("/signature", "use signature for a log line, or forEach and when for an expression", "a rule needs either signature or forEach")
	} else if expression {
		oneOf(f, "/forEach", s.forEach, forEachValues()...)
	}
}

// classes are the classes of reasons, sorted.
func classes() (all []reason.Class) {
	for _, r := range reason.All() {
		if c := reason.ClassOf(r); c.General() == r {
			all = append(all, c)
		}
	}
	slices.Sort(all)
	return all
}

// oneLine joins the lines of a text, because each format wraps them by itself.
func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

// sentence is oneLine with a full stop, because other sentences may follow.
func sentence(s string) string {
	if s = oneLine(s); s != "" && strings.IndexByte(".!?", s[len(s)-1]) < 0 {
		return s + "."
	}
	return s
}
