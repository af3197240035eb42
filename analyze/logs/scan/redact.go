package scan

import (
	"bytes"
	"strings"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"coldplane/analyze/logs/logline"
	"coldplane/bundle/redact"
)

// The secrets of Options.Redactor are overwritten in all that is read. The search for other secrets
// is too slow for that, and sees only what a Result keeps.

// Redact overwrites what looks like a secret in a piece of a log line, as the collector does.
func Redact(s string) string {
	slot := &recent[xxhash.Sum64String(s)%uint64(len(recent))]
	pair := slot.Load()
	if pair == nil || pair[0] != s {
		if pair = &[2]string{s, redact.String(s)}; len(s) <= keepRaw {
			slot.Store(pair)
		}
	}
	return pair[1]
}

// recent has some lines with their redaction. A line is redacted again for each of its parts that is kept.
var recent [64]atomic.Pointer[[2]string]

// redactPart redacts a part of a line, which may lack the name that marks a secret in the whole.
func redactPart(part string, line []byte) string {
	if i := bytes.Index(line, []byte(part)); i >= 0 && part != "" {
		return Redact(string(line))[i : i+len(part)]
	}
	return Redact(part)
}

// redactValue returns the value of a field as a Stat keeps it. line is nil if it is no longer at hand.
func (c *counter) redactValue(value, line []byte) string {
	text, ok := c.redacted[string(value)]
	if !ok {
		if text = string(value); strings.Trim(text, "0123456789.:nµmsh") != "" { // more than a number or a duration
			text = redactPart(text, line)
		}
		c.redacted[string(value)] = text
	}
	return text
}

// redactUnformatted redacts each run of unformatted lines with the line before it, which may name their secret.
func redactUnformatted(es []entry) {
	for i := 0; i < len(es); {
		var raws, bodies [][]byte
		for ; i < len(es) && (raws == nil || es[i].Format == logline.Plain); i++ {
			if raws = append(raws, es[i].raw); es[i].Wrap == logline.DockerJSON || es[i].Wrap == logline.JournalJSON {
				bodies = append(bodies, es[i].Body) // a copy
			}
		}
		if len(raws) > 1 {
			redact.Lines(raws...)
			redact.Lines(bodies...)
		}
	}
}
