package redact

import (
	"bytes"
	"reflect"

	"google.golang.org/protobuf/encoding/protowire"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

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
	return field == "labels" || field == "nodeSelector" || field == "selector"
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

// jsonLabel is the policy of a member of a field that holdsLabels.
func jsonLabel(key []byte) *kubevalue.JSONPolicy {
	switch {
	case string(key) == "matchLabels":
		return &kubevalue.JSONPolicy{Any: jsonLabel}
	case secretLabelKey(key):
		return secretJSONLabel
	}
	return keepAllJSON
}

// withoutSecretLabels adds to the policy of a kept field of some type what its labels need.
func withoutSecretLabels(p *kubevalue.Policy, field string, t reflect.Type) *kubevalue.Policy {
	switch {
	case p.Action != kubevalue.Keep || !holdsLabels(field):
	case t.Kind() == reflect.Map:
		return &kubevalue.Policy{Action: kubevalue.MapKeys, MapValue: labelValue}
	case t == reflect.TypeFor[*metav1.LabelSelector]():
		sound := soundMessage(t.Elem())
		p.Edit = func(b []byte) { sound(b); maskMatchLabels(b) }
	}
	return p
}

// maskMatchLabels overwrites the secret labels in a LabelSelector in protobuf.
func maskMatchLabels(selector []byte) {
	const matchLabels protowire.Number = 1
	for key, value := range kubevalue.MapEntries(selector, matchLabels) {
		if secretLabelKey(key) {
			maskLabelValue(value)
		}
	}
}

// scalarLabel reports a YAML path that leads to a secretLabelKey.
func scalarLabel(path []string) bool {
	return len(path) > 1 && holdsLabels(path[len(path)-2]) && secretLabelKey([]byte(path[len(path)-1]))
}
