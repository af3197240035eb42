package html_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"coldplane/bundle"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
	"coldplane/report/reporttest"
	"coldplane/rules"
)

// browser finds a headless Chromium; without one the test is skipped.
func browser(t *testing.T) string {
	t.Helper()
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if p, err := exec.LookPath(name); err == nil {
			return p
		}
	}
	testenv.Missing(t, "no Chromium on this machine (Debian: apt-get install chromium)")
	return ""
}

// load opens a page and returns the document after its script ran, and what
// the browser complained about.
func load(t *testing.T, chromium, file, hash string, flags ...string) (dom, complaints string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, chromium, append(flags, "--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--no-first-run",
		"--disable-background-networking", "--disable-component-update", "--user-data-dir="+t.TempDir(), "--enable-logging=stderr", "--dump-dom", "file://"+file+hash)...)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil || !strings.Contains(out.String(), "<main") {
		testenv.Missing(t, "Chromium does not run here: %v %.300s", err, errs.String())
	}
	for l := range strings.Lines(errs.String()) {
		if strings.Contains(l, "CONSOLE") {
			complaints += l
		}
	}
	return out.String(), complaints
}

// measure writes into the page's title which words of the state's row headings
// stand on two lines, and whether the whole page has to be scrolled sideways.
const measure = `<script>
const out = [];
for (const d of document.querySelectorAll(".fold")) d.open = true;
for (const th of document.querySelectorAll(".matrix tbody th")) {
  const walk = document.createTreeWalker(th, NodeFilter.SHOW_TEXT);
  for (let n; (n = walk.nextNode());) for (const w of n.data.matchAll(/[^\s-]+/g)) {
    const r = document.createRange();
    r.setStart(n, w.index); r.setEnd(n, w.index + w[0].length);
    if (new Set([...r.getClientRects()].map(b => Math.round(b.top))).size > 1) out.push(w[0]);
  }
}
if (!document.querySelector(".matrix tbody th")) out.push("no row heading");
if (document.documentElement.scrollWidth > innerWidth) out.push("page " + document.documentElement.scrollWidth + " > " + innerWidth);
document.title = "measured:" + out.join(" ") + ";";
</script>`

var (
	policy   = regexp.MustCompile(`<meta http-equiv="Content-Security-Policy"[^>]*>`)
	measured = regexp.MustCompile(`<title>measured:([^;]*);</title>`)
)

// brokenHeads measures the page in a window of a size, "WIDTH,HEIGHT".
func brokenHeads(t *testing.T, chromium, file, size string) string {
	t.Helper()
	page, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	copied := file + ".measured.html"
	if err := os.WriteFile(copied, append(policy.ReplaceAll(page, nil), measure...), 0o600); err != nil {
		t.Fatal(err)
	}
	dom, _ := load(t, chromium, copied, "", "--window-size="+size)
	m := measured.FindStringSubmatch(dom)
	if m == nil {
		t.Fatal("the page was not measured")
	}
	return m[1]
}

var hiddenFinding = regexp.MustCompile(`<article class="finding[^>]* hidden=""`)

// TestSlowBrowser opens the pages in a real browser: no console message (a refused
// style, script or load would be one), the script runs, and search and filters
// from the address hide what they should.
func TestSlowBrowser(t *testing.T) {
	chromium := browser(t)
	dir := t.TempDir()
	for name, r := range map[string]*report.Report{"sample": reporttest.Sample(), "hostile": reporttest.Hostile(), "big": reporttest.Big(500, 5000)} {
		file := filepath.Join(dir, name+".html")
		if err := os.WriteFile(file, []byte(render(t, r, report.Options{})), 0o600); err != nil {
			t.Fatal(err)
		}
		dom, complaints := load(t, chromium, file, "")
		if complaints != "" {
			t.Errorf("%s: the browser says\n%.2000s", name, complaints)
		}
		if !strings.Contains(dom, ">Copy</button>") {
			t.Errorf("%s: the script did not run", name)
		}
		if name != "sample" {
			continue
		}
		for _, width := range []string{"500,900", "1180,900"} {
			if broken := brokenHeads(t, chromium, file, width); broken != "" {
				t.Errorf("in a window of %s words of row headings are broken, or the page is wider than the window: %s", width, broken)
			}
		}
		total := len(r.Findings)
		for hash, want := range map[string]int{
			"#q=nowhere": 0, "#severity=critical&q=kubeadm-config": 1, "#family=QRM&node=": 2,
		} {
			dom, _ := load(t, chromium, file, hash)
			if got := total - len(hiddenFinding.FindAllString(dom, -1)); got != want {
				t.Errorf("%s: %d of %d findings are shown, want %d", hash, got, total, want)
			}
		}
	}
}

