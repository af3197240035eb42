package redact

import (
	"crypto/sha256"
	"encoding/binary"
)

// mask overwrites letters and digits: letters become x, digits 1, bytes that are
// not ASCII x. Punctuation stays, and with it the syntax of whatever this is part
// of.
func mask(b []byte) {
	for i, c := range b {
		b[i] = maskOf(c)
	}
}

func maskOf(c byte) byte {
	switch {
	case c >= '0' && c <= '9':
		return '1'
	case c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c >= 0x80:
		return 'x'
	}
	return c
}

// maskText is mask for a text that may be quoted. It leaves no \x, which JSON does not allow.
func maskText(b []byte) {
	mask(b)
	for i := len(b) - 2; i >= 0; i-- {
		if b[i] == '\\' && b[i+1] == 'x' {
			b[i] = 'x'
		}
	}
}

// maskApart is mask for names that must stay apart: its x and 1 spell bits of the name's
// digest, 32 at most.
func maskApart(b []byte) {
	if Masked(b) {
		return
	}
	sum := sha256.Sum256(b)
	bits := binary.BigEndian.Uint32(sum[:])
	mask(b)
	for i, c := range b {
		if c == 'x' || c == '1' {
			b[i], bits = "x1"[bits&1], bits>>1
		}
	}
}

// Masked reports whether a text holds nothing but what mask leaves.
func Masked(b []byte) bool {
	n := 0
	for _, c := range b {
		switch {
		case c == 'x' || c == '1':
			n++
		case c >= '0' && c <= '9', c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c >= 0x80:
			return false
		}
	}
	return n > 0
}
