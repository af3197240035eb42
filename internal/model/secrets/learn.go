package secrets

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"maps"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	corev1 "k8s.io/api/core/v1"

	"coldplane/bundle/decode/yamldoc"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/redaction"
	"coldplane/internal/text/lazyregexp"
)

// A learner runs the collector's redactions on copies, and records what they overwrite and keep.
type learner struct {
	pods     map[[32]byte]bool // the digests of those that were read
	settings []setting
	public   []string
}

// A maskFunc masks YAML in place, and reports whether it could be parsed.
type maskFunc func([]byte) bool

func (l *learner) yaml(text []byte, r maskFunc) {
	file, err := yamldoc.Parse(text)
	if err != nil {
		l.invalidYAML(string(text))
		return
	}
	for _, d := range file.Docs {
		l.document(d, r)
	}
}

// document goes by way of JSON, which has no comments and no aliases.
func (l *learner) document(d *yamldoc.Doc, r maskFunc) {
	if text, err := d.JSON(); err == nil {
		l.json(text, r)
	}
}

// pod reads the parts of a mirror pod that come from its manifest.
func (l *learner) pod(p *corev1.Pod) {
	manifest := corev1.Pod{Spec: p.Spec}
	manifest.Labels, manifest.Annotations = p.Labels, p.Annotations
	if text, err := json.Marshal(manifest); err == nil && !l.pods[sha256.Sum256(text)] {
		l.pods[sha256.Sum256(text)] = true
		l.json(text, redaction.Manifest.Mask)
	}
}

func (l *learner) json(text []byte, r maskFunc) {
	// A letter of several bytes would become several letters, and move the columns after it.
	var lines bytes.Buffer
	if json.Indent(&lines, text, "", "") != nil {
		return
	}
	if redacted := lines.Bytes(); !r(redacted) || !l.trees(text, redacted) {
		l.invalidYAML(string(text))
	}
}

// trees compares two YAML texts, and reports whether they are more than scalars.
func (l *learner) trees(text, redacted []byte) bool {
	var a, b any
	if yaml.Unmarshal(text, &a) != nil || yaml.Unmarshal(redacted, &b) != nil {
		return false
	}
	if _, scalar := a.(string); scalar {
		return false
	}
	l.tree("", a, b)
	return true
}

func (l *learner) tree(name string, original, redacted any) {
	switch a := original.(type) {
	case map[string]any:
		b, _ := redacted.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(a)) {
			if key != "status" {
				l.tree(fieldName(a, key), a[key], b[key])
			}
		}
	case []any:
		b, _ := redacted.([]any)
		previous := ""
		for i := range min(len(a), len(b)) {
			arg, isText := a[i].(string)
			if after, _ := b[i].(string); isText {
				l.argument(previous, arg, after)
			} else {
				l.tree(name, a[i], b[i])
			}
			previous = arg
		}
	case string:
		b, _ := redacted.(string)
		if nested := a != b && strings.Contains(b, "kind: "); !nested || !l.trees([]byte(a), []byte(b)) {
			l.value(name, a, b)
		}
	}
}

// fieldName is the key of a field, except for the value of a variable or of a JSON patch.
func fieldName(object map[string]any, key string) string {
	for _, label := range []string{"name", "path"} {
		if name, ok := object[label].(string); ok && key == "value" {
			return path.Base(name)
		}
	}
	return key
}

// unnamed is the name of a value whose setting has none, or one that too many texts contain.
const unnamed = "?"

func (l *learner) value(name, text, redacted string) {
	if name == "name" || name == "" {
		name = unnamed
	}
	switch {
	case text == redacted:
		l.public = append(l.public, text)
	case len(text) != len(redacted), redact.Masked([]byte(redacted)):
		l.settings = append(l.settings, setting{name, strings.TrimSpace(text)})
	default: // such as the user and password of a URL
		l.public = append(l.public, redacted)
		for from, to := range overwritten(text, redacted) {
			l.settings = append(l.settings, setting{name, text[from:to]}, setting{value: text[from:to]})
		}
	}
}

func (l *learner) arguments(args []string) {
	previous := ""
	for i, redacted := range redact.Args(args) {
		l.argument(previous, args[i], redacted)
		previous = args[i]
	}
}

var assigned = lazyregexp.New(`^-{0,2}[A-Za-z_][\w.-]*=[^=]`)

// argument reads NAME=VALUE, the value of the flag before it, or a script.
func (l *learner) argument(previous, text, redacted string) {
	switch name, value, _ := strings.Cut(text, "="); {
	case text == redacted, len(text) != len(redacted):
		l.value(unnamed, text, redacted)
	case assigned.MatchString(text) && !strings.Contains(value, " --"):
		if flag := "--" + name + "=" + value; redact.Args([]string{flag})[0] != flag { // else it only lacks its dashes
			l.value(name, value, redacted[len(name)+1:])
		}
	case strings.HasPrefix(previous, "--") && !strings.Contains(previous, "="):
		l.value(previous, text, redacted)
	case strings.ContainsAny(text, " \n"):
		l.commandLine(text, redacted)
	default:
		l.value(unnamed, text, redacted)
	}
}

var commandWord = lazyregexp.New(`[^\s"'\\]+`)

func (l *learner) commandLine(text, redacted string) {
	previous := ""
	for _, m := range commandWord.FindAllIndex([]byte(text), -1) {
		word, after := text[m[0]:m[1]], redacted[m[0]:m[1]]
		if name, ok := strings.CutSuffix(previous, "="); ok && !assigned.MatchString(word) { // NAME="VALUE"
			l.value(name, word, after)
		} else {
			l.argument(previous, word, after)
		}
		previous = word
	}
}

var (
	// carrier is the beginning of a line whose value is variables or arguments.
	carrier = lazyregexp.New(`^\s*(?:Environment=|Exec\w+=|\w+=(?:["']?)-)`)
	// directive is one of systemd's other settings, or a comment.
	directive = lazyregexp.New(`^\s*(?:[#;]|[A-Z]+[a-z][A-Za-z]*=)`)
)

// unit reads a unit of systemd or an environment file.
func (l *learner) unit(text []byte) {
	redacted := bytes.Clone(text)
	redaction.Unit.Mask(redacted)
	for line := range strings.Lines(string(text)) {
		after := string(redacted[:len(line)])
		redacted = redacted[len(line):]
		if n := strings.IndexByte(line, '=') + 1; carrier.MatchString(line) {
			l.commandLine(line[n:], after[n:])
		} else if !directive.MatchString(line) {
			l.commandLine(line, after)
		}
	}
}

// looseSetting also matches an image with a tag, without a group, because that looks like an annotation.
var looseSetting = lazyregexp.New(`\bimage:[ \t]*["']?[\w.:/-]+:v?\d[\d.-]*\b|(--[\w-]+=[^\s"']+)|(\bvalue|[\w.-]+\.[a-z]+/[\w.-]+)["']?:[ \t]*["']?([^\n"']+)`)

// invalidYAML finds flags, variables and annotations by their form. The collector keeps no value
// of such a file, but a report has to show the line that is wrong.
func (l *learner) invalidYAML(text string) {
	for _, m := range looseSetting.FindAllStringSubmatch(text, -1) {
		if m[1] != "" {
			l.arguments(m[1:2])
		} else if m[2] != "" {
			l.settings = append(l.settings, setting{m[2], strings.TrimSpace(m[3])})
		}
	}
}
