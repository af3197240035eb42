package pki

import (
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/kubeadm"
	creds "coldplane/analyze/pki"
	"coldplane/bundle"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// byTable judges what kubeadm and openssl printed of certificates that were not given themselves: one finding for
// those that end together. severity is "" for what is not the rule's. more report other things in that output.
func byTable(or *analyze.Fallback, severity func(p *analyze.Pass, left time.Duration) report.Severity, more ...func(*analyze.Pass, *bundle.Node) bool) *analyze.Fallback {
	needs := []analyze.Need{kubeadm.Expirations}
	if or != nil {
		needs = append(needs, or.Needs...)
	}
	return &analyze.Fallback{Needs: needs, Always: true, Run: func(p *analyze.Pass) error {
		found := false
		for _, n := range p.All() {
			if now, ok := p.ExpiryTime(n); ok {
				rows := unseen(p, n)
				ofKubeadm := slices.DeleteFunc(slices.Clone(rows), ofKubelet)
				found = listedUnused(p, n, ofKubeadm, now, severity) || listed(p, n, ofKubeadm, now, severity) || found
				for i, row := range rows {
					if ofKubelet(row) {
						listed(p, n, rows[i:i+1], now, severity)
					}
				}
			}
			for _, report := range more {
				found = report(p, n) || found
			}
		}
		if found || or == nil || !or.Always && !p.Open() {
			return nil
		}
		return or.Run(p)
	}}
}

// ofKubelet reports a certificate that kubeadm does not renew.
func ofKubelet(r kubeadm.Expiry) bool {
	return r.Name == "kubelet" || strings.HasPrefix(r.Name, "kubelet-")
}

// An unusedFile is one that only people and their tools read.
type unusedFile struct {
	path string
	most report.Severity
}

// unusedFiles has them by their names in kubeadm's table.
var unusedFiles = map[string]unusedFile{
	"admin.conf":              {"/etc/kubernetes/admin.conf", report.High},
	"super-admin.conf":        {"/etc/kubernetes/super-admin.conf", report.High},
	"etcd-healthcheck-client": {"/etc/kubernetes/pki/etcd/healthcheck-client.crt", report.Medium},
}

// listedUnused reports each row as its file would be, if the table shows that the components' own certificates are sound.
func listedUnused(p *analyze.Pass, n *bundle.Node, rows []kubeadm.Expiry, now time.Time, severity func(p *analyze.Pass, left time.Duration) report.Severity) bool {
	due := slices.DeleteFunc(slices.Clone(rows), func(r kubeadm.Expiry) bool { return severity(p, r.NotAfter.Sub(now)) == "" })
	isUsed := func(r kubeadm.Expiry) bool { return unusedFiles[r.Name].path == "" }
	if slices.ContainsFunc(due, isUsed) || !slices.ContainsFunc(rows, isUsed) {
		return false
	}
	for _, row := range due {
		f, _ := findingOfRows(p, n, []kubeadm.Expiry{row}, now, severity)
		file := unusedFiles[row.Name]
		if f.Severity.AtLeast(file.most) {
			f.Severity = file.most
		}
		f.Subject, f.Args = strings.TrimPrefix(strings.TrimPrefix(file.path, "/etc/kubernetes/"), "pki/"), report.Args{Path: file.path, Expires: row.NotAfter}
		f.Defect = defect.Expiry{Path: file.path, Admin: row.Name == "admin.conf"}
		p.Report(f)
	}
	return len(due) > 0
}

// listed makes one finding of the rows of a node that have a severity.
func listed(p *analyze.Pass, n *bundle.Node, rows []kubeadm.Expiry, now time.Time, severity func(p *analyze.Pass, left time.Duration) report.Severity) bool {
	f, ok := findingOfRows(p, n, rows, now, severity)
	if ok {
		p.Report(f)
	}
	return ok
}

func findingOfRows(p *analyze.Pass, n *bundle.Node, rows []kubeadm.Expiry, now time.Time, severity func(p *analyze.Pass, left time.Duration) report.Severity) (f analyze.Finding, ok bool) {
	f = analyze.Finding{Node: n, Subject: "certificates"}
	var names []string
	var first time.Time
	tool := "openssl"
	for _, r := range rows {
		sev := severity(p, r.NotAfter.Sub(now))
		if sev == "" {
			continue
		}
		if names = append(names, r.Name); first.IsZero() || r.NotAfter.Before(first) {
			first, f.Severity = r.NotAfter, sev
		}
		if f.Evidence = append(f.Evidence, analyze.See(r.Ref, r.Text)); !r.OpenSSL {
			tool = "kubeadm"
		}
	}
	if len(names) == 0 {
		return f, false
	}
	if ofKubelet(rows[0]) {
		f.Subject, f.Defect = names[0], defect.Expiry{}
	}
	if names[0] == "kubelet" { // the API server does not check this one unless it is told to
		if f.Kind, f.Defect = report.Risk, (defect.Expiry{Path: "/var/lib/kubelet/pki/kubelet.crt", SelfIssuedBy: "kubelet"}); f.Severity.AtLeast(report.High) {
			f.Severity = report.Medium
		}
	}
	ofKubeadm := tool == "kubeadm" || slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, "apiserver") })
	if ofKubeadm && !slices.ContainsFunc(names, func(name string) bool { return strings.HasSuffix(name, "ca") }) { // renewing does not help with a CA
		f.Defect = defect.Expiry{Path: "/etc/kubernetes/pki", Admin: slices.Contains(names, "admin.conf")}
	}
	list, at := msg.List(names, 0), bundle.FormatTime(first)
	switch expired := first.Before(now); {
	case len(names) == 1 && expired:
		f.Text = msg.Sprintf("Certificate %s expired at %s, according to %s.", list, at, tool)
	case len(names) == 1:
		f.Text = msg.Sprintf("Certificate %s expires at %s, according to %s.", list, at, tool)
	case expired:
		f.Text = msg.Sprintf("%d certificates have expired, the first at %s. %s lists %s.", len(names), at, tool, list)
	default:
		f.Text = msg.Sprintf("%d certificates expire soon, the first at %s. %s lists %s.", len(names), at, tool, list)
	}
	if _, dated := p.ReferenceTime(n); !dated && !strings.Contains(f.Evidence[0].Excerpt, "<invalid>") {
		f.Text = msg.Sentences(f.Text, msg.Sprintf("The input has no time, so certificates were checked against today's date, %s. Set another with --as-of.", now.Format(time.DateOnly)))
	}
	return f, true
}

