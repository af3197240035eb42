package redact

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"html"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// commonEscapers write a text as JSON, Go and URLs do.
var commonEscapers = []func(string) string{
	func(s string) string {
		b, _ := json.Marshal(s) // a string has no errors
		return inner(string(b))
	},
	func(s string) string { return inner(strconv.Quote(s)) },
	url.QueryEscape, url.PathEscape, userEscape,
	lowerEscapes(url.QueryEscape), lowerEscapes(url.PathEscape), lowerEscapes(userEscape),
}

// escapers add the ways of shells, SQL, XML, PHP, Python, systemd and Go's printf.
var escapers = append(slices.Clip(commonEscapers),
	html.EscapeString,
	strings.NewReplacer(`&`, "&amp;", `<`, "&lt;", `>`, "&gt;", `"`, "&quot;", `'`, "&apos;").Replace,
	strings.NewReplacer(`'`, `'\''`).Replace,
	strings.NewReplacer(`'`, `'"'"'`).Replace,
	strings.NewReplacer(`'`, `''`, `"`, `""`, `$`, `$$`, `%`, `%%`).Replace,
	strings.NewReplacer(`/`, `\/`, `\`, `\\`, `"`, `\"`).Replace,
	strings.NewReplacer(`'`, `\'`, `\`, `\\`).Replace,
	func(s string) string { return inner(strconv.QuoteToASCII(s)) },
	func(s string) string { return fmt.Sprintf(s, []any{}...) },
	eachSign(`\%c`, "%+-./:=@_#~"), eachSign(`\x%02x`, "._:"), eachSign(`\u%04x`, "-._"), eachSign(`%%%02X`, "-._~"),
)

func inner(quotation string) string { return quotation[1 : len(quotation)-1] }

func userEscape(s string) string { return url.User(s).String() }

func lowerEscapes(escape func(string) string) func(string) string {
	return func(s string) string {
		parts := strings.Split(escape(s), "%")
		for i, p := range parts[1:] {
			parts[i+1] = strings.ToLower(p[:2]) + p[2:]
		}
		return strings.Join(parts, "%")
	}
}

// eachSign writes every byte in a format, except letters, digits and some signs.
func eachSign(format, except string) func(string) string {
	return func(s string) string {
		var b []byte
		for _, c := range []byte(s) {
			if notAlnum(rune(c)) && strings.IndexByte(except, c) < 0 {
				b = fmt.Appendf(b, format, c)
			} else {
				b = append(b, c)
			}
		}
		return string(b)
	}
}

// withEscaped returns some texts, and what each escaper makes of them.
func withEscaped(by []func(string) string, texts ...string) []string {
	all := slices.Clone(texts)
	for _, text := range texts {
		for _, escape := range by {
			all = append(all, escape(text))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// encodings returns a secret in hexadecimal, and what base64 makes of it at each place in a longer text.
func encodings(secret []byte) []string {
	all := []string{hex.EncodeToString(secret), fmt.Sprintf("%X", secret), fmt.Sprintf("% x", secret)}
	for shift := range 3 {
		for _, e := range []*base64.Encoding{base64.RawStdEncoding, base64.RawURLEncoding} {
			text := e.EncodeToString(append(make([]byte, shift), secret...))
			all = append(all, text[(shift*8+5)/6:(shift+len(secret))*8/6])
		}
	}
	return all
}
