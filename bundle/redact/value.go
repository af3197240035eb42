package redact

import (
	"bytes"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"strings"
	"time"

	"coldplane/bundle/decode/kubevalue"
)

// Values scrubs values of a store by kind. It is safe for concurrent use when
// Secret is.
type Values struct {
	level    Level
	meta     compiled // of any object
	kinds    map[string]compiled
	any      compiled // kinds without a list
	bare     compiled // LevelStructure
	system   compiled // pods of kube-system
	sysEvent compiled
	token    compiled // bootstrap tokens
	cm       compiled // ConfigMaps that are kept
	rootCA   compiled // kube-root-ca.crt of every namespace
	cr       *kubevalue.JSONPolicy
	app      *kubevalue.JSONPolicy // Argo CD's Applications
	foreign  *kubevalue.JSONPolicy // JSON that is not of Kubernetes
	flags    *flagSet
	secret   func(name, value []byte)
}

// NewValues prepares the policies of a level. secret, if not nil, sees every
// entry of a Secret's data before it is overwritten.
func NewValues(l Level, secret func(name, value []byte)) *Values {
	return newValues(l, kinds(), secret)
}

func newValues(l Level, lists map[string]kindPolicy, secret func(name, value []byte)) *Values {
	v := &Values{level: l, kinds: map[string]compiled{}, flags: harmlessFlags(), secret: secret}
	e := edits{
		"flags": func(b []byte) { v.flags.argument(b) },
		"text":  func(b []byte) { Text(b) },
		"url":   maskURL,
		"pem":   soundPEM,
		"route": maskRoute,
		"event": maskEventMessage,
	}
	v.meta = metadata(l)
	for name, k := range lists {
		v.kinds[name] = compile(k, e).withMeta(v.meta)
	}
	v.any = compile(kindPolicy{}, nil).withMeta(v.meta)
	v.bare = compile(kindPolicy{}, nil).withMeta(metadata(LevelStructure))
	v.system = compile(kindPolicy{lists["v1/Pod"].typ, join(lists["v1/Pod"].paths, systemPodPaths)}, e).withMeta(v.meta)
	v.sysEvent = compile(kindPolicy{lists["v1/Event"].typ, append([]string{"message|text"}, eventPaths...)}, e).withMeta(v.meta)
	v.kinds["v1/Secret"] = v.mapValues("v1/Secret", "data", e, publicPart)
	v.token = v.mapValues("v1/Secret", "data", e, tokenPart)
	v.cm = v.mapValues("v1/ConfigMap", "data", e, configMapEdit)
	v.rootCA = v.mapValues("v1/ConfigMap", "data", e, func(k []byte) (bool, func([]byte)) {
		_, edit := configMapEdit(k)
		return string(k) == "ca.crt", edit
	})
	if l == LevelStructure {
		v.foreign = hidden
	}
	v.cr = v.crPolicy()
	v.app = v.crPolicy("status.sync.status", "status.health.status", "status.reconciledAt")
	return v
}

// mapValues is a kind's policy with some values of one map kept, after an edit.
func (v *Values) mapValues(kind, field string, e edits, keep func(key []byte) (bool, func([]byte))) compiled {
	k := baseKinds()[kind]
	c := compile(k, e).withMeta(v.meta)
	c.proto.SetField(number(k.typ, field), &kubevalue.Policy{Action: kubevalue.MapKeys, MapValue: func(key []byte) *kubevalue.Policy {
		if ok, edit := keep(key); ok {
			return &kubevalue.Policy{Action: kubevalue.Keep, Edit: edit}
		}
		return nil
	}})
	spelling := inJSON
	if kind == "v1/Secret" {
		spelling = inBase64
	}
	c.json.Fields[field] = &kubevalue.JSONPolicy{Any: func(key []byte) *kubevalue.JSONPolicy {
		if ok, edit := keep(key); ok {
			return &kubevalue.JSONPolicy{Keep: true, Edit: spelling(edit)}
		}
		return nil
	}}
	return c
}

// crPolicy keeps the conditions of a custom resource, and some more of it.
func (v *Values) crPolicy(more ...string) *kubevalue.JSONPolicy {
	c := compile(kindPolicy{}, nil).withMeta(v.meta)
	if v.level != LevelStructure {
		for _, p := range append(conditions("status.conditions"), more...) {
			setJSON(c.json, strings.Split(p, "."), &kubevalue.JSONPolicy{Keep: true})
		}
	}
	return c.json
}

// configMapEdit says what becomes of a value of a ConfigMap that is kept: CA
// certificates and CoreDNS's Corefile stay, configurations lose the fields that
// are not on their list.
func configMapEdit(key []byte) (bool, func([]byte)) {
	switch k := string(key); {
	case strings.HasPrefix(k, "jws-"):
		return false, nil
	case k == "Corefile":
		return true, func(b []byte) { Text(b) }
	case k == "ca.crt", strings.HasSuffix(k, "ca-file"):
		return true, func(b []byte) {
			if !onlyCertificates(b) {
				mask(b)
			}
		}
	case strings.HasPrefix(k, "requestheader-"):
		return true, func(b []byte) { Check(b) }
	}
	return true, KubeadmText
}

