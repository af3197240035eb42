package logs

import (
	"strings"

	"coldplane/analyze/logs/signature"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// errorTexts are the words of the operating system, of Go's standard library and of the
// flag parsers, which programs wrap in their own errors. The first match counts.
var errorTexts = []struct {
	text   *lazyregexp.Regexp
	reason report.Reason
}{
	{lazyregexp.New(`exec format error|unsupported platform|CPU does not support|processors with v`), reason.WrongArchitecture},
	{lazyregexp.New(`required flag| must (?:both )?be (?:specified|present|set)`), reason.MissingFlag},
	{lazyregexp.New(`invalid argument ".*" for "-|invalid (?:boolean )?value ".*" for (?:flag )?-|flag needs an argument|bad flag syntax`), reason.InvalidFlagValue},
	{lazyregexp.New(`no space left on device`), reason.DiskFull},
	{lazyregexp.New(`address already in use`), reason.PortInUse},
	{lazyregexp.New(`cannot assign requested address`), reason.AddressNotAvailable},
	{lazyregexp.New(`crc mismatch|invalid database`), reason.DataCorrupt},
	{lazyregexp.New(`database space exceeded`), reason.QuotaExceeded},
	{lazyregexp.New(`input/output error|read-only file system`), reason.DiskError},
	{lazyregexp.New(`out of memory|cannot allocate memory`), reason.OutOfMemory},
	{lazyregexp.New(`failed calling webhook`), reason.WebhookFailed},
	{lazyregexp.New(`dial unix .*: connect: `), reason.ConnectionRefused},
	{lazyregexp.New(`no such file or directory|: permission denied|is a directory|could not load|unable to load client CA`), reason.FileUnreadable},
	{lazyregexp.New(`(?:for "|specified |^|[ :"])--[a-z][a-z0-9-]{3,}"?(?: flag|.* (?:must|is too|is not|cannot|should|invalid))`), reason.InvalidFlagValue},
	{lazyregexp.New(`is forbidden: User `), reason.Forbidden},
	{lazyregexp.New(`\bUnauthorized\b|asked for the client to provide credentials`), reason.Unauthorized},
	{lazyregexp.New(`private key does not match|tls: failed to (?:find|parse)|x509: malformed`), reason.InvalidCertificate},
}

// unavailable finds errors that say only that something did not answer.
var unavailable = lazyregexp.New(`rpc not supported for learner|deadline exceeded|grpc connection not ready|error creating storage factory|timed out|etcdserver: no leader|context canceled|unable to return a response in the time|Handler timeout|currently unable to handle`)

// Classify returns the reason that the text of an error gives, or "" if it gives none.
func Classify(text string) report.Reason {
	for _, e := range errorTexts {
		if e.text.MatchString(text) {
			return e.reason
		}
	}
	if r := ConnReason(signature.ConnError(text)); r != "" {
		return r
	}
	if unavailable.MatchString(text) {
		return reason.DependencyUnavailable
	}
	return ""
}

// ConnReason is the reason for a class of failed connections; "" for those that say nothing.
func ConnReason(c signature.ConnClass) report.Reason {
	switch {
	case c == signature.ConnExpired, c == signature.ConnNotYetValid, c == signature.ConnTime:
		return reason.CertificateExpired
	case c == signature.ConnPeerPort, c == signature.ConnPlain:
		return reason.WrongEndpoint
	case c.TLS():
		return reason.TLSHandshakeFailed
	case c == signature.ConnRefused:
		return reason.ConnectionRefused
	case c == signature.ConnNoRoute, c == signature.ConnNoName:
		return reason.HostUnreachable
	case c == signature.ConnTimeout:
		return reason.DependencyUnavailable
	}
	return ""
}

// dialed finds the address in an error of Go's dialer or of gRPC.
var dialed = lazyregexp.New(`(?:dial tcp|Addr: ")\s*(\[[0-9a-fA-F:]+\]:\d+|[\w.-]+:\d+)`)

// Dialed returns the host and port that an error says could not be reached, or "".
func Dialed(text string) string {
	if m := dialed.FindStringSubmatch(strings.ReplaceAll(text, `\"`, `"`)); m != nil {
		return m[1]
	}
	return ""
}
