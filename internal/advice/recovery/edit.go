package recovery

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze/logs/scan"
	"coldplane/bundle/redact"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/secrets"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// An edit is a change of a text file, as a sed script and as a diff.
type edit struct {
	lines  []string
	script []string
	diff   []string
	shows  string // text that the file holds afterwards; "" when lines were only removed
	drops  string // text that it no longer holds
	added  bool   // a flag is new
	old    []oldValue

	commented map[int]bool     // lines whose masked comment was cut off
	inserted  map[int][]string // lines before that of an index
	deleted   map[int]bool
}

// plain matches values that need no quoting in YAML, an environment file or a unit.
var plain = lazyregexp.New(`^[\w./:=,@+*\[\]-]*$`)

// newEdit works out changes on the text of a file. ok is false if one of them does not apply to
// exactly one place, or touches a line with a secret.
func newEdit(text string, changes ...report.Change) (e *edit, ok bool) {
	e = &edit{inserted: map[int][]string{}, deleted: map[int]bool{}}
	e.lines, e.commented = uncommented(text)
	for _, c := range changes {
		if c.Op == replaceScalar {
			ok = e.replaceScalar(c)
		} else {
			ok = plain.MatchString(c.Flag) && plain.MatchString(c.Value) && e.apply(c)
		}
		if !ok {
			return nil, false
		}
	}
	return e, true
}

func (e *edit) apply(c report.Change) bool {
	if c.Op == report.ReplaceText {
		defer func(flag string) { e.shows = cmp.Or(flag, e.shows) }(e.shows) // only a flag shows in the arguments of the process
		return c.Line > 0 && c.Line <= len(e.lines) && c.Old != "" && strings.Contains(e.lines[c.Line-1], c.Old) && e.replace(c.Line-1, c.Old, c.Value)
	}
	if redact.SecretFlag("--"+c.Flag) && !path.IsAbs(c.Value) {
		return false
	}
	at := e.find(c.Flag)
	if len(at) != 1 {
		return len(at) == 0 && c.Op == report.SetFlag && e.add(c.Flag, c.Value)
	}
	// Where it can, sed goes by the name alone: the collector may have overwritten the value.
	t := at[0]
	old, key := t.name+t.rest, t.name+t.rest[:min(1, len(t.rest))]
	last := t.rest != "" && strings.HasSuffix(e.lines[t.line], old)
	if overwritten := len(t.rest) > 2 && redact.Masked([]byte(t.rest)) || last && secrets.InFlag("--"+c.Flag+t.rest); overwritten && last {
		e.lines[t.line], old = strings.TrimSuffix(e.lines[t.line], t.rest)+"=...", t.name+"=..."
	} else if overwritten {
		return false
	}
	switch now := t.name + "=" + c.Value; {
	case c.Op == report.RemoveFlag:
		return e.remove(t.line, old, key)
	case c.Op == report.RenameFlag:
		return e.replace(t.line, key, t.spell(c.Value)+key[len(t.name):])
	case old == now:
		return true
	case !e.replace(t.line, old, now):
		return false
	case last && e.commented[t.line]:
		e.script[len(e.script)-1] = e.address(t.line, key) + "s|" + pattern(key) + "[^[:space:]]*|" + replacement(now) + "|"
	case last:
		e.script[len(e.script)-1] = e.address(t.line, key) + "s|" + pattern(key) + ".*|" + replacement(now) + "|"
	}
	return true
}

// A token is a flag as a file spells it.
type token struct {
	line       int
	name, rest string // "--quota-backend-bytes" or "ETCD_QUOTA_BACKEND_BYTES", and "=1024"
}

// spell writes the name of another flag in the same way.
func (t token) spell(flag string) string {
	if strings.HasPrefix(t.name, "ETCD_") {
		return variable(flag)
	}
	return strings.TrimSuffix(t.name, strings.TrimLeft(t.name, "-")) + flag
}

