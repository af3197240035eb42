package redacted

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"time"

	"coldplane/analyze/logs/scan"
	"coldplane/bundle"
	"coldplane/bundle/decode/journal"
	"coldplane/bundle/decode/unpack"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/allowlist"
	"coldplane/internal/evidence/auditlog"
	"coldplane/internal/text/lazyregexp"
)

// log redacts a log or the saved output of a command. Line numbers stay.
func (v *View) log(f *bundle.File, c bundle.Content) result {
	return v.masked(func(out io.Writer) error { return v.copyLog(out, f, c) })
}

// masked stores a text without what looks like a secret.
func (v *View) masked(write func(io.Writer) error) result {
	return v.spool(func(out io.Writer) error {
		masker := redact.NewTextWriter(out)
		return cmp.Or(write(masker), masker.Flush())
	})
}

// copyLog writes the lines of a log that a bundle would hold, with their secrets.
func (v *View) copyLog(out io.Writer, f *bundle.File, c bundle.Content) error {
	blanker := &auditlog.Blanker{W: out}
	if j, err := journal.NewReader(c, c.Size(), "MESSAGE", "SYSLOG_IDENTIFIER", "_PID"); err == nil {
		return cmp.Or(writeJournal(&allowlist.LineFilter{W: blanker, Keep: allowlist.UnitLine, Blank: true}, j, f.Node.Machine()), blanker.Flush())
	}
	text, done, err := unpack.Text(bundle.Reader(c))
	if err != nil {
		return err
	}
	defer done()
	var w io.Writer = blanker
	var in io.Reader = io.LimitReader(text, int64(scan.MaxBytes.Get())+1) // readers notice the byte beyond their limit
	if keep, _ := allowlist.MachineLog(rotation.ReplaceAllString(f.Name(), "")); keep != nil && path.Dir(f.Origin) == "/var/log" {
		w, in = &allowlist.LineFilter{W: blanker, Keep: keep, Blank: true}, io.MultiReader(in, strings.NewReader("\n"))
	}
	if !strings.HasPrefix(f.Origin, "/var/") && !collected(f) {
		return cmp.Or(v.nodes[f.Node.Name].copyTerminal(w, in, c.Size(), f.PeekRef()), blanker.Flush())
	}
	_, err = io.Copy(w, in)
	return cmp.Or(err, blanker.Flush())
}

// rotation matches what logrotate adds to a name.
var rotation = lazyregexp.New(`[-.]\d+(?:\.[a-z2]+)?$`)

// writeJournal writes one of journald's own files as syslog would have it.
func writeJournal(w io.Writer, j *journal.Reader, host string) error {
	for {
		e, err := j.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		at, program := time.UnixMicro(int64(e.Realtime)).UTC().Format("2006-01-02T15:04:05.000000-07:00"), string(e.Fields["SYSLOG_IDENTIFIER"])
		if pid := e.Fields["_PID"]; len(pid) > 0 {
			program += "[" + string(pid) + "]"
		} else if program == "systemd" { // its lines about units are known by that PID
			program += "[1]"
		}
		if _, err := fmt.Fprintf(w, "%s %s %s: %s\n", at, cmp.Or(host, "-"), program, bytes.ReplaceAll(e.Fields["MESSAGE"], []byte("\n"), []byte(" "))); err != nil {
			return err
		}
	}
}

// auditLog keeps the metadata of each request.
func (v *View) auditLog(c bundle.Content) result {
	return v.spool(func(out io.Writer) (failed error) {
		rewriter := auditlog.NewRewriter()
		_, err := auditlog.Scan(v.ctx, bundle.Reader(c), func(e *auditlog.Event) bool {
			_, failed = out.Write(rewriter.Line(e))
			return failed == nil
		})
		return cmp.Or(failed, err)
	})
}
