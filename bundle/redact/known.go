package redact

import (
	"encoding/binary"
	"hash/maphash"
	"sync"
)

const (
	window     = 16 // bytes of a secret that are remembered
	maxSecrets = 1 << 20
	wordBits   = 23 // of the bitmap's size
)

// A knownSet remembers windows of secrets by their digest. Its search looks at
// every eighth place only: whatever the place of a window, one of those eight-byte
// words lies inside it.
type knownSet struct {
	mu    sync.Mutex
	seed  maphash.Seed
	sums  map[uint64]struct{}
	words []uint64 // bitmap over the words of all windows
}

func newKnownSet() *knownSet {
	return &knownSet{seed: maphash.MakeSeed(), sums: map[uint64]struct{}{}, words: make([]uint64, 1<<wordBits/64)}
}

// wordBit is a word's place in the bitmap.
func wordBit(b []byte) uint64 {
	return binary.LittleEndian.Uint64(b) * 0x9e3779b97f4a7c15 >> (64 - wordBits)
}

// add remembers b, of window bytes, unless there are too many.
func (k *knownSet) add(b []byte) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.sums) >= maxSecrets {
		return
	}
	k.sums[maphash.Bytes(k.seed, b[:window])] = struct{}{}
	for i := 0; i+8 <= window-1; i++ {
		w := wordBit(b[i:])
		k.words[w/64] |= 1 << (w % 64)
	}
}

// find yields the windows that are known in b.
func (k *knownSet) find(b []byte, yield func([]byte)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.sums) == 0 {
		return
	}
	for at := 0; at+8 <= len(b); at += 8 {
		if w := wordBit(b[at:]); k.words[w/64]&(1<<(w%64)) == 0 {
			continue
		}
		for i := max(0, at-7); i <= at && i+window <= len(b); i++ { // those that hold this word
			if _, ok := k.sums[maphash.Bytes(k.seed, b[i:i+window])]; ok {
				yield(b[i : i+window])
			}
		}
	}
}