// filesOf returns the certificates that a node came with, or nil.
func filesOf(p *analyze.Pass, node *bundle.Node) *creds.Node {
	if cl, err := creds.Joined.Try(p, nil); err == nil {
		if i := slices.IndexFunc(cl.Nodes, func(n *creds.Node) bool { return n.Node == node || node.Name == "" }); i >= 0 {
			return cl.Nodes[i]
		}
	}
	return nil
}

// unseen are the rows about certificates that were not given themselves.
func unseen(p *analyze.Pass, node *bundle.Node) []kubeadm.Expiry {
	rows, _ := kubeadm.Expirations.Try(p, node) // or there are none
	n := filesOf(p, node)
	if n == nil {
		return rows
	}
	return slices.DeleteFunc(slices.Clone(rows), func(r kubeadm.Expiry) bool {
		name := r.Name // as kubeadm lists it: "admin.conf", "apiserver", "etcd-server"
		if !strings.HasSuffix(name, ".conf") {
			name += ".crt"
			if rest, ok := strings.CutPrefix(name, "etcd-"); ok {
				name = "etcd/" + rest
			}
		}
		return slices.ContainsFunc(n.Credentials, func(c *creds.Credential) bool {
			return c.Name() == name && (c.Cert() != nil || c.Source.Printed != nil)
		})
	})
}

// printed are rows for the certificates in use of which the input has only openssl's text.
func printed(n *creds.Node) (rows []kubeadm.Expiry) {
	for _, c := range n.Credentials {
		if x := c.Source.Printed; x != nil && !kubeletOwn(c) && c.Role != creds.SigningCA {
			rows = append(rows, kubeadm.Expiry{Name: path.Base(c.Name()), OpenSSL: true, NotAfter: x.NotAfter, Text: "notAfter " + bundle.FormatTime(x.NotAfter), Ref: c.Ref()})
		}
	}
	return rows
}
