package redact

import (
	"bytes"
	"slices"

	"coldplane/internal/text/lazyregexp"
)

// A link is what may stand between the name of a secret and its value.
type link struct {
	// after matches from the end of the name to the value, which begins at its group if it has one.
	after *lazyregexp.Regexp
	// before, if set, must match up to the beginning of the name.
	before *lazyregexp.Regexp
	// needs is the grade of a value that is taken for the secret, by the class of the name.
	needs needs
}

type needs [password + 1]grade

var (
	certain = needs{never, unusual, word, word}
	likely  = needs{never, unusual, named, named}
	nearby  = needs{never, never, unusual, unusual}
)

const (
	closing = "[\"'`\\])]{0,2}"
	// wrapping is what dumps of Go, Python, Rust and Erlang, and errors of validation, put before a quotation.
	wrapping = `(?:\(string\) \(len=\d+\) |\(?\*?[\w.\[\]]+\)?[({]|\{"value": ?|(?:Invalid|Unsupported|Duplicate) value: |\[\s*|<<|""|''|[ub$&*])*`
	// valueField names the value whose name is in another field.
	valueField    = `["'<]?(?i:[\w.-]*val(?:ue)?|old|new|from|to|default|current|previous|expected|actual|got|want)["']?[ \t]*[:=>][ \t]*u?`
	betweenFields = `(?:</\w+>|[-+,;\s\x{a0}])*`
)

// links are all tried.
var links = []link{
	{after: lazyregexp.New(`^` + closing + `[ \t]*(?:=>|:=|[=:：])[ \t]*` + wrapping + `(["'])`), needs: certain},
	{after: lazyregexp.New(`^` + closing + `(?:[ \t]*(?:=>|:=|[=：])[ \t]*|:)[\[{]?([^\s"'])`), needs: certain},
	{after: lazyregexp.New(`^` + closing + `[ \t]*:[ \t]+(\S)`), needs: needs{never, unusual, named, word}},
	// A scalar of YAML with a tag or an anchor.
	{after: lazyregexp.New(`^["']?:(?: +(?:!!str|&[\w-]+))+ +(\S)`), needs: likely},
	// A string of TOML that begins in the next line.
	{after: lazyregexp.New(`^["']?[ \t]*=[ \t]*(?:'''|""")\\?\r?\n\s*([^\s"'])`), needs: certain},
	// A setting of YAML or a header, alone in its line.
	{after: lazyregexp.New(`^:[ \t]+(\S+)\s*(?:\n|$)`), before: lazyregexp.New(`(?:^|\n)[-<> \t]*$`), needs: certain},
	{after: lazyregexp.New(`^["']?(?: [^<>\n]*)?>(?:<!\[CDATA\[)?([^<\s])`), before: lazyregexp.New(`<(?:\w[^<>]*)?$`), needs: certain},
	{after: lazyregexp.New(`^["']?(?:\(|, ?)` + wrapping + `(["'])[^"']*["'](?:[^:]|$)`), needs: needs{never, never, named, named}},
	{after: lazyregexp.New(`^` + closing + betweenFields + `(?:"?(?:type|source|kind|op)"?[:=] ?"?\w+"?` + betweenFields + `)?` + valueField), before: lazyregexp.New(`[:=>/][ u"']*$`), needs: certain},
	{after: lazyregexp.New(`^["'] (["'])`), before: lazyregexp.New(`["']$`), needs: needs{never, never, named, named}},
	{after: lazyregexp.New(`^[ \t]*\|[ \t]+(\S+)[ \t]+\|`), needs: likely},
	// A sentence or a prompt, whose value may follow in the next line.
	{after: lazyregexp.New(`^(?:\s+[^\s,;=]*[^\s,;=.:]){0,7}?(?:\s*(?::\s+|：\s*)|\s+(?:=|->|is|was|are|to|as|value|ist|lautet|est|es):?\s+(?:(?:now|set to|changed to|reset to)\s+)?)[(\[{<]?([^\s/])\S*(?:[\s"']|$)`), needs: nearby},
	{after: lazyregexp.New(`^(?:\s+[^\s,;=]+){0,7}(?::\s+|\s+(?:=|is|to)\s+)(\S+)\s*(?:\n|$)`), needs: nearby},
	{after: lazyregexp.New(`^["']?[:=][ \t]*(?:[|>][+-]?)?\r?\n[ \t]*(\S)`), needs: nearby},
	{after: lazyregexp.New(`^(?: phrase)? (?:(?i:for) [^\n,;]{1,80}(?::| =)|[(\[][^\n]{1,40}[)\]]:) ?(\S+)\s*(?:\n|$)`), needs: needs{never, never, named, named}},
}

