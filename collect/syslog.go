//go:build linux

package collect

import (
	"cmp"
	"context"

	"coldplane/internal/evidence/allowlist"
)

// syslog takes of the machine's text logs what a journal would have given.
func (r *run) syslog(ctx context.Context, s *sink) error {
	err := errNothing
	names, _, _ := r.root.readdir("/var/log", maxFiles) // the source logs tells why not
	for _, n := range names {
		keep, taken := allowlist.MachineLog(n)
		if p := "/var/log/" + n; taken && s.look(p) {
			s.takeLog(ctx, p, keep)
			err = nil
		}
	}
	return cmp.Or(ctx.Err(), err)
}
