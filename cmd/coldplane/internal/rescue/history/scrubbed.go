package history

import (
	"bytes"
	"crypto/sha256"

	"coldplane/bundle/decode/kubevalue"
	"coldplane/bundle/redact"
)

// A ScrubbedError means that coldplane has overwritten the values of a database. It looks whole.
type ScrubbedError struct{ Source string }

func (e *ScrubbedError) Error() string {
	return e.Source + " is scrubbed: it has the keys, but their values were overwritten"
}

// A fillerCount tells a scrubbed copy of a file that had no checksum, and so has no mark in its place.
type fillerCount struct{ filled, plainSecrets int }

func (c *fillerCount) add(key, value []byte) {
	secret := bytes.Contains(key, []byte("/secrets/"))
	if !secret && !bytes.Contains(key, []byte("/configmaps/")) {
		return
	}
	const dataField = 2 // of both kinds
	filled, plain := false, false
	if prefix := kubevalue.EncryptionPrefix(value); prefix != nil {
		filled = bytes.HasSuffix(value, []byte("xxxxxxxxxxxx"))
		plain = !filled
	} else if e, ok := kubevalue.Unwrap(value); ok {
		for _, data := range kubevalue.MapEntries(e.Object, dataField) {
			if len(data) > 3 {
				filled, plain = filled || kubevalue.IsFiller(data) && data[len(data)-1] == 'x', true
			}
		}
	}
	if filled {
		c.filled++
	} else if plain && secret {
		c.plainSecrets++
	}
}

func (d *database) scrubbed() bool {
	var mark [sha256.Size]byte
	n, _ := d.File.ReadAt(mark[:], d.size)
	return string(mark[:n]) == redact.TrailerWasGood || string(mark[:n]) == redact.TrailerWasWrong || !d.sealed && d.filler.filled > d.filler.plainSecrets
}
