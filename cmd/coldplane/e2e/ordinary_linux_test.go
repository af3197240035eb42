package e2e

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

// sharedInputs makes an archive of ../shared the working directory.
func sharedInputs(t *testing.T, archive string) {
	dir := t.TempDir()
	unpack(t, testenv.Shared(t, archive), dir)
	t.Chdir(dir)
}

// resaved calls check with a file as it is, and as Windows programs save it.
func resaved(t *testing.T, file string, check func(how string)) {
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	crlf := strings.ReplaceAll(string(b), "\n", "\r\n")
	wide, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+crlf)))
	for how, text := range map[string]string{"as it is": string(b), "CRLF": crlf, "BOM": "\ufeff" + crlf, "UTF-16": string(wide)} {
		writeTo(t, file, []byte(text))
		check(file + ", " + how)
	}
}

func TestAuditExports(t *testing.T) {
	sharedInputs(t, "misread/inputs.tar.zst")
	requests := func(file string) (rows string) {
		_, out, errs := command(t, "audit", "-q", file)
		for line := range strings.Lines(strings.ReplaceAll(out, "@example.com", "")) {
			columns := strings.Fields(line)
			rows += strings.Join(columns[:min(len(columns), 7)], " ") + "\n" // gke.json has no client
		}
		return rows + errs
	}
	want := requests("audit-exports/plain.log")
	files, _ := filepath.Glob("audit-*/*")
	if len(files) < 15 || !strings.Contains(want, "alice delete namespaces payments 200") {
		t.Fatal(files, want)
	}
	for _, file := range files {
		resaved(t, file, func(how string) {
			if got := requests(file); got != want && filepath.Base(file) != "old-timestamp.log" {
				t.Errorf("%s:\n%s", how, got)
			}
		})
	}
}

func TestOrdinaryFiles(t *testing.T) {
	sharedInputs(t, "misread/inputs.tar.zst")
	for file, c := range map[string]struct{ args, says string }{
		"metrics-by-name/full/etcd.prom":           {"analyze FILE", "at 100% of its quota"},
		"metrics-by-name/full/etcd-metrics.log":    {"analyze FILE", "at 100% of its quota"},
		"metrics-by-name/healthy/etcd-metrics.txt": {"analyze metrics-by-name/healthy --rules CAP102,CAP103", "2 checks passed"},
		"typed-yaml/rules/b.YAML":                  {"analyze metrics-by-name/healthy --rules-dir typed-yaml/rules -o json", "ACM002"},
		"typed-yaml/nbsp.yaml":                     {"analyze metrics-by-name --config FILE", "line 3: a no-break space"},
		"typed-yaml/fence.yaml":                    {"analyze metrics-by-name --config FILE", "line 1: a Markdown code fence"},
	} {
		resaved(t, file, func(how string) {
			if _, out, errs := command(t, strings.Fields(strings.Replace(c.args, "FILE", file, 1))...); !strings.Contains(out+errs, c.says) || strings.Contains(out, "Not fully read") {
				t.Errorf("%s: want %q:\n%s%s", how, c.says, out, errs)
			}
		})
	}
	if r := reportOf(t, "zip-without-directory/support.zip"); r.Outcomes()[report.Pass] == 0 || !strings.Contains(r.Inputs[0].Detail, "truncated") {
		t.Errorf("%v, %+v", r.Outcomes(), r.Inputs)
	}
}

func TestRemovedAPIsOfThePlans(t *testing.T) {
	sharedInputs(t, "plans/upgrade.tar.zst")
	for input, says := range map[string]string{"hpa-v2beta2-on-1.25": "Kubernetes 1.26 removes", "dra-v1alpha3-on-1.33": "Kubernetes 1.34 removes"} {
		if f := one(t, reportOf(t, input, "--target", "next"), "UPG206"); !strings.Contains(f.Message, says) {
			t.Errorf("%s: %s", input, f.Message)
		}
	}
	if r := reportOf(t, "hpa-v2beta2-on-1.25", "--rules-dir", "rules", "--rules", "ACM").Results[0]; r.Outcome != report.Unknown || !strings.Contains(r.Gaps[len(r.Gaps)-1].Detail, "cost limit") {
		t.Errorf("the costly rule: %+v", r)
	}
}
