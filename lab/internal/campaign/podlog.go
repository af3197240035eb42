package campaign

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"sync"
	"time"
)

// maxLog is the size at which the kubelet would rotate a log. Later lines are dropped.
const maxLog = 10 << 20

// A podLog is a program's output in the format of a container runtime.
type podLog struct {
	mu   sync.Mutex
	text []byte
}

// stream returns the writer for stdout or stderr. Closing it stores an unfinished line.
func (l *podLog) stream(name string) io.WriteCloser { return &logStream{log: l, name: name} }

func (l *podLog) bytes() []byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text
}

func (l *podLog) has(pattern *regexp.Regexp) bool { return pattern.Match(l.bytes()) }

type logStream struct {
	log  *podLog
	name string
	rest []byte
}

func (s *logStream) Write(p []byte) (int, error) {
	s.log.mu.Lock()
	defer s.log.mu.Unlock()
	for s.rest = append(s.rest, p...); ; {
		line, rest, ok := bytes.Cut(s.rest, []byte("\n"))
		if !ok {
			return len(p), nil
		}
		if s.rest = rest; len(s.log.text) < maxLog {
			s.log.text = fmt.Appendf(s.log.text, "%s %s F %s\n", time.Now().UTC().Format(time.RFC3339Nano), s.name, line)
		}
	}
}

func (s *logStream) Close() (err error) {
	if len(s.rest) > 0 {
		_, err = s.Write([]byte("\n"))
	}
	return err
}
