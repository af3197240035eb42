// Package atrest decrypts what the API server has encrypted at rest with a local provider:
// aescbc, aesgcm or secretbox.
package atrest

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"coldplane/analyze/etcdstore"
	"coldplane/bundle/decode/kubevalue"
	"coldplane/bundle/decode/yamldoc"
)

// Keys are the keys of an EncryptionConfiguration. The nil value has none.
type Keys struct{ keys []key }

type key struct {
	prefix []byte // of the values that it has encrypted
	open   opener
}

type configuration struct {
	Kind      string `json:"kind"`
	Resources []struct {
		Providers []map[string]struct {
			Keys []struct {
				Name   string `json:"name"`
				Secret string `json:"secret"`
			} `json:"keys"`
		} `json:"providers"`
	} `json:"resources"`
}

// Parse reads an EncryptionConfiguration. Every key is kept for every resource, because the
// file may have changed since a value was written. Errors never quote a secret.
func Parse(text []byte) (*Keys, error) {
	var c configuration
	if err := yaml.Unmarshal(text, &c); err != nil {
		return nil, whyInvalid(text)
	}
	if c.Kind != "EncryptionConfiguration" && c.Kind != "EncryptionConfig" {
		return nil, errKind
	}
	keys := &Keys{}
	for _, r := range c.Resources {
		for _, providers := range r.Providers {
			for provider, p := range providers {
				for _, k := range p.Keys {
					if err := keys.add(provider, k.Name, k.Secret); err != nil {
						name, _, _ := strings.Cut(k.Name, " ") // a wrong indentation folds the secret into the name
						return nil, fmt.Errorf("%s key %q: %w", provider, name, err)
					}
				}
			}
		}
	}
	return keys, nil
}

var errKind = errors.New("not an EncryptionConfiguration")

// whyInvalid names the line at which a file does not load. The parser's own errors may quote a key.
func whyInvalid(text []byte) error {
	_, err := yamldoc.Parse(text)
	e, ok := errors.AsType[*yamldoc.Error](err)
	if !ok || e.Class != yamldoc.Syntax || e.Line == 0 {
		return errKind
	}
	if lines := bytes.Split(text, []byte("\n")); e.Line <= len(lines) && bytes.HasPrefix(bytes.TrimLeft(lines[e.Line-1], " -"), []byte("\t")) {
		return fmt.Errorf("line %d: a tab used for indentation, where YAML allows only spaces", e.Line)
	}
	return fmt.Errorf("line %d: invalid YAML", e.Line)
}

// Complete reports that there are keys, and that each has a name.
func (k *Keys) Complete() bool {
	return len(k.keys) > 0 && !slices.ContainsFunc(k.keys, func(x key) bool { return bytes.HasSuffix(x.prefix, []byte("::")) })
}

func (k *Keys) add(provider, name, encoded string) error {
	newOpener, ok := providers[provider]
	if !ok {
		return errors.New("unknown provider")
	}
	secret, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return errors.New("the secret is not base64")
	}
	open, err := newOpener(secret)
	if err != nil {
		return err
	}
	k.keys = append(k.keys, key{[]byte("k8s:enc:" + provider + ":v1:" + name + ":"), open})
	return nil
}

// An Error means that a value stays encrypted.
type Error struct {
	Provider, Key string
	Cause         Cause
}

// A Cause is why a value stays encrypted.
type Cause int

// The causes.
const (
	NoConfiguration Cause = iota
	NoSuchKey
	WrongKey
	KMS
)

func (e *Error) Error() string {
	what := fmt.Sprintf("encrypted with %s key %q", e.Provider, e.Key)
	switch e.Cause {
	case NoSuchKey:
		return what + ", which is not in the encryption configuration"
	case WrongKey:
		return what + ", and the key of that name does not decrypt it (the key was replaced, or the value is damaged)"
	case KMS:
		return fmt.Sprintf("encrypted by the KMS plugin %q. Only an API server with that plugin can decrypt it", e.Key)
	}
	return what
}

// Decrypt returns the plain form of the value of an etcd key, or an *Error. A value that is
// not encrypted is returned as it is.
func (k *Keys) Decrypt(etcdKey string, value []byte) ([]byte, error) {
	if kubevalue.FormOf(value) != kubevalue.Encrypted {
		return value, nil
	}
	f := etcdstore.FormatOf(value)
	failure := &Error{Provider: f.Provider, Key: f.Key, Cause: NoSuchKey}
	switch {
	case bytes.HasPrefix(value, []byte("k8s:enc:kms:")):
		failure.Cause = KMS
	case k == nil:
		failure.Cause = NoConfiguration
	default:
		for _, key := range k.keys { // names need not be unique
			sealed, ok := bytes.CutPrefix(value, key.prefix)
			if !ok {
				continue
			}
			if plain, ok := key.open(sealed, etcdKey); ok {
				return plain, nil
			}
			failure.Cause = WrongKey
		}
	}
	return nil, failure
}
