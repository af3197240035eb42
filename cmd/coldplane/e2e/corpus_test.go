package e2e

import (
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const (
	corpusDir      = "../../../testdata/corpus"
	maxCorpusBytes = 10e6
)

var update = flag.Bool("update", false, "rewrite the expected reports in testdata/corpus")

// The report on each incident from the lab begins as its file says. The corpus's README has the format.
func TestCorpus(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(corpusDir, "*.txt"))
	if err != nil || len(files) == 0 {
		t.Fatal("no incidents", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			t.Parallel()
			head, want, ok := strings.Cut(string(readFile(t, file)), "\n----\n")
			if !ok {
				t.Fatalf("%s has no line ---- after its command", file)
			}
			code, out, errs := command(t, corpusArgs(t, head[strings.LastIndex(head, "\n")+1:])...)
			if code != exitOK && code != exitFindings {
				t.Fatalf("exit %d: %s", code, errs)
			}
			checkWholeLines(t, file, out)
			opening, _, _ := strings.Cut(out, "\n\n")
			got := fmt.Sprintf("%s\nexit %d\n", strings.TrimSpace(opening), code)
			if *update {
				if err := os.WriteFile(file, []byte(head+"\n----\n"+got), 0o644); err != nil {
					t.Fatal(err)
				}
			} else if diff := cmp.Diff(strings.Split(want, "\n"), strings.Split(got, "\n")); diff != "" {
				t.Errorf("%s (-want +got):\n%s\nIf the new report is right: go test ./cmd/coldplane/e2e -run TestCorpus -update", file, diff)
			}
		})
	}
}

// corpusArgs splits a command line. A word with a slash is a pattern of files in the corpus.
func corpusArgs(t *testing.T, line string) (args []string) {
	t.Helper()
	for _, word := range strings.Fields(line) {
		if !strings.Contains(word, "/") {
			args = append(args, word)
			continue
		}
		paths, err := filepath.Glob(filepath.Join(corpusDir, word))
		if err != nil || len(paths) == 0 {
			t.Fatalf("%s matches no file (%v)", word, err)
		}
		args = append(args, paths...)
	}
	return args
}

// The corpus stays small, and holds no bundles without an expected report.
func TestCorpusFiles(t *testing.T) {
	var size int64
	err := filepath.WalkDir(corpusDir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || path == corpusDir {
			return err
		}
		if d.IsDir() {
			_, err := os.Stat(path + ".txt")
			return err
		}
		info, err := d.Info()
		if err == nil {
			size += info.Size()
		}
		return err
	})
	if err != nil || size > maxCorpusBytes {
		t.Errorf("%d bytes, of at most %d (%v)", size, int(maxCorpusBytes), err)
	}
}
