package process

import (
	"slices"
	"strings"
	"time"

	"coldplane/analyze/cri"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
)

// Runs are the processes of one component on one node, oldest first.
type Runs []Run

// Ran reports a container that has or had a process.
func Ran(c *cri.Container) bool { return c.State != cri.Unknown && c.State != cri.Created }

// Pair joins the containers of a component, newest first, with the runs of its logs.
func Pair(containers []*cri.Container, logged []*logs.Run) Runs {
	var listed, older Runs
	logged = slices.Clone(logged)
	for _, c := range containers {
		if !Ran(c) {
			continue
		}
		r := Run{Container: c}
		if i := wrote(c, logged); i >= 0 {
			r.Log = logged[i]
			logged = slices.Delete(logged, i, i+1)
		}
		listed = append(listed, r)
	}
	slices.Reverse(listed)
	for _, l := range logged {
		removed := len(listed) > 0 && !l.To.IsZero() && l.To.Before(listed[0].Began()) // by the runtime
		if removed || len(listed) == 0 {
			older = append(older, Run{Log: l})
		}
	}
	return append(older, listed...)
}

// wrote finds the run that a container logged: the same ID, or pod and attempt, else the
// latest that may be its own.
func wrote(c *cri.Container, logged []*logs.Run) int {
	found := -1
	for i, r := range slices.Backward(logged) {
		switch s := r.Stream; {
		case s.Container != "" && strings.HasPrefix(c.ID, s.Container), s.PodUID != "" && s.PodUID == c.PodUID && s.Attempt == c.Attempt:
			return i
		case found >= 0:
		case s.Attempt == c.Attempt && (s.PodUID == "" || c.PodUID == "") && s.Container == "", s.Attempt == -1 && (c.State != cri.Running || !r.Ended()):
			found = i
		}
	}
	return found
}

// Starting is how long a new run may still end like the one before it.
const Starting = 2 * time.Minute

// Latest is the newest run; ok is false if there is none.
func (rs Runs) Latest() (r Run, ok bool) {
	if len(rs) == 0 {
		return Run{}, false
	}
	return rs[len(rs)-1], true
}

// LastEnded is the newest run that has ended; ok is false if none has.
func (rs Runs) LastEnded() (r Run, ok bool) {
	for _, r := range slices.Backward(rs) {
		if r.Ended() {
			return r, true
		}
	}
	return Run{}, false
}

// A Loop is the latest series of exits of a component.
type Loop struct {
	First   time.Time // when the first of them was; zero when not known
	Exits   int
	Earlier bool // it began before the oldest run in the evidence
}

// Loop returns the series of exits that ends with the last one. A run that worked for a while begins a series.
func (rs Runs) Loop() Loop {
	last, ok := rs.LastEnded()
	if !ok {
		return Loop{}
	}
	worked := func(r Run) bool { return !r.Began().IsZero() && r.Lasted() > scan.GoodRun }
	end := slices.Index(rs, last)
	i := end
	for i > 0 && rs[i-1].Failed() && !worked(rs[i]) {
		i--
	}
	loop := Loop{First: rs[i].EndedAt(), Exits: end - i + 1, Earlier: i == 0 && rs[0].Attempt() > 0 && !worked(rs[0])}
	if counted := rs[:end+1].countedLoop(); counted.Exits > loop.Exits {
		loop.First, loop.Exits = counted.First, counted.Exits
	}
	return loop
}

// countedLoop is the latest series of exits as the scan has counted it. A journal may have more
// runs than are kept, and may have been rotated during the series.
func (rs Runs) countedLoop() (loop Loop) {
	var stream *logs.Stream
	for _, r := range slices.Backward(rs) {
		if r.Log == nil || r.Container != nil {
			break
		}
		if r.Log.Stream == stream {
			continue
		}
		if pause := loop.First.Sub(r.EndedAt()); stream != nil && (pause < 0 || pause > scan.GoodRun) {
			break
		}
		stream = r.Log.Stream
		exits := stream.Result.ExitsOf(r.Log.Program)
		if exits.InRow > 0 {
			loop.First, loop.Exits = exits.Since, loop.Exits+exits.InRow
		}
		if exits.InRow == 0 || exits.InRow < exits.Count || stream.Attempt >= 0 {
			break
		}
	}
	return loop
}

// Restarts is how often it is known to have been restarted.
func (rs Runs) Restarts() int {
	r, ok := rs.Latest()
	if !ok {
		return 0
	}
	if r.Attempt() >= 0 {
		return r.Attempt()
	}
	n := len(rs) - 1
	for _, r := range rs {
		if r.Log != nil {
			n += r.Log.Omitted
		}
	}
	return n
}
