package redact

import (
	"bytes"
	"strings"

	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/userinfo"
)

const proxyHost = `(?:[\w.-]+|\[[0-9a-fA-F:]+\])`

var (
	// proxyVariable has a prefix where k3s and RKE2 pass it on to containerd.
	proxyVariable = lazyregexp.New(`(?i)^(?:containerd_)?(?:https?|all|ftp|no)_proxy$`)
	scheme        = lazyregexp.New(`^[A-Za-z][A-Za-z0-9]*://`)
	// A bare word could as well be a secret: an address has a scheme or a port.
	proxyAddress = lazyregexp.New(`^(?:(?i:https?|socks[45][ah]?)://` + proxyHost + `(?::\d+)?|` + proxyHost + `:\d+)/?$`)
	hostList     = lazyregexp.New(`^[\w.:/*\[\]-]*(?:, ?[\w.:/*\[\]-]*)*$`)
	// toProxy leads from the end of a proxy setting's name to its value, which may be a field of its own.
	toProxy = lazyregexp.New(`^(?i:_proxy|proxy-url)\\*["']?(?:,?\s*\\*["']?value\\*["']?)? ?[=:][ \t]*\\*["']?`)
)

// proxySetting reports a proxy variable whose value is only hosts and addresses, but for the credentials that maskProxy overwrites.
func proxySetting(name, value string) bool {
	if !proxyVariable.MatchString(name) {
		return false
	}
	if strings.HasSuffix(strings.ToUpper(name), "NO_PROXY") {
		return hostList.MatchString(value) && !looksRandom([]byte(value))
	}
	if start, end := proxyCredentials([]byte(value)); end > start {
		value = value[:start] + value[end+len("@"):]
	}
	return proxyAddress.MatchString(value) && !looksRandom([]byte(value))
}

// proxyCredentials returns the place of the credentials in a proxy's URL. Go and curl also take one without a scheme.
func proxyCredentials(url []byte) (start, end int) {
	start = len(scheme.Find(url))
	return start, start + userinfo.Len(url[start:])
}

// maskProxy overwrites the credentials in the value of a proxySetting.
func maskProxy(value []byte) {
	start, end := proxyCredentials(value)
	mask(value[start:end])
	if start == 0 { // without a scheme, Check would take a ? in the password for a query
		value = value[end:]
	}
	Check(value)
}

// maskProxyVariable keeps of a proxy variable's value what proxySetting allows. The value may be quoted.
func maskProxyVariable(name, value []byte) {
	if value = bytes.Trim(value, "\"' \r"); proxySetting(string(name), string(value)) {
		maskProxy(value)
	} else {
		mask(value)
	}
}

// proxyUser finds the credentials in a proxy setting without a scheme.
func proxyUser(b []byte, at int, yield func(start, end int, name string)) {
	rest := b[at:min(len(b), at+2*mostAccount)]
	if bytes.IndexByte(rest, '@') < 0 {
		return
	}
	from := at + len(toProxy.Find(rest))
	if start, end := proxyCredentials(b[from:]); from > at && start == 0 && bytes.IndexByte(b[from:from+end], ':') > 0 {
		yield(from, from+end, "url-user")
	}
}
