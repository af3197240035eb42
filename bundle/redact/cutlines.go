package redact

import "bytes"

// cutLines looks once more at log lines that the runtime cut into pieces, which
// it tags P, the last one F: a secret can lie on both sides of a cut. The pieces
// are masked as one line, and put back where they were.
func cutLines(b []byte, yield func(name string)) {
	if !bytes.Contains(b, []byte(" P ")) {
		return
	}
	cutStream(b, "stdout", yield)
	cutStream(b, "stderr", yield)
}

// cutStream is cutLines for one stream: lines of the other may stand between its pieces.
func cutStream(b []byte, stream string, yield func(name string)) {
	var pieces [][]byte
	size := 0
	done := func() {
		if len(pieces) > 1 {
			whole := bytes.Join(pieces, nil)
			findInOrder(whole, func(start, end int, name string) {
				if !Masked(whole[start:end]) {
					mask(whole[start:end])
					yield(name)
				}
			})
			for _, p := range pieces {
				whole = whole[copy(p, whole):]
			}
		}
		pieces, size = pieces[:0], 0
	}
	lines(b, func(line []byte) {
		text, partial, ok := criText(line, stream)
		if !ok {
			return
		}
		if len(pieces) > 0 || partial {
			pieces, size = append(pieces, text), size+len(text)
		}
		if !partial || size > maxCut {
			done()
		}
	})
	done()
}

const maxCut = 1 << 20 // bytes of a line that are put together

// criText is what a container wrote of a line in the runtime's form: a time, the
// stream, a tag.
func criText(line []byte, stream string) (text []byte, partial, ok bool) {
	f := bytes.SplitN(line, []byte(" "), 4)
	if len(f) < 4 || string(f[1]) != stream || string(f[2]) != "P" && string(f[2]) != "F" {
		return nil, false, false
	}
	return f[3], f[2][0] == 'P', true
}

// Lines is Text for lines that follow each other in a log, and lie apart in memory.
func Lines(lines ...[]byte) {
	whole := append(bytes.Join(lines, []byte("\n")), '\n')
	Text(whole)
	for _, line := range lines {
		whole = whole[copy(line, whole)+1:]
	}
}
