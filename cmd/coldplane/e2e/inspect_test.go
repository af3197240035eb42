package e2e

import (
	"archive/tar"
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"coldplane/bundle/archive"
)

func TestInspectBundleInATar(t *testing.T) {
	const alone = "../../../testdata/golden/bundle-1.tar.zst"
	packed, note := &fstest.MapFile{Data: readFile(t, alone)}, &fstest.MapFile{Data: []byte("see the ticket")}
	tarOf := func(files fstest.MapFS) string {
		var b bytes.Buffer
		w, file := tar.NewWriter(&b), filepath.Join(t.TempDir(), "ticket.tar")
		if err := w.AddFS(files); err != nil || w.Close() != nil || os.WriteFile(file, b.Bytes(), 0o600) != nil {
			t.Fatal("cannot write the archive: ", err)
		}
		return file
	}
	one := tarOf(fstest.MapFS{"a.txt": note, "case/cp1.tar.zst": packed})
	for _, flags := range [][]string{nil, {"-o", "json"}, {"--cat", archive.HeaderPath}} {
		_, want, _ := command(t, append([]string{"inspect", alone}, flags...)...)
		code, out, errs := command(t, append([]string{"inspect", one}, flags...)...)
		if code != exitOK || out == "" || out != want || !strings.Contains(errs, "2 files. Only the bundle case/cp1.tar.zst") {
			t.Errorf("%v: exit %d: %s%.200s", flags, code, errs, out)
		}
	}
	for want, files := range map[string]fstest.MapFS{
		"an archive with 2 bundles": {"cp1.tar.zst": packed, "cp2.tar.zst": packed},
		"not a coldplane bundle":    {"a.txt": note},
		"--identity":                {"cp1.tar.zst.age": {Data: []byte("age-encryption.org/v1\n-> X25519 ")}},
	} {
		if code, out, errs := command(t, "inspect", tarOf(files)); code != exitUsage || out != "" || !strings.Contains(errs, want) {
			t.Errorf("exit %d, want %q: %s%s", code, want, out, errs)
		}
	}
}
