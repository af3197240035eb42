package rules

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Whether something runs is health's to say, and whether an error is over is episode's.
func TestRulesAskHealthAndEpisode(t *testing.T) {
	direct := regexp.MustCompile(`host\.Units\.(?:Try|In|On)|hostfacts\.(?:Running|Stopped)\(|\.Running\([^)]|\.Lasts\([^p]|Past: (?:\d+ \* )?time\.Minute`)
	files, err := filepath.Glob("[a-z][a-z][a-z]/*.go")
	if err != nil || len(files) < 100 {
		t.Fatal(len(files), err)
	}
	for _, name := range files {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if m := direct.Find(source); m != nil && !strings.HasSuffix(name, "_test.go") {
			t.Errorf("%s has %s", name, m)
		}
	}
}
