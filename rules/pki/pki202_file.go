package pki

import (
	"crypto/x509"
	"slices"
	"strings"

	creds "coldplane/analyze/pki"
	"coldplane/analyze/staticpod"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/defect"
	"coldplane/report"
)

// usualCA is the file, below the directory of certificates, that kubeadm gives to
// flags that name a CA.
var usualCA = map[string]string{
	"--etcd-cafile": "etcd/ca.crt", "--trusted-ca-file": "etcd/ca.crt", "--peer-trusted-ca-file": "etcd/ca.crt",
	"--client-ca-file": "ca.crt", "--root-ca-file": "ca.crt", "--requestheader-client-ca-file": "front-proxy-ca.crt",
}

// otherFile is the defect and its edit where a verifier is given another file than kubeadm's, and
// kubeadm's holds the issuer; nil where both CAs have to be looked at.
func otherFile(cl *creds.Cluster, ch *creds.Check) (any, report.Change) {
	flag, given, _ := strings.Cut(ch.CA.Use.Flag, "=")
	usual := usualCA[flag]
	if usual == "" || ch.CA.Use.Ref.Origin == "" || strings.HasSuffix(given, "/pki/"+usual) {
		return nil, report.Change{}
	}
	for _, n := range cl.Nodes {
		if n.Node != ch.CA.Node {
			continue
		}
		i := slices.IndexFunc(n.CAs, func(a *creds.CA) bool {
			return strings.HasSuffix(a.Source.Path, "/pki/"+usual) && slices.ContainsFunc(a.Certs(), func(x *x509.Certificate) bool { return ch.Cred.Cert().CheckSignatureFrom(x) == nil })
		})
		if i >= 0 {
			right := n.CAs[i].Source.Path
			use := ch.CA.Use
			return defect.Flag{Of: use.Process, Name: flag, At: blame.EditableAt(n.Node, use.Ref), Right: right},
				blame.SetFlag(n.Node, staticpod.Flag{Name: flag[2:], Ref: use.Ref}, right)
		}
	}
	return nil, report.Change{}
}
