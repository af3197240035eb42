package balancer

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"coldplane/bundle/redact"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/userinfo"
)

// A form returns what is kept of a value.
type form func(value string, aliases Aliases) string

// masked stands for a value that does not have its form.
const masked = "xxxx"

// Aliases number the names that are not kept, so that references to them still match.
type Aliases map[string]int

var (
	// plainWord is a part of a name as people choose it: k8s, master01, VI, KubeAPI.
	plainWord  = lazyregexp.New(`^(?:[A-Z]?[a-z]*\d{0,5}[a-z]*\d{0,3}|[A-Z]*\d{0,5}[A-Z]*|[A-Z]?[a-z]{2,}(?:[A-Z][a-z]{2,}|[A-Z]{2,3}){1,2}\d{0,2})$`)
	healthPath = lazyregexp.New(`/(?:healthz|readyz|livez)`)
	hostPort   = lazyregexp.New(`^((?:ipv|tcp|quic)[46]@)?(.*?)(:\d{1,5}(?:-\d{1,5})?)?$`)
	proxyURL   = lazyregexp.New(`^((?:http|grpc)s?://)([^/?#$@]*)[^@]*$`)

	number = matching(`-?\d{1,7}(?:\.\d{1,3})?(?:[um]s|[smhd])?`) // or a duration
	status = matching(`[1-5]\d\d(?:[,-][1-5]\d\d){0,4}`)
)

func matching(pattern string) form {
	re := lazyregexp.New(`^(?:` + pattern + `)$`)
	return func(value string, _ Aliases) string { return keepIf(re.MatchString(value), value) }
}

func keepIf(valid bool, value string) string {
	if !valid {
		return masked
	}
	return value
}

// plain reports a text of plain words between some separators.
func plain(text, separators string) bool {
	const maxText, maxWord = 128, 18
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(separators, r) })
	odd := func(word string) bool { return len(word) > maxWord || !plainWord.MatchString(word) }
	return text != "" && len(text) <= maxText && !slices.ContainsFunc(words, odd) && redact.String(text) == text
}

func name(value string, aliases Aliases) string {
	if plain(value, "-_.") {
		return value
	}
	if aliases[value] == 0 {
		aliases[value] = len(aliases) + 1
	}
	return fmt.Sprintf("%s-%d", masked, aliases[value])
}

func filePattern(value string, _ Aliases) string { return keepIf(plain(value, "-_./*?"), value) }

// ip is an address or a prefix. A zone is free text.
func ip(value string, _ Aliases) string {
	_, notPrefix := netip.ParsePrefix(value)
	a, notAddress := netip.ParseAddr(value)
	return keepIf(notPrefix == nil || notAddress == nil && a.Zone() == "", value)
}

// addresses is a list of hosts, ports or both.
func addresses(value string, aliases Aliases) string {
	var kept []string
	for address := range strings.SplitSeq(value, ",") {
		m := hostPort.FindStringSubmatch(address)
		if m == nil || strings.Contains(m[2], "@") { // a socket, or an account whose password may have commas
			return masked
		}
		if host := m[2]; host != "" && host != "*" && ip(strings.Trim(host, "[]"), nil) == masked && ip(address, nil) == masked {
			address = m[1] + name(host, aliases) + m[3]
		}
		kept = append(kept, address)
	}
	return strings.Join(kept, ",")
}

// upstream is an address, or a URL without its account, path and query.
func upstream(value string, aliases Aliases) string {
	if _, err := userinfo.Parse(value); errors.Is(err, userinfo.ErrUnescaped) { // the @ may as well be in the path
		return masked
	}
	if m := proxyURL.FindStringSubmatch(userinfo.Strip(value)); m != nil {
		return m[1] + keepIf(m[2] != "", addresses(m[2], aliases))
	}
	return keepIf(!strings.Contains(value, "/"), addresses(value, aliases))
}

var requestWord = matching(`GET|HEAD|OPTIONS|POST|=|/|/(?:healthz?|readyz|livez|version|ping)`)

// request is a method or a well-known path, without the query.
func request(value string, _ Aliases) string {
	value, _, _ = strings.Cut(value, "?")
	return requestWord(value, nil)
}

// commandLine keeps the program, and the health path that its arguments name.
func commandLine(value string, _ Aliases) string {
	return `"` + strings.TrimSpace(programOf(value)+" "+healthPath.FindString(value)) + `"`
}

var systemProgram = lazyregexp.New(`^(?:/usr)?/s?bin/`)

func programOf(command string) string {
	program, _, _ := strings.Cut(command, " ")
	if rest, absolute := strings.CutPrefix(program, "/"); absolute {
		return "/" + keepIf(plain(rest, "-_./"), rest)
	}
	return masked
}
