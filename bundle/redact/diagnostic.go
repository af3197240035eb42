package redact

import (
	"bytes"
	"slices"

	"coldplane/internal/text/lazyregexp"
)

// An error about a credential says why it was refused, in words that can look like a password.

const (
	// claim names a public part of a token or of its issuer's configuration.
	claim = `(?i)(?:\b|_)(?:aud|audiences?|iss|issuer|azp|scopes?|realm|alg|algorithm)(?: claim)?(?: mismatch| (?:did|does) not match)?["']?[:=,]? ?(?:(?:expected|want(?:ed)?):? )?`
	// listSoFar leads to a value, alone or in a list.
	listSoFar = `(?:(?:\[\]string\{|\[)(?:["']?[\w.:/-]+["']?(?:, ?| ))*)?["']?`
)

var (
	// beforeClaim ends where the expected or the actual value of a claim begins.
	beforeClaim = lazyregexp.New(claim + `(?:` + listSoFar + `[\w.:/-]+["']?[\]}]?[,;]? (?:but )?(?:got|found|actual|expected|want(?:ed)?|does not match)[:=]? ?)?` + listSoFar + `$`)
	// beforeCode ends where an error code begins. A bare "code" may be a one-time password.
	beforeCode = lazyregexp.New(`(?i)(?:(?:err(?:or)?|status|result|exit)[ _-]?codes?|\bsqlstate|\berrno|\bapi error|\breason)["']?(?: ?[:=])? ?\[?["']?$`)
	// standardCode is one of OAuth or of Windows' security interface, and no secret in any place.
	standardCode = lazyregexp.New(`^(?:(?:invalid|unauthorized|unsupported|expired|insufficient)_(?:grant(?:_type)?|client|request|scope|token)|access_denied|(?:login|consent|interaction)_required|800903[0-9A-F]{2})[:,.]?$`)
	// errorCode has the forms of Microsoft Entra and Active Directory, Oracle, Okta, IBM and Kerberos, and the names of exceptions.
	errorCode = lazyregexp.New(`^(?:(?:AADSTS|AADB2C|IDX|MSIS|ORA-|TNS-)\d{4,8}|DSID-[0-9A-F]{8}|E0000\d{3}|[A-Z]{3,5}\d{4,5}[EWN]|KRB5\w*_[A-Z_]+|` +
		`(?:[A-Z]+[a-z]*\d{0,3}){1,6}(?:Exception|Error|Denied|Expired|NotFound|Mismatch|Failed|Failure))[:,.]?$`)
)

// secretNames matches where Kubernetes names Secrets: in the API's errors, and in the kubelet's messages about pull secrets.
var secretNames = lazyregexp.New(`\b[Ss]ecrets? "([a-z0-9.-]+)" (?:not found|is forbidden|is invalid|already exists)|` +
	`pull secrets? \(([a-z0-9., -]+)\)|retrieve pull secret\b.*?\bsecret"?[=:] ?"(?:[a-z0-9-]+/)?([a-z0-9.-]+)"`)

// isSecretName reports a value that its passage shows to be the name of a Secret.
func (l *label) isSecretName(value []byte) bool {
	value = bytes.TrimRight(value, ".,")
	if !nameForm.Match(value) || isHex(value) || uuid(value) {
		return false
	}
	return slices.ContainsFunc(secretNames.FindAllSubmatch(l.text, -1), func(m [][]byte) bool {
		names := bytes.Split(slices.Concat(m[1:]...), []byte(", "))
		return slices.ContainsFunc(names, func(name []byte) bool { return bytes.Equal(name, value) })
	})
}

// explains reports that the value at a place is a claim, an error code or the name of a Secret.
func (l *label) explains(value []byte, at int) bool {
	const reach = 200
	before := l.text[max(0, at-reach):at]
	assigned := at >= l.end && len(bytes.Trim(l.text[l.end:at], `"':= `)) == 0 && (l.class == password || string(l.text[l.end:at]) != ": ")
	return standardCode.Match(value) || !assigned && (errorCode.Match(value) || beforeCode.Match(before) || beforeClaim.Match(before)) ||
		(!assigned || l.isKind()) && l.isSecretName(value)
}
