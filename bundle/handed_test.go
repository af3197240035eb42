package bundle

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"slices"
	"testing"
	"unicode/utf16"

	"github.com/klauspost/compress/zstd"

	"coldplane/bundle/decode/journal"
)

// A log is one however it was packed, saved or damaged, alone and beside others.
func TestLogsAsHandedOver(t *testing.T) {
	const line = `{"level":"warn","ts":"2026-01-02T03:04:05.678Z","caller":"wal/wal.go:806","msg":"slow fdatasync"}` + "\n"
	var gz bytes.Buffer
	w := gzip.NewWriter(&gz)
	_, _ = w.Write([]byte(line))
	_ = w.Close()
	e, _ := zstd.NewWriter(nil)
	wide := []byte{0xff, 0xfe}
	for _, c := range utf16.Encode([]rune(line)) {
		wide = append(wide, byte(c), byte(c>>8))
	}
	logs := map[string]string{
		"a.log": line, "a.log.1.gz": gz.String(), "a.log.zst": string(e.EncodeAll([]byte(line), nil)), "powershell.txt": string(wide),
		"power-cut.log": "\x00\x00\x00" + line + "\x00\x00", "units.export": "__REALTIME_TIMESTAMP=1796054029263160\nMESSAGE=one\n\n",
		"system.journal": journal.Magic + "\x00\x01",
	}
	dir := write(t, logs)
	for name := range logs {
		if in := open(t, dir+"/"+name).Inputs[0]; in.Format != FormatLog {
			t.Errorf("%s is taken for %s", name, in.Format)
		}
	}
	if s := open(t, dir); len(s.Inputs) != 1 || s.Inputs[0].Format != FormatNodeRoot {
		t.Errorf("a directory of logs: %+v", s.Inputs)
	}
	// A ticket somebody gives alone holds what was pasted into it; one that lies beside
	// evidence explains it.
	notes := write(t, map[string]string{"ticket.md": "It began at noon:\n```\n" + line + "```\n"})
	if s := open(t, notes+"/ticket.md"); s.Inputs[0].Format != FormatLog || s.Nodes[0].Name != "unnamed" {
		t.Errorf("a ticket is taken for %s of %s", s.Inputs[0].Format, s.Nodes[0].Name)
	}
	if _, err := Open(t.Context(), []string{notes}, Options{SpoolDir: t.TempDir()}); err == nil {
		t.Error("a directory of notes is taken for evidence")
	}
	logs["data.tar.gz"] = gz.String()[:12] + "damaged"
	db := make([]byte, 8192)
	binary.LittleEndian.PutUint32(db[16:], boltMagic)
	logs["member.db"] = string(db)
	s := open(t, write(t, logs))
	var got []Format
	for _, in := range s.Inputs {
		got = append(got, in.Format)
	}
	if !slices.Equal(got, []Format{FormatDB, FormatNodeRoot}) {
		t.Errorf("logs beside a database and a damaged archive: %v", got)
	}
}
