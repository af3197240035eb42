package markdown_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	gmtext "github.com/yuin/goldmark/text"

	"coldplane/report"
	"coldplane/report/markdown"
	"coldplane/report/reporttest"
)

func write(t *testing.T, r *report.Report, o report.Options) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := markdown.Write(&b, r, o); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// TestNothingActive renders hostile reports with CommonMark and GitHub's
// extensions: no link, image, raw HTML, table, task or strike-through comes of
// evidence, and every heading is ours.
func TestNothingActive(t *testing.T) {
	md := goldmark.New(goldmark.WithExtensions(extension.GFM))
	for _, o := range []report.Options{{}, {Wide: true}, {Lang: "ko", Wide: true}} {
		srcs := map[string][]byte{}
		for name, d := range map[string]*report.Diff{"hostile diff": reporttest.HostileDiff(), "diff": reporttest.Diff()} {
			var b bytes.Buffer
			if err := markdown.Diff(&b, d, o); err != nil {
				t.Fatal(err)
			}
			srcs[name] = b.Bytes()
		}
		for name, r := range map[string]*report.Report{"hostile": reporttest.Hostile(), "sample": reporttest.Sample(), "audit": reporttest.Audit(), "outcomes": reporttest.Outcomes()} {
			srcs[name] = write(t, r, o)
		}
		for name, src := range srcs {
			headings := 0
			err := ast.Walk(md.Parser().Parse(gmtext.NewReader(src)), func(n ast.Node, in bool) (ast.WalkStatus, error) {
				if !in {
					return ast.WalkContinue, nil
				}
				switch n.Kind() {
				case ast.KindLink, ast.KindImage, ast.KindAutoLink, ast.KindRawHTML, ast.KindHTMLBlock, ast.KindThematicBreak, ast.KindBlockquote:
					t.Errorf("%s: %s in the document", name, n.Kind())
				case ast.KindHeading:
					headings++
				}
				if k := n.Kind().String(); k == "Table" || k == "Strikethrough" || k == "TaskCheckBox" {
					t.Errorf("%s: %s in the document", name, k)
				}
				return ast.WalkContinue, nil
			})
			if err != nil {
				t.Fatal(err)
			}
			if headings != 1 {
				t.Errorf("%s: %d headings, want 1", name, headings)
			}
		}
	}
}

// TestCode holds that a code span shows exactly the visible form of a string.
func TestCode(t *testing.T) {
	for _, s := range append(reporttest.HostileStrings(), "`", "``", "a`", " x ", "`` ` ``") {
		if strings.TrimSpace(s) == "" {
			continue
		}
		src := []byte(markdown.Code(s, 0))
		p := goldmark.New().Parser().Parse(gmtext.NewReader(src)).FirstChild()
		span, ok := p.FirstChild().(*ast.CodeSpan)
		if !ok || span.NextSibling() != nil {
			t.Errorf("%q is not one code span: %s", s, src)
			continue
		}
		got := string(span.Text(src)) //nolint:staticcheck // the plain text is what is shown
		if want := report.Visible(s, 0); got != want {
			t.Errorf("code span shows %q, want %q", got, want)
		}
	}
}

// inOrder checks that the Markdown of a report has these texts, in this order.
func inOrder(t *testing.T, r *report.Report, o report.Options, wants ...string) {
	t.Helper()
	out := string(write(t, r, o))
	at := 0
	for _, want := range wants {
		i := strings.Index(out[at:], want)
		if i < 0 {
			t.Fatalf("%q is missing or out of order in:\n%s", want, out)
		}
		at += i
	}
}

// TestAudit holds what the block says of an upgrade and of an earlier report.
func TestAudit(t *testing.T) {
	brief := []string{"### BLOCKED: Do not upgrade to v1.38.0 now: the control plane is down.", "**Blocks the upgrade**", "(DIR102): cp1: ", "**Warnings**", "(PKI102): cp2: ",
		"**Since the baseline**", "the two are of different clusters", "1 new, 1 fixed, 1 no longer checked, 6 unchanged",
		"**New**", "QRM112", "**Fixed**", "(CAP101) on cp1", "**No longer checked**", "(NOD103) on cp3"}
	inOrder(t, reporttest.Audit(), report.Options{}, brief...)
	inOrder(t, reporttest.Audit(), report.Options{Wide: true}, append(brief, "**Upgrade plan**", "v1.36.3 → v1.38.0: **BLOCKED**",
		"**Before you begin**", "1. Take a snapshot of etcd.", "etcdctl snapshot save", "Upgrade to v1.37.x (its newest patch) with etcd 3.7.0-0", "1. On cp1: Install kubeadm 1.37", "**What kubeadm rewrites**",
		"cp1 etcd: `--quota-backend-bytes` = 8589934592 is removed (manual change; the quota of the database becomes etcd's default of 2 GiB)")...)
}

// TestTicket holds what the block must say, in that order.
func TestTicket(t *testing.T) {
	brief := []string{"### CRITICAL: cp1 runs cluster 7a1f0c5d2e9b4c11", "Control plane: down", "**Evidence**", "**This also caused**", "QRM101", "RST101", "HAV201", "**Other findings**",
		"**What to do**", "Do not start cp3", "Do not run kubeadm upgrade", "1. Decide which data is right"}
	inOrder(t, reporttest.Sample(), report.Options{}, append(brief, "8 skipped for lack of data", "sha256")...)
	inOrder(t, reporttest.Sample(), report.Options{Wide: true}, append(brief, "**All findings**", "(DIR102) on cp1", "etc/kubernetes/manifests/etcd.yaml:83`", "Fix: Do not run kubeadm upgrade on any node",
		"**Skipped checks**", "**To run more checks, collect**", "sha256")...)
}

// An earlier version saved its warnings without their first words, and no messages.
func TestWarningOfAnEarlierVersion(t *testing.T) {
	r := reporttest.Sample()
	r.Messages, r.Verdict.DoNot = nil, []string{"start cp3"}
	inOrder(t, r, report.Options{}, "Do not: start cp3")
}
