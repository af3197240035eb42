package pseudonym

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A result is read and changed as JSON. So every field is covered, and a stored report is treated as a new one is.

// A field is the key of a JSON string, and that of the object around it.
type field struct{ parent, key string }

// holds returns the kind of name that is a field's whole value, or "" for any other text.
func (f field) holds(value string) kind {
	switch f.key {
	case "node", "nodes", "providerNode", "member", "members":
		return node
	case "namespace":
		return namespace
	case "actor", "user":
		return user
	case "sans":
		return host
	case "caseId", "domain":
		return other
	}
	switch f {
	case field{"members", "name"}:
		return node
	case field{"domains", "name"}:
		return other
	case field{"results", "subject"}, field{"rows", "subject"}:
		if value != report.SubjectAll {
			return node
		}
	}
	return ""
}

var isEnumKey = set(`kind state status severity severities confidence outcome reason role roles grounds op action plane format quorum
	chain keyMatch claim incident control userPlane asOfSource plan level usages`)

// isFixed reports whether a value is coldplane's own, which programs rely on.
func (f field) isFixed(value string) bool {
	switch f {
	case field{"inputs", "id"}, field{"inventory", "inputs"}, field{"messages", "id"}, field{"customRules", "id"}:
		return true
	case field{"waiver", "reason"}, field{"certificates", "role"}:
		return false
	}
	if at(value, 10) == 'T' {
		if _, err := time.Parse(time.RFC3339, value); err == nil {
			return true
		}
	}
	return f.parent == "tool" || slices.Contains([]string{"apiVersion", "input", "rule", "signature", "anonymized"}, f.key) ||
		f.key == "version" && isIP(value) || isEnumKey(f.key) && all(value, func(c byte) bool { return isLetter(c) || c == '-' })
}

// walk replaces the strings of decoded JSON, in a fixed order.
func walk(x any, f field, visit func(field, string) string) any {
	switch x := x.(type) {
	case string:
		if x != "" && !f.isFixed(x) {
			return visit(f, x)
		}
	case []any:
		for i := range x {
			x[i] = walk(x[i], f, visit)
		}
	case map[string]any:
		out := make(map[string]any, len(x))
		for _, key := range slices.Sorted(maps.Keys(x)) {
			value := walk(x[key], field{f.key, key}, visit)
			if !all(key, isLetter) && key != "sha256" { // data, and no field's name
				key = visit(field{}, key)
			}
			out[key] = value
		}
		return out
	}
	return x
}

