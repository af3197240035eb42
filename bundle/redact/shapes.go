package redact

import (
	"bytes"
	"crypto/sha512"
	"encoding/base64"

	"coldplane/internal/text/lazyregexp"
)

// A shape is one kind of secret that can be told from its looks.
type shape struct {
	name string
	// triggers are lower-case texts, one of which occurs in every match; they are
	// searched for first because that costs a fraction of the expression. One of
	// fewer than three bytes stands alone.
	triggers []string
	cased    bool // the triggers are written as they stand in a match, not in lower case
	re       *lazyregexp.Regexp
	group    int  // the part of the match that is secret; the second is the value of the first, and can go on behind the match
	atOnce   bool // a match begins with its trigger: the expression is anchored and tried there only
	// may, when set, is asked before the expression, which costs a hundred times more:
	// false when it cannot match here.
	may func(b []byte) bool
	// keep, when set, says that a match is harmless.
	keep     func(whole, secret []byte) bool
	twoLines bool // a match may go on in the next line
	// alarm: also searched for in the finished stream, where it ends the run.
	alarm bool
	// find, when set, looks at the place of a trigger instead of an expression.
	find func(b []byte, at int, yield func(start, end int, name string))
}

func looksRandom(s []byte) bool {
	var up, low, dig, changes int
	var last byte
	for _, c := range s {
		var class byte
		switch {
		case c >= 'A' && c <= 'Z':
			up++
			class = 1
		case c >= 'a' && c <= 'z':
			low++
			class = 2
		case c >= '0' && c <= '9':
			dig++
			class = 3
		}
		if last != 0 && class != last {
			changes++
		}
		last = class
	}
	return up >= 2 && low >= 2 && dig >= 1 && changes*5 >= len(s)*2
}

// looksEncoded tells a run by its end as well: one key of 16 bytes in twenty has no
// digit in base64, or keeps to one case for long. rest is what follows the run.
func looksEncoded(run, rest []byte) bool {
	pad := len(rest) - len(bytes.TrimLeft(rest, "="))
	if (len(run)+pad)%4 != 0 || pad > 2 || pad < len(rest) && runByte(rest[pad]) || bytes.ContainsAny(run, "-_") {
		return false
	}
	var up, low, changes int
	for i, c := range run {
		switch {
		case c >= 'A' && c <= 'Z':
			up++
		case c >= 'a' && c <= 'z':
			low++
		}
		if i > 0 && (c >= 'a') != (run[i-1] >= 'a') {
			changes++
		}
	}
	often := 3 // words in CamelCase are longer on average
	if pad > 0 {
		often = 4
	}
	return up >= 2 && low >= 2 && changes*often >= len(run)
}

func digitOrLong(s []byte) bool {
	return len(s) >= 24 || bytes.ContainsAny(s, "0123456789")
}

// basicCredentials reports whether what follows the word Basic is base64, which
// need not hold a digit.
func basicCredentials(whole, s []byte) bool {
	word, _, _ := bytes.Cut(s, []byte(" "))
	if len(word) < 8 || len(word)%4 != 0 || !bytes.Contains(bytes.ToLower(whole), []byte("basic ")) {
		return false
	}
	if _, err := base64.StdEncoding.DecodeString(string(word)); err != nil {
		return false
	}
	low := bytes.ToLower(word)
	return !bytes.Equal(low, word) && !bytes.Equal(bytes.ToUpper(word), word) && !bytes.Equal(low[1:], word[1:])
}

const quote = `\\*["']?`

// harmlessKey are ends of names whose value is a name, a path or a number.
var harmlessKey = lazyregexp.New(`(?i)(?:name|names|namespace|ref|refs|file|files|dir|path|ttl|type|count|version|controller|kind|expiration|seconds|id-?prefix|key-?id|token-?id|resource|resources|mount|lookup|audience|issuer|hash|usages?|authenticator|review|reviews|request|requests|cache|source|provider|manager|cleaner|signer|expired|enabled|auth|renewtime|failure-?threshold|revision)["'\\]*$`)

func hasScheme(b []byte) bool { return bytes.Contains(b, []byte("://")) }

var hook = shape{name: "hook", triggers: []string{"/hook", "/webhook", ".webhook.", "api.telegram.org"}, re: lazyregexp.New(hookAddress + `(` + quotedOrWord + `)`), group: 2, may: hasScheme, keep: func(whole, secret []byte) bool {
	return bytes.Contains(whole, []byte(".svc")) || !secretLike(secret, 0)
}}

