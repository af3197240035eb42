package pseudonym

import (
	"slices"
	"strings"
	"sync"
)

// Text replaces the names that the table has learned, and all addresses and IDs.
// A nil table returns the text as it is.
func (t *Table) Text(text string) string {
	if t == nil {
		return text
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.settle()
	return t.replace(text)
}

// Name is Text for a text that is one name, even if it is also an ordinary word.
func (t *Table) Name(name string) string {
	if t == nil {
		return name
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.settle()
	return t.replaceName(name)
}

func (t *Table) replaceName(name string) string {
	if e := t.names.get(lower(name)); e != nil {
		return e.show()
	}
	return t.replace(name)
}

func (t *Table) replace(text string) string {
	v := newView(text)
	s := v.text
	hasCut := strings.Contains(s, "…") || strings.Contains(s, "...")
	mentioned := sync.OnceValue(func() []mention { return mentions(s) })
	var out strings.Builder
	copied := 0
	for i := 0; i < len(s); i++ {
		var m match
		if c := s[i]; (isAlnum(c) || c >= 0x80 || c == '_') && !isAlnum(at(s, i-1)) {
			if m = base64At(v, i); m.end == 0 && hasCut {
				m = t.pieceAt(v, i)
			}
			if m.end == 0 {
				m = t.nameAt(s, i, mentioned)
				if n := t.numberAt(v, i, i+span(s[i:], isAlnum)); n.end > m.end {
					m = n
				}
			}
		}
		if t.words.edges != "" {
			if w := t.wordAt(s, i); w.end > m.end {
				m = w
			}
		}
		if m.end == 0 {
			continue
		}
		if m.entry != nil {
			m.entry.shown = true
		}
		out.WriteString(text[copied:v.offset(i)])
		out.WriteString(m.with)
		copied, i = v.offset(m.end), m.end-1
	}
	if copied == 0 {
		return text
	}
	return out.String() + text[copied:]
}

// nameAt finds the longest known name that begins at i.
func (t *Table) nameAt(s string, i int, mentioned func() []mention) match {
	e, n := t.names.longest(s[i:], func(n int) bool {
		const unmistakable = 10 // in binary data, any byte may follow a name
		next := at(s, i+n)
		return !isAlnum(next) || n >= unmistakable && isLetter(next) && hasDigit(s[i:i+n])
	})
	if e == nil {
		return match{}
	}
	rest := head(s[i+n:], maxName)
	if rest = rest[:span(rest, isHostByte)]; !hasDigit(e.original) && hasSuffix(rest, ".k8s.io", ".kubernetes.io", ".etcd.io") {
		return match{}
	}
	if e.common && !t.standsAsName(e, s, i, i+n) && !slices.ContainsFunc(mentioned(), func(m mention) bool {
		return m.from == i && m.to == i+n && (!m.guessed || m.kind == e.kind || !isPart(e.original))
	}) {
		return match{}
	}
	return match{i + n, e, e.pseudonym}
}

// wordAt finds one of the user's words. One of four bytes or more is also found inside other words.
func (t *Table) wordAt(s string, i int) match {
	e, n := t.words.longest(s[i:], func(n int) bool { return n >= 4 || !isAlnum(at(s, i-1)) && !isLetter(at(s, i+n)) })
	if e == nil {
		return match{}
	}
	return match{i + n, e, e.pseudonym}
}
