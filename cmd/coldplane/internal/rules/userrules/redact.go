package userrules

import (
	"bytes"
	"slices"
	"strings"

	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/bundle/redact"
)

// removed stands for a value that is, or may be, a secret.
const removed = "[removed]"

// redactedLogs returns a copy of a node's logs in which a signature has only values that were redacted
// with their lines. Unlike a built-in signature, a custom one may match any line and capture any part of it.
func redactedLogs(l *logs.Node, id string) *logs.Node {
	out := *l
	out.Streams = slices.Clone(l.Streams)
	for i, s := range l.Streams {
		if s.Result == nil {
			continue
		}
		stream, result := *s, *s.Result
		result.Extra = slices.Clone(result.Extra)
		for j, stat := range result.Extra {
			if stat.Sig.Is(id) {
				result.Extra[j] = redactedStat(s, *stat)
			}
		}
		stream.Result, out.Streams[i] = &result, &stream
	}
	return &out
}

// redactedStat keeps only those values that their line still holds after it was redacted.
func redactedStat(s *logs.Stream, stat scan.Stat) *scan.Stat {
	stat.Hits, stat.Values = slices.Clone(stat.Hits), nil
	unescaped := func(text string) string { return strings.ReplaceAll(text, `\`, "") }
	lines := map[int]string{}
	for i := range stat.Samples {
		l := &stat.Samples[i]
		lines[l.Number] = unescaped(l.Excerpt + "\n" + redact.String(wholeLine(s, l.Offset)))
	}
	for i := range stat.Hits {
		h := &stat.Hits[i]
		h.Values = slices.Clone(h.Values)
		for j, value := range h.Values {
			if strings.Contains(value, "xx") && redact.Masked([]byte(value)) || !strings.Contains(lines[h.Line], unescaped(value)) {
				h.Values[j] = removed
			}
		}
	}
	return &stat
}

// wholeLine returns the line at an offset, of which an excerpt has only a part.
// It returns "" if the log is not plain text.
func wholeLine(s *logs.Stream, offset int64) string {
	const maxLine = 16 << 10
	content, err := s.File.Peek()
	if err != nil {
		return ""
	}
	defer content.Close()
	b := make([]byte, maxLine)
	n, _ := content.ReadAt(b, max(offset-1, 0))
	b, begins := bytes.CutPrefix(b[:n], []byte("\n"))
	if offset > 0 && !begins || bytes.IndexByte(b, 0) >= 0 {
		return ""
	}
	line, _, _ := bytes.Cut(b, []byte("\n"))
	return string(line)
}
