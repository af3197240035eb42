package redact

import (
	"bytes"

	"coldplane/internal/text/lazyregexp"
)

var (
	// namingURL matches, from the host on, the APIs whose paths hold names and digests: those of
	// Kubernetes, the kubelet, etcd's peers, Docker and registries.
	namingURL = lazyregexp.New(`^[^/]*/(?:(?:k8s/clusters/[^/]+/)?(?:apis/[a-z0-9.-]+/v\d|api/v1/(?:watch|namespaces|nodes|pods|persistentvolumes)\b)|` +
		`(?:containerLogs|raft|(?:v2/)?members|v1\.\d+/(?:containers|images))/|v2/.+/(?:blobs|manifests)/)`)
	ofDigest = lazyregexp.New(`sha(?:256|512)(?::|%3[Aa]|/)`)
)

// urlKeys finds the keys in the path of a URL in any text, as addresses does in a field that is kept.
func urlKeys(b []byte, at int, yield func(start, end int, name string)) {
	if !bytes.HasSuffix(b[:at], []byte("http")) && !bytes.HasSuffix(b[:at], []byte("https")) {
		return
	}
	const longest = 2048
	host := hostAt(b, at)
	end := urlEnd(b[:min(len(b), host+longest)], host)
	if i := bytes.IndexAny(b[host:end], ",)}"); i >= 0 { // the next field of a dump
		end = host + i
	}
	steps(b, host, end, func(from, to int, name string) {
		if !namingURL.Match(b[host:end]) && !ofDigest.Match(b[max(host, from-len("sha256/00/")):to]) {
			yield(from, to, name)
		}
	})
}
