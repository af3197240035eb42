// Package over is the judge of whether a failure has ended.
//
// An error goes on while it keeps its rhythm (Judge.Repeats). It is over when something later proves
// so (Judge.Of). Between the two it has paused: it neither shows a fault nor clears one.
// A crash is over when the next run has got past it (Judge.OfCrash).
package over

import (
	"sync"
	"time"

	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/model/component"
	"coldplane/report"
)

// A Judge holds what one node shows of the time after a failure. What is not known is zero, and proves nothing.
type Judge struct {
	Logs         *logs.Node
	End, Booted  time.Time // of the evidence, and of the machine
	Serving      bool      // the node's API server was ready when it was probed
	RuntimeReady bool      // the runtime told the collector so
	Components   map[report.ComponentName]*Component
	Mounts       *host.List[hostfacts.Mount]

	// Written returns the time of the last write in the node's database, unless that has an alarm. It may be nil.
	Written func() time.Time

	// Of the whole control plane:
	Working   bool      // it was measured working
	Restarted time.Time // the latest start of any component

	Marks *sync.Map // keeps the results of marks, if it is set
}

// A Component is the state of one program at the end of the evidence.
type Component struct {
	process.Runs
	By         signature.Emitter // the writer of its log
	Up, Broken bool
	Observed   bool // its process was seen at collection
	Repaired   bool // its last crash is Repaired
	Started    time.Time
	Since      time.Time // when it last changed between working and not working
}

// writer returns the component that a program's log belongs to, or nil.
func (j *Judge) writer(by signature.Emitter) *Component {
	if server := j.Components[component.Server]; server != nil && len(server.Runs) > 0 && by&logs.Server != 0 {
		return server
	}
	for _, c := range j.Components {
		if c.By == by && by != 0 {
			return c
		}
	}
	return nil
}

// EndOf is the end of the node's evidence, on the clock of a log.
func (j *Judge) EndOf(s *logs.Stream) time.Time {
	if s.Result.ZoneAssumed {
		return j.Logs.EndLike(s)
	}
	return j.End
}

// Until is the end of the node's evidence, on the clock that a run's times are from.
func (j *Judge) Until(r process.Run) time.Time {
	if r.Container != nil {
		return j.End
	}
	return j.EndOf(r.Log.Stream)
}

// Age is for how long the evidence goes on after the start of a run.
func (j *Judge) Age(r process.Run) time.Duration { return j.Until(r).Sub(r.Began()) }

// Provider returns what a component calls on its own node; ok is false if it calls nothing.
func Provider(c report.ComponentName) (_ report.ComponentName, ok bool) {
	switch c {
	case component.APIServer:
		return component.Etcd, true
	case component.ControllerManager, component.Scheduler:
		return component.APIServer, true
	}
	return "", false
}
