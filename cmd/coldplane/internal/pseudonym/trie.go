package pseudonym

import "strings"

// A trie finds the names with which a text begins.
type trie struct {
	edges    string
	children []*trie
	entry    *entry
}

func (t *trie) child(c byte) *trie {
	if i := strings.IndexByte(t.edges, c); i >= 0 {
		return t.children[i]
	}
	return nil
}

func (t *trie) put(name string, e *entry) {
	for _, c := range []byte(name) {
		if t.child(c) == nil {
			t.edges, t.children = t.edges+string([]byte{c}), append(t.children, &trie{})
		}
		t = t.child(c)
	}
	t.entry = e
}

// below returns the names that begin with prefix, or nil.
func (t *trie) below(prefix string) *trie {
	for i := 0; t != nil && i < len(prefix); i++ {
		t = t.child(prefix[i])
	}
	return t
}

func (t *trie) get(name string) *entry {
	if t = t.below(name); t != nil {
		return t.entry
	}
	return nil
}

// longest returns the longest name at the start of s whose length is accepted.
func (t *trie) longest(s string, accept func(n int) bool) (e *entry, n int) {
	for i := range len(s) {
		if t = t.child(s[i]); t == nil {
			break
		}
		if t.entry != nil && accept(i+1) {
			e, n = t.entry, i+1
		}
	}
	return e, n
}