func convert(from, to any) error {
	b, err := json.Marshal(from)
	if err != nil {
		return err
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	return d.Decode(to)
}

// LearnReport takes in a report. It begins with the parts that no flag changes, so that their pseudonyms stay.
func (t *Table) LearnReport(r *report.Report) error {
	var doc map[string]any
	if err := convert(r, &doc); err != nil {
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, m := range r.Messages {
		t.learnWords(m.ID)
		if text, ok := msg.Fill(m.ID, m.Args); ok {
			t.messages[text] = m
		}
	}
	facts, _ := doc["facts"].(map[string]any)
	cluster := take(facts, report.FactInventory, report.FactMembers, report.FactVersions, report.FactTopology, report.FactCluster)
	given, caseFile := take(doc, "plan", "inputs", "baseline"), take(facts, report.FactCaseFile)
	seen := map[string]bool{}
	learn := func(part any) {
		walk(part, field{}, t.learnField)
		walk(part, field{}, func(_ field, s string) string {
			if !seen[s] {
				seen[s] = true
				t.learn(s)
				t.learnArguments(t.messages[s])
			}
			return s
		})
	}
	for _, part := range []any{cluster, take(doc, "facts"), take(doc, "timeline", "findings"), doc, given} {
		learn(part)
	}
	if topology, ok := report.Fact[report.Topology](r, report.FactTopology); ok {
		if name, _, _ := strings.Cut(lower(topology.ControlPlaneEndpoint), ":"); all(name, isHostByte) {
			t.learnName(host, name)
			t.learnLabels(name)
		}
	}
	t.settle()
	for _, e := range t.entries {
		e.shown = true
	}
	learn(caseFile) // only some formats have it
	if file, ok := report.Fact[report.CaseFile](r, report.FactCaseFile); ok {
		t.learnCaseFile(file)
	}
	t.settle()
	return nil
}

// take moves some fields out of an object.
func take(object map[string]any, keys ...string) (fields []any) {
	for _, key := range keys {
		fields = append(fields, map[string]any{key: object[key]})
		delete(object, key)
	}
	return fields
}

// wholeID matches an ID, digest or UID. That of an input would confirm a guess of its content.
var wholeID = lazyregexp.New(`^(?:sha256:)?([0-9a-f]{14,128}|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})$`)

func (t *Table) learnField(f field, value string) string {
	s := lower(value)
	k := f.holds(value)
	switch m := wholeID.FindStringSubmatch(s); {
	case m != nil && (!all(s, isDigit) || len(s) == memberLength):
		t.id(m[1], 0)
	case f.key == "caseId":
		t.name(k, s).original = value
	case k == user && (strings.HasPrefix(s, "system:") || strings.Contains(s, "@")), k == host && !strings.Contains(s, ".") && !hasDigit(s) && t.isPlain(s):
	case k != "" && !strings.Contains(s, ", "):
		t.learnName(k, strings.TrimPrefix(s, "*."))
	}
	return value
}

// leads returns the text before each argument of a message.
func leads(m report.Message) []string {
	out := make([]string, len(m.Args))
	text, _ := msg.Fill(m.ID, slices.Repeat([]string{"\x00"}, len(m.Args)))
	between := strings.Split(lower(text), "\x00")
	for k, i := range msg.Verbs(m.ID) {
		if i >= 0 && i < len(out) && k < len(between) {
			out[i] = between[k]
		}
	}
	return out
}

func (t *Table) learnArguments(m report.Message) {
	for i, lead := range leads(m) {
		if strings.HasSuffix(lead, "namespace ") && all(m.Args[i], isHostByte) {
			t.learnName(namespace, lower(m.Args[i]))
		}
	}
}

// Apply returns a copy of the fields that a result has in JSON, with pseudonyms.
func Apply[T any](t *Table, result T) (out T, err error) {
	var doc any
	if err := convert(result, &doc); err != nil {
		return out, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.settle()
	doc = walk(doc, field{}, func(f field, s string) string {
		if f.holds(s) != "" || f.key == "names" && !isPart(s) {
			return t.replaceName(s)
		}
		return t.sentence(s)
	})
	err = convert(doc, &out)
	return out, err
}

// Report is Apply for the report that the table has learned. The copy can still be translated.
func (t *Table) Report(r *report.Report) (*report.Report, error) {
	out, err := Apply(t, r)
	if err != nil {
		return nil, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, m := range r.Messages {
		out.Messages[i].Args = t.arguments(m)
	}
	out.Anonymized = Notice
	return out, nil
}

// sentence replaces only in the arguments of a text that is one of the report's messages.
func (t *Table) sentence(text string) string {
	if done, ok := t.sentences[text]; ok {
		return done
	}
	t.sentences[text] = t.replace(text) // a stored message may be its own argument
	if m, ok := t.messages[text]; ok {
		if made, ok := msg.Fill(m.ID, t.arguments(m)); ok {
			t.sentences[text] = made
		}
	}
	return t.sentences[text]
}

func (t *Table) arguments(m report.Message) []string {
	args := slices.Clone(m.Args)
	for i, lead := range leads(m) {
		name := strings.Trim(args[i], `"`)
		e := t.names.get(name)
		isLabel := i == 0 && (strings.HasPrefix(m.ID, "%s: ") || strings.HasPrefix(m.ID, "%s %s: "))
		if e != nil && (!isPart(name) || isLabel && e.kind == node || hasSuffix(" "+lead, " on ", " node ", " member ", " held by ", " the name ", " record of ", " reached ", " namespace ")) {
			args[i] = strings.Replace(args[i], name, e.show(), 1)
		} else {
			args[i] = t.sentence(args[i])
		}
	}
	return args
}
