package atrest

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"testing"

	"golang.org/x/crypto/nacl/secretbox"
)

const etcdKey = "/registry/secrets/shop/db"

var plain = []byte(`{"apiVersion":"v1","kind":"Secret"}`)

func secret(seed byte) []byte { return bytes.Repeat([]byte{seed}, 32) }

// seal encrypts as the API server does, with the key "one".
func seal(t *testing.T, provider string, secret []byte) []byte {
	t.Helper()
	block, err := aes.NewCipher(secret)
	if err != nil {
		t.Fatal(err)
	}
	out := []byte("k8s:enc:" + provider + ":v1:one:")
	nonce := []byte("0123456789abcdefghijklmn")
	switch provider {
	case "aescbc":
		n := aes.BlockSize - len(plain)%aes.BlockSize
		padded := append(bytes.Clone(plain), bytes.Repeat([]byte{byte(n)}, n)...)
		cipher.NewCBCEncrypter(block, nonce[:16]).CryptBlocks(padded, padded)
		return append(append(out, nonce[:16]...), padded...)
	case "aesgcm":
		aead, err := cipher.NewGCM(block)
		if err != nil {
			t.Fatal(err)
		}
		return aead.Seal(append(out, nonce[:12]...), nonce[:12], plain, []byte(etcdKey))
	}
	return secretbox.Seal(append(out, nonce...), plain, (*[24]byte)(nonce), (*[32]byte)(secret))
}

func configure(t *testing.T, provider, name string, secrets ...[]byte) *Keys {
	t.Helper()
	text := "kind: EncryptionConfiguration\nresources:\n"
	for _, s := range secrets {
		text += fmt.Sprintf("- providers:\n  - identity: {}\n  - kms: {name: vault, timeout: 3s}\n  - %s: {keys: [{name: %s, secret: %s}]}\n",
			provider, name, base64.StdEncoding.EncodeToString(s))
	}
	keys, err := Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

func wantCause(t *testing.T, keys *Keys, etcdKey string, value []byte, want Cause) {
	t.Helper()
	_, err := keys.Decrypt(etcdKey, value)
	if e, ok := errors.AsType[*Error](err); !ok || e.Cause != want {
		t.Errorf("%q: got %v, want cause %d", value, err, want)
	}
}

func TestDecrypt(t *testing.T) {
	for provider := range providers {
		t.Run(provider, func(t *testing.T) {
			value := seal(t, provider, secret(0))
			keys := configure(t, provider, "one", secret(1), secret(0))
			if got, err := keys.Decrypt(etcdKey, value); err != nil || !bytes.Equal(got, plain) {
				t.Errorf("got %q, %v", got, err)
			}
			wantCause(t, nil, etcdKey, value, NoConfiguration)
			wantCause(t, configure(t, provider, "two", secret(0)), etcdKey, value, NoSuchKey)
			for seed := range byte(255) {
				wantCause(t, configure(t, provider, "one", secret(seed+1)), etcdKey, value, WrongKey)
			}
			for n := len("k8s:enc:" + provider + ":v1:one:"); n < len(value); n++ {
				wantCause(t, keys, etcdKey, value[:n], WrongKey)
			}
		})
	}
}

func TestGCMIsBoundToTheEtcdKey(t *testing.T) {
	wantCause(t, configure(t, "aesgcm", "one", secret(0)), etcdKey+"2", seal(t, "aesgcm", secret(0)), WrongKey)
}

func TestKMSIsNamed(t *testing.T) {
	_, err := configure(t, "aescbc", "one", secret(0)).Decrypt(etcdKey, []byte("k8s:enc:kms:v2:vault:data"))
	if err == nil || !strings.Contains(err.Error(), `KMS plugin "vault"`) {
		t.Errorf("got %v", err)
	}
}

func TestParseErrorsQuoteNoSecret(t *testing.T) {
	const head = "kind: EncryptionConfiguration\nresources: [{providers: [{"
	for text, want := range map[string]string{
		"kind: Pod":    "not an EncryptionConfiguration",
		"a: *hunter22": "not an EncryptionConfiguration",
		head + "aescbc: {keys: [{name: a, secret: hunter22!}]}}]}]":   "not base64",
		head + "aesgcm: {keys: [{name: a, secret: hunter22}]}}]}]":    "invalid key size 6",
		head + "secretbox: {keys: [{name: a, secret: hunter22}]}}]}]": "6 bytes, not 32",
		head + "rot13: {keys: [{name: a, secret: hunter22}]}}]}]":     "unknown provider",
	} {
		if _, err := Parse([]byte(text)); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter22") {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
