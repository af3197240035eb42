package scan

import (
	"bytes"
	"encoding/base64"
	"testing"
	"unicode/utf16"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"

	"coldplane/analyze/logs/signature"
)

const slowSync = `{"level":"warn","ts":"2026-01-02T03:04:05.000Z","caller":"wal/wal.go:806","msg":"slow fdatasync","took":"3s"}` + "\n"

// TestPacked: a log is read whatever rotation or the shell that saved it made of it.
func TestPacked(t *testing.T) {
	var gz, zst bytes.Buffer
	z := gzip.NewWriter(&gz)
	e, err := zstd.NewWriter(&zst)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range []interface {
		Write([]byte) (int, error)
		Close() error
	}{z, e} {
		if _, err := w.Write([]byte(slowSync)); err != nil {
			t.Fatal(err)
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
	}
	wide := []byte{0xff, 0xfe}
	for _, c := range utf16.Encode([]rune(slowSync)) {
		wide = append(wide, byte(c), byte(c>>8))
	}
	xz, _ := base64.StdEncoding.DecodeString("/Td6WFoAAATm1rRGAgAhARYAAAB0L+Wj4ABtAGNdAD2IiYaUdkT1W5HfNqUSribxlIvppckZmDeMSx049PtVhro2hGA5oFpL9ArV3oYzT/5yofolrJf0rrBGPbNHlonLBSZOJN46kazS3yp8Nx8/oNqTW2BQNhLjZEzVQ9SX+bmAAAAAoUwWPfxWVwkAAX9uTZwrIh+2830BAAAAAARZWg==") // slowSync, by xz
	for name, in := range map[string]string{
		"plain": slowSync, "gzip": gz.String(), "zstd": zst.String(), "xz": string(xz), "UTF-16 of PowerShell": string(wide), "byte order mark": "\ufeff" + slowSync,
		"times of kubectl logs": "2026-01-02T03:04:05.123456789Z " + slowSync, "its prefix": "[pod/etcd-cp1/etcd] 2026-01-02T03:04:05.123456789Z " + slowSync,
	} {
		r := scanText(t, in, Options{Program: signature.Etcd})
		st := r.Stat("slow-fdatasync")
		if st == nil || st.Value(st.Hits[0], "took") != "3s" || !st.Hits[0].Time.Equal(utc("2026-01-02T03:04:05Z")) || r.Last.IsZero() {
			t.Errorf("%s: %+v, last %v", name, st, r.Last)
		}
	}
	if r := scanText(t, "\xfd7zXZ\x00rest", Options{}); r.Broken == "" {
		t.Error("damaged xz passes")
	}
	if r := scanText(t, "BZh9garbage", Options{}); r.Broken == "" {
		t.Error("damaged bzip2 passes")
	}
}
