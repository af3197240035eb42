package blame

import (
	"encoding/json"
	"slices"
	"strings"
	"unicode"

	"coldplane/internal/model/syserr"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/userinfo"
	"coldplane/report"
)

// A message is an error, prepared for searching.
type message struct {
	text  string
	words []string // see wordsOf; without paths and --flags

	external    bool // it is about a dependency, the host or the data, not about configuration
	rejectsFlag bool // the flag parser wrote it
}

// maxMessage bounds the text that is searched.
const maxMessage = 8 << 10

var (
	// noise is the log header, advice, and lists of what would have been accepted.
	noise = lazyregexp.New(`^[IWEF]\d{4} [\d:.]+ +\d+ \S+\] |\S+\.go:\d+|"?command failed"?|bind: cannot assign requested address|\blogger="[\w.-]+"|\b(?:[Ss]et|[Uu]se) --\S+|` +
		`(?i:(?:supported|allowed|valid|possible) (?:values|options|formats|modes)(?: are|:)|(?:must be|expected) one of)[^\n]*?(?:: from file|\n|$)`)
	// external are the words of such errors that are no system errors: those of leases, raft and etcd's store, and wrappers.
	external = lazyregexp.New(`(?i)timed out|deadline exceeded|leader ?election lost|lost (?:master|lease)|failed to renew lease|no leader|leader changed|dial tcp|connection error|x509: cert|handshake|` +
		`poststarthook|is forbidden|unauthorized|backend quota|bbolt|freepages|tocommit|/member/|\bwal\b|walpb|cluster id mismatch|permanently removed|already been bootstrapped`)
	untrusted = lazyregexp.New(`signed by unknown authority|bad certificate|certificate required|unknown certificate authority`)
	// vague errors can come from a dependency as well as from the component's own flags.
	vague      = lazyregexp.New(`(?i)poststarthook|is forbidden|unauthorized`)
	fieldError = lazyregexp.New(`unknown field|Go struct field|[\w\]]\.[\w\[\]]+: (?:Invalid|Required|Unsupported|Duplicate) value`)
	flagParser = lazyregexp.New(`unknown (?:shorthand )?flag|flag provided but not defined|flag needs an argument|bad flag syntax|invalid argument ".*" for ".*" flag|invalid (?:boolean )?value ".*" for (?:flag )?-`)
	notWords   = lazyregexp.New(`(?:^|[\s"'(\[=])(?:/|--)[\w./-]+`)
)

func parse(text string) *message {
	var record struct{ Msg, Error, Err string }
	if json.Unmarshal([]byte(text), &record) == nil && record.Msg != "" {
		text = record.Msg + ": " + record.Error + record.Err
	}
	text = strings.NewReplacer(`\"`, `"`, `\n`, "\n", `\t`, " ", "cannot set --", "cannot have --").Replace(text[:min(len(text), maxMessage)])
	text = noise.ReplaceAllString(text, " ")
	return &message{
		text:        text,
		words:       wordsOf(notWords.ReplaceAllString(text, " . ")),
		external:    syserr.Classify(text).External() || external.MatchString(text),
		rejectsFlag: flagParser.MatchString(text),
	}
}

// wordsOf splits prose, flag names and Go names alike into lower-case singular words.
func wordsOf(s string) []string {
	var out []string
	for _, token := range strings.FieldsFunc(s, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
		start := 0
		for i := 1; i <= len(token); i++ {
			if i == len(token) || upper(token, i) && (!upper(token, i-1) || lower(token, i+1) && lower(token, i+2)) {
				w := strings.ToLower(token[start:i])
				if len(w) > 3 {
					w = strings.TrimSuffix(w, "s")
				}
				if short, ok := abbreviations[w]; ok {
					w = short
				}
				if n := len(out); w == "authority" && n > 0 && out[n-1] == "cert" {
					out, w = out[:n-1], "ca"
				}
				out, start = append(out, w), i
			}
		}
	}
	return out
}