// shapes in the order they are looked for.
var shapes = []shape{
	{name: "jwt", alarm: true, atOnce: true, cased: true, triggers: []string{"eyJ"}, re: lazyregexp.New(`^eyJ[A-Za-z0-9_-]{10,}(?:\.[A-Za-z0-9_-]*){0,4}`),
		keep: func(w, _ []byte) bool { return len(w) < 20 || !beginsJSON(w) }},
	{name: "jwt-base64", alarm: true, atOnce: true, cased: true, triggers: []string{"ZXlK"}, re: lazyregexp.New(`^ZXlK[A-Za-z0-9+/_-]{24,}={0,2}`),
		keep: func(w, _ []byte) bool { return !beginsJSON(unbased(w[:28])) }},
	{name: "private-key-base64", alarm: true, atOnce: true, cased: true, triggers: []string{"LS0tLS1CRUdJTi"}, re: lazyregexp.New(`^LS0tLS1CRUdJTi[A-Za-z0-9+/]{16,}={0,2}`),
		keep: func(w, _ []byte) bool { return !decodesToKey(w) }},
	{name: "authorization", alarm: true, atOnce: true, triggers: []string{"authorization"},
		re:    lazyregexp.New(`(?i)^authorization` + quote + `\s*[:=]\s*` + quote + `\[?` + quote + `(?:(?:basic|bearer|digest|negotiate|token|aws4-hmac-sha256)\s+)?([^\s"'\\<>][^"'\\<>\n]{5,})`),
		group: 1, keep: func(w, s []byte) bool {
			return !digitOrLong(s) && !basicCredentials(w, s) || bytes.HasPrefix(s, []byte("k8s.io"))
		}},
	{name: "bearer", alarm: true, atOnce: true, triggers: []string{"bearer"}, re: lazyregexp.New(`(?i)^bearer[ :="'\\]+([A-Za-z0-9._~+/=-]{8,})`), group: 1,
		keep: func(_, s []byte) bool { return !digitOrLong(s) }},
	{name: "url-user", alarm: true, triggers: []string{"://"}, find: urlUser},
	{name: "url-user", triggers: []string{"_proxy", "proxy-url"}, find: proxyUser},
	{name: "aws-key", alarm: true, cased: true, triggers: []string{"AKIA", "ASIA"}, re: lazyregexp.New(`\b(?:AKIA|ASIA)[A-Z0-9]{16}\b`)},
	{name: "registry-auth", alarm: true, atOnce: true, triggers: []string{`"auth\`, `"auth"`, `"identitytoken`, `"registrytoken`},
		re: lazyregexp.New(`(?i)^"(?:auth|identitytoken|registrytoken)\\*"\s*:\s*\\*"([^"\\]{4,})`), group: 1,
		keep: func(_, s []byte) bool { return !digitOrLong(s) && len(s) < 12 }},
	{name: "vendor-token", alarm: true, cased: true, triggers: []string{"ghp_", "gho_", "ghs_", "ghu_", "github_pat_", "glpat-", "xoxb-", "xoxp-", "xoxa-", "hvs.", "sk_live_", "AIza", "ya29.", "npm_", "dop_v1_", "dckr_pat_", "AGE-SECRET-KEY-", "sq0atp-", "rk_live_", "pypi-"},
		re: lazyregexp.New(`\b(?:gh[opsu]_[A-Za-z0-9]{20,}|github_pat_[A-Za-z0-9_]{20,}|glpat-[A-Za-z0-9_-]{16,}|xox[abp]-[A-Za-z0-9-]{10,}|hvs\.[A-Za-z0-9_-]{16,}|[sr]k_live_[A-Za-z0-9]{16,}|AIza[A-Za-z0-9_-]{30,}|ya29\.[A-Za-z0-9_-]{16,}|npm_[A-Za-z0-9]{20,}|dop_v1_[a-f0-9]{20,}|dckr_pat_[A-Za-z0-9_-]{16,}|AGE-SECRET-KEY-[A-Z0-9-]{20,}|sq0atp-[A-Za-z0-9_-]{16,}|pypi-[A-Za-z0-9_-]{20,})`)},
	{name: "query", alarm: true, triggers: []string{"token=", "secret=", "password=", "passwd=", "signature=", "sig=", "apikey=", "api_key=", "api-key="}, find: secretParam},
	{name: "option", triggers: idiomTriggers(), find: inIdiom},
	{name: "labelled", triggers: nameTriggers, find: labelled},
	{name: "account", triggers: []string{"://"}, find: cutURLPassword},
	{name: "vendor-token", cased: true, triggers: prefixes, find: prefixed},
	// The token of k3s and RKE2, its hash in the name of their bootstrap key, and a MySQL datastore.
	{name: "vendor-token", cased: true, atOnce: true, triggers: []string{"K10"}, re: lazyregexp.New(`^K10[0-9a-f]{64}::([^\s"'\\]+)`), group: 1},
	{name: "token-hash", atOnce: true, triggers: []string{"/bootstrap/"}, re: lazyregexp.New(`^/bootstrap/([0-9a-f]{12})\b`), group: 1},
	{name: "account", triggers: []string{"@tcp(", "@unix("}, re: lazyregexp.New(`\w:([^\s/]\S*)@(?:tcp|unix)\(`), group: 1},
	{name: "cookie", triggers: []string{"cookie"}, re: lazyregexp.New(`(?i)cookies?\\*["']?\s*[:=]\s*[\[\\"']*([\w.%-]+=(?:[^"'\n]|["']\w)*)`), group: 1},
	hook,
	{name: "path", triggers: []string{"://"}, find: urlKeys},
	{name: "signature", triggers: []string{"sig=", "signature="}, re: lazyregexp.New(`(?i)(?:\bsig|u0026sig|signature)=([^&\s"'\\]{8,})`), group: 1},
	{name: "secret-data", triggers: []string{"data:", `data"`, `data\`, "data :"}, re: lazyregexp.New(`(?i)\b(?:string)?data\\*"?\s*:\s*\{([^{}]*)\}`), group: 1},
	{name: "byte-dump", triggers: []string{"0x"}, atOnce: true, re: lazyregexp.New(`^(?:0x[0-9a-f]{1,2},? ?){6,}`),
		may: func(b []byte) bool { return bytes.Count(b[:min(len(b), 36)], []byte("x")) >= 6 }},
	{name: "byte-dump", triggers: []string{"["}, may: hasNumbers, re: lazyregexp.New(`[\[{][0-9]{1,3}(?:(?:,? |,)[0-9]{1,3}){7,}[\]}]`), keep: func(list, _ []byte) bool {
		return bytes.IndexByte(list, ' ') < 0 && !bytesOfText(list)
	}},
	{name: "byte-dump", triggers: []string{"  |"}, re: lazyregexp.New(`[0-9a-f]{8}  ((?:[0-9a-f]{2}  ?){1,16} *\|.{1,32}\|)`), group: 1},
	{name: "secret-data", triggers: []string{"data:\n", "data:\r", `data:\`, "data:map[", "data: map[", `data":map[`, "data':"}, find: dataEntries},
	{name: "secret-data", triggers: []string{`"/data/`, `"/stringdata/`}, re: lazyregexp.New(`(?i)("/(?:string)?data/[^"]*", ?\\*"value\\*": ?)(` + quotedOrWord + `)`), group: 2},
	{name: "secret-data", triggers: []string{`"k8s\`}, re: lazyregexp.New(`"k8s\\+(?:000|x00|u0000)(.*?)(?:" ?>|[^\\]"[,}]|\n|$)`), group: 1},
	// The key may have been overwritten already. The next digest is then not taken for it.
	{name: "labelled", triggers: []string{"certificate key:"}, twoLines: true, re: lazyregexp.New(`(?s)certificate key:.*?([0-9a-fx]{64})`), group: 1},
	// The kubelet prints a container that it cannot start; variables stay no more there than in a manifest.
	{name: "name-value", triggers: []string{"envvar{name:"}, atOnce: true, re: lazyregexp.New(`^EnvVar\{Name:[^,{]*,Value:((?:[^{]|\{[^N])*?),ValueFrom:`), group: 1},
	{name: "variable", cased: true, triggers: []string{"Environment:", "env:", `env": [`, `envs": [`, `Env": [`}, find: printedVariables},
	{name: "private-key", cased: true, triggers: []string{"PRIVATE+KEY", "PRIVATE%20KEY"}, atOnce: true, re: lazyregexp.New(`^PRIVATE(?:\+|%20)KEY-----([\w%/+=]+)`), group: 1},
	{name: "vendor-token", cased: true, triggers: []string{"8Q~", "7Q~"}, re: lazyregexp.New(`[\w~.-]{3}\dQ~[\w~.-]{31,34}`)}, // of Microsoft Entra
	{name: "vendor-token", atOnce: true, triggers: []string{".atlasv1."}, re: lazyregexp.New(`^\.atlasv1\.([\w=-]{20,})`), group: 1},
	{name: "authorization", atOnce: true, triggers: []string{"authorization"}, group: 1,
		re: lazyregexp.New(`^(?i:authorization)[\\"']*[:=] ?(?:\[\]string\{)?[\[\\"']*(?:Bearer|Basic|[Tt]oken|Api-?[Kk]ey) ([^\s"'\\<\]]{6,})`)},
}

const quotedOrWord = `\\*"(?:[^"\\]|\\[^"])*|'[^'\n]*|[^\s"',;&<>}\])]+`

// turns counts the changes between letters and digits.
func turns(b []byte) (n int) {
	for i := 1; i < len(b); i++ {
		if (b[i] <= '9') != (b[i-1] <= '9') {
			n++
		}
	}
	return n
}

func digits(b []byte) (n int) {
	for _, c := range b {
		if c >= '0' && c <= '9' {
			n++
		}
	}
	return n
}

func isHex(b []byte) bool {
	for _, c := range b {
		if (c < '0' || c > '9') && (c < 'a' || c > 'f') && (c < 'A' || c > 'F') {
			return false
		}
	}
	return true
}

// beginsJSON tells a token, whose head is JSON, from a certificate: one in three
// hundred has a token's first letters somewhere in its base64.
func beginsJSON(b []byte) bool {
	b, _, _ = bytes.Cut(b[:min(len(b), 24)], []byte("."))
	b = b[:len(b)/4*4]
	head := unbased(b)
	return len(head) == len(b)/4*3 && !bytes.ContainsFunc(head, func(r rune) bool { return r < ' ' || r > '~' })
}

// unbased decodes base64 of either alphabet whose length is a multiple of four.
func unbased(b []byte) []byte {
	b = bytes.ReplaceAll(bytes.ReplaceAll(b, []byte("-"), []byte("+")), []byte("_"), []byte("/"))
	d, _ := base64.StdEncoding.AppendDecode(nil, b)
	return d
}

// decodesToKey reports whether base64 text of PEM holds anything but
// certificates, requests and public keys.
func decodesToKey(b []byte) bool {
	b = bytes.TrimRight(b, "=")
	b = b[:len(b)-len(b)%4]
	d := make([]byte, base64.RawStdEncoding.DecodedLen(len(b)))
	n, err := base64.RawStdEncoding.Decode(d, b)
	d = d[:n]
	return err != nil || bytes.Contains(d, []byte("PRIVATE KEY"))
}

// BeginsKey reports whether base64 begins as a private key does in PKCS #1, PKCS #8 and
// SEC 1: with a SEQUENCE whose first element is the version 0 or 1. Certificates, requests
// and public keys have no such number first.
func BeginsKey(b []byte) bool {
	der := unbased(b[:min(len(b), 12)])
	if len(der) < 9 || der[0] != 0x30 || der[1] > 0x82 {
		return false
	}
	first := der[2+max(0, int(der[1])-0x80):]
	return first[0] == 2 && first[1] == 1 && first[2] <= 1
}

// runs finds long unbroken runs of base64 or of lower-case letters and digits that
// look random. Digests and ids in hexadecimal are not secrets.
func runs(b []byte, yield func(start, end int, name string)) {
	const shortest = 21
	for i := 0; i+shortest <= len(b); {
		// No such run begins before the last other byte among the next ones.
		start := i + shortest
		for start > i && runByte(b[start-1]) {
			start--
		}
		if start > i {
			i = start
			continue
		}
		for i < len(b) && runByte(b[i]) {
			i++
		}
		pad := i
		for pad < len(b) && pad < i+2 && b[pad] == '=' {
			pad++
		}
		r := b[start:i]
		switch {
		case len(r) > 2*sha512.Size && isHex(r): // longer than any digest
			yield(start, i, "byte-dump")
		case (looksRandom(r) || (len(r) >= 32 || pad > i) && looksEncoded(r, b[i:])) && !certificate(r):
			yield(start, pad, "base64")
		case len(r) >= 24:
			words(r, start, yield)
		}
		i = pad
	}
}

func runByte(c byte) bool { return runBytes[c] }

var runBytes = func() (t [256]bool) {
	for c := range t {
		t[c] = c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '+' || c == '/' || c == '_' || c == '-'
	}
	return t
}()

// words finds random words of lower-case letters and digits inside a run.
func words(r []byte, off int, yield func(start, end int, name string)) {
	for i := 0; i < len(r); {
		start := i
		for i < len(r) && (r[i] >= 'a' && r[i] <= 'z' || r[i] >= '0' && r[i] <= '9') {
			i++
		}
		if w := r[start:i]; len(w) >= 24 && !isID(r[:start], w) && digits(w) >= 3 && len(w)-digits(w) >= 5 && turns(w) >= 6 {
			yield(off+start, off+i, "random")
		}
		i = max(i, start+1)
	}
}

// isID reports a digest, the cgroup of a pod, or the identity of an API server.
func isID(before, w []byte) bool {
	return isHex(bytes.TrimPrefix(w, []byte("pod"))) || len(w) == 26 && bytes.HasSuffix(before, []byte("apiserver-"))
}

// certificate reports whether a run of base64 is public: DER of a certificate or
// of a public key begins with one of a few bytes, base64 of PEM with LS0t.
func certificate(b []byte) bool {
	return bytes.HasPrefix(b, []byte("LS0tLS1CRUdJTi")) && !decodesToKey(b)
}