// publicPart keeps the certificates of a Secret, where they are nothing else: the
// key beside them is overwritten like any other value.
func publicPart(key []byte) (bool, func([]byte)) {
	if k := string(key); k != "tls.crt" && k != "ca.crt" {
		return false, nil
	}
	return true, only(onlyCertificates)
}

// tokenPart keeps of a bootstrap token until when it holds and what it may do, where
// that reads as it must.
func tokenPart(key []byte) (bool, func([]byte)) {
	switch string(key) {
	case "expiration":
		return true, only(func(b []byte) bool {
			_, err := time.Parse(time.RFC3339, string(b))
			return err == nil
		})
	case "usage-bootstrap-authentication", "usage-bootstrap-signing":
		return true, only(func(b []byte) bool { return string(b) == "true" || string(b) == "false" })
	}
	return false, nil
}

// only overwrites a value of a Secret unless it is what may stay.
func only(harmless func([]byte) bool) func([]byte) {
	return func(b []byte) {
		if !harmless(b) {
			kubevalue.FillText(b)
		}
	}
}

// onlyCertificates reports whether a text is X.509 certificates in PEM and
// nothing else.
func onlyCertificates(b []byte) bool {
	any := false
	for b = bytes.TrimSpace(b); len(b) > 0; b = bytes.TrimSpace(b) {
		if !bytes.HasPrefix(b, []byte("-----BEGIN CERTIFICATE-----")) {
			return false
		}
		block, rest := pem.Decode(b)
		if block == nil || block.Type != "CERTIFICATE" || len(block.Headers) > 0 {
			return false
		}
		if _, err := x509.ParseCertificate(block.Bytes); err != nil {
			return false
		}
		// Decode skips what it cannot read: the block must be the first one.
		if bytes.Count(b[:len(b)-len(rest)], []byte("-----BEGIN")) != 1 {
			return false
		}
		any, b = true, rest
	}
	return any
}

// KubeadmText overwrites in place what must not stay in a kept configuration
// text: values of flags that are not on the list, and secret shapes.
func KubeadmText(b []byte) {
	yamlInPlace(b, configScalar)
	Check(b)
}

// Scrub overwrites one value in place. What cannot be parsed is overwritten
// whole.
func (v *Values) Scrub(key, value []byte) {
	if kubevalue.IsBootstrapKey(key) {
		kubevalue.FillText(value)
		return
	}
	if v.level == LevelSecrets { // the other levels overwrite such annotations
		kubevalue.MaskSnapshotTokenHash(value)
	}
	secretKey := bytes.Contains(key, []byte("/secrets/"))
	switch kubevalue.FormOf(value) {
	case kubevalue.Empty:
	case kubevalue.Encrypted:
		p := kubevalue.EncryptionPrefix(value)
		kubevalue.FillText(value[len(p):])
	case kubevalue.Protobuf:
		v.protobuf(key, value, secretKey)
	case kubevalue.JSON:
		v.json(key, value, secretKey)
	default:
		if v.stays(value, secretKey || maySaySecret(value)) || harmlessValue(key, value) {
			return
		}
		kubevalue.FillText(value)
	}
}

// stays reports whether a value is left as it is: at the lowest level all that is
// no Secret and shows none. Others, such as the signatures that kubeadm keeps in
// cluster-info, are overwritten as at the next level.
func (v *Values) stays(value []byte, secret bool) bool {
	if v.level != LevelSecrets || secret {
		return false
	}
	shown := false
	find(value, true, func(start, end int, _ string) { shown = shown || !Masked(value[start:end]) })
	return !shown
}

// harmlessValue are the few values of a Kubernetes store that are plain text.
func harmlessValue(key, value []byte) bool {
	return string(key) == "compact_rev_key" && len(value) <= 20 && digits(value) == len(value)
}

// secretData is the number of a Secret's field data (k8s.io/api/core/v1/generated.proto).
const secretData = 2

func (v *Values) protobuf(key, value []byte, secretKey bool) {
	e, ok := kubevalue.Unwrap(value)
	if !ok || !e.Bare || len(value) > kubevalue.MaxValue {
		v.broken(value, secretKey)
		return
	}
	isSecret := secretKey || e.Kind == "Secret"
	if v.stays(value, isSecret) {
		return
	}
	p := v.policy(e.APIVersion, e.Kind, key)
	if isSecret && v.secret != nil {
		for name, data := range kubevalue.MapEntries(e.Object, secretData) {
			v.secret(name, data)
		}
	}
	if err := kubevalue.ScrubMessage(e.Object, p.proto, kubevalue.Options{Check: Check}); err != nil {
		v.broken(value, isSecret)
	}
}