var abbreviations = map[string]string{"configuration": "config", "certificate": "cert", "directory": "dir", "maximum": "max", "minimum": "min"}

func upper(s string, i int) bool { return i < len(s) && 'A' <= s[i] && s[i] <= 'Z' }
func lower(s string, i int) bool { return i < len(s) && 'a' <= s[i] && s[i] <= 'z' }

// fillers are words of flag names that say nothing about their subject.
var fillers = []string{"file", "config", "enable", "disable", "etcd", "kube", "api", "apiserver", "server", "to", "of", "use", "allow", "experimental", "name", "path", "cluster", "controller"}

func telling(word string) bool { return !slices.Contains(fillers, word) }

// says reports whether the message has these words in a row, however they are joined.
func (m *message) says(words []string) bool {
	for i := range m.words {
		rest, ok := strings.Join(words, ""), true
		for j := i; ok && j < len(m.words); j++ {
			if rest, ok = strings.CutPrefix(rest, m.words[j]); ok && rest == "" {
				return true
			}
		}
	}
	return false
}

// has reports whether s is in the message, and not as a part of a longer name, path or address.
func (m *message) has(s string) bool {
	continues := func(i, step int) bool {
		for _, j := range []int{i, i + step} {
			if j < 0 || j >= len(m.text) {
				return false
			}
			if c := rune(m.text[j]); c != '.' {
				return unicode.IsLetter(c) || unicode.IsDigit(c) || c == '-' || c == '_' || c == '@' || c == '/' && (step > 0 || !strings.HasSuffix(m.text[:j], "/"))
			}
		}
		return false
	}
	for from := 0; s != ""; {
		i := strings.Index(m.text[from:], s)
		if i < 0 {
			break
		}
		if i += from; !continues(i-1, -1) && !continues(i+len(s), 1) {
			return true
		}
		from = i + 1
	}
	return false
}

// position returns where s first stands alone in the message, or the message's length.
func (m *message) position(s string) int {
	for i, w := range strings.FieldsFunc(m.text, func(r rune) bool { return strings.ContainsRune(` ,="[]`, r) }) {
		if strings.TrimLeft(w, "-") == s {
			return i
		}
	}
	return len(m.text)
}

func (m *message) quotes(s string) bool {
	return s != "" && (strings.Contains(m.text, `"`+s+`"`) || strings.Contains(m.text, `'`+s+`'`))
}

// hasValue reports whether the message repeats a value that would not be there by chance.
func (m *message) hasValue(v string) bool {
	switch v {
	case "true", "false", "127.0.0.1", "::1", "localhost", "0.0.0.0", "kubernetes", "default", "kube-system", "v1":
		return false
	}
	plain := !strings.ContainsFunc(v, func(r rune) bool { return !unicode.IsLower(r) })
	return m.quotes(v) || len(v) >= 4 && !plain && m.has(v)
}

// mentions scores how clearly the message names a flag or repeats its value.
func (m *message) mentions(s *setting) int {
	if s.Name == "" {
		return 0
	}
	score, words := 0, wordsOf(s.Name)
	written, _, _ := strings.Cut(s.Text(), "=")
	switch {
	case m.has(written), m.has("--" + s.Name), m.has("-" + s.Name), len(words) > 1 && m.has(s.Name):
		score = byName
	case fieldError.MatchString(m.text): // its words are those of a file's fields
	case len(words) > 1 && slices.ContainsFunc(words, telling) && m.says(words):
		score = byWords
	case m.hints(words):
		score = byHint
	}
	if s.removed {
		return score
	}
	if slices.ContainsFunc(parts(s.Value), m.hasValue) {
		return max(score, byValue) + score/2
	}
	return score
}

// hints reports whether the message has two neighbouring words of a name.
func (m *message) hints(words []string) bool {
	for i, w := range words {
		if pair := words[max(i-1, 0) : i+1]; i > 0 && slices.ContainsFunc(pair, telling) && m.says(pair) {
			return true
		}
		if telling(w) && !slices.Contains(m.words, w) && m.says([]string{w}) { // certfile as CertFile
			return true
		}
	}
	return false
}

