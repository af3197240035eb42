//go:build linux

package collect

import (
	"bytes"
	"cmp"
	"context"
	"io"

	"coldplane/bundle/redact"
	"coldplane/internal/text/lazyregexp"
)

// takenUnits are the programs whose lines are taken of a log that all of a machine write to.
const takenUnits = `(?:kubelet|containerd|crio|dockerd|cri-dockerd|etcd|kernel|(?:k3s|rke2|k0s)[a-z-]*)`

var (
	machineLog = lazyregexp.New(`^(?:syslog|messages|(?:kern|daemon|journal.*)\.log)$`)
	unitLog    = lazyregexp.New(`^journal-` + takenUnits + `\.log$`)
	// unitLine is a time as RFC 3164 or RFC 3339 write it, a host, and a unit or systemd
	// speaking of one.
	unitLine = lazyregexp.New(`^(?:(?:\pL+ +\d+ )?\d\S+ \S+ (?:` + takenUnits + `(?:\[\d+\])?: |systemd\[1\]: (?:\w+ ){0,3}` + takenUnits + `\b)|\[coldplane: )`)
)

// syslog takes of the machine's text logs what a journal would have given.
func (r *run) syslog(ctx context.Context, s *sink) error {
	err := errNothing
	names, _, _ := r.root.readdir("/var/log", maxFiles) // the source logs tells why not
	for _, n := range names {
		if p := "/var/log/" + n; machineLog.MatchString(n) && s.look(p) {
			keep := unitLine.Match
			if unitLog.MatchString(n) {
				keep = nil
			}
			s.takeLog(ctx, p, keep)
			err = nil
		}
	}
	return cmp.Or(ctx.Err(), err)
}

// A lineFilter passes on the whole lines that keep accepts, of very long ones the beginning.
type lineFilter struct {
	w    io.Writer
	keep func(line []byte) bool
	line []byte
}

func (f *lineFilter) Write(p []byte) (int, error) {
	var kept []byte
	for part := range bytes.Lines(p) {
		part, ends := bytes.CutSuffix(part, []byte("\n"))
		f.line = append(f.line, part[:min(len(part), redact.Reach-len(f.line))]...)
		if !ends {
			break
		}
		if f.keep(f.line[:min(len(f.line), 512)]) {
			kept = append(append(kept, f.line...), '\n')
		}
		f.line = f.line[:0]
	}
	_, err := f.w.Write(kept)
	return len(p), err
}
