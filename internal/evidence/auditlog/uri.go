package auditlog

import (
	"slices"
	"strings"

	"coldplane/bundle/redact"
)

var (
	// servedPaths are the API server's own paths besides its APIs, and how many segments they have.
	servedPaths = map[string]int{"": 1, "healthz": 2, "livez": 2, "readyz": 2, "metrics": 2, "version": 1, "statusz": 1, "flagz": 1,
		"openapi": 2, "openid": 3, ".well-known": 2, "logs": 1, "debug": 2}
	// keptOptions are query keys whose values are numbers, durations or keptWords.
	keptOptions = strings.Fields("allowWatchBookmarks fieldValidation follow force gracePeriodSeconds limit previous propagationPolicy " +
		"resourceVersion resourceVersionMatch sendInitialEvents stderr stdin stdout timeout timeoutSeconds tty watch")
	keptWords = strings.Fields("true false Exact NotOlderThan Foreground Background Orphan Strict Warn Ignore")
)

// SafeURI returns the URI without what a client may have put a secret into: the path behind
// a subresource such as proxy, a path that the server does not serve, and all of the query
// but a few options. The commands of an exec and selectors are left out.
func (e *Event) SafeURI() string {
	if e.URI == "" {
		return ""
	}
	path, query, _ := strings.Cut(e.URI, "?")
	segments := strings.Split(strings.TrimPrefix(path, "/"), "/")
	if n := ownSegments(segments); n < len(segments) {
		segments, query = append(segments[:n], redact.Marker), ""
	}
	var options []string
	if e.DryRun {
		options = append(options, "dryRun=All")
	}
	for option := range strings.SplitSeq(query, "&") {
		key, value, _ := strings.Cut(option, "=")
		number := len(value) <= 20 && strings.Trim(value, "0123456789hms.") == ""
		if e.Subresource != "proxy" && slices.Contains(keptOptions, key) && (number || slices.Contains(keptWords, value)) {
			options = append(options, option)
		}
	}
	return strings.TrimSuffix("/"+strings.Join(segments, "/")+"?"+strings.Join(options, "&"), "?")
}

// ownSegments returns how many segments of a path the API server interprets.
func ownSegments(segments []string) int {
	var n int
	switch segments[0] {
	case "api":
		n = 2 // and the version
	case "apis":
		n = 3 // and the group
	default:
		return servedPaths[segments[0]]
	}
	if n < len(segments) && segments[n] == "watch" {
		n++
	}
	if n+2 < len(segments) && segments[n] == "namespaces" {
		n += 2
	}
	return n + 3 // resource, name and subresource
}