var (
	wantsPositive = lazyregexp.New(`(?i)non-positive|positive|greater than (?:0|zero)|negative|divide by zero|out of range`)
	notPositive   = lazyregexp.New(`^(?:-\d[\d.]*|0+)[a-zµ]*$`)
)

// shares counts what a message has in common with a flag: words of its name, its value, and
// a complaint that fits the value.
func (m *message) shares(s *setting) (n int) {
	if len(s.Value) >= 4 && s.Value != "true" && s.Value != "false" && m.has(s.Value) || notPositive.MatchString(s.Value) && wantsPositive.MatchString(m.text) {
		n += 2
	}
	for _, w := range wordsOf(s.Name) {
		if telling(w) && slices.Contains(m.words, w) {
			n++
		}
	}
	return n
}

// connects reports whether a candidate gives the address, the port, a certificate or the object of a
// failed request. It returns the field that has the address, if a file does.
func (m *message) connects(c candidate) (*field, bool) {
	dialed := func(v string) bool {
		u, err := userinfo.Parse(v)
		return err == nil && u.Host != "" && m.has(u.Host)
	}
	switch {
	case strings.HasSuffix(c.Name, "port"):
		return nil, m.has(c.Value)
	case len(c.files) == 1 && !c.files[0].config:
		return nil, untrusted.MatchString(m.text)
	case c.file != nil:
		if i := slices.IndexFunc(c.file.fields, func(f *field) bool { return dialed(f.Value) }); i >= 0 {
			return c.file.fields[i], true
		}
		return nil, false
	}
	return nil, c.change != nil && slices.ContainsFunc(c.List(), func(v string) bool { return (dialed(v) || m.quotes(v)) && !strings.Contains(c.change.was, v) })
}

// parts returns a value, its list items, the two sides of key=value items and the addresses of URLs.
func parts(value string) []string {
	if strings.HasPrefix(value, "/") && !strings.ContainsAny(value, "=#") {
		return nil // a file is a candidate of its own
	}
	out := []string{value}
	for item := range strings.SplitSeq(userinfo.Strip(value), ",") {
		out = append(out, item)
		if k, v, ok := strings.Cut(item, "="); ok {
			out, item = append(out, k, v), v
		}
		if u, err := userinfo.Parse(item); err == nil && u.Host != "" {
			out = append(out, u.Host)
		}
	}
	return out
}

// NamesPath reports an error that has a whole path.
func NamesPath(text, path string) bool { return parse(text).has(path) }

// NamesField reports an error that has the name of a changed flag or field, or a value that only one of its versions has.
func NamesField(text string, f report.ChangedField) bool {
	m, key := parse(text), &field{Path: strings.Split(f.Name, ".")}
	old, now := append(parts(f.From), f.From), append(parts(f.To), f.To)
	differs := func(v string) bool {
		const shortest = 6 // a number or a short word may be there by chance
		return slices.Contains(old, v) != slices.Contains(now, v) && len(v) >= shortest && m.hasValue(strings.TrimPrefix(v, "unix://"))
	}
	if slices.ContainsFunc(slices.Concat(old, now), differs) {
		return true
	}
	if strings.HasPrefix(f.Name, "--") {
		return m.has(f.Name)
	}
	words := wordsOf(key.Key())
	return len(words) > 1 && m.says(words) || slices.ContainsFunc(m.fieldPaths(), func(p []string) bool { return matches(key, p) > 0 })
}

// fieldPaths returns the keys of each field that the message names.
func (m *message) fieldPaths() (paths [][]string) {
	for _, p := range fieldPath.FindAllString(m.text, 16) {
		p, _, _ = strings.Cut(p, ":")
		paths = append(paths, strings.FieldsFunc(p, func(r rune) bool { return r == '.' || r == '[' || r == ']' }))
	}
	return paths
}
