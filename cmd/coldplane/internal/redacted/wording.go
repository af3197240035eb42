package redacted

import (
	"bytes"
	"reflect"
)

// shortestWord is the length from which a word can give a secret away.
const shortestWord = 4

// A wording is what a report says, in all its fields.
type wording struct {
	text   []byte
	words  map[string]bool
	hashes [1 << 16]bool // of the words
	cited  map[int]bool  // numbers of lines, in whichever file
	seen   map[reflect.Value]bool
}

func wordingOf(report any) *wording {
	w := &wording{words: map[string]bool{}, cited: map[int]bool{}, seen: map[reflect.Value]bool{}}
	w.add(reflect.ValueOf(report))
	eachWord(w.text, shortestWord, func(start, end int, hash uint16) { w.words[string(w.text[start:end])], w.hashes[hash] = true, true })
	return w
}

func (w *wording) add(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		w.text = append(append(w.text, v.String()...), '\n')
	case reflect.Interface:
		w.add(v.Elem())
	case reflect.Pointer:
		if !w.seen[v.Elem()] {
			w.seen[v.Elem()] = true
			w.add(v.Elem())
		}
	case reflect.Struct:
		if line := v.FieldByName("Line"); line.CanInt() {
			w.cited[int(line.Int())] = true
		}
		for i := range v.NumField() {
			w.add(v.Field(i))
		}
	case reflect.Map:
		for key, value := range v.Seq2() {
			w.add(key)
			w.add(value)
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			w.text = append(append(w.text, v.Bytes()...), '\n')
			return
		}
		fallthrough
	case reflect.Array:
		for i := range v.Len() {
			w.add(v.Index(i))
		}
	}
}

// hasEndOf also finds a word that was cut short or unescaped.
func (w *wording) hasEndOf(word []byte) bool {
	n := min(len(word), 8)
	return bytes.Contains(w.text, word[:n]) || bytes.Contains(w.text, word[len(word)-n:])
}

// inWord has the bytes that redaction overwrites.
var inWord = func() (t [256]bool) {
	for c := range t {
		t[c] = c >= 0x80 || c >= '0' && c <= '9' || c|0x20 >= 'a' && c|0x20 <= 'z'
	}
	return t
}()

// eachWord yields the runs of letters and digits. The letter of an escape such as \n is no part of one.
func eachWord(text []byte, shortest int, yield func(start, end int, hash uint16)) {
	for i := 0; i < len(text); i++ {
		if text[i] == '\\' && i+1 < len(text) && bytes.IndexByte([]byte("nrt"), text[i+1]) >= 0 {
			i++
			continue
		}
		start, hash := i, uint16(0)
		for ; i < len(text) && inWord[text[i]]; i++ {
			hash = hash*31 + uint16(text[i])
		}
		if i-start >= shortest {
			yield(start, i, hash)
		}
		if i > start {
			i-- // a backslash may follow
		}
	}
}
