package redact

import (
	"bytes"

	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/userinfo"
)

// behindAccount matches what follows the @ behind a password: the host, or how a
// driver writes one.
var behindAccount = lazyregexp.New(`^(?:[a-z]{2,8}\(|\(|//|(?:[\w-]+(?:\.[\w-]+)*|\[[0-9a-fA-F:.]+\])(?::[0-9]+)?(?:,[\w.-]+(?::[0-9]+)?)*(?:[/?#\s"'\\)\]}>]|[,;.:](?:\s|$)|$))`)

// server matches a host with a port or a path: before its @ even a plain word is a password.
var server = lazyregexp.New(`^[\w.-]+(?::[0-9]{2,5}\b|(?::[0-9]+)?/\w)`)

// accountName matches a user, also as an email address or with a Windows domain.
var accountName = lazyregexp.New(`^[A-Za-z][\w.-]{0,79}(?:@[\w-]+(?:\.[\w-]+)+|\\+[\w.-]+)?$`)

// mostAccount is how long a name with its password may be.
const mostAccount = 200

// mysqlAddress matches what follows the @ in a DSN of Go's MySQL driver: [net[(address)]]/database.
var mysqlAddress = lazyregexp.New(`^(?:(?:tcp[46]?|unix)?\([^\s()]+\)|tcp)?/\w`)

// mysqlUser finds a user and the colon before the password.
var mysqlUser = lazyregexp.New(`(?:^|[\s=(\['])[A-Za-z_][\w.-]*:(?:[^\s/]|/[^/])`)

// mysqlPassword finds the password before the @ of such a DSN. The driver takes it as it
// stands, so it may hold any sign, and a blank or two.
func mysqlPassword(b []byte, at int, yield func(start, end int, name string)) {
	if !mysqlAddress.Match(b[at+1 : min(len(b), at+mostAccount)]) {
		return
	}
	start := at
	for range 3 {
		for start > 0 && at-start < mostAccount && b[start-1] > ' ' && b[start-1] != '"' {
			start--
		}
		if m := mysqlUser.FindIndex(b[start : at+1]); m != nil {
			if from := start + bytes.LastIndexByte(b[start:start+m[1]-1], ':') + 1; from < at {
				yield(from, at, "account")
			}
			return
		}
		if start == 0 || b[start-1] != ' ' {
			return
		}
		start--
	}
}

// port reports whether b begins with a port and no password.
func port(b []byte) bool {
	n := 0
	for n < len(b) && b[n] >= '0' && b[n] <= '9' {
		n++
	}
	return n == len(b) || bytes.IndexByte([]byte("/?#, \t\r\n\"'\\)]}>;"), b[n]) >= 0
}

// accountEnd returns where the @ stands that ends the password at a place of a
// line, 0 when there is none.
func accountEnd(line []byte, from int) int {
	for i := from; i < len(line); i++ {
		if line[i] == '@' && i > from && behindAccount.Match(line[i+1:]) {
			return i
		}
	}
	return 0
}

// accounts finds name:password@host and name/password@//host outside of URLs.
func accounts(b []byte, yield func(start, end int, name string)) {
	for off := 0; off < len(b); {
		i := bytes.IndexByte(b[off:], '@')
		if i < 0 {
			return
		}
		at := off + i
		off = at + 1
		if version(b[off:]) {
			continue
		}
		mysqlPassword(b, at, yield)
		start := at
		for start > 0 && at-start < mostAccount && b[start-1] > ' ' && bytes.IndexByte([]byte("\"'`=,(<[{"), b[start-1]) < 0 {
			start--
		}
		word := b[start:at]
		n := bytes.IndexAny(word, ":/")
		if n < 1 || !accountName.Match(word[:n]) || n+1 == len(word) || bytes.HasPrefix(word[n:], []byte("://")) {
			continue
		}
		line := b[:min(lineEnd(b, at), at+mostAccount)]
		if next := bytes.Index(line[at:], []byte("://")); next >= 0 { // a later @ belongs to that URL
			line = line[:at+next]
		}
		end := accountEnd(line, start+n+1)
		if end == 0 {
			continue
		}
		end = max(end, start+userinfo.Len(line[start:]))
		direct := word[n] == '/' && !bytes.HasPrefix(line[end+1:], []byte("//"))
		if direct || notAccounts[string(bytes.ToLower(word[:n]))] && !bytes.ContainsAny(behindAccount.Find(line[end+1:]), "/(:") || plain.Match(b[start+n+1:end]) && !server.Match(line[end+1:]) {
			continue
		}
		yield(start+n+1, end, "account")
		off = max(off, end+1) // the password may have ended at an @ before this one
	}
}

// serverAccounts is accounts for those before a server. Users in certificates and kubeconfigs have an @ too.
func serverAccounts(b []byte, yield func(start, end int, name string)) {
	accounts(b, func(start, end int, name string) {
		if rest := b[end+len("@"):]; server.Match(rest) || bytes.IndexByte(rest[:wordLength(rest)], '/') >= 0 {
			yield(start, end, name)
		}
	})
}

// wordLength is how many bytes a text has before its first white space.
func wordLength(b []byte) int {
	if i := bytes.IndexAny(b, whiteSpace); i >= 0 {
		return i
	}
	return len(b)
}

// version reports whether what follows an @ is the digest of an image or the
// version of a module.
func version(b []byte) bool {
	return bytes.HasPrefix(b, []byte("sha256:")) || bytes.HasPrefix(b, []byte("sha512:")) || len(b) > 1 && b[0] == 'v' && b[1] >= '0' && b[1] <= '9'
}

// notAccounts are names whose value may hold an @.
var notAccounts = map[string]bool{"mailto": true, "email": true, "mail": true, "context": true, "name": true, "cluster": true, "user": true, "oidc": true, "ldap": true, "saml": true, "google": true, "github": true, "unit": true, "file": true}
