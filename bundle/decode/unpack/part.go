package unpack

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"slices"
	"strings"
)

// A Part selects the lines of one writer in a file that holds those of several.
// The zero Part is the whole file.
type Part struct {
	Host string // in the lines of a journal or syslog

	// A section of kubectl cluster-info dump; Pod is NAMESPACE/NAME.
	Pod, Container string

	// Heading is the text between "==> " and " <==" above a section, as minikube logs and tail write it.
	Heading string
}

const (
	maxHosts    = 32
	maxSections = 100_000
	maxSurveyed = 1 << 30 // bytes of one file searched for its parts
	probeLines  = 200     // without a host among them, a file is no journal
)

// Select returns the text of a file with every line outside the part left empty, so
// that line numbers stay.
func (p Part) Select(r io.Reader) (_ io.Reader, done func()) {
	if p == (Part{}) {
		return r, func() {}
	}
	br, done, err := Text(r)
	if err != nil {
		return &sticky{err: err}, func() {}
	}
	return &selector{part: p, r: br, start: true}, done
}

type selector struct {
	part    Part
	r       *bufio.Reader
	pending []byte
	err     error
	start   bool // the next byte begins a line
	keep    bool
	inside  bool // the section
	bullets bool // its lines begin with "* "
}

func (s *selector) Read(p []byte) (n int, _ error) {
	for n < len(p) {
		if len(s.pending) == 0 {
			if s.err != nil {
				return n, s.err
			}
			s.next()
		}
		k := copy(p[n:], s.pending)
		s.pending, n = s.pending[k:], n+k
	}
	return n, nil
}

func (s *selector) next() {
	line, err := s.r.ReadSlice('\n')
	if s.start && s.part.Host != "" {
		if host, _ := hostOf(line); host != nil { // other lines continue the one before
			s.keep = sameHost(host, s.part.Host)
		}
	} else if s.start && s.part.Heading != "" {
		s.keep = s.inside
		if heading := headingOf(line); heading != "" {
			s.keep, s.inside, s.bullets = false, heading == s.part.Heading, line[0] == '*'
		} else if s.bullets {
			line = bytes.TrimPrefix(line, bullet)
		}
	} else if s.start {
		if s.keep = s.inside; bytes.HasPrefix(line, []byte("==== ")) {
			s.keep, s.inside = false, sectionOf(line) == s.part
		}
	}
	if s.start = err != bufio.ErrBufferFull; s.start {
		s.err = err
	}
	if s.keep {
		s.pending = line
	} else if err == nil {
		s.pending = newline
	}
}

// eachLine calls f with the beginning of every line until it returns false.
func eachLine(ctx context.Context, r io.Reader, f func(line []byte) bool) {
	br, done, err := Text(r)
	if err != nil {
		return
	}
	defer done()
	for start, size, i := true, 0, 0; size < maxSurveyed && (i%4096 != 0 || ctx.Err() == nil); i++ {
		line, err := br.ReadSlice('\n')
		if start && !f(line) || err != nil && err != bufio.ErrBufferFull {
			return
		}
		start, size = err == nil, size+len(line)
	}
}

// Hosts lists the hosts that wrote a journal or syslog. renamed is true when they may be
// one machine that changed its name: the names are unlike, and each stops before the
// next begins. Of a file with more than 32 hosts it lists none.
func Hosts(ctx context.Context, r io.Reader) (hosts []string, renamed bool) {
	renamed = true
	var before []byte
	last, lines := "", 0
	eachLine(ctx, r, func(line []byte) bool {
		host, when := hostOf(line)
		if lines++; host == nil {
			return hosts != nil || lines < probeLines
		}
		if !sameHost(host, last) {
			last = string(host)
			if slices.ContainsFunc(hosts, func(h string) bool { return sameHost(host, h) }) {
				renamed = false
			} else {
				renamed = renamed && bytes.Compare(when, before) >= 0 && !slices.ContainsFunc(hosts, func(h string) bool { return stem(h) == stem(last) })
				hosts = append(hosts, last)
			}
		}
		before = append(before[:0], when...)
		return len(hosts) <= maxHosts
	})
	if len(hosts) > maxHosts {
		return nil, false
	}
	return hosts, renamed
}

