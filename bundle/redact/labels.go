package redact

import (
	"bytes"
	"slices"
	"unicode"

	"coldplane/internal/text/lazyregexp"
)

// labelTriggers are parts of what people call a password. The names that
// programs use are among keyWords too.
var labelTriggers = append([]string{"pass", "pwd", "pw=", "pw:", "pw ", `pw"`, "pw'", "pw(", `pw\`, "otp=", "otp:", "otp ", `otp"`, "auth ", "credential"}, foreignWords...)

// foreignWords are a password in other languages.
var foreignWords = []string{"kennwort", "contraseña", "senha", "wachtwoord", "lösenord", "hasło", "heslo", "пароль", "Пароль",
	"密码", "密碼", "口令", "パスワード", "비밀번호", "암호"}

// labelled finds the value that a sentence, a setting or a prompt gives for a
// password: what follows the word directly, after "is" or a colon, in quotes or
// brackets, or in the next line. A word in this place is taken for the rest of the
// sentence, unless the name and a sign say that it is a value.
func labelled(b []byte, at int, yield func(start, end int, name string)) {
	start, end := wordAround(b, at)
	name := bytes.ToLower(b[start:end])
	line := b[:lineEnd(b, end)]
	switch {
	case string(b[start:end]) == "AUTH":
		if v := spaced(line, end); v >= 0 {
			if !secretLike(line, v) { // the user
				v = spaced(line, valueEnd(line, v))
			}
			if v >= 0 && secretLike(line, v) {
				yield(v, valueEnd(line, v), "labelled")
			}
		}
	case bytes.HasSuffix(name, []byte("credential")) || bytes.HasSuffix(name, []byte("credentials")):
		if m := credentialPair.FindSubmatchIndex(line[end:]); m != nil && !port(line[end+m[2]:]) && secretLike(line, end+m[2]) {
			yield(end+m[2], valueEnd(line, end+m[2]), "labelled")
		}
	case passwordName(name):
		if m := assigned.FindIndex(line[end:]); m != nil {
			v := end + m[1]
			if n := logPrefix(line[v:]); n > 0 { // the next line of a log in a text with \n
				v += n + indentation(line[v:])
			}
			if rest := bytes.TrimSpace(line[v:]); len(rest) == 0 || blockMark.Match(rest) {
				nextLine(b, start, len(line), yield)
				return
			}
			e := valueEnd(line, v)
			if !namedHarmless(line[start:e], line[v:e]) && (!bytes.HasSuffix(name, []byte("pass")) || secretLike(line, v)) {
				yield(v, e, "labelled")
			}
			return
		}
		if string(name) == "pass" { // more often a verb
			return
		}
		if m := said.FindIndex(line[end:]); m != nil && secretLike(line, end+m[1]) {
			yield(end+m[1], valueEnd(line, end+m[1]), "labelled")
		}
	}
}

var (
	assigned       = lazyregexp.New(`^\\*["'\])]?\s*(?:=>|:=|[=:：])(?:[ \t]*[|>]?[+-]?\\+[nr])?(?:[ \t]|\\+[nrt])*`)
	blockMark      = lazyregexp.New(`^[|>][+-]?$`)
	credentialPair = lazyregexp.New(`^[\s:=]*[\\"'(\[]*[^\s:/"'\\]+:()[^/\s]`)
	// said is what a sentence has between the word and the value.
	said = lazyregexp.New(`^(?:(?:\s+[\pL'-]+){0,5}?(?:\s*[:=：]|\s+(?:is|was|to|as|ist|lautet|est|es))\s+|\s*[(\[{<]|\s+)[(\[{<]?`)
)

// passwordName reports whether a name, in lower case, is one of a password.
func passwordName(name []byte) bool {
	name = bytes.TrimRight(name, "0123456789_-.")
	for _, s := range []string{"password", "passwords", "passwd", "passphrase", "passcode", "passwort", "kennwort", "pwd", "pw", "otp"} {
		if bytes.HasSuffix(name, []byte(s)) {
			return true
		}
	}
	if bytes.HasSuffix(name, []byte("pass")) {
		return !bytes.HasSuffix(name, []byte("bypass")) && !bytes.HasSuffix(name, []byte("compass"))
	}
	name = bytes.TrimRight(name, "는은가이はが是为為")
	return slices.ContainsFunc(foreignWords, func(w string) bool { return bytes.HasSuffix(name, []byte(w)) })
}

// wordAround is the name that a trigger lies in.
func wordAround(b []byte, at int) (start, end int) {
	for start = at; start > 0 && at-start < 64 && (wordByte(b[start-1]) || b[start-1] >= 0x80); start-- {
	}
	for end = at; end < len(b) && end-at < 64 && (wordByte(b[end]) || b[end] >= 0x80); end++ {
	}
	return start, end
}

// spaced is where the next word of a line begins, -1 when there is none.
func spaced(line []byte, i int) int {
	n := len(line[i:]) - len(bytes.TrimLeft(line[i:], " \t"))
	if n == 0 || i+n == len(line) || line[i+n] == '\n' {
		return -1
	}
	return i + n
}

// plain matches what follows the word password in messages without being one:
// words, small numbers, times, addresses, paths, versions, names of algorithms.
var plain = lazyregexp.New(`^(?:[\pL\pM_*/.:'’-]*` +
	`|[0-9]{1,3}|[0-9.]+(?:ns|µs|ms|s|m|h|%|[kKMGT]i?B?)|[0-9]{4}-[0-9]{2}-[0-9]{2}.*|[0-9]{2}:[0-9]{2}.*` +
	`|[0-9]+(?:\.[0-9]+){2,}(?:[:/][0-9]+)?|\[?[0-9a-f]*:[0-9a-f:]*:[0-9a-f:]*\]?(?::[0-9]+)?` +
	`|[a-z][a-z0-9+.-]*://.*|/.*|--[a-z].*|%.{1,4}|[a-z0-9.-]+\.[a-z]{2,}(?::[0-9]+)?|[a-z][a-z0-9-]*/[a-z][a-z0-9.-]*` +
	`|\*?v[0-9]{1,3}(?:(?:alpha|beta|rc)[0-9]{0,2})?(?:\.\w+)*|(?i:x509|sha-?[0-9]+|md5|base64|bcrypt|pbkdf2|pkcs#?[0-9]+|oauth2?|http2|ssh2|k8s|utf-?8|aes-?[0-9]*))$`)

// secretLike reports whether the value at a place of a line is no word, nor
// anything else that belongs into a sentence.
func secretLike(line []byte, at int) bool {
	v := bytes.Trim(line[at:valueEnd(line, at)], "\\\"'`()[]{}<>,;.:!? \t\r")
	return len(v) >= 4 && !plain.Match(v) && bytes.IndexFunc(v, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }) >= 0
}

// nextLine masks the value that a name at the end of a line is given in the next
// one: further in than the name, or alone.
func nextLine(b []byte, name, end int, yield func(start, end int, name string)) {
	if end >= len(b) {
		return
	}
	from, _ := lineAround(b, name)
	indent := indentation(b[from:end])
	for lines := 0; end < len(b) && lines < 20; lines++ {
		next := lineEnd(b, end)
		text := b[end:next]
		text = text[logPrefix(text):]
		v := bytes.TrimSpace(text)
		if len(v) == 0 || indentation(b[end:next]) <= indent && (lines > 0 || valueEnd(v, 0) < len(v) || !secretLike(v, 0)) || bytes.HasPrefix(v, []byte("- ")) || yamlKey.Match(v) {
			return
		}
		at := next - len(bytes.TrimLeft(text, " \t"))
		yield(at, next, "labelled")
		end = next
	}
}

var (
	nameLine    = lazyregexp.New(`(?i)\bname: +[\\"]*[\w.-]*(?:` + keyWords + `)`)
	beforeValue = lazyregexp.New(`^(?:\{"log":")?(?:[-+\s\x{a0}]|\\t)*$`)
)

// valueBelowName finds the value of a variable that is named like a secret in one of the two
// lines above: in a diff the old value stands between, and Docker wraps each line in JSON.
func valueBelowName(b []byte, at int, yield func(start, end int, name string)) {
	from, to := lineAround(b, at)
	if lead := b[from:at]; len(lead) > 256 || !beforeValue.Match(lead[logPrefix(lead):]) {
		return
	}
	for n := 0; n < 2 && from > 0; n++ {
		above, _ := lineAround(b, from-1)
		if nameLine.Match(b[above:from]) {
			v := at + len("value: ")
			end := valueEnd(b[:to], v)
			yield(v, v+len(bytes.TrimSuffix(b[v:end], []byte(`\n`))), "name-value")
			return
		}
		if holdsLower(b[above:from], "name:") { // of another variable
			return
		}
		from = above
	}
}

// dataBlock finds the entries below "data:" and "stringData:" of YAML in a text.
func dataBlock(b []byte, at int, yield func(start, end int, name string)) {
	from, end := lineAround(b, at)
	line := b[from:end]
	if name := string(bytes.TrimSpace(line[logPrefix(line):])); name != "data:" && name != "stringData:" {
		return
	}
	for indent := indentation(line); end < len(b); end += len(line) {
		if line = b[end:lineEnd(b, end)]; indentation(line) <= indent {
			return
		}
		yield(end+logPrefix(line), end+len(line), "secret-data")
	}
}

var yamlKey = lazyregexp.New(`^[\w.-]+:(?:\s|$)`)

var linePrefix = lazyregexp.New(`^(?:\S+ (?:std(?:err|out) [PF] |\S+ [\w.@-]+\[[0-9]+\]: ))+`)

// logPrefix is the length of what a runtime or the journal wrote before a line.
func logPrefix(line []byte) int {
	if m := linePrefix.FindIndex(line); m != nil {
		return m[1]
	}
	return 0
}

func indentation(line []byte) int {
	line = line[logPrefix(line):]
	return len(line) - len(bytes.TrimLeft(line, " \t"))
}
