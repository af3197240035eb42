// Package pki holds the rules about certificates, keys and kubeconfigs (family PKI).
package pki

import (
	"crypto/x509"
	"fmt"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/kubeconfig"
	creds "coldplane/analyze/pki"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/decode/spki"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Rules is the family.
var Rules analyze.Catalogue

const day = 24 * time.Hour

const (
	docCerts = "https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/"
	docPKI   = "https://kubernetes.io/docs/setup/best-practices/certificates/"
)

// lifetime describes a certificate in an excerpt.
func lifetime(b *spki.Block) string {
	c := b.Cert
	return fmt.Sprintf("subject %q, issuer %q, serial %x, valid %s to %s", c.Subject.String(), c.Issuer.String(), c.SerialNumber, bundle.FormatTime(c.NotBefore), bundle.FormatTime(c.NotAfter))
}

// users is evidence of who uses a credential.
func users(c *creds.Credential) []analyze.Evidence {
	var out []analyze.Evidence
	for _, u := range c.Users {
		if !u.Ref.IsZero() && u.Ref != c.Source.Ref {
			out = append(out, analyze.Context(u.Ref, u.Flag))
		}
	}
	return out
}

// withUser names a credential in a message: "apiserver.crt (used by kube-apiserver)".
func withUser(c *creds.Credential) msg.Text {
	if len(c.Users) == 0 {
		return msg.Plain(c.Name())
	}
	return msg.Sprintf("%s (used by %s)", c.Name(), c.Users[0].Process)
}

// invalid says that a certificate has expired or is not valid yet, and gives the date.
// The certificate is named by what, which begins the sentence.
func invalid(what msg.Text, c *x509.Certificate, now time.Time) msg.Text {
	if now.Before(c.NotBefore) {
		return msg.Sprintf("%s is not valid yet. It becomes valid at %s, %s after the node's current time, so check the clock.",
			what, bundle.FormatTime(c.NotBefore), msg.Duration(c.NotBefore.Sub(now)))
	}
	return msg.Sprintf("%s expired %s ago. It was valid until %s.", what, msg.Duration(now.Sub(c.NotAfter)), bundle.FormatTime(c.NotAfter))
}

// expiryOf says who issues a certificate, which decides how it is renewed.
func expiryOf(n *creds.Node, c *creds.Credential) defect.Expiry {
	d := defect.Expiry{Path: c.Source.Path, ExternalCA: n.ExternalCA(), Admin: c.Role == creds.KubeconfigClient && c.Config != nil && c.Config.Role == kubeconfig.Admin}
	if selfIssued(c) {
		d.SelfIssuedBy = c.UsedBy()
	}
	return d
}

// selfIssued reports a serving certificate that kube-controller-manager or kube-scheduler made
// for itself in its --cert-dir. client-go names such a certificate HOST@TIME.
func selfIssued(c *creds.Credential) bool {
	return (c.Role == creds.ControllerServing || c.Role == creds.SchedulerServing) && c.Cert() != nil && strings.Contains(c.Cert().Subject.CommonName, "@")
}

// asOf returns the time that expiry is checked against; without one the question stays open.
func asOf(p *analyze.Pass, n *bundle.Node) (time.Time, bool) {
	t, ok := p.ExpiryTime(n)
	if !ok {
		p.Unknown(bundle.KindPKI, n, bundle.Undecided, "no reference time for expiry checks; set --as-of")
	}
	return t, ok
}

// unreadable records a source that cannot be judged. It reports true when
// there is nothing more to look at.
func unreadable(p *analyze.Pass, c *creds.Credential) bool {
	switch {
	case c.Source.Err != nil:
		if !bundle.IsAbsent(c.Source.Err) { // an absent file is STA202's
			p.UnknownErr(bundle.KindPKI, c.Node, c.Source.Err)
		}
	case c.Source.PEM.Marker != "":
		p.Unknown(bundle.KindPKI, c.Node, bundle.Redacted, c.Source.Path)
	case c.Cert() == nil: // PKI201 reports it
		p.Unknown(bundle.KindPKI, c.Node, bundle.Damaged, c.Source.Path+" contains no readable certificate")
	default:
		return false
	}
	return true
}

// kubeletOwn reports whether the kubelet renews a certificate by itself, or
// made it for itself.
func kubeletOwn(c *creds.Credential) bool {
	return c.Role == creds.KubeletClient || c.Role == creds.KubeletServing ||
		c.Config != nil && (c.Config.Role == kubeconfig.Kubelet || c.Config.Role == kubeconfig.Bootstrap)
}

// isCopy reports whether a credential stands in a kubeconfig of a home directory.
func isCopy(c *creds.Credential) bool {
	return c.Config != nil && c.Config.Role == kubeconfig.Copy
}

// byPod reports whether a kubeconfig is mounted by a static pod that is no
// component of the control plane.
func byPod(c *creds.Credential) bool {
	for _, u := range c.Users {
		if strings.HasPrefix(u.Flag, "hostPath ") {
			return true
		}
	}
	return false
}

// weight is how grave it is when a credential does not work.
func weight(c *creds.Credential, members int, external bool) report.Severity {
	switch c.Role {
	case creds.APIServer, creds.APIServerKubelet, creds.EtcdServer:
		return report.Critical
	case creds.APIServerEtcd:
		if external {
			return report.High
		}
		return report.Critical
	case creds.EtcdPeer:
		if members == 1 {
			return report.Medium // nobody dials the peer port of a single member
		}
		return report.Critical
	case creds.FrontProxy, creds.APIServerSNI:
		return report.High
	case creds.KubeconfigClient:
		switch c.Config.Role {
		case kubeconfig.ControllerManager, kubeconfig.Scheduler, kubeconfig.Kubelet:
			return report.Critical
		case kubeconfig.Admin, kubeconfig.SuperAdmin:
			return report.High
		}
		for _, u := range c.Users {
			if u.Process == staticpod.ControllerManager || u.Process == staticpod.Scheduler || u.Process == "kubelet" {
				return report.Critical
			}
		}
		return report.Medium
	case creds.KubeletClient:
		return report.Critical
	case creds.Client:
		if user := c.UsedBy(); user == staticpod.ControllerManager || user == staticpod.Scheduler || user == "kubelet" {
			return report.Critical
		}
		return report.High
	case creds.Serving:
		return report.High
	}
	return report.Medium
}

// seenAt is when the node's files were seen. An input without a time has only that of its expiry checks.
func seenAt(p *analyze.Pass, expiry time.Time) time.Time {
	if t, ok := p.AsOf(p.Node()); ok {
		return t
	}
	return expiry
}
