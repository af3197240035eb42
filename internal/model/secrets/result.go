package secrets

import (
	"reflect"
	"slices"
	"strings"

	"coldplane/bundle/redact"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/text/msg"
	"coldplane/internal/text/userinfo"
	"coldplane/report"
)

// Mask masks the secrets in every exported string of a report or a diff, and reports whether it
// found any. What the result shares with others is copied first. A text that the table knows keeps
// its wording, and the table learns the masked text. A command with a secret is left out.
func Mask[T report.Report | report.Diff](s *Set, result *T, messages *msg.Table) bool {
	out, changed := masker{s, messages}.value(reflect.ValueOf(result).Elem(), nil)
	*result = out.Interface().(T)
	return changed
}

type masker struct {
	*Set
	messages *msg.Table
}

// unmasked are the fields that hold coldplane's own words and IDs, and those that withoutCommands handles.
var unmasked = map[string]bool{
	"APIVersion": true, "Kind": true, "ID": true, "Rule": true, "Node": true, "Input": true, "Role": true, "State": true,
	"Finding": true, "Control": true, "UserPlane": true, "References": true, "Command": true, "Check": true,
}

func isUnmasked(f reflect.StructField) bool {
	return !f.IsExported() || f.Name == "Messages" || f.Name == "CustomRules" ||
		unmasked[f.Name] && (f.Type.Kind() == reflect.String || f.Type == reflect.TypeFor[[]string]())
}

// value returns v, or a copy of it without secrets.
func (m masker) value(v reflect.Value, in scope) (out reflect.Value, changed bool) {
	out = v
	edit := func() reflect.Value {
		if !changed {
			out, changed = shallowCopy(v), true
		}
		return out
	}
	switch v.Kind() {
	case reflect.String:
		if v.Type() == reflect.TypeFor[string]() { // other types are enumerations
			if text := m.text(v.String(), in); text != v.String() {
				edit().SetString(text)
			}
		}
	case reflect.Interface:
		return m.value(v.Elem(), in)
	case reflect.Pointer:
		if target, ok := m.value(v.Elem(), in); ok {
			return shallowCopy(target).Addr(), true
		}
	case reflect.Slice:
		for i := range v.Len() {
			if item, ok := m.value(v.Index(i), in); ok {
				edit().Index(i).Set(item)
			}
		}
	case reflect.Map:
		for key, item := range v.Seq2() {
			if item, ok := m.value(item, m.widen(in, key.String())); ok {
				edit().SetMapIndex(key, item)
			}
		}
	case reflect.Struct:
		if safe := m.withoutCommands(v.Interface()); safe != nil {
			edit().Set(reflect.ValueOf(safe))
		}
		for i := range v.NumField() {
			if f := v.Field(i); f.Kind() == reflect.String {
				in = m.widen(in, f.String())
			}
		}
		for i := range v.NumField() {
			if v.Field(i).IsZero() || isUnmasked(v.Type().Field(i)) {
				continue
			}
			if field, ok := m.value(out.Field(i), in); ok {
				edit().Field(i).Set(field)
			}
		}
	}
	return out, changed
}

func shallowCopy(v reflect.Value) reflect.Value {
	out := reflect.New(v.Type()).Elem()
	switch v.Kind() {
	case reflect.Slice:
		out.Set(reflect.AppendSlice(out, v))
	case reflect.Map:
		out.Set(reflect.MakeMap(v.Type()))
		for key, item := range v.Seq2() {
			out.SetMapIndex(key, item)
		}
	default:
		out.Set(v)
	}
	return out
}

func (m masker) text(text string, in scope) string {
	out := m.byForm(m.mask(text, in))
	if out == text {
		return text
	}
	message, ok := m.messages.Of(text)
	if !ok || slices.Contains(message.Args, text) {
		return out
	}
	in, message.Args = m.widen(in, text), slices.Clone(message.Args)
	for i, arg := range message.Args {
		message.Args[i] = m.text(arg, in)
	}
	filled, ok := msg.Fill(message.ID, message.Args)
	if !ok || m.byForm(filled) != filled { // a secret may span several arguments
		return out
	}
	m.messages.Add(filled, message)
	return filled
}

// byForm masks what certainly has the form of a secret, also from objects in a database, such as a webhook's URL.
func (m masker) byForm(text string) string {
	if strings.Contains(text, "EnvVar{") { // a container's masked addresses and numbers look real
		text = string(redact.Display([]byte(text)))
	}
	out := text
	if b := []byte(text); m.raw && redact.Check(b) {
		out = string(b)
	} else if strings.Contains(text, "@") { // bundles of earlier releases kept some passwords
		out = redact.URLCredentials(text)
	}
	if out == text {
		return text
	}
	return strings.ReplaceAll(out, "$(xxxxxx)", masked.Unknown) // which was taken for the user of a URL
}

// withoutCommands returns a step or an edit without what would hold a mask, or nil if it can stay as it is.
func (m masker) withoutCommands(x any) any {
	secret := func(command string) bool {
		return strings.Contains(command, masked.Unknown) || m.mask(command, nil) != command || userinfo.Strip(command) != command
	}
	explain := func(text string) string {
		return m.messages.Render(msg.Sentences(msg.Plain(text), msg.Text("A command is left out, because it may hold a secret. Take the value from the file on the node.")))
	}
	switch x := x.(type) {
	case report.Step:
		before := x
		if secret(x.Command) {
			x.Command, x.Diff = "", ""
		}
		if secret(x.Check + "\n" + x.Expect) {
			x.Check, x.Expect, x.WaitSeconds = "", "", 0
		}
		if x.Command != before.Command || x.Check != before.Check {
			x.Text, x.Brief, x.Source = explain(x.Text), report.BriefStep{}, nil // the other forms have the same commands
			return x
		}
	case report.PlanStep:
		if secret(x.Command) {
			return report.PlanStep{Node: x.Node, Text: explain(x.Text)}
		}
	case report.Collect:
		if secret(x.Command) {
			return report.Collect{What: explain(x.What)}
		}
	case report.Change:
		if secret(x.Flag + "=" + x.Value + " " + x.Old) {
			return report.Change{}
		}
	}
	return nil
}