// stem is a host name without its numbers: machines of one cluster share it.
func stem(host string) string {
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' {
			return -1
		}
		return r
	}, host)
}

// sameHost compares host names, of which one may lack the domain.
func sameHost(a []byte, b string) bool {
	n := min(len(a), len(b))
	return n > 0 && string(a[:n]) == b[:n] && (len(a) == len(b) || len(a) > n && a[n] == '.' || len(b) > n && b[n] == '.')
}

// hostOf reads "TIME HOST PROGRAM[PID]: ", with the time as syslog or ISO 8601 writes it.
// A machine is localhost until it has a name, so that is none.
func hostOf(line []byte) (host, when []byte) {
	var clock int // where hh:mm:ss begins
	switch {
	case len(line) < 24:
		return nil, nil
	case line[3] == ' ' && line[6] == ' ' && line[9] == ':' && line[12] == ':':
		clock = 7
	case line[4] == '-' && line[10] == 'T' && line[13] == ':' && line[16] == ':':
		clock = 11
	default:
		return nil, nil
	}
	end := bytes.IndexByte(line[clock:], ' ')
	if end < 0 {
		return nil, nil
	}
	host, rest, _ := bytes.Cut(line[clock+end+1:], space)
	program, _, _ := bytes.Cut(rest, space)
	if len(host) == 0 || len(host) > 253 || bytes.HasPrefix(host, []byte("localhost")) || !bytes.HasSuffix(program, []byte("]:")) && string(program) != "kernel:" {
		return nil, nil
	}
	for i, c := range host {
		if letter := c|0x20 >= 'a' && c|0x20 <= 'z' || c >= '0' && c <= '9'; !letter && (i == 0 || c != '-' && c != '.' && c != '_') {
			return nil, nil
		}
	}
	return host, line[:clock+8]
}

// Sections lists the logs in the one-file form of kubectl cluster-info dump.
func Sections(ctx context.Context, r io.Reader) (parts []Part) {
	seen := map[Part]bool{{}: true}
	eachLine(ctx, r, func(line []byte) bool {
		if p := sectionOf(line); !seen[p] {
			seen[p], parts = true, append(parts, p)
		}
		return len(parts) < maxSections
	})
	return parts
}

func sectionOf(line []byte) Part {
	rest, ok := bytes.CutPrefix(line, []byte("==== START logs for container "))
	if !ok || len(rest) > 512 {
		return Part{}
	}
	container, pod, _ := strings.Cut(strings.TrimRight(string(rest), "= \r\n"), " of pod ")
	return Part{Pod: pod, Container: container}
}

// bullet begins every line that old releases of minikube print.
var bullet = []byte("* ")

// Headings lists the sections of a file in which a line "==> NAME <==" begins each.
// It lists none if the file has more than a few lines before the first.
func Headings(ctx context.Context, r io.Reader) (parts []Part) {
	const preamble, most = 5, 500
	lines := 0
	eachLine(ctx, r, func(line []byte) bool {
		if p := (Part{Heading: headingOf(line)}); p.Heading != "" && !slices.Contains(parts, p) {
			parts = append(parts, p)
		}
		lines++
		return len(parts) < most && (parts != nil || lines <= preamble)
	})
	return parts
}

func headingOf(line []byte) string {
	rest, opens := bytes.CutPrefix(bytes.TrimPrefix(line, bullet), []byte("==> "))
	if !opens || len(rest) > 512 {
		return ""
	}
	if name, closes := strings.CutSuffix(strings.TrimSpace(string(rest)), " <=="); closes {
		return name
	}
	return ""
}