var (
	flagValueAt = lazyregexp.New(`^(?:["']?,\s*|\s+)(?:\\\s+|- )?(["']?[^\s"'-])`)
	nextWord    = lazyregexp.New(`^(?:[ \t]+|[ \t]*[(\[{<])[(\[{<]?(\S)`)
	blockMark   = lazyregexp.New(`^["']?[:=][ \t]*(?:[|>][+-]?)?\r?\n`)
	field       = lazyregexp.New(`^(?:[a-z][\w.-]*=(?:[^=]|$)|[A-Z_]+=[^=]|[A-Za-z]+:)`)
	yamlKey     = lazyregexp.New(`^(?:- )?[\w.-]+:(?:\s|$)`)
	// another leads from one value of a name to the next, as from the old to the new.
	another  = lazyregexp.New(`^(?:\s*[-=]>\s*|` + betweenFields + valueField + `)`)
	nextItem = lazyregexp.New(`^,\s*(["'])`)
	// valueFirst ends where the name begins.
	valueFirst = lazyregexp.New(`(?:value|argument)["']?:? ?(["'].*?["'])(?: for (?:[a-z]+ ){0,2}|, ?["'](?:name|key)["']: ?)["']?(?:-\w, )?$`)
	// account is a user with a password, as in "credentials: admin/VALUE".
	account = lazyregexp.New(`^(?:\s+(?:are|is))?[\s:=]*["'(\[]*[\w.@-]+(?:[:/]| / )([^/\s])`)
	// ownLabel ends with a word that says what else the value after it is.
	ownLabel = lazyregexp.New(`(?i)(?:(?:\b|_)(?:u{0,2}id|pod|node|host|container|sandbox|namespace|member|digest|sha\d+|hash|checksum|fingerprint|serial|version|commit|image|volume|sn|[as]?kid|cn|for app|tenant)|name|[a-z](?-i:U?ID))["']?(?:[:=]| is| to)?[ \t]*["']?$`)
)

// A label is the name of a secret in a passage.
type label struct {
	*passage
	class
	name  []byte
	end   int // of the name
	yield func(start, end int, name string)
}

// labelled finds the value that a setting, a dump, a flag, a sentence or a prompt gives for the name of a secret.
func labelled(b []byte, at int, yield func(start, end int, name string)) {
	const reach = 300
	start, end := wordAround(b, at+1)
	if start > 0 && b[start-1] == '\\' { // the letters of an escape are no part of the name
		if n, _ := unescapeOne(b[start-1:]); start-1+n <= at {
			start += n - 1
		}
	}
	if i := bytes.IndexFunc(b[at:max(at, end)], func(r rune) bool { return r < 0x80 }); i >= len("암호") && letter(b[at+i]) { // these scripts need no blank before the value
		end = at + i
	}
	class := classOf(b, start, end)
	if class == noSecret || end < len(b) && b[end] == '/' && (class == maybe || b[end-1] == 's') || class == maybe && !mayHaveValue(b[start:end], b[end:]) {
		return
	}
	p := passageAt(b, start, reach)
	defer p.release()
	if p.at+end-start > len(p.text) {
		return
	}
	l := label{p, class, p.text[p.at : p.at+end-start], p.at + end - start, yield}
	l.findAfter()
	if class == password {
		l.findTold()
	}
	l.findBefore()
	l.findNearby()
}

// mayHaveValue spares the passage for most uses of "key" and "auth".
func mayHaveValue(name, rest []byte) bool {
	rest, _, _ = bytes.Cut(rest[:min(len(rest), nearness[maybe]+shortestWord)], []byte("\n"))
	rest = bytes.TrimLeft(rest, `\"':= `)
	return len(rest) > 0 && rest[0] != '/' && (bytes.ContainsAny(name, "_-") || bytes.ContainsAny(rest, "0123456789+!#$%@") || !wordy(rest[:valueEnd(rest, 0)]))
}

// follow returns where the value begins that an expression leads to from a place, or -1.
func (p *passage) follow(re *lazyregexp.Regexp, from int) int {
	switch m := re.FindSubmatchIndex(p.text[from:]); {
	case m == nil:
		return -1
	case len(m) > 2 && m[2] >= 0:
		return from + m[2]
	default:
		return from + m[1]
	}
}

func (l *label) findAfter() {
	for _, k := range links {
		if k.needs[l.class] == never {
			continue
		}
		if at := l.follow(k.after, l.end); at >= 0 && (k.before == nil || k.before.Match(l.text[:l.at])) {
			l.take(at, k.needs[l.class])
		}
	}
	if l.name[0] == '-' {
		l.take(l.follow(flagValueAt, l.end), certain[l.class])
	}
	if l.class == maybe {
		return
	}
	if at := l.follow(nextWord, l.end); at >= 0 {
		need, v := unusual, l.valueAt(at)
		if l.class == password || l.isSetting() && l.endsLine(v.end) {
			need = named
		}
		if v.quoted || !field.Match(v.text) {
			l.take(at, need)
		}
	}
	if at := l.follow(account, l.end); at >= 0 && (holdsLower(l.name, "cred") || holdsLower(l.name, "passwords")) && !port(l.text[at:]) {
		l.take(at, unusual)
	}
	if blockMark.Match(l.text[l.end:]) && !l.isKind() {
		p := passageAt(l.raw, int(l.places[l.at]), lineReach)
		defer p.release()
		p.block(p.at, func(line []byte, from, to int) bool {
			if yamlKey.Match(line) {
				return false
			}
			l.yield(from, to, "labelled")
			return true
		})
	}
}

