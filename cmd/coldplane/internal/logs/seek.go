package logs

import (
	"bytes"
	"time"

	"coldplane/analyze/logs/logline"
)

// A seeker returns the start of the first line in b that may be of interest, or len(b).
// It sees every byte of a log, so it does not parse.
type seeker func(b []byte) int

func seekLine(wanted func(line []byte) bool) seeker {
	return func(b []byte) (pos int) {
		for pos < len(b) {
			line, next := lineAt(b, pos)
			if wanted(line) {
				break
			}
			pos = next
		}
		return pos
	}
}

func seekLevel(lowest level) seeker {
	return seekLine(func(line []byte) bool {
		l, ok := quickLevel(line)
		return !ok || l >= lowest
	})
}

func seekTime(covers func(time.Time) bool) seeker {
	var clock logline.Clock
	return seekLine(func(line []byte) bool {
		s := clock.Quick(line)
		return !s.Zoned || covers(s.Time)
	})
}

func mayBeError(line []byte) bool {
	body := quickBody(line)
	l, ok := bodyLevel(body)
	return !ok || l >= levelWarning || admitsFailure(body)
}

// admitsFailure reports whether a klog or logfmt message has a failure among its first words. Kubernetes
// and containerd log some as information: "Probe failed", "http: TLS handshake error", "TaskOOM event".
func admitsFailure(body []byte) bool {
	const header, firstWords = 30, 28 // bytes
	if len(body) < header {
		return false
	}
	var start int
	switch body[0] {
	case 'I':
		start = bytes.IndexByte(body[header:], ']')
	case 't':
		start = bytes.IndexByte(body[header:], 'm')
	default:
		return false
	}
	b := body[header+start:]
	b = b[:min(len(b), firstWords)]
	for ; len(b) >= 4; b = b[1:] {
		if w := string(b[:4]); w == "aile" || w == "erro" || w == "Erro" || w == "OOM " {
			return true
		}
	}
	return false
}

// quickLevel reads the level of klog, zap and logfmt lines, also inside a CRI record or a journal.
func quickLevel(line []byte) (_ level, ok bool) { return bodyLevel(quickBody(line)) }

func quickBody(b []byte) []byte {
	const shortestStamp = len("Jan 02 15:04:05")
	if len(b) < shortestStamp {
		return b
	}
	if b[4] == '-' && b[10] == 'T' || b[3] == ' ' && b[9] == ':' {
		b = b[shortestStamp:]
		b = b[bytes.IndexByte(b, ' ')+1:]
		if len(b) > 9 && (string(b[:7]) == "stderr " || string(b[:7]) == "stdout ") {
			b = b[9:]
		} else if i := bytes.IndexByte(b, ':'); i > 0 && b[i-1] == ']' && i+2 < len(b) {
			b = b[i+2:]
		}
	}
	return b
}

func bodyLevel(b []byte) (_ level, ok bool) {
	switch {
	case len(b) < 24:
	case b[5] == ' ' && b[8] == ':' && b[11] == ':' && b[14] == '.':
		return levelOf(b[0])
	case string(b[:10]) == `{"level":"`:
		if b[11] != 'p' { // dpanic
			return levelOf(b[10] &^ 0x20)
		}
	case string(b[:6]) == `time="` && b[16] == 'T': // k0s, which wraps other logs, has no T
		if rest := b[bytes.IndexByte(b, ' ')+1:]; len(rest) > 6 && string(rest[:6]) == "level=" {
			return levelOf(rest[6] &^ 0x20)
		}
	}
	return 0, false
}

// lineAt returns the line from pos on, and where the next one starts.
func lineAt(b []byte, pos int) (line []byte, next int) {
	if i := bytes.IndexByte(b[pos:], '\n'); i >= 0 {
		return b[pos : pos+i], pos + i + 1
	}
	return b[pos:], len(b)
}

// lineStart returns the start of the line that pos is in.
func lineStart(b []byte, pos int) int { return bytes.LastIndexByte(b[:pos], '\n') + 1 }
