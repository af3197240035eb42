package plant

import (
	"math/rand/v2"
	"strings"
)

// An Account is a user and a password as people write them into a URL, without escapes.
type Account struct {
	Text  string   // USER:PASSWORD
	Words []string // its random parts, of which no output may have any
}

// NewAccount returns an account whose password has up to three of the signs that confuse parsers of URLs.
func NewAccount(r *rand.Rand) (a Account) {
	word := func() string {
		forms := []string{draw(r, lower, 7), draw(r, lower, 7), draw(r, upper, 1) + draw(r, lower, 6) + draw(r, digits, 2), draw(r, upper+lower+digits, 9)}
		a.Words = append(a.Words, forms[r.IntN(len(forms))])
		return a.Words[len(a.Words)-1]
	}
	var text strings.Builder
	text.WriteString(draw(r, lower, 1) + word())
	text.WriteString([]string{"", "", ".ops", "@corp.example"}[r.IntN(4)] + ":")
	if r.IntN(4) == 0 { // it parses as a port
		text.WriteString(draw(r, digits, 4) + draw(r, "/?#,", 1))
	}
	text.WriteString(word())
	for range r.IntN(4) {
		text.WriteString(draw(r, "//@@##??%%::,,+=&!;$", 1) + word())
	}
	a.Text = text.String()
	return a
}

// In returns a word of the account that a text has, in any case, or "".
func (a Account) In(text string) string {
	text = strings.ToLower(text)
	for _, w := range a.Words {
		if strings.Contains(text, strings.ToLower(w)) {
			return w
		}
	}
	return ""
}
