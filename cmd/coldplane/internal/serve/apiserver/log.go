package apiserver

import (
	"cmp"
	"context"
	"errors"
	"io"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/report"
)

// logOptions say which lines of a log a client wants.
type logOptions struct {
	tail, limit int64 // lines and bytes; negative for all
	since       time.Time
	timestamps  bool
}

// log answers for the log subresource of a pod.
func (s *server) log(w http.ResponseWriter, r *http.Request, res *resource, q resources.Query) error {
	p := &params{Values: r.URL.Query()}
	o, err := s.logOptions(p)
	if err != nil {
		return err
	}
	pod, err := s.find(w, r, res, q)
	if err != nil {
		return err
	}
	container, err := chooseContainer(pod, p.Get("container"))
	if err != nil {
		return err
	}
	run, err := chooseRun(findRuns(r.Context(), s.nodes, pod.object, container), pod, container, p.flag("previous"))
	if err != nil {
		return err
	}
	if hash := stringAt(pod.object, "metadata", "annotations", mirrorAnnotation); hash != "" && run.podUID != "" && run.podUID != hash {
		warn(w, "this log is from another version of the pod's manifest than the one that the API shows: %s", run.files[0].Origin)
	}
	for _, f := range run.files {
		if f.Elided || f.Short || f.Cut != "" {
			warn(w, "the input has only a part of %s", f.Origin)
		}
	}
	w.Header().Set("Content-Type", "text/plain")
	out := newStream(w)
	err = o.write(r.Context(), out, run)
	if errors.Is(err, errEnough) {
		return out.end(nil)
	}
	if err != nil && (out.sent.begun || out.Buffered() > 0) { // what precedes the damage is of use
		_, err = out.WriteString("\ncoldplane: the rest of the log is not readable: " + report.Visible(err.Error(), 0) + "\n")
	}
	if err = out.end(err); err == nil && p.flag("follow") && !p.flag("previous") {
		idle(w, r.Context().Done())
	}
	return err
}

func (s *server) logOptions(p *params) (logOptions, error) {
	o := logOptions{tail: p.number("tailLines"), limit: p.number("limitBytes"), timestamps: p.flag("timestamps")}
	if seconds := p.number("sinceSeconds"); seconds >= 0 {
		o.since = s.view.Now().Add(-time.Duration(min(seconds, math.MaxInt32)) * time.Second)
	}
	if text := p.Get("sinceTime"); text != "" {
		var err error
		if o.since, err = time.Parse(time.RFC3339, text); err != nil {
			return o, badRequest("invalid sinceTime %q: must be a time such as 2026-01-31T08:00:00Z", text)
		}
	}
	return o, p.err
}

func chooseContainer(pod item, name string) (string, error) {
	var names []string
	for _, kind := range []string{"containers", "initContainers", "ephemeralContainers"} {
		for _, c := range objectsAt(pod.object, "spec", kind) {
			names = append(names, stringAt(c, "name"))
		}
	}
	if name == "" && len(objectsAt(pod.object, "spec", "containers")) != 1 {
		return "", badRequest("a container name must be specified for pod %s, choose one of: %v", pod.name, names)
	}
	if name == "" {
		name = names[0]
	}
	if !slices.Contains(names, name) || !plainName(name) {
		return "", badRequest("container %s is not valid for pod %s", name, pod.name)
	}
	return name, nil
}

func chooseRun(runs []run, pod item, container string, previous bool) (run, error) {
	if len(runs) == 0 {
		return run{}, badRequest("the input has no log of container %q in pod %q. It would be in /var/log/pods on node %s",
			container, pod.name, cmp.Or(stringAt(pod.object, "spec", "nodeName"), "<none>"))
	}
	last := runs[len(runs)-1]
	switch {
	case !previous || awaitsRestart(pod.object, container, last):
		return last, nil
	case len(runs) == 1:
		return run{}, badRequest("previous terminated container %q in pod %q not found", container, pod.name)
	}
	return runs[len(runs)-2], nil
}

// awaitsRestart reports whether the pod's status says that a run has ended and the next
// has not begun, as in CrashLoopBackOff. The kubelet then gives it as the previous one too.
func awaitsRestart(pod map[string]any, container string, r run) bool {
	if r.podUID != cmp.Or(stringAt(pod, "metadata", "annotations", mirrorAnnotation), stringAt(pod, "metadata", "uid")) {
		return false
	}
	statuses := append(objectsAt(pod, "status", "containerStatuses"), objectsAt(pod, "status", "initContainerStatuses")...)
	return slices.ContainsFunc(statuses, func(c map[string]any) bool {
		return c["name"] == container && c["restartCount"] == int64(r.attempt) && at(c, "state", "waiting") != nil && at(c, "lastState", "terminated") != nil
	})
}

// timestampLayout is the kubelet's.
const timestampLayout = "2006-01-02T15:04:05.000000000Z07:00"

// write writes the wanted lines of a run. It fails with errEnough at the limit of bytes.
func (o logOptions) write(ctx context.Context, w io.Writer, r run) error {
	var skip int64
	if o.tail >= 0 { // counting first needs no memory for the lines
		lines := lineCounter{}
		_ = r.records(ctx, func(rec record) error { lines.begins(rec); return nil }) // the second pass reports it
		skip = lines.count - o.tail
	}
	lines, wanted := lineCounter{}, false
	return r.redacted(ctx, func(rec record) error {
		begins := lines.begins(rec)
		if begins {
			wanted = lines.count > skip && (rec.time.IsZero() || !rec.time.Before(o.since))
		}
		if !wanted {
			return nil
		}
		text := printable(rec.text)
		if begins && o.timestamps && !rec.time.IsZero() {
			text = rec.time.UTC().Format(timestampLayout) + " " + text
		}
		if o.limit >= 0 {
			text = text[:min(int64(len(text)), o.limit)]
			o.limit -= int64(len(text))
		}
		if _, err := io.WriteString(w, text); err != nil || o.limit != 0 {
			return err
		}
		return errEnough
	})
}

type lineCounter struct {
	count  int64
	within bool
}

// begins takes the next record and reports whether it begins a line.
func (c *lineCounter) begins(rec record) bool {
	begins := !c.within
	if begins {
		c.count++
	}
	c.within = rec.text[len(rec.text)-1] != '\n'
	return begins
}

// printable escapes what could command a terminal, since kubectl prints a log as it is.
// Tabs and the line break stay.
func printable(text []byte) string {
	line, ends := strings.CutSuffix(string(text), "\n")
	cells := strings.Split(line, "\t")
	for i, cell := range cells {
		cells[i] = report.VisibleCommand(cell)
	}
	if line = strings.Join(cells, "\t"); ends {
		line += "\n"
	}
	return line
}
