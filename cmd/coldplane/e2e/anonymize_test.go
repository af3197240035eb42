package e2e

import (
	"encoding/csv"
	"encoding/json"
	"encoding/xml"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"coldplane/internal/tools/testenv"
	"coldplane/report/formats"
)

var (
	judgedNode    = regexp.MustCompile(`"(?:node|controlPlaneEndpoint)": ?"([^":]+)`)
	judgedID      = regexp.MustCompile(`"(?:id|cluster|sha256|fingerprint)": "([0-9a-f]{15,})"`)
	judgedAddress = regexp.MustCompile(`\.\d+\.\d+\.\d+`)
)

// privateIn finds the nodes, domains, addresses and IDs in plain JSON output, without the code under test.
func privateIn(plain string) (private []string) {
	for _, m := range slices.Concat(judgedNode.FindAllStringSubmatch(plain, -1), judgedID.FindAllStringSubmatch(plain, -1)) {
		labels := strings.Split(strings.ToLower(m[1]), ".")
		if !slices.Contains([]string{"snapshot", "api", "8e9e05c52164694d", "cdf818194e3a8c32"}, labels[0]) { // words, and etcd's default IDs
			private = append(private, labels[0])
		}
		for i := 2; i < len(labels); i++ {
			private = append(private, labels[i-1]+"."+labels[i])
		}
	}
	for _, m := range judgedAddress.FindAllStringIndex(plain, -1) {
		s := plain[len(strings.TrimRight(plain[:m[0]], "0123456789")):m[1]]
		if a, err := netip.ParseAddr(s); err == nil && a.IsGlobalUnicast() && a.As4()[0] >= 10 {
			private = append(private, s, strings.ReplaceAll(s, ".", "-"), strings.ReplaceAll(s, ".", `\.`))
		}
	}
	slices.Sort(private)
	return slices.Compact(private)
}

func checkAnonymous(t *testing.T, what, out string, private []string) {
	t.Helper()
	out = strings.ToLower(out)
	for _, s := range private {
		if i := strings.Index(out, s); i >= 0 {
			t.Errorf("%s holds %s: %q", what, s, out[max(0, i-60):min(len(out), i+60)])
		}
	}
}

// checkAnonymousReport analyzes once, and judges every format of the report and its timeline.
func checkAnonymousReport(t *testing.T, input string) (saved string, code int) {
	t.Helper()
	dir := t.TempDir()
	saved = filepath.Join(dir, "plain.json")
	code, _, _ = command(t, "analyze", input, "-o", "json", "--out", saved)
	private := privateIn(string(readFile(t, saved)))
	if len(private) == 0 {
		t.Fatal("the judge found nothing to look for")
	}
	args := []string{"render", saved, "--anonymize"}
	for _, f := range formats.Names() {
		args = append(args, "--report", f+"="+filepath.Join(dir, f))
	}
	for _, args := range [][]string{args, {"timeline", saved, "--anonymize", "-o", "json"}} {
		code, out, errs := command(t, args...)
		if code != exitOK {
			t.Fatal(errs)
		}
		checkAnonymous(t, args[0], out+errs, private)
	}
	for _, f := range formats.Names() {
		out := readFile(t, filepath.Join(dir, f))
		checkAnonymous(t, f, string(out), private)
		if !strings.HasPrefix(f, "csv") && !strings.Contains(string(out), "are pseudonyms") {
			t.Errorf("%s has no notice", f)
		}
		if f == "sarif" && !json.Valid(out) || f == "junit" && xml.Unmarshal(out, new(struct{})) != nil {
			t.Errorf("%s is not valid", f)
		}
	}
	plain, anonymous := parseReport(t, readFile(t, saved)), parseReport(t, readFile(t, filepath.Join(dir, "json")))
	for i, f := range plain.Findings {
		a := anonymous.Findings[i]
		if a.Rule != f.Rule || a.Severity != f.Severity || a.Title != f.Title || a.Component != f.Component || !slices.Equal(a.References, f.References) {
			t.Errorf("%+v became %+v", f, a)
		}
	}
	if (plain.HeadlineFinding() == nil) != (anonymous.HeadlineFinding() == nil) {
		t.Error("the headline is lost")
	}
	return saved, code
}

func TestSlowAnonymizeAllInputs(t *testing.T) {
	each := func(t *testing.T, pattern string) {
		inputs, _ := filepath.Glob(pattern)
		for _, input := range inputs {
			if ext := filepath.Ext(input); ext != ".txt" && ext != ".md" {
				t.Run(filepath.Base(input), func(t *testing.T) {
					t.Parallel()
					checkAnonymousReport(t, input)
				})
			}
		}
	}
	t.Run("corpus", func(t *testing.T) { each(t, filepath.Join(corpusDir, "*")) })
	t.Run("foreign", func(t *testing.T) { each(t, filepath.Join(testenv.Shared(t, "foreign"), "*.tar.zst")) })
}

