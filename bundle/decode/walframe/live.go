package walframe

import (
	"io"
	"slices"
)

// WalkLive is Walk for a log that etcd may be appending to. A reader that meets the end,
// and behind it what was written meanwhile, sees a hole. When a second look finds no fault
// at that place, the log is taken as it was then.
func WalkLive(segs []Segment) *Log {
	l := Walk(segs)
	at := l.tailFault()
	i := slices.IndexFunc(segs, func(s Segment) bool { return s.Name == l.Tail })
	if at <= 0 || i < 0 {
		return l
	}
	if again := Walk(segs).tailFault(); again >= 0 && again <= at {
		return l
	}
	segs = slices.Clone(segs)
	segs[i].R = writtenUpTo{segs[i].R, at}
	return Walk(segs)
}

// tailFault is the offset of the first fault in the newest segment, -1 without any.
func (l *Log) tailFault() int64 {
	for _, d := range l.Damage {
		if d.Segment == l.Tail {
			return d.Offset
		}
	}
	if l.Torn != nil {
		return l.Torn.Offset
	}
	return -1
}

// writtenUpTo is a segment with nothing but its preallocated zeros behind end.
type writtenUpTo struct {
	r   io.ReaderAt
	end int64
}

func (w writtenUpTo) ReadAt(p []byte, off int64) (int, error) {
	written := min(int64(len(p)), max(0, w.end-off))
	clear(p[written:])
	if n, err := w.r.ReadAt(p[:written], off); int64(n) < written {
		return n, err
	}
	return len(p), nil
}
