package words

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// A sound is how a word ends when it is read in Korean, which decides the particle after it.
type sound int

const (
	unknown sound = iota
	vowel
	consonant
	rieul // the consonant ㄹ, which takes 로 as a vowel does
)

// A particle has two forms. The catalogue writes both after an argument.
type particle struct{ both, afterConsonant, afterVowel string }

var particles = []particle{
	{"이(가)", "이", "가"},
	{"을(를)", "을", "를"},
	{"은(는)", "은", "는"},
	{"과(와)", "과", "와"},
	{"(으)로", "으로", "로"},
	{"(이)라", "이라", "라"},
}

// withParticles replaces each double particle of a filled text by the form that the word
// before it takes. It keeps both after a word whose reading is unknown.
func withParticles(text string) string {
	text = strings.ReplaceAll(text, "습니다지만", "지만") // a clause loses its ending before "but"
	for _, p := range particles {
		parts := strings.Split(text, p.both)
		for i, before := range parts[:len(parts)-1] {
			parts[i] += p.after(lastSound(before))
		}
		text = strings.Join(parts, "")
	}
	return text
}

func (p particle) after(s sound) string {
	switch {
	case s == unknown:
		return p.both
	case s == vowel, s == rieul && p.afterVowel == "로":
		return p.afterVowel
	}
	return p.afterConsonant
}

// lastSound reads the end of a text. Quotes and a remark in parentheses are not read.
func lastSound(text string) sound {
	for {
		text = strings.TrimRight(text, "\"'`”’]>/. ")
		open := strings.LastIndexByte(text, '(')
		if open <= 0 || !strings.HasSuffix(text, ")") {
			break
		}
		text = text[:open]
	}
	switch r, _ := utf8.DecodeLastRuneInString(text); {
	case '가' <= r && r <= '힣':
		return syllableSound(r)
	case '0' <= r && r <= '9':
		return syllableSound([]rune("영일이삼사오육칠팔구")[r-'0']) // 십, 백, 천 and 만 end in a consonant, as 영 does
	case r == '%':
		return vowel
	case isLatin(r):
		return latinSound(text)
	}
	return unknown
}

// syllableSound reads a Hangul syllable. Unicode orders them by their 28 finals, of which the first is none.
func syllableSound(r rune) sound {
	switch (r - '가') % 28 {
	case 0:
		return vowel
	case 8:
		return rieul
	}
	return consonant
}

// latinSound reads the last word of a name such as kube-apiserver, ca.crt or ConfigMap.
func latinSound(text string) sound {
	before := strings.TrimRightFunc(text, isLatin)
	word := text[len(before):]
	if hump := strings.LastIndexFunc(word, unicode.IsUpper); hump > 0 && hump < len(word)-1 {
		word = word[hump:]
	}
	lower := strings.ToLower(word)
	if s, ok := readings[lower]; ok {
		return s
	}
	inID := strings.TrimRight(before, "0123456789") != before
	if inID || len(word) == 1 || word == strings.ToUpper(word) || !strings.ContainsAny(lower, "aeiouy") {
		return letterSound(lower[len(lower)-1])
	}
	for _, e := range endings {
		for suffix := range strings.FieldsSeq(e.suffixes) {
			if strings.HasSuffix(lower, suffix) {
				return e.sound
			}
		}
	}
	return unknown
}

// letterSound reads the name of a letter, which ends a word that is spelled out.
func letterSound(letter byte) sound {
	switch letter {
	case 'l', 'r':
		return rieul
	case 'm', 'n':
		return consonant
	}
	return vowel
}

func isLatin(r rune) bool { return r < utf8.RuneSelf && unicode.IsLetter(r) }

// endings are those that are read alike in nearly all English words. The first match counts.
// A word that ends in a vowel and b, c, g, k, p or t can be read either way.
var endings = []struct {
	suffixes string
	sound    sound
}{
	{"l le", rieul},
	{"m n ng me ne ck", consonant},
	{"a e i o u y d f h r s v w x z ct ft lt nt pt rt st xt lk nk rk sk mp", vowel},
}

// readings are the names and file endings that the endings do not decide, or decide wrongly.
var readings = map[string]sound{
	"kubelet": consonant, "config": vowel, "kubeconfig": vowel, "log": vowel, "flag": vowel, "bak": consonant,
	"secret": consonant, "set": consonant, "socket": consonant, "target": consonant, "net": consonant, "get": consonant, "put": consonant,
	"map": consonant, "webhook": consonant, "snapshot": consonant, "snap": consonant, "backup": consonant, "group": consonant,
	"cgroup": consonant, "bootstrap": consonant, "swap": consonant, "job": consonant, "app": consonant, "init": consonant,
	"limit": consonant, "audit": consonant, "unit": consonant, "timeout": consonant, "out": consonant, "public": consonant, "pub": consonant,
	"ok": vowel, "root": vowel, "boot": vowel, "runc": vowel, "lib": vowel, "etc": vowel, "vip": vowel, "ip": vowel, "api": vowel,
	"kib": vowel, "mib": vowel, "gib": vowel, "tib": vowel, "cidr": vowel, "error": vowel, "csr": rieul,
}
