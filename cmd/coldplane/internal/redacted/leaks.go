package redacted

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"maps"
	"slices"

	"coldplane/analyze/logs/logline"
	"coldplane/bundle/redact"
	"coldplane/internal/text/lazyregexp"
)

// A span is some bytes of a log.
type span struct{ from, to int64 }

// hasSecretOf reports whether the wording has a word that the redaction of a draft overwrites. It redacts only
// the surroundings of the cited lines, and of the first and the last place of each word.
func (w *wording) hasSecretOf(ctx context.Context, log *io.SectionReader) (bool, error) {
	const longest = 1 << 20 // bytes that are redacted at once
	words, err := w.placesIn(ctx, log)
	for err == nil && len(words) > 0 {
		var part, line span
		n := 0
		for ; n < len(words); n++ {
			if words[n].to <= line.to {
				continue
			}
			var next span
			next, line, err = surroundings(log, words[n])
			if err != nil {
				return false, err
			}
			if n == 0 {
				part = next
			} else if next.from > part.to || part.to-part.from > longest {
				break
			}
			part = span{min(part.from, next.from), max(part.to, next.to)}
		}
		text := make([]byte, part.to-part.from)
		if _, err = log.ReadAt(text, part.from); err == nil && w.leaks(text, part.from, words[:n]) {
			return true, nil
		}
		words = words[n:]
	}
	return false, err
}

// placesIn returns the words of a log that must be looked at, in their order.
func (w *wording) placesIn(ctx context.Context, log *io.SectionReader) (places []span, err error) {
	in, last := bufio.NewReaderSize(io.NewSectionReader(log, 0, log.Size()), 1<<20), map[string]*span{}
	for offset, number := int64(0), 1; offset < log.Size(); {
		line, err := in.ReadSlice('\n')
		if len(line) == 0 {
			return nil, err
		}
		cited, shortest := w.cited[number], shortestWord
		if cited { // a password may have only short words between its punctuation
			shortest = 1
		}
		eachWord(line, shortest, func(start, end int, hash uint16) {
			word, at := line[start:end], span{offset + int64(start), offset + int64(end)}
			if cited {
				places = append(places, at)
			}
			if !w.hashes[hash] {
				return
			}
			if before := last[string(word)]; before != nil {
				*before = at
			} else if w.words[string(word)] {
				places, last[string(word)] = append(places, at), new(at)
			}
		})
		if offset += int64(len(line)); err == nil {
			number++
		}
		if number%4096 == 0 && ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	for at := range maps.Values(last) {
		places = append(places, *at)
	}
	slices.SortFunc(places, func(a, b span) int { return int(a.from - b.from) })
	return slices.Compact(places), nil
}

// farReaching are the signs of a private key and of a line that the runtime has cut.
var farReaching = [][]byte{[]byte("PRIVATE KEY"), []byte(" stdout P "), []byte(" stderr P ")}

// surroundings returns the lines on which the redaction of a word depends, and the near part of its own line.
func surroundings(log *io.SectionReader, word span) (all, own span, err error) {
	const (
		entries = 3        // on each side. Unformatted lines before a word may all belong to one.
		longest = 16 << 10 // bytes of a block of YAML that redaction follows
	)
	all = span{max(0, word.from-redact.Reach), min(log.Size(), word.to+redact.Reach)}
	text := make([]byte, all.to-all.from)
	if _, err := log.ReadAt(text, all.from); err != nil {
		return all, own, err
	}
	at := int(word.from - all.from)
	from, to := lineAround(text, at)
	own = span{word.from, min(all.from+int64(to), word.to+longest)}
	if slices.ContainsFunc(farReaching, func(sign []byte) bool { return bytes.Contains(text, sign) }) {
		return all, own, nil
	}
	for n := 0; from > 0 && n < entries && at-from < longest; {
		end := from - 1
		if from, _ = lineAround(text, end); logline.Parse(text[from:end]).Format != logline.Plain {
			n++
		}
	}
	for range entries {
		_, to = lineAround(text, to)
	}
	return span{all.from + int64(from), all.from + int64(to)}, own, nil
}

// lineAround returns the line of a byte, with its end.
func lineAround(text []byte, at int) (from, to int) {
	from, to = bytes.LastIndexByte(text[:at], '\n')+1, len(text)
	if i := bytes.IndexByte(text[at:], '\n'); i >= 0 {
		to = at + i + 1
	}
	return from, to
}

// ordinary matches a word that a report may have for another reason, such as the admin of a URL with a password.
var ordinary = lazyregexp.New(`^(?:[A-Z]?[a-z]{1,12}|\d{1,6})$`)

// leaks redacts a part of a log, and looks at some of its words.
func (w *wording) leaks(text []byte, offset int64, words []span) bool {
	masked := bytes.Clone(text)
	redact.Text(masked)
	return slices.ContainsFunc(words, func(word span) bool {
		start, end := int(word.from-offset), int(word.to-offset)
		if bytes.Equal(text[start:end], masked[start:end]) || !w.hasEndOf(text[start:end]) {
			return false
		}
		if end-start >= shortestWord && !ordinary.Match(text[start:end]) {
			return true
		}
		from, to := lineAround(text, start) // the analysis has overwritten it, if its own line shows it to be a secret
		return redact.String(string(text[from:to]))[start-from:end-from] != string(masked[start:end])
	})
}
