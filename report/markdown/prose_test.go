package markdown

import (
	"bytes"
	"html"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"

	"coldplane/report"
)

// Each text is what prose makes of it without its backticks and backslashes.
func TestProse(t *testing.T) {
	for _, want := range []string{
		`kube-apiserver v1.34.3 (3 restarts, 95%) exits at 03:24:10Z with "i/o timeout", e.g. on cp1.`,
		"Set `--event-ttl=168h` in `kube-apiserver.yaml`, then read `/var/log`. Details: `-o wide`",
		"Get \"`https://lb:6443/api`\": dial tcp `10.0.0.1:6443`: refused",
		"`@all` see `#12`, `GH-3`, `!4`, `a@example.com` and `<b>`",
		"(`pod=\"a\"`) by `system:admin`",
		"To undo this, run: `kubectl patch -n a quota b --patch-file /root/undo.json`",
		"Assigned to cp1: \"`ticket #80 (긴급)/today's paste 터미널.TXT`\".", "Not read: \"`ticket #80 (긴급)/mail`\" (empty)",
		"`/etc/hosts`를 확인하세요",
		`\# 2 \> 1`, `1\. one`, `\- one`,
	} {
		if got := prose(strings.NewReplacer("`", "", `\`, "").Replace(want)); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// Any mix of markup renders as one paragraph that reads as the text did, with no mention outside code.
func TestProseRendersAsItself(t *testing.T) {
	pieces := append(strings.Split("!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~a1말\n     ", ""),
		"www.", "http://", "example.com", "&amp;", "```", "---", "[x]", "<b>", "-o ", "1. ")
	md := goldmark.New(goldmark.WithExtensions(extension.GFM))
	ours, spans, mention := regexp.MustCompile(`^<p>|</p>\n$|</?code>`), regexp.MustCompile(`<code>.*?</code>`), regexp.MustCompile(`@|#\d`)
	random := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		text := ""
		for range 1 + random.IntN(8) {
			text += pieces[random.IntN(len(pieces))]
		}
		var out bytes.Buffer
		if err := md.Convert([]byte(prose(text)), &out); err != nil {
			t.Fatal(err)
		}
		shown := ours.ReplaceAllString(out.String(), "")
		if strings.Contains(shown, "<") || html.UnescapeString(shown) != strings.TrimSpace(report.Visible(text, 0)) ||
			mention.MatchString(spans.ReplaceAllString(out.String(), " ")) {
			t.Fatalf("%q is written as %s and renders as %s", text, prose(text), &out)
		}
	}
}
