package redact

import (
	"bytes"
	"maps"
	"reflect"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"coldplane/bundle/decode/kubevalue"
	"coldplane/internal/text/lazyregexp"
)

// Labels of objects are kept, except where the key calls the value a password or a token.

// secretLabelKey reports such a key. Its prefix only names who defined it.
func secretLabelKey(key []byte) bool {
	name := key[bytes.LastIndexByte(key, '/')+1:]
	return mayNameSecret(name) && classOf(name, 0, len(name)) >= token
}

// mayNameSecret spares classOf for the labels that every object has.
func mayNameSecret(name []byte) bool {
	for _, part := range [...]string{"pass", "pw", "secret", "token", "cred", "key", "psk", "pin", "jwt"} {
		if holdsLower(name, part) {
			return true
		}
	}
	return false
}

// maskLabelValue overwrites the value of a secretLabelKey, unless it is a switch.
func maskLabelValue(value []byte) {
	if gradeOf(value) != blank {
		mask(value)
	}
}

// Label returns the value of a label, overwritten if its key calls it a secret.
func Label(key, value string) string {
	if !secretLabelKey([]byte(key)) {
		return value
	}
	b := []byte(value)
	maskLabelValue(b)
	return string(b)
}

// labelItem matches KEY=VALUE in a list such as --node-labels. A shorter value is a level of --vmodule.
var labelItem = lazyregexp.New(`([\w./-]+)=([^\s,"'/]{4,})(?:[\s,"']|$)`)

// maskLabelList overwrites the secret labels in the value of a flag.
func maskLabelList(b []byte) {
	if bytes.IndexByte(b, '=') < 0 {
		return
	}
	for _, m := range labelItem.FindAllSubmatch(b, -1) {
		if m[1][0] != '-' && secretLabelKey(m[1]) {
			maskLabelValue(m[2])
		}
	}
}

// holdsLabels reports the fields of an object whose keys are those of labels.
func holdsLabels(field string) bool {
	return field == "labels" || field == "nodeSelector" || field == "selector" || field == "matchLabels"
}

var (
	secretLabel     = &kubevalue.Policy{Action: kubevalue.Keep, Text: true, Edit: maskLabelValue}
	secretJSONLabel = &kubevalue.JSONPolicy{Keep: true, Edit: inJSON(maskLabelValue)}
	keepAllJSON     = &kubevalue.JSONPolicy{Keep: true}
)

// labelValue is the policy of a label's value in protobuf.
func labelValue(key []byte) *kubevalue.Policy {
	if secretLabelKey(key) {
		return secretLabel
	}
	return keepText
}

// jsonLabel is the policy of a label's value in JSON.
func jsonLabel(key []byte) *kubevalue.JSONPolicy {
	if secretLabelKey(key) {
		return secretJSONLabel
	}
	return keepAllJSON
}

// A labelField is a map of labels, or a field of a message that has such maps somewhere below it.
type labelField struct {
	name   string // in JSON; "" if it is inlined there
	number protowire.Number
	below  []labelField // nil for the map itself
}

func isLabelMap(field string, t reflect.Type) bool {
	return holdsLabels(field) && t == reflect.TypeFor[map[string]string]()
}

// labelFields finds the labels in a type by its definition, so that no list of selectors has to be kept.
func labelFields(t reflect.Type) (fields []labelField) {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return nil
	}
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		field := labelField{name: name, number: tagNumber(f.Tag.Get("protobuf"))}
		if field.number == 0 {
			continue
		}
		if field.below = labelFields(f.Type); field.below != nil || isLabelMap(name, f.Type) {
			fields = append(fields, field)
		}
	}
	return fields
}

// withoutSecretLabels adds to the policy of a kept field of some type what its labels need.
func withoutSecretLabels(p *kubevalue.Policy, field string, t reflect.Type) *kubevalue.Policy {
	if p.Action != kubevalue.Keep {
		return p
	}
	if isLabelMap(field, t) {
		return &kubevalue.Policy{Action: kubevalue.MapKeys, MapValue: labelValue}
	}
	if fields, sound := labelFields(t), p.Edit; fields != nil {
		p.Edit = func(b []byte) { sound(b); maskLabelsIn(b, fields) }
	}
	return p
}

// maskLabelsIn overwrites the secret labels of a message in protobuf.
func maskLabelsIn(message []byte, fields []labelField) {
	for _, f := range fields {
		if f.below != nil {
			for content := range kubevalue.Contents(message, f.number) {
				maskLabelsIn(content, f.below)
			}
			continue
		}
		for key, value := range kubevalue.MapEntries(message, f.number) {
			if secretLabelKey(key) {
				maskLabelValue(value)
			}
		}
	}
}

// jsonWithoutSecretLabels is the policy in JSON of a kept field of some type.
func jsonWithoutSecretLabels(field string, t reflect.Type) *kubevalue.JSONPolicy {
	if isLabelMap(field, t) {
		return &kubevalue.JSONPolicy{Any: jsonLabel}
	}
	if fields := labelFields(t); fields != nil {
		return jsonLabelsIn(fields)
	}
	return &kubevalue.JSONPolicy{Keep: true}
}

func jsonLabelsIn(fields []labelField) *kubevalue.JSONPolicy {
	p := &kubevalue.JSONPolicy{Fields: map[string]*kubevalue.JSONPolicy{}, Any: func([]byte) *kubevalue.JSONPolicy { return keepAllJSON }}
	for _, f := range fields {
		switch {
		case f.below == nil:
			p.Fields[f.name] = &kubevalue.JSONPolicy{Any: jsonLabel}
		case f.name == "":
			maps.Copy(p.Fields, jsonLabelsIn(f.below).Fields)
		default:
			p.Fields[f.name] = jsonLabelsIn(f.below)
		}
	}
	return p
}

// scalarLabel reports a YAML path that leads to a secretLabelKey.
func scalarLabel(path []string) bool {
	return len(path) > 1 && holdsLabels(path[len(path)-2]) && secretLabelKey([]byte(path[len(path)-1]))
}
