package redact

import (
	"bytes"
	"slices"

	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/userinfo"
)

// plainParams are parameters of a URL whose values say how something is asked.
// The values of all others are overwritten where an address is kept.
var plainParams = map[string]bool{"exclude": true, "serializable": true, "verbose": true, "timeout": true}

// addresses finds in a kept text what of a URL, or of a path with a query, may be
// anything: values of the query, and parts of the path that look drawn.
func addresses(b []byte, yield func(start, end int, name string)) {
	if bytes.IndexByte(b, '@') >= 0 { // the signs in a password begin no path and no query
		b = bytes.Clone(b)
		for start, end := range userinfo.All(b) {
			copy(b[start:end], bytes.Repeat([]byte("x"), end-start))
		}
	}
	for off := 0; off < len(b); {
		i := bytes.IndexByte(b[off:], '?')
		if i < 0 {
			break
		}
		at := off + i
		off = at + 1
		if begin := urlStart(b, at); bytes.IndexByte(b[begin:at], '/') >= 0 {
			off = urlEnd(b, off)
			parameters(b, at+1, off, yield)
		}
	}
	for off := 0; off < len(b); {
		i := bytes.Index(b[off:], []byte("://"))
		if i < 0 {
			break
		}
		at := off + i
		off = at + len("://")
		if bytes.HasSuffix(b[:at], []byte("http")) || bytes.HasSuffix(b[:at], []byte("https")) {
			end := urlEnd(b, off)
			hook.first(b, at, end, yield)
			steps(b, off, end, yield)
			// In --etcd-servers-overrides an address follows the sign.
			if _, fragment, _ := bytes.Cut(b[off:end], []byte("#")); len(fragment) > 0 && !bytes.Contains(fragment, []byte("://")) {
				yield(end-len(fragment), end, "query")
			}
			off = end
		}
	}
}

// ordinaryStep matches a part of a path that is short words or an API version.
var ordinaryStep = lazyregexp.New(`^(?:[a-z]{1,15}(?:[._-][a-z]{1,15}){0,2}|v\d{1,2})$`)

// URL is String for a URL without user and query. String takes the port and the whole path
// for one token if a part of the path looks random; URL keeps the port and the ordinary parts.
func URL(s string) string {
	b := []byte(s)
	Check(b)
	parts, masked := bytes.Split(b, []byte("/")), String(s)
	const host = 2 // after "scheme:" and ""
	at := 0
	for i, part := range parts {
		if i <= host || ordinaryStep.Match(part) {
			Text(part)
		} else if other := masked[at : at+len(part)]; other != s[at:at+len(part)] {
			mask(part)
		}
		at += len(part) + 1
	}
	return string(b)
}

// parameters yields what of a query is not known to be harmless.
func parameters(b []byte, from, to int, yield func(start, end int, name string)) {
	for from < to {
		end := to
		if i := bytes.IndexAny(b[from:to], "&;#"); i >= 0 {
			end = from + i
		}
		name, _, named := bytes.Cut(b[from:end], []byte("="))
		if !plainParams[string(name)] {
			if named {
				from += len(name) + 1
			}
			if from < end {
				yield(from, end, "query")
			}
		}
		from = end + 1
	}
}

// steps yields the parts of a URL's path that look drawn, as the keys that some
// services take there; ids of the usual form are none.
func steps(b []byte, from, to int, yield func(start, end int, name string)) {
	if i := bytes.IndexAny(b[from:to], "?#"); i >= 0 {
		to = from + i
	}
	for i := bytes.IndexByte(b[from:to], '/'); i >= 0; i = bytes.IndexByte(b[from:to], '/') {
		from += i + 1
		end := to
		if n := bytes.IndexByte(b[from:to], '/'); n >= 0 {
			end = from + n
		}
		if s := b[from:end]; len(s) >= 16 && !uuid(s) && (looksRandom(s) || slices.ContainsFunc(bytes.FieldsFunc(s, notAlnum), drawn)) {
			yield(from, end, "path")
		}
	}
}

func notAlnum(r rune) bool {
	return r >= 0x80 || !letter(byte(r)) && (r < '0' || r > '9')
}

// drawn reports whether a word changes between letters and digits as no name does.
func drawn(w []byte) bool { return len(w) >= 16 && turns(w) >= 5 }

func uuid(s []byte) bool {
	return len(s) == 36 && s[8] == '-' && s[13] == '-' && s[18] == '-' && s[23] == '-' && isHex(bytes.ReplaceAll(s, []byte("-"), nil))
}

// urlStart is where the URL or path begins that a place lies in.
func urlStart(b []byte, at int) int {
	for at > 0 && urlByte(b[at-1]) {
		at--
	}
	return at
}

// urlEnd is where it ends. In a list of addresses the next one is not a part of it.
func urlEnd(b []byte, from int) int {
	end := from
	for ; end < len(b) && urlByte(b[end]); end++ {
		if !bytes.HasPrefix(b[end:], []byte("://")) {
			continue
		}
		scheme := end
		for scheme > from && letter(b[scheme-1]) {
			scheme--
		}
		if scheme > from && (b[scheme-1] == ',' || b[scheme-1] == ';') {
			return scheme - 1
		}
	}
	return end
}

func urlByte(c byte) bool {
	return c > ' ' && c != '"' && c != '\'' && c != '`' && c != '<' && c != '>' && c != '\\' && c != 0x7f
}

// secretParam finds the value of a parameter whose name says that it is a secret.
// Unlike those of addresses it is told in any text.
func secretParam(b []byte, at int, yield func(start, end int, name string)) {
	start, end := wordAround(b, at)
	if start < 2 || end == len(b) || b[end] != '=' || bytes.IndexByte([]byte("?&#;"), b[start-1]) < 0 || !urlByte(b[start-2]) || harmlessKey.Match(b[start:end]) {
		return
	}
	from := end + 1
	to := urlEnd(b, from)
	if i := bytes.IndexAny(b[from:to], "&;#,)]}"); i >= 0 {
		to = from + i
	}
	if v := b[from:to]; len(v) >= 8 && digitOrLong(v) {
		yield(from, to, "query")
	}
}

// routeWord matches a word, a version or a short number: login, oauth2, v1beta1, healthCheck.
var routeWord = lazyregexp.New(`^(?:[A-Za-z]?[a-z]{0,14}(?:[A-Z][a-z]{2,10})?\d{0,2}|v\d(?:alpha|beta)\d|k[038]s)$`)

// maskRoute overwrites the query of an HTTP path, and each segment that is more than words:
// the path of a webhook is often its only password.
func maskRoute(b []byte) {
	Text(b)
	if i := bytes.IndexByte(b, '='); i >= 0 {
		mask(b[i:])
	}
	for segment := range bytes.SplitSeq(b, []byte("/")) {
		if slices.ContainsFunc(bytes.FieldsFunc(segment, notAlnum), func(w []byte) bool { return !routeWord.Match(w) && !Masked(w) }) {
			mask(segment)
		}
	}
}
