package cli

import (
	"os"
	"path/filepath"
	"testing"
)

func TestPrometheusFileIsNotScrapedUntilWhole(t *testing.T) {
	dir := t.TempDir()
	to, err := output{"prometheus", filepath.Join(dir, "a.prom")}.open()
	if err != nil {
		t.Fatal(err)
	}
	defer to.discard()
	if files, _ := os.ReadDir(dir); len(files) != 1 || filepath.Ext(files[0].Name()) == ".prom" {
		t.Errorf("the directory has %v", files)
	}
}
