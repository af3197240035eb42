package scan

import (
	"context"
	"io"

	"coldplane/analyze/logs/logline"
	"coldplane/bundle/decode/journal"
	"coldplane/internal/text/msg"
)

// IsJournal reports whether a file begins as journald's own files do.
func IsJournal(r io.ReaderAt) bool {
	var head [len(journal.Magic)]byte
	_, err := r.ReadAt(head[:], 0)
	return err == nil && string(head[:]) == journal.Magic
}

// Journal scans a file of journald. Line numbers are those of its entries. A
// file that cannot be read is told by Result.Broken.
func (s *Scanner) Journal(ctx context.Context, r io.ReaderAt, size int64, o Options) (*Result, error) {
	st := s.start(o)
	j, err := journal.NewReader(r, size, "MESSAGE", "SYSLOG_IDENTIFIER", "_SYSTEMD_UNIT", "UNIT", "_TRANSPORT")
	if err != nil {
		st.res.Broken = err.Error()
		return st.res, nil
	}
	if err := st.records(ctx, logline.JournalBinary, entries{j}); err != nil {
		return nil, err
	}
	if n := j.Skipped(); n > 0 {
		st.res.BrokenMessage = msg.Count(int(n), "%d damaged entry was skipped", "%d damaged entries were skipped")
		st.res.Broken = st.res.BrokenMessage.String()
	}
	st.finish()
	return st.res, nil
}

// entries gives a journal file's entries as those of its export.
type entries struct{ *journal.Reader }

func (e entries) Next() (logline.Record, error) {
	x, err := e.Reader.Next()
	if err != nil {
		return logline.Record{}, err
	}
	ident := x.Fields["SYSLOG_IDENTIFIER"]
	switch {
	case len(ident) > 0:
	case string(x.Fields["_TRANSPORT"]) == "kernel":
		ident = []byte("kernel")
	case len(x.Fields["_SYSTEMD_UNIT"]) > 0:
		ident = x.Fields["_SYSTEMD_UNIT"]
	default:
		ident = x.Fields["UNIT"]
	}
	return logline.Record{Stamp: logline.Micros(int64(x.Realtime)), Ident: ident, Message: x.Fields["MESSAGE"], Cut: x.Cut, Line: x.Number, Offset: x.Offset}, nil
}
