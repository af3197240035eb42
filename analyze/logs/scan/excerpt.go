package scan

import (
	"bytes"
	"strings"
	"time"

	"coldplane/analyze/logs/logline"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/text/gist"
)

// Bytes kept of a line.
const (
	maxExcerpt = 1600 // with its wrappers, which reports drop
	maxMessage = 1024 // of its message, and of its error
	maxContext = 400  // of a line before it
)

// keep makes the part of a line that a report may show. sig is what was found in it, if anything.
func keep(l *logline.Line, raw, context []byte, number int, offset int64, at time.Time, sig *signature.Signature) Line {
	whole := redacted(raw)
	excerpt, message := window(whole, sig), ""
	if i := bytes.Index(raw[:len(whole)], l.Message); i >= 0 {
		message = gist.Elide(strings.Clone(whole[i:i+len(l.Message)]), maxMessage)
	} else {
		message = keepText(l.Message)
	}
	if len(context) > 0 {
		excerpt = Redact(string(context) + gist.LineBreak + excerpt)
	}
	return Line{Number: number, Offset: offset, Time: at, Level: l.Level, Format: l.Format, Caller: string(l.Caller),
		Message: message, Excerpt: excerpt}
}

// keepText makes the part of a message or a field that a report may show.
func keepText(text []byte) string { return gist.Elide(redacted(text), maxMessage) }

// redacted comes before eliding, because a secret is known by what stands before it.
func redacted(text []byte) string { return Redact(string(text[:min(len(text), keepRaw)])) }

// window elides a long line so that the text of its signature stays.
func window(line string, sig *signature.Signature) string {
	short := gist.Elide(line, maxExcerpt)
	if sig == nil || short == line {
		return short
	}
	for _, t := range sig.Texts {
		first, _, _ := strings.Cut(t, signature.Gap)
		if i := strings.Index(line, first); i >= 0 && !strings.Contains(short, first) {
			return gist.Elide(line[:i], maxExcerpt/2) + gist.Elide(line[i:], maxExcerpt/2)
		}
	}
	return short
}
