package scan

import (
	"time"

	"coldplane/analyze/logs/logline"
)

// A Filter chooses the lines that are counted. The others still give the stream its times and its Tail.
type Filter interface {
	// Keep is given each line that is not empty, without its wrapping.
	Keep(number int, at time.Time, body []byte) bool
}

func (s *state) filteredOut(l logline.Line) bool {
	return s.o.Filter != nil && len(l.Body) > 0 && !s.o.Filter.Keep(s.line, s.times.lastTime(), l.Body)
}
