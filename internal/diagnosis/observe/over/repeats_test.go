package over

import (
	"testing"
	"time"

	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
)

func TestWhileFull(t *testing.T) {
	from := time.Unix(10000, 0)
	to := from.Add(time.Minute)
	const full = "etcdserver: mvcc: database space exceeded"
	for name, c := range map[string]struct {
		beside      string
		first, last time.Time
		want        bool
	}{
		"together":      {full, from, to, true},
		"began before":  {full, from.Add(-time.Hour), to, false},
		"went on":       {full, from, to.Add(time.Hour), false},
		"another error": {"connection refused", from, to, false},
	} {
		other := scan.Template{First: scan.Line{Time: from}, Last: scan.Line{Time: to, Message: c.beside}}
		e := Error{Stream: &logs.Stream{Result: &scan.Result{Errors: []scan.Template{other}}}}
		e.First, e.Last = c.first, c.last
		if got := whileFull(e); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