func (l *label) findBefore() {
	const near = 32
	from, _ := lineAround(l.text, l.at)
	last := l.text[max(from, l.at-near):l.at]
	if l.class == maybe || !slices.ContainsFunc([]string{" for ", "name", "key"}, func(s string) bool { return bytes.Contains(last, []byte(s)) }) {
		return
	}
	if m := valueFirst.FindSubmatchIndex(l.text[from:l.at]); m != nil {
		l.take(from+m[2], word)
	}
}

// take yields the value at a place if it has a grade, and further values of the same name.
func (l *label) take(at int, need grade) {
	next := another
	if at > l.end && bytes.IndexByte(l.text[l.end:at], '[') >= 0 {
		next = nextItem
	}
	for at >= 0 {
		v := l.valueAt(at)
		if gradeOf(v.text) < need || l.isOther(v, at, need) {
			return
		}
		if !v.quoted && holdsLower(l.name, "phrase") && need == word { // it has blanks
			words := bytes.IndexFunc(l.text[v.end:], func(r rune) bool { return r != ' ' && notAlnum(r) })
			if words < 0 {
				words = len(l.text) - v.end
			}
			v.to = max(v.to, int(l.places[v.end+words]))
		}
		l.yield(v.from, v.to, "labelled")
		at = l.follow(next, v.end)
	}
}

// isKind reports the name of Kubernetes' kind, whose value is the name of an object as often as not.
func (l *label) isKind() bool {
	name := bytes.ToLower(l.name)
	qualified := slices.ContainsFunc([]string{"client ", "shared ", "cluster ", "app ", "signing ", "webhook "}, func(s string) bool { return hasLower(l.text[max(0, l.at-len(s)):], s) })
	return string(name) == "secret" && !qualified || bytes.HasSuffix(name, []byte("secrets")) || bytes.HasSuffix(name, []byte("pullsecret")) || bytes.HasSuffix(name, []byte("v1.secret"))
}

// isSetting reports a name that is no word of a sentence.
func (l *label) isSetting() bool {
	return !slices.Contains([]string{"secret", "token", "credential", "key", "pin"}, string(bytes.TrimSuffix(bytes.ToLower(l.name), []byte("s"))))
}

// endsLine reports whether nothing follows a place but the end of a line, or of a quoted message.
func (p *passage) endsLine(at int) bool {
	rest := bytes.TrimLeft(p.text[at:], " \t\r;")
	return len(rest) == 0 || rest[0] == '\n' || rest[0] == '"' && !wordAt(rest, 1)
}

var (
	// composite begins a value that has fields of its own.
	composite = lazyregexp.New(`^(?:[&*]?[\w.]*\{(?:["'}]|\w+:|$)|map\[|\[|\(\*?[\w.]+\)|\w+:(?:\w+)?$)`)
	// ofObject ends where the name of an object or a file begins, which says nothing of what follows.
	ofObject = lazyregexp.New(`(?i)(?:\b(?:secrets?|volume|configmaps?|pods?|container|serviceaccounts?|service) ["']?|[\w"]/["']?)$`)
)

// isOther reports that a value is something else than the secret.
func (l *label) isOther(v value, at int, need grade) bool {
	between := l.text[min(l.end, at):at]
	isID := uuid(v.text) || isHex(v.text)
	switch {
	case !v.quoted && composite.Match(v.text) && (!wordAt(v.text, 0) || bytes.ContainsAny(v.text, "{[") || bytes.ContainsAny(between, "{[")), ownLabel.Match(between), l.explains(v.text, at):
		return true
	case v.quoted && len(between) > 0 && bytes.IndexByte([]byte(" ,}"), v.text[0]) >= 0: // the quote ends a message
		return true
	case l.class == token && len(v.text) < 4 && digits(v.text) == len(v.text):
		return true
	case l.class == maybe:
		// Controllers and runtimes log the name or the ID of what they work on as its key.
		isKey := bytes.EqualFold(l.name, []byte("key")) && (isID && len(v.text) != 32 && len(v.text) != 40 || objectName.Match(v.text))
		return isKey || bytes.IndexByte(v.text, ':') > 0 && v.text[0] >= 'a'
	case l.isKind() && nameForm.Match(v.text) && v.text[0] >= 'a' && !isID && (objectName.Match(v.text) || turns(v.text) < 3):
		return bytes.IndexByte(v.text, '/') > 0 || need > word && objectName.Match(v.text) && infrastructure.Match(v.text) || len(bytes.TrimSpace(between)) == 0 && l.name[0] != '-' || l.name[len(l.name)-1] == 's'
	case need < unusual && !v.quoted && bytes.HasSuffix(between, []byte(" ")) && gradeOf(v.text) < unusual:
		return ofObject.Match(l.text[max(0, l.at-20):l.at]) || l.class == token && need == named && !l.endsLine(v.end) && digits(v.text) == 0
	}
	return false
}
