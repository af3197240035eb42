package userrules

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/report"
	"coldplane/rules/said"
)

const maxTexts = 10

// programs are those whose logs are read, with the component that a finding is about.
var programs = map[string]report.ComponentName{
	"etcd": component.Etcd, "kube-apiserver": component.APIServer, "kube-controller-manager": component.ControllerManager,
	"kube-scheduler": component.Scheduler, "kubelet": component.Kubelet, "containerd": component.Runtime, "kubeadm": component.Kubeadm,
	"vip": component.Endpoint, "kernel": component.Host, "systemd": component.Host, "timesync": component.Host,
	"addon": component.Workloads, "events": component.Cluster,
}

// programNames are the keys of programs, from the control plane to the host.
func programNames() []string { return strings.Split(signature.Any.String(), "|") }

// findSignature makes the rule report a log line.
func (r *Rule) findSignature(f *file, s *spec) {
	sig, by := readSignature(f, r.Rule)
	if f.err != nil {
		return
	}
	fields := (&scan.Stat{Sig: &sig}).Fields()
	message := parseTemplate(f, s.message, func(name, before string) func(logs.At) string {
		name = strings.ReplaceAll(strings.TrimSpace(name), "_", "-")
		if !slices.Contains(fields, name) {
			f.failAt(f.lineOf("/message", before), "add it to the signature's keys, or as (?P<NAME>...) to its pattern", "message: the signature has no field %q", name)
		}
		return func(at logs.At) string { return cmp.Or(at.Value(name), unknownValue) }
	})
	line := said.Line{IDs: []string{sig.ID}, Subject: "logs", Kind: r.Kind(), Severity: s.severity}
	if sig.By.Known() {
		line.Subject = by[0]
	}
	r.program, r.Signatures = by[0], []signature.Signature{sig}
	r.Needs, r.Uses = []analyze.Need{logs.OnNode}, []analyze.Need{health.OnNode}
	noLog := "no log of " + strings.Join(by, " or ")
	r.Run = func(p *analyze.Pass) error {
		heard := false
		for _, n := range p.All() {
			l, err := logs.OnNode.Try(p, n)
			if err == nil && l.Heard(p, sig.By) {
				heard = true
			} else if runs(p, n, sig.By) {
				p.Unknown(bundle.KindLogs, n, bundle.NotCollected, noLog)
			}
			if err != nil {
				continue
			}
			l = redactedLogs(l, sig.ID)
			if last, ok := l.Last(0, sig.ID); ok {
				line := line
				line.Says = cmp.Or(message.fill(last), sentence(r.Doc.Title))
				line.Component = cmp.Or(r.Component, programs[last.Stat.Program.String()], programs[by[0]])
				line.Look(p, n, l)
			}
		}
		if !heard && !p.Open() {
			p.Unknown(bundle.KindLogs, nil, bundle.NotCollected, noLog)
		}
		return nil
	}
}

// runs reports whether something shows that one of the programs is meant to run on a node.
func runs(p *analyze.Pass, n *bundle.Node, by signature.Emitter) bool {
	h, err := health.OnNode.Try(p, n)
	for _, program := range health.Programs {
		if err == nil && program.By.Known() && program.By&by != 0 && h.Of(program.Component).Expected {
			return true
		}
	}
	return false
}

// readSignature reads a record in the form of analyze/logs/signature/data, and the names of its programs.
func readSignature(f *file, r *analyze.Rule) (sig signature.Signature, by []string) {
	sig = signature.Signature{ID: r.ID, Name: r.ID, Means: r.Doc.Title, Source: r.File, Reason: cmp.Or(r.Reason, reason.FatalError)}
	var in, sample, note string
	f.decode("/signature", map[string]any{
		"texts": &sig.Texts, "by": &by, "in": &in, "start": &sig.Start, "own": &sig.Own, "context": &sig.Context, "effect": &sig.Effect,
		"keys": &sig.Keys, "pattern": &sig.Pattern, "sample": &sample, "name": &note, "means": &note, "versions": &note, "source": &note,
	})
	oneOf(f, "/signature/in", in, "", "text", "message")
	if in != "message" {
		sig.In = signature.Text
	}
	oneOf(f, "/signature/effect", sig.Effect, "", signature.Transient, signature.Fatal)
	if len(by) == 0 {
		oneOf(f, "/signature/by", "", programNames()...)
	}
	for _, name := range by {
		if programs[name] == "" {
			f.fail("/signature/by", "valid programs: "+join(programNames()), "unknown program %q", name)
		}
		sig.By |= signature.Named(name)
	}
	if len(sig.Texts) == 0 || len(sig.Texts) > maxTexts || strings.ContainsAny(strings.Join(sig.Texts, ""), "\r\n") {
		f.fail("/signature/texts", "example: texts: ['failed to send out heartbeat']", "texts must list 1 to %d texts of one line each", maxTexts)
	}
	if _, err := regexp.Compile(sig.Pattern); err != nil {
		f.fail("/signature/pattern", "use the syntax of RE2, in single quotes", "pattern: %v", err)
	}
	sig.Pattern = strings.ReplaceAll(sig.Pattern, "(?<", "(?P<")
	if f.err != nil {
		return sig, by
	}
	sig.Sample = cmp.Or(sample, sig.Texts[0])
	scanner, err := scan.New([]signature.Signature{sig})
	if err != nil { // all else was checked above
		f.fail("/signature/texts", "use a longer part of the log line", "a text is too short: it needs 9 bytes in a row without %s", signature.Gap)
	} else if sample != "" {
		found, _ := scanner.Scan(context.Background(), strings.NewReader(sample+"\n"), scan.Options{Program: signature.Named(by[0])})
		if len(found.Stats) == 0 {
			f.fail("/signature/sample", "texts are case-sensitive, and must be in the line's message or error", "the signature does not match its sample")
		}
	}
	return sig, by
}