// driver uses the page as a reader would, and writes what does not work into the title.
const driver = `<script>
const out = [], one = s => document.querySelector(s), shown = e => e.getBoundingClientRect().height > 0;
const check = (name, ok) => { if (!ok) out.push(name); };
const click = e => e.dispatchEvent(new MouseEvent("click", {bubbles: true, cancelable: true}));
check("length", document.documentElement.scrollHeight <= 4000);
check("width", document.documentElement.scrollWidth <= innerWidth);
check("menu", one("nav ul").scrollWidth <= one("nav ul").clientWidth && [...document.querySelectorAll("nav a")].every(a => one(a.hash)));
if (innerWidth >= 1280) for (const s of ["h1", ".cells", ".clusters", "#states"]) check("first-screen:" + s, one(s).getBoundingClientRect().bottom <= 800);
const span = [...document.querySelectorAll("#states a")].findLast(a => a.querySelector(".down:not([data-starting])"));
const detail = one(span.getAttribute("href"));
span.focus();
check("focus", document.activeElement === span && !shown(detail));
click(span);
check("span", shown(detail) && detail.querySelector(".quote"));
document.dispatchEvent(new KeyboardEvent("keydown", {key: "Escape"}));
check("escape", !shown(detail) && document.activeElement === span);
one("#timeline .fold").open = true;
const plot = one("#whole .plot");
click(one("[data-zoom='2']"));
check("zoom", plot.scrollWidth > 1.9 * plot.clientWidth);
document.title = "measured:" + out.join(" ") + ";";
</script>`

// TestSlowBrowserDemo drives the demo's page on a laptop and on a phone.
func TestSlowBrowserDemo(t *testing.T) {
	chromium := browser(t)
	set, err := bundle.Open(t.Context(), []string{"../../testdata/demo"}, bundle.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	r, err := rules.Evaluate(t.Context(), set, rules.Options{})
	if err != nil {
		t.Fatal(err)
	}
	page := policy.ReplaceAllString(render(t, r, report.Options{}), "") + driver
	for width, ignored := range map[int]string{1280: "", 400: "length"} {
		// Chromium's windows are at least 500 pixels wide, so a frame gives the width.
		file := filepath.Join(t.TempDir(), "frame.html")
		inner := filepath.Join(filepath.Dir(file), "r.html")
		frame := fmt.Sprintf(`<main><iframe src="r.html" width="%d" height="800" onload="document.title = this.contentDocument.title"></iframe></main>`, width)
		if err := errors.Join(os.WriteFile(inner, []byte(page), 0o600), os.WriteFile(file, []byte(frame), 0o600)); err != nil {
			t.Fatal(err)
		}
		dom, complaints := load(t, chromium, file, "", "--allow-file-access-from-files", "--window-size=1400,1000")
		if m := measured.FindStringSubmatch(dom); m == nil || strings.TrimPrefix(m[1], ignored) != "" || complaints != "" {
			t.Errorf("at %d pixels, this does not work: %q %s", width, m, complaints)
		}
	}
}

var pageCount = regexp.MustCompile(`/Count (\d+)`)

// TestSlowBrowserPrint holds that paper gets the verdict, the findings and the
// pictures, and not the long tables that are folded: 500 findings and 5,000
// events would fill hundreds of pages.
func TestSlowBrowserPrint(t *testing.T) {
	chromium := browser(t)
	for name, c := range map[string]struct {
		r    *report.Report
		most int
	}{"sample": {reporttest.Sample(), 8}, "big": {reporttest.Big(500, 5000), 60}} {
		dir := t.TempDir()
		file, pdf := filepath.Join(dir, "r.html"), filepath.Join(dir, "r.pdf")
		if err := os.WriteFile(file, []byte(render(t, c.r, report.Options{})), 0o600); err != nil {
			t.Fatal(err)
		}
		load(t, chromium, file, "") // skips where Chromium does not run
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		out, err := exec.CommandContext(ctx, chromium, "--headless=new", "--no-sandbox", "--disable-gpu", "--user-data-dir="+t.TempDir(), "--print-to-pdf="+pdf, "file://"+file).CombinedOutput()
		b, rerr := os.ReadFile(pdf)
		if err != nil || rerr != nil {
			t.Fatalf("%s: %v %v %.500s", name, err, rerr, out)
		}
		pages := 0
		for _, m := range pageCount.FindAllSubmatch(b, -1) {
			n, _ := strconv.Atoi(string(m[1])) // digits
			pages = max(pages, n)
		}
		if pages == 0 || pages > c.most {
			t.Errorf("%s: %d pages, want at most %d", name, pages, c.most)
		}
		t.Logf("%s: %d pages", name, pages)
	}
}