func TestAnonymizeSample(t *testing.T) {
	t.Parallel()
	input := filepath.Join(corpusDir, "quorum-lost")
	saved, plainCode := checkAnonymousReport(t, input)
	private := privateIn(string(readFile(t, saved)))

	code, direct, errs := command(t, "analyze", input, "--anonymize", "-o", "wide", "--lang", "ko")
	_, rendered, _ := command(t, "render", saved, "--anonymize", "-o", "wide", "--lang", "ko")
	if code != plainCode || direct != rendered || !strings.Contains(direct, "가명") || strings.Contains(direct[:200], "quorum is lost") {
		t.Errorf("exit %d, want %d; same as render: %t\n%.300s", code, plainCode, direct == rendered, direct)
	}
	checkAnonymous(t, "Korean", direct+errs, private)

	_, out, errs := command(t, "logs", input, "missing/cp2.tar.zst", "--anonymize", "--component", "etcd,kubelet", "-o", "json")
	if checkAnonymous(t, "logs", out+errs, private); !json.Valid([]byte(out)) || !strings.Contains(errs, "missing/node-b.tar.zst") {
		t.Errorf("%.200s\n%s", out, errs)
	}
	if code, _, errs := command(t, "analyze", input, "--anonymize", "--baseline", saved); code != exitOK {
		t.Errorf("with its own baseline: exit %d: %s", code, errs)
	}
}

func anonymizeLog(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "kubelet.log")
	const head = "May 12 09:00:00 zeus kubelet[7]: E0512 09:00:00.000000       7 kubelet.go:1] "
	text := head + "first: payroll is slow at 10.1.2.3\n" + head + `"second" pod="payroll/web" err="dial tcp 172.16.0.9:6443: connect: connection refused" node="zeus"` + "\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestAnonymizeAgreesAcrossCommands(t *testing.T) {
	t.Parallel()
	input, names := anonymizeLog(t), filepath.Join(t.TempDir(), "names.csv")
	if err := os.WriteFile(names, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	pseudonyms, originals := map[string]string{}, map[string]string{}
	private := []string{"zeus", "payroll", "10.1.2.3", "172.16.0.9"}
	for _, line := range []string{"analyze -o wide", "timeline --node zeus", "logs --grep first", "logs --grep second --node node-a -o wide", "logs --errors"} {
		code, out, errs := command(t, append(strings.Fields(line), input, "--anonymize", "--map", names)...)
		checkAnonymous(t, line, out+errs, private)
		rows, err := csv.NewReader(strings.NewReader(string(readFile(t, names)))).ReadAll()
		if err != nil || code > exitFindings {
			t.Fatal(line, err, errs)
		}
		for _, row := range rows {
			p, o := row[1], row[2]
			if pseudonyms[o] != "" && pseudonyms[o] != p || originals[p] != "" && originals[p] != o {
				t.Errorf("%s: %v disagrees with %v", line, row, pseudonyms)
			}
			pseudonyms[o], originals[p] = p, o
		}
	}
	for _, s := range private {
		if pseudonyms[s] == "" {
			t.Errorf("no map has %s", s)
		}
	}
	if fi, err := os.Stat(names); err != nil || runtime.GOOS != "windows" && fi.Mode() != 0o600 {
		t.Error("the map's mode is not 0600", err)
	}
}

func TestAnonymizeUsage(t *testing.T) {
	t.Parallel()
	input, dir := anonymizeLog(t), t.TempDir()
	paths := strings.NewReplacer("IN", input, "DIR", dir)
	command(t, "analyze", input, "--anonymize", "-o", "json", "--out", filepath.Join(dir, "a.json"))
	for line, want := range map[string]string{
		"analyze IN --map DIR/m":                                        "--map needs --anonymize",
		"logs IN --anonymize-words acme":                                "--anonymize-words needs --anonymize",
		"logs IN --anonymize --anonymize-words a,,b":                    "invalid word",
		"logs IN:1 --anonymize --map IN":                                "is an input",
		"analyze IN --anonymize --baseline DIR/a.json --map DIR/a.json": "is an input",
		"timeline IN --anonymize --map DIR/m --out DIR/./m":             "both be written",
		"analyze IN --anonymize --map DIR/m --report html=DIR/m":        "both be written",
		"analyze IN --anonymize --map -":                                "not a regular file",
		"analyze IN --baseline DIR/a.json":                              "holds pseudonyms",
		"render DIR/a.json --anonymize --map DIR/m":                     "already holds pseudonyms",
	} {
		args := strings.Fields(line)
		for i := range args {
			args[i] = paths.Replace(args[i])
		}
		if code, out, errs := command(t, args...); code != exitUsage || out != "" || !strings.Contains(errs, want) {
			t.Errorf("%s: exit %d: %s", line, code, errs)
		}
	}
	if left, _ := os.ReadDir(dir); len(left) != 1 {
		t.Errorf("files are left: %v", left)
	}
}