func variable(flag string) string {
	return "ETCD_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// find returns where a flag is set: as a list item of a manifest or of k3s's configuration, as a
// word of a command line, or as etcd's environment variable.
func (e *edit) find(flag string) (out []token) {
	name := regexp.QuoteMeta(flag)
	re := regexp.MustCompile(`(?:^|[\s"'=])(--` + name + `|` + regexp.QuoteMeta(variable(flag)) + `)(=(?:"[^"]*"|[^\s"']*))?(?:$|[\s"'])|^\s*- ["']?(` + name + `)(=[^\s"']*)`)
	for i, line := range e.lines {
		if m := re.FindStringSubmatch(line); m != nil && !strings.HasPrefix(strings.TrimSpace(line), "#") {
			t := token{i, m[1] + m[3], m[2] + m[4]}
			if !e.whole(t) {
				return []token{t, t}
			}
			out = append(out, t)
		}
	}
	return out
}

// whole reports whether a token holds all of its flag's value.
func (e *edit) whole(t token) bool {
	_, after, _ := strings.Cut(e.lines[t.line], t.name+t.rest)
	next := strings.Trim(after, ` "'\`+"\r\t")
	if t.rest == "" && next == "" && t.line+1 < len(e.lines) { // the value may be the next item
		item, ok := strings.CutPrefix(strings.TrimSpace(e.lines[t.line+1]), "- ")
		return !ok || strings.HasPrefix(strings.TrimLeft(item, `"'`), "-")
	}
	return next == "" || strings.HasPrefix(next, "--") || strings.HasPrefix(next, "#")
}

func (e *edit) replace(i int, old, now string) bool {
	before := e.lines[i]
	if !showable(before) {
		return false
	}
	e.expect(i, e.address(i, old) != "", strings.TrimSuffix(old, "..."))
	e.script = append(e.script, e.address(i, old)+"s|"+pattern(old)+"|"+replacement(now)+"|")
	e.lines[i], e.shows = strings.Replace(before, old, now, 1), now
	e.diff = append(e.diff, "-"+strings.TrimRight(before, "\r"), "+"+strings.TrimRight(e.lines[i], "\r"))
	return true
}

// remove takes text, a flag with its value, out of a line. key is its beginning.
func (e *edit) remove(i int, text, key string) bool {
	line := e.lines[i]
	if strings.Trim(strings.Replace(line, text, "", 1), ` -"'`+"\r\t") != "" { // one word of several
		ok := !strings.HasSuffix(text, "=...") && e.replace(i, text, "")
		e.shows, e.drops = "", key
		return ok
	}
	if !showable(line) || e.address(i, key) != "" {
		return false
	}
	e.script = append(e.script, `\|`+pattern(key)+"|d")
	e.diff, e.drops = append(e.diff, "-"+strings.TrimRight(line, "\r")), key
	e.expect(i, false, strings.TrimSuffix(text, "..."))
	e.lines[i], e.deleted[i] = "", true // sed counts the lines of its input
	return true
}

// setting matches a line that holds one flag or variable and nothing else.
var setting = lazyregexp.New(`^(\s*- --|ETCD_)[\w-]+=\S*$`)

// add puts a flag before the first one that has a line of its own.
func (e *edit) add(flag, value string) bool {
	i := slices.IndexFunc(e.lines, setting.MatchString)
	if i < 0 {
		return false
	}
	e.shows = variable(flag) + "=" + value
	line := e.shows
	if lead := setting.FindStringSubmatch(e.lines[i])[1]; lead != "ETCD_" {
		e.shows, line = "--"+flag+"="+value, lead+flag+"="+value
	}
	// First in the script, so that a later command may delete the line that it stands before.
	e.script = slices.Insert(e.script, 0, strconv.Itoa(i+1)+`i\`+line)
	e.anchor(i)
	e.inserted[i] = append(e.inserted[i], line)
	e.diff, e.added = append(e.diff, "+"+line), true
	return true
}

// address limits a sed command to a line if its text occurs on others too.
func (e *edit) address(i int, text string) string {
	for j, line := range e.lines {
		if j != i && strings.Contains(line, text) {
			return strconv.Itoa(i + 1)
		}
	}
	return ""
}

// showable reports whether a line is as it is on the node, and holds no secret.
func showable(line string) bool {
	return !strings.Contains(line, redact.Marker) && !overwrittenWord.MatchString(line) && scan.Redact(line) == line
}

var trailingComment = lazyregexp.New(`^(\s*[^\s#].*?)\s+#(.*)$`)

// uncommented returns the lines of a text without the comments that follow a setting and that the
// collector overwrote. An edit can neither match nor show them, and leaves them in the node's file.
func uncommented(text string) (lines []string, commented map[int]bool) {
	lines, commented = strings.Split(text, "\n"), map[int]bool{}
	for i, line := range lines {
		m := trailingComment.FindStringSubmatch(line)
		if m != nil && redact.Masked([]byte(m[2])) && strings.Count(m[1], `"`)%2 == 0 && strings.Count(m[1], "'")%2 == 0 {
			lines[i], commented[i] = m[1], true
		}
	}
	return lines, commented
}

// overwrittenWord matches a word that the collector overwrote.
var overwrittenWord = lazyregexp.New(`\b[x1]*xx[x1]*\b`)

var (
	pattern     = strings.NewReplacer(`\`, `\\`, "|", "[|]", "[", `\[`, "*", `\*`, "^", `\^`, "$", `\$`).Replace
	replacement = strings.NewReplacer(`\`, `\\`, "|", `\|`, "&", `\&`).Replace
)

// sed is the command that prints the changed file, or with "-i" changes it.
func (e *edit) sed(options, file string) string {
	words := strings.Fields("sed " + options)
	for _, s := range e.script {
		words = append(words, "-e", shell.Quote(s))
	}
	return strings.Join(append(words, shell.Quote(file)), " ")
}
