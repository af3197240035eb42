package redact

import (
	"bytes"
	"slices"

	"coldplane/internal/text/lazyregexp"
)

// behindAccount matches what follows the @ behind a password: the host, or how a
// driver writes one.
var behindAccount = lazyregexp.New(`^(?:[a-z]{2,8}\(|\(|//|(?:[\w-]+(?:\.[\w-]+)*|\[[0-9a-fA-F:.]+\])(?::[0-9]+)?(?:,[\w.-]+(?::[0-9]+)?)*(?:[/?#\s"'\\)\]}>]|[,;.:](?:\s|$)|$))`)

// registry matches a host with a path: before its @ even a plain word is a password.
var registry = lazyregexp.New(`^[\w.-]+(?::[0-9]+)?/\w`)

// mostAccount is how long a name with its password may be.
const mostAccount = 200

// urlPassword finds the password in a URL where it holds what a URL may not: @,
// quotes, spaces. at is that of ://.
func urlPassword(b []byte, at int, yield func(start, end int, name string)) {
	from := at + len("://")
	line := b[from:min(lineEnd(b, from), from+2*mostAccount)]
	n := bytes.IndexAny(line, ":/?#[ \t\r\n\"'<>") // a user may be DOMAIN\name or name@domain
	if n < 0 || line[n] != ':' || bytes.HasSuffix(line[:n], []byte(`\`)) {
		return
	}
	if port(line[n+1:]) {
		if !ofDatastore(b[:at]) { // whose path is a name, without an @
			return
		}
		if end := bytes.IndexAny(line, "?"+whiteSpace+`"'`); end >= 0 {
			line = line[:end]
		}
	}
	if end := accountEnd(line, n+1); end > 0 {
		yield(from, from+end, "url-user")
	} else if end := valueEnd(line, n+1); !port(line[n+1:]) && !mistypedPort.Match(line[n+1:end]) && wordAt(line, n+1) && gradeOf(line[n+1:end]) == unusual {
		yield(from+n+1, from+end, "account") // the address was cut before its @
	}
}

// ofDatastore reports whether b ends in the scheme of a datastore that kine supports.
func ofDatastore(b []byte) bool {
	return slices.ContainsFunc([]string{"postgres", "postgresql", "mysql", "nats"}, func(scheme string) bool { return bytes.HasSuffix(b, []byte(scheme)) })
}

// mysqlAddress matches what follows the @ in a DSN of Go's MySQL driver: [net[(address)]]/database.
var mysqlAddress = lazyregexp.New(`^(?:(?:tcp[46]?|unix)?\([^\s()]+\)|tcp)?/\w`)

// mysqlUser finds a user and the colon before the password.
var mysqlUser = lazyregexp.New(`(?:^|://|[\s=(\['])[A-Za-z_][\w.-]*:(?:[^\s/]|/[^/])`)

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
		if n < 1 || !plainFlag(word[:n]) || !letter(word[0]) || n+1 == len(word) || bytes.HasPrefix(word[n:], []byte("://")) {
			continue
		}
		line := b[:min(lineEnd(b, at), at+mostAccount)]
		end := accountEnd(line, start+n+1)
		if end == 0 {
			continue
		}
		direct := word[n] == '/' && !bytes.HasPrefix(line[end+1:], []byte("//"))
		if direct || notAccounts[string(bytes.ToLower(word[:n]))] && !bytes.ContainsAny(behindAccount.Find(line[end+1:]), "/(:") || plain.Match(b[start+n+1:end]) && !registry.Match(line[end+1:]) {
			continue
		}
		yield(start+n+1, end, "account")
		off = max(off, end+1) // the password may have ended at an @ before this one
	}
}

// version reports whether what follows an @ is the digest of an image or the
// version of a module.
func version(b []byte) bool {
	return bytes.HasPrefix(b, []byte("sha256:")) || bytes.HasPrefix(b, []byte("sha512:")) || len(b) > 1 && b[0] == 'v' && b[1] >= '0' && b[1] <= '9'
}

// notAccounts are names whose value may hold an @.
var notAccounts = map[string]bool{"mailto": true, "email": true, "mail": true, "context": true, "name": true, "cluster": true, "user": true, "oidc": true, "ldap": true, "saml": true, "google": true, "github": true, "unit": true, "file": true}