// broken overwrites a value that cannot be taken apart; its form stays visible.
func (v *Values) broken(value []byte, secret bool) {
	if v.stays(value, secret || maySaySecret(value)) {
		return
	}
	kubevalue.FillText(value[min(4, len(value)):])
}

func (v *Values) policy(apiVersion, kind string, key []byte) compiled {
	if v.level == LevelStructure {
		return v.bare
	}
	id := apiVersion + "/" + kind
	ns, name := nsName(key)
	switch {
	case id == "v1/Pod" && ns == "kube-system":
		return v.system
	case id == "v1/Event" && (ns == "kube-system" || ns == "kube-node-lease"):
		return v.sysEvent
	case id == "v1/Secret" && ns == "kube-system" && strings.HasPrefix(name, "bootstrap-token-"):
		return v.token
	case id == "v1/ConfigMap" && (systemConfigMaps[ns+"/"+name] || ns == "kube-system" && strings.HasPrefix(name, "kubelet-config")):
		return v.cm
	case id == "v1/ConfigMap" && name == "kube-root-ca.crt":
		return v.rootCA
	}
	if p, ok := v.kinds[id]; ok {
		return p
	}
	return v.any
}

// nsName takes the last two parts of a key. A tenant can choose the name of an
// object and with a namespace of his own the part before, not the part before
// that: kinds are told by the value, and these two only within their kind.
func nsName(key []byte) (ns, name string) {
	i := bytes.LastIndexByte(key, '/')
	if i < 0 {
		return "", string(key)
	}
	j := bytes.LastIndexByte(key[:i], '/')
	return string(key[j+1 : i]), string(key[i+1:])
}

func (v *Values) json(key, value []byte, secretKey bool) {
	if v.level == LevelSecrets && !maySaySecret(value) && v.stays(value, secretKey) {
		return
	}
	t, ok := typeOf(value, v.level == LevelSecrets) // what stays as it is must be known for sure
	if !ok || len(value) > kubevalue.MaxValue {
		v.broken(value, secretKey)
		return
	}
	isSecret := secretKey || t.Kind == "Secret"
	if v.stays(value, isSecret) {
		return
	}
	p := v.jsonPolicy(t, key)
	if isSecret && v.secret != nil {
		var secret struct{ Data map[string][]byte }
		_ = json.Unmarshal(value, &secret) // as much as can be read
		for name, data := range secret.Data {
			v.secret([]byte(name), data)
		}
	}
	if err := kubevalue.ScrubJSON(value, p, kubevalue.Options{Check: Check, Key: maskDrawn}); err != nil {
		v.broken(value, isSecret)
	}
}

func (v *Values) jsonPolicy(t jsonType, key []byte) *kubevalue.JSONPolicy {
	if t.Kind == "" || t.APIVersion == "" {
		return v.foreign
	}
	if t.Kind == "Application" && strings.HasPrefix(t.APIVersion, "argoproj.io/") {
		return v.app
	}
	if _, ok := v.kinds[t.APIVersion+"/"+t.Kind]; ok && v.level != LevelStructure {
		return v.policy(t.APIVersion, t.Kind, key).json
	}
	return v.cr
}

// typeOf reads the type of a JSON value. With sure set, it always parses all of it.
func typeOf(value []byte, sure bool) (jsonType, bool) {
	t, ok := firstType(value)
	if !ok || sure {
		ok = len(value) <= kubevalue.MaxValue && json.Unmarshal(value, &t) == nil
	}
	return t, ok
}

func maskDrawn(key []byte) {
	if drawnKey(key) {
		maskApart(key)
	}
}

// maySaySecret reports whether a value holds the word Secret, or escapes of JSON that may spell it.
func maySaySecret(b []byte) bool {
	if bytes.Contains(b, []byte("Secret")) {
		return true
	}
	for found := true; found; {
		if _, b, found = bytes.Cut(b, []byte(`\u00`)); len(b) > 0 && b[0] >= '5' && b[0] <= '7' {
			return true
		}
	}
	return false
}

type jsonType struct{ APIVersion, Kind string }

var jsonHead = []byte(`{"apiVersion":"`)

// firstType reads the type of an object that begins with it, as the API server
// writes them, without parsing the rest.
func firstType(b []byte) (t jsonType, ok bool) {
	if !bytes.HasPrefix(b, jsonHead) {
		return t, false
	}
	b = b[len(jsonHead):min(len(b), 1<<10)]
	version, rest, ok1 := bytes.Cut(b, []byte(`","kind":"`))
	kind, _, ok2 := bytes.Cut(rest, []byte(`"`))
	if !ok1 || !ok2 || bytes.ContainsAny(version, `"\\`) || bytes.IndexByte(kind, '\\') >= 0 {
		return t, false
	}
	return jsonType{string(version), string(kind)}, true
}
