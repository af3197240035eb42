package qrm

import (
	"coldplane/analyze/logs/signature"
	"coldplane/report"
	"coldplane/rules/recipe"
)

const showEtcdCerts = `for c in server peer; do openssl x509 -noout -enddate -issuer -ext subjectAltName -in /etc/kubernetes/pki/etcd/$c.crt; done`

// tlsSteps is what to do about each reason for which TLS is refused; a reason without
// steps has the rule's own advice.
var tlsSteps = map[signature.ConnClass][]report.Step{
	signature.ConnExpired: {
		{Text: "Find the certificate that ended, on every control-plane node and on machines that run etcd alone.", Command: "kubeadm certs check-expiration"},
		{Text: "Renew it there. etcd and the API server read their new pairs by themselves; restart no member before.", Command: "kubeadm certs renew all --config full.yaml"},
	},
	signature.ConnNotYetValid: {
		{Text: "Renew nothing: compare the clocks of all nodes with a time source, and set the wrong one.", Command: "date -u; timedatectl; chronyc tracking"},
	},
	signature.ConnTime: {
		{Text: "See which certificate of the side that was refused has ended, or has not begun.", Command: "kubeadm certs check-expiration; cd /etc/kubernetes/pki && for c in etcd/server etcd/peer apiserver-etcd-client; do openssl x509 -noout -dates -in $c.crt; done"},
		{Text: "Ended: renew it there. Not begun: renew nothing, and set the clock that is wrong.", Command: "date -u; timedatectl; chronyc tracking"},
	},
	signature.ConnForeignCA: foreignCA, signature.ConnServerRefused: foreignCA, signature.ConnNoCert: foreignCA,
	signature.ConnName: missingName, signature.ConnSender: missingName,
	signature.ConnProtocol: {
		{Text: "Let both sides have a TLS version and a cipher in common: compare their flags.", Command: "grep -n -e tls-min-version -e cipher-suites /etc/kubernetes/manifests/*.yaml"},
	},
}

var foreignCA = []report.Step{
	{Text: "On every node see which certificate etcd's CA did not sign, and whether all nodes hold the same CA.",
		Command: "cd /etc/kubernetes/pki && sha256sum etcd/ca.crt && openssl verify -CAfile etcd/ca.crt etcd/server.crt etcd/peer.crt apiserver-etcd-client.crt"},
	{Text: "Put the CA back that most nodes hold, or make the certificate that fails anew from it (kubeadm init phase certs). Restart nothing before that."},
}

var missingName = []report.Step{
	{Text: "Compare the names in etcd's certificates with the one that is asked for: if somebody asks for a wrong one, correct that.", Command: showEtcdCerts},
	{Text: "Otherwise add the name to etcd.local.serverCertSANs and peerCertSANs in full.yaml and issue new certificates. Add it to the kubeadm-config ConfigMap too.",
		Command: "vi full.yaml && " + recipe.Reissue("/etc/kubernetes/pki/etcd/server.crt") + " && " + recipe.Reissue("/etc/kubernetes/pki/etcd/peer.crt")},
}
