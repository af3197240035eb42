//go:build linux

package rehearse

import (
	"crypto/rand"
	"encoding/base64"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/internal/evidence/masked"
)

// An encryption is an EncryptionConfiguration that works inside the sandbox.
type encryption struct {
	text    []byte
	newKeys bool // the input lacks its keys
	noKMS   bool // a KMS provider was taken out
}

// adaptEncryption replaces masked keys and KMS providers. A file that needs neither stays as it is, also an invalid one.
func adaptEncryption(text []byte) (e encryption) {
	doc := document(text)
	for _, group := range items(doc["resources"]) {
		for _, provider := range items(group["providers"]) {
			for _, settings := range provider {
				for _, key := range items(mapping(settings)["keys"]) {
					if secret, _ := key["secret"].(string); strings.Contains(secret, "REDACTED") || masked.Value(secret) != secret {
						key["secret"], e.newKeys = base64.StdEncoding.EncodeToString([]byte(rand.Text() + rand.Text())[:32]), true
					}
				}
			}
			if provider["kms"] != nil {
				delete(provider, "kms")
				provider["identity"], e.noKMS = struct{}{}, true
			}
		}
	}
	if e.text = text; e.newKeys || e.noKMS {
		e.text, _ = yaml.Marshal(doc) // it was read from YAML
	}
	return e
}

// locked returns the types with values that the API server cannot decrypt for a reason of the rehearsal.
func (e encryption) locked(set *objects.Set, hasKeys bool) (types []string) {
	for _, t := range set.Types() {
		if slices.ContainsFunc(t.Formats, func(f etcdstore.FormatStats) bool {
			return f.Provider != "" && (!hasKeys || e.newKeys || set.DB.Scrubbed() || e.noKMS && f.Provider == "kms")
		}) {
			types = append(types, t.Type)
		}
	}
	return types
}

// document returns the first mapping of a YAML or JSON file, or nil.
func document(text []byte) (doc map[string]any) {
	if yaml.Unmarshal(text, &doc) != nil {
		return nil // the program will say why
	}
	return doc
}

func mapping(v any) map[string]any {
	m, _ := v.(map[string]any)
	return m
}

// items returns the mappings of a list.
func items(v any) (out []map[string]any) {
	list, _ := v.([]any)
	for _, item := range list {
		if m := mapping(item); m != nil {
			out = append(out, m)
		}
	}
	return out
}

const keysAdvice = "Its encryption configuration needs every key that they were written with, and identity for those that are not encrypted."
