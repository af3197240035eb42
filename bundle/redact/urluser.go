package redact

import (
	"bytes"

	"coldplane/internal/text/userinfo"
)

// urlUser finds the credentials of the URL whose :// is at a place.
func urlUser(b []byte, at int, yield func(start, end int, name string)) {
	from := at + len("://")
	if n := userinfo.Len(b[from:]); n > 0 {
		yield(from, from+n, "url-user")
	}
}

// cutURLPassword finds the password of a URL that was cut before its @. Only its looks tell it from a wrong port.
func cutURLPassword(b []byte, at int, yield func(start, end int, name string)) {
	from := at + len("://")
	line := b[from:min(len(b), from+2*mostAccount)]
	start := userinfo.PasswordAt(line)
	if start < 0 || userinfo.Len(b[from:]) > 0 {
		return
	}
	if end := valueEnd(line, start); wordAt(line, start) && !mistypedPort.Match(line[start:end]) && gradeOf(line[start:end]) == unusual {
		yield(from+start, from+end, "account")
	}
}

// hostAt returns where the host begins in the URL whose :// is at a place.
func hostAt(b []byte, at int) int {
	from := at + len("://")
	if n := userinfo.Len(b[from:]); n > 0 {
		return from + n + len("@")
	}
	return from
}

// maskURL keeps scheme, host and port of a URL.
func maskURL(b []byte) {
	at := bytes.Index(b, []byte("://"))
	if at < 0 {
		mask(b)
		return
	}
	host := hostAt(b, at)
	mask(b[at:host])
	if i := bytes.IndexAny(b[host:], "/?#"); i >= 0 {
		mask(b[host+i:])
	}
}

// URLCredentials returns a text in which the credentials of URLs are overwritten, and nothing else.
func URLCredentials(text string) string {
	b := []byte(text)
	for start, end := range userinfo.All(b) {
		maskText(b[start:end])
	}
	return string(b)
}
