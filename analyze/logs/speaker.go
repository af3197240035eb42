package logs

import (
	"coldplane/analyze/logs/logline"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/text/lazyregexp"
)

// apiServerSays finds what among the programs with klog's lines only kube-apiserver
// says: it alone dials etcd, makes leases of its own, and opens these files.
var apiServerSays = lazyregexp.New(`\binstance\.go:\d+\] Error creating leases: |addrConn\.createTransport failed to connect to \{(?:Addr: ")?[^"<} ]*:(?:2379|2380)\b` +
	`|\] "command failed" err="[^"]*\bopen /\S*(?:/audit|/pki/apiserver|/front-proxy-client\.|/sa\.pub|/encryption|/admission)`)

var kubeletSays = lazyregexp.New(`\] "command failed" err="failed to run Kubelet: |\] "Failed to run kubelet"`)

// speaker tells from its words whose line it is that nobody signed, 0 if several
// programs say it.
func speaker(l *logline.Line) signature.Emitter {
	switch {
	case l.Format != logline.KlogText || len(l.Ident) > 0:
		return 0
	case apiServerSays.Match(l.Body):
		return signature.APIServer
	case kubeletSays.Match(l.Body):
		return signature.Kubelet
	case l.Level == 'F': // last words
		if by := signature.Any.Source(l.Caller); by.Known() {
			return by
		}
	}
	return 0
}
