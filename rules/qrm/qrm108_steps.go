package qrm

import (
	"coldplane/analyze/logs/signature"
	"coldplane/internal/advice/look"
	"coldplane/report"
)

const (
	showEtcdCerts = `for c in server peer; do openssl x509 -noout -enddate -issuer -ext subjectAltName -in /etc/kubernetes/pki/etcd/$c.crt; done`
	showClock     = "date -u; timedatectl; chronyc tracking"
)

var showExpiry = look.Kubeadm("List the expiry dates on every control-plane node.", "kubeadm certs check-expiration")

// tlsSteps is what to do about each reason for which TLS is refused; a reason without
// steps has the rule's own advice.
var tlsSteps = map[signature.ConnClass][]report.Step{
	signature.ConnExpired: {
		{Text: "Renew the expired certificate. Check every control-plane node and every dedicated etcd machine. Do not restart any member before that."},
		showExpiry,
	},
	signature.ConnNotYetValid: {
		look.Host("Compare the clocks of all nodes with a time source and correct the wrong one. Do not renew any certificate.", showClock),
	},
	signature.ConnTime: {
		{Text: "Check the validity dates of the rejected certificate. If it has expired, renew it."},
		showExpiry,
		look.Host("If it is not valid yet, correct the wrong clock instead.", showClock),
	},
	signature.ConnForeignCA: foreignCA, signature.ConnServerRefused: foreignCA, signature.ConnNoCert: foreignCA,
	signature.ConnName: missingName, signature.ConnSender: missingName,
	signature.ConnProtocol: {
		{Text: "Configure a TLS version and a cipher suite that both sides support. Compare their --tls-min-version and cipher suite flags."},
		look.Kubeadm("Show these flags in the manifests.", "grep -n -e tls-min-version -e cipher-suites /etc/kubernetes/manifests/*.yaml"),
	},
}

var foreignCA = []report.Step{
	{Text: "Find the certificate that etcd's CA did not sign. Check that all nodes have the same CA."},
	look.Kubeadm("Verify the certificates on every node.",
		"cd /etc/kubernetes/pki && sha256sum etcd/ca.crt && openssl verify -CAfile etcd/ca.crt etcd/server.crt etcd/peer.crt apiserver-etcd-client.crt"),
	{Text: "Restore the CA that most nodes have, or issue the failing certificate again from that CA. Do not restart any member before that."},
}

var missingName = []report.Step{
	{Text: "Compare the requested name with the SANs in etcd's certificates. If the client uses a wrong name, correct the client. Otherwise issue etcd's server and peer certificates again with that name."},
	look.Kubeadm("Show the current SANs. New ones belong in etcd.local.serverCertSANs and peerCertSANs of kubeadm-config.", showEtcdCerts),
}
