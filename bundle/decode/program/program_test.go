package program

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"os"
	"strings"
	"testing"

	"coldplane/bundle/decode/program/programtest"
)

func TestVersion(t *testing.T) {
	for flags, want := range map[string]string{
		"-X main.gitVersion=v1.37.2":                                 "v1.37.2",
		"-X main.gitVersion=v1.34.0-rc.1 -X main.other=v1.34.0-rc.1": "v1.34.0-rc.1", // two packages are told the same
		"-X main.gitVersion=v1.33.4+k3s1":                            "v1.33.4+k3s1",
		"":                                                           "it contains no version",
		"-X main.gitVersion=v1.37.2 -X main.other=v1.36.0": "more than one version",
	} {
		f, err := os.Open(programtest.Link(t, flags))
		if err != nil {
			t.Fatal(err)
		}
		got, err := Version(f)
		f.Close()
		if err != nil {
			got = err.Error()
		}
		if got != want && (err == nil || !strings.Contains(got, want)) {
			t.Errorf("%q: %q, want %q", flags, got, want)
		}
	}
	if _, err := Version(strings.NewReader("#!/bin/sh\nexec kubeadm-v1.37.2\x00")); err == nil {
		t.Error("a script is read as a program")
	}
}

// TestSearchAcrossParts: a string is found wherever the parts cut it.
func TestSearchAcrossParts(t *testing.T) {
	for _, at := range []int{0, chunk - 9, chunk - 4, chunk - 1, chunk, chunk + longest - 3, 2*chunk - 1, 3 * chunk} {
		b := bytes.Repeat([]byte{'v'}, at)
		b = append(append(b, "v1.37.2"...), 0)
		if v, err := search(bytes.NewReader(b), int64(len(b))); v != "v1.37.2" || err != nil {
			t.Errorf("at %d: %q, %v", at, v, err)
		}
	}
}

// FuzzVersion: any file gives a release or a reason, without a panic.
func FuzzVersion(f *testing.F) {
	// The least that is a program with a release: a linked one is too large to be a seed.
	const names, constants = "\x00.rodata\x00", "abcv1.37.2\x00"
	seed, err := binary.Append(nil, binary.LittleEndian, struct {
		elf.Header64
		Sections [3]elf.Section64
	}{
		elf.Header64{Ident: [16]byte{0x7f, 'E', 'L', 'F', 2, 1, 1}, Version: 1, Shoff: 64, Shentsize: 64, Shnum: 3, Shstrndx: 1},
		[3]elf.Section64{{}, {Type: uint32(elf.SHT_STRTAB), Off: 256, Size: uint64(len(names))},
			{Name: 1, Type: uint32(elf.SHT_PROGBITS), Off: 256 + uint64(len(names)), Size: uint64(len(constants))}},
	})
	if err != nil {
		f.Fatal(err)
	}
	seed = append(seed, names+constants...)
	if v, err := Version(bytes.NewReader(seed)); v != "v1.37.2" {
		f.Fatalf("the seed gives %q, %v", v, err)
	}
	f.Add(seed)
	f.Fuzz(func(t *testing.T, b []byte) {
		if v, err := Version(bytes.NewReader(b)); (v == "") == (err == nil) {
			t.Errorf("%q, %v", v, err)
		}
	})
}
