package auditview

import (
	"strings"

	"coldplane/bundle/redact"
	"coldplane/internal/evidence/auditlog"
)

// checked overwrites what has the form of a secret in a name or a path, as a bundle does.
func checked(s string) string {
	if b := []byte(s); redact.Check(b) {
		return string(b)
	}
	return s
}

// checkedURI is checked for a SafeURI, whose query has only harmless options.
func checkedURI(uri string) string {
	path, _, _ := strings.Cut(uri, "?")
	return checked(path) + uri[len(path):]
}

// checkedAll is checked for a list, which may be shared.
func checkedAll(list []string) (out []string) {
	for _, s := range list {
		out = append(out, checked(s))
	}
	return out
}

// maskedID treats the ID of a request as free text, unless it is a UUID: a client can choose it.
func maskedID(id string) string {
	if auditlog.IsUUID(id) {
		return id
	}
	return redact.String(id)
}
