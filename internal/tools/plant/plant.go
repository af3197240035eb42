// Package plant generates secrets, the texts that carry them and the formats that wrap those texts, for property tests.
package plant

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
)

//go:embed carriers.txt
var carriers string

// A Case is a text of one or more lines that holds a secret.
type Case struct{ Secret, Text string }

const (
	lower  = "bcdfghjkmnpqrstvwz"
	upper  = "BCDFGHJKMNPQRSTVWZ"
	digits = "23456789"
)

func draw(r *rand.Rand, from string, n int) string {
	b := make([]byte, n)
	for i := range b {
		b[i] = from[r.IntN(len(from))]
	}
	return string(b)
}

// Secret returns a password or token. signs allows punctuation in it, and words allows one without a digit.
func Secret(r *rand.Rand, signs, words bool) string {
	word := func() string { return draw(r, lower, 7) }
	hex := func(n int) string { return draw(r, digits+"abcdef", n-2) + draw(r, "abcdef", 1) + draw(r, digits, 1) }
	forms := []string{
		draw(r, upper, 1) + word() + draw(r, digits, 2),
		word() + word() + draw(r, digits, 4),
		draw(r, upper+lower+digits, 14) + draw(r, upper, 1) + draw(r, digits, 1),
		hex(32), hex(64),
		strings.Join([]string{hex(8), hex(4), hex(4), hex(4), hex(12)}, "-"),
	}
	if signs {
		forms = append(forms, draw(r, upper, 1)+word()+draw(r, "!#$%&*+/=?@^_~", 1)+word()+draw(r, digits, 2))
	}
	if words {
		forms = append(forms, word()+"-"+word()+"-"+word(), draw(r, upper, 1)+word()+draw(r, upper, 1)+word())
	}
	return forms[r.IntN(len(forms))]
}

// Marked returns each carrier with a new secret.
func Marked(r *rand.Rand) (cases []Case) {
	for line := range strings.SplitSeq(carriers, "\n") {
		if line == "" || line[0] == '#' {
			continue
		}
		line, weak := strings.CutPrefix(line, "~")
		line, plain := strings.CutPrefix(line, "!")
		secret := Secret(r, !plain, !weak)
		if line[0] == '?' {
			line, secret = line[1:], draw(r, upper, 1)+draw(r, lower, 9)+draw(r, digits, 2)
		}
		cases = append(cases, Case{secret, strings.NewReplacer("§", secret, "¶", "\n").Replace(line)})
	}
	return cases
}

// A Wrapper puts a text into a log.
type Wrapper struct {
	Name string
	Wrap func(text string) string
}

func quoted(text string) string {
	b, _ := json.Marshal(text) // a string has no errors
	return string(b)
}

func eachLine(wrap func(line string) string) func(string) string {
	return func(text string) string {
		lines := strings.Split(text, "\n")
		for i, line := range lines {
			lines[i] = wrap(line)
		}
		return strings.Join(lines, "\n")
	}
}

func prefixed(prefix string) func(string) string {
	return eachLine(func(line string) string { return prefix + line })
}

// Formats are how programs write a message.
var Formats = []Wrapper{
	{"plain", func(s string) string { return s }},
	{"klog", func(s string) string {
		return fmt.Sprintf(`E0302 10:00:00.000000       1 run.go:72] "command failed" err=%q`, s)
	}},
	{"zap", func(s string) string {
		return `{"level":"fatal","ts":"2026-03-02T10:00:00Z","msg":"failed","error":` + quoted(s) + `}`
	}},
	{"logrus", func(s string) string { return fmt.Sprintf(`time="2026-03-02T10:00:00Z" level=fatal msg=%q`, s) }},
}

// Frames are how those lines are stored: the first two by a container runtime, the others by the host.
var Frames = []Wrapper{
	{"cri", prefixed("2026-03-02T10:00:00.000000000Z stderr F ")},
	{"docker", eachLine(func(s string) string {
		return `{"log":` + quoted(s+"\n") + `,"stream":"stderr","time":"2026-03-02T10:00:00.000000000Z"}`
	})},
	{"journal", prefixed("2026-03-02T10:00:00.000000+00:00 cp1 kubelet[812]: ")},
	{"syslog", prefixed("Mar  2 10:00:00 cp1 kubelet: ")},
}

// Remnant returns seven letters and digits in a row of a secret that a text still has, or "".
func Remnant(text, secret string) string {
	const size = 7
	for i := 0; i+size <= len(secret); i++ {
		if part := secret[i : i+size]; !strings.ContainsAny(part, "!#$%&*+/=?@^_~-\\") && strings.Contains(text, part) {
			return part
		}
	}
	return ""
}
