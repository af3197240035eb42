package atrest

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"encoding/json"
	"fmt"

	"golang.org/x/crypto/nacl/secretbox"

	"coldplane/bundle/decode/kubevalue"
)

// An opener decrypts what follows the prefix of a value.
type opener func(sealed []byte, etcdKey string) (plain []byte, ok bool)

// providers have the formats of k8s.io/apiserver pkg/storage/value/encrypt.
var providers = map[string]func(secret []byte) (opener, error){
	"aescbc": newCBC, "aesgcm": newGCM, "secretbox": newSecretbox,
}

// newCBC opens an initialization vector and blocks with PKCS #7 padding.
func newCBC(secret []byte) (opener, error) {
	block, err := aes.NewCipher(secret)
	if err != nil {
		return nil, err
	}
	return func(sealed []byte, _ string) ([]byte, bool) {
		if len(sealed) < 2*aes.BlockSize || len(sealed)%aes.BlockSize != 0 {
			return nil, false
		}
		plain := make([]byte, len(sealed)-aes.BlockSize)
		cipher.NewCBCDecrypter(block, sealed[:aes.BlockSize]).CryptBlocks(plain, sealed[aes.BlockSize:])
		n := plain[len(plain)-1]
		if n == 0 || n > aes.BlockSize {
			return nil, false
		}
		plain, padded := bytes.CutSuffix(plain, bytes.Repeat([]byte{n}, int(n)))
		// Nothing is authenticated, and one wrong key in 256 gives valid padding.
		form := kubevalue.FormOf(plain)
		return plain, padded && (form == kubevalue.Protobuf || form == kubevalue.CBOR || json.Valid(plain))
	}, nil
}

// newGCM opens a nonce and a ciphertext. The etcd key is the authenticated data.
func newGCM(secret []byte) (opener, error) {
	block, err := aes.NewCipher(secret)
	if err != nil {
		return nil, err
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	if err != nil {
		return nil, err
	}
	return func(sealed []byte, etcdKey string) ([]byte, bool) {
		plain, err := aead.Open(nil, nil, sealed, []byte(etcdKey))
		return plain, err == nil
	}, nil
}

// newSecretbox opens a nonce and a NaCl box.
func newSecretbox(secret []byte) (opener, error) {
	const keySize, nonceSize = 32, 24
	if len(secret) != keySize {
		return nil, fmt.Errorf("the secret has %d bytes, not %d", len(secret), keySize)
	}
	return func(sealed []byte, _ string) ([]byte, bool) {
		if len(sealed) < nonceSize {
			return nil, false
		}
		return secretbox.Open(nil, sealed[nonceSize:], (*[nonceSize]byte)(sealed), (*[keySize]byte)(secret))
	}, nil
}
