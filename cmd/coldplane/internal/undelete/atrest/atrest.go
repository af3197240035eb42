// Package atrest decrypts what the API server has encrypted at rest with a local provider:
// aescbc, aesgcm or secretbox.
package atrest

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"

	"sigs.k8s.io/yaml"

	"coldplane/analyze/etcdstore"
	"coldplane/bundle/decode/kubevalue"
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
	// The parser's errors may quote the text.
	if yaml.Unmarshal(text, &c) != nil || c.Kind != "EncryptionConfiguration" && c.Kind != "EncryptionConfig" {
		return nil, errors.New("not an EncryptionConfiguration")
	}
	keys := &Keys{}
	for _, r := range c.Resources {
		for _, providers := range r.Providers {
			for provider, p := range providers {
				for _, k := range p.Keys {
					if err := keys.add(provider, k.Name, k.Secret); err != nil {
						return nil, fmt.Errorf("%s key %q: %w", provider, k.Name, err)
					}
				}
			}
		}
	}
	return keys, nil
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
