package main

import (
	"bytes"
	"encoding/json"
	"os"
	"testing"
)

// TestWrite reads the test's own binary.
func TestWrite(t *testing.T) {
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	var a, b bytes.Buffer
	if err := write(&a, exe, "v1.2.3"); err != nil {
		t.Fatal(err)
	}
	if err := write(&b, exe, "v1.2.3"); err != nil || !bytes.Equal(a.Bytes(), b.Bytes()) {
		t.Errorf("a second run differs (%v)", err)
	}
	var got bom
	if err := json.Unmarshal(a.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	if got.Format != "CycloneDX" || got.Metadata.Component.Name != "coldplane" || got.Metadata.Component.Version != "v1.2.3" || len(got.Metadata.Component.Hashes[0].Content) != 64 || got.Components[0].Name != "std" {
		t.Errorf("%+v", got)
	}
	if ids := licencesIn("../../.."); len(ids) != 1 || ids[0] != "Apache-2.0" {
		t.Errorf("our own licence is %v", ids)
	}
	if err := write(&a, "main.go", "v1.2.3"); err == nil {
		t.Error("a file that is no binary gave no error")
	}
}

func TestNotices(t *testing.T) {
	var b bytes.Buffer
	if err := notices(&b, os.Args[0]); err != nil {
		t.Fatal(err)
	}
	_, text, _ := bytes.Cut(b.Bytes(), []byte("==== github.com/google/licensecheck v"))
	if !bytes.Contains(text, []byte("Redistribution and use in source and binary forms")) {
		t.Errorf("the licence of a linked module is missing:\n%s", &b)
	}
}
