package main

import (
	"html"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestDigestInEachOutput(t *testing.T) {
	dir := t.TempDir()
	page, saved := filepath.Join(dir, "page.html"), filepath.Join(dir, "report.json")
	code, digest, errs := command(t, "analyze", "../../testdata/demo", "-o", "digest", "--report", "html="+page, "--report", "json="+saved)
	observed, concluded, _ := strings.Cut(digest, "## Concluded by coldplane")
	if code != exitFindings || !strings.Contains(observed, "cluster ID mismatch") || strings.Contains(observed, "Root cause") || !strings.Contains(concluded, "RST101") {
		t.Fatalf("exit %d, %s\n%s", code, errs, digest)
	}
	if !strings.Contains(html.UnescapeString(string(readFile(t, page))), digest) {
		t.Error("the page lacks the digest")
	}
	if _, again, _ := command(t, "render", saved, "-o", "digest"); again != digest {
		t.Errorf("the saved report has another digest:\n%s", again)
	}
	_, shared, _ := command(t, "render", saved, "-o", "digest", "--anonymize", "--lang", "ko")
	if name := regexp.MustCompile(`.*(\bcp[123]\b|10\.77\.0\.|api\.lab\.test).*`).FindString(shared); name != "" || !strings.Contains(shared, "근본 원인") || len(shared) > 16000 {
		t.Errorf("%d bytes, with the name in %q:\n%s", len(shared), name, shared)
	}
}

func TestReportOfRawFilesHasNoDigest(t *testing.T) {
	saved := filepath.Join(t.TempDir(), "report.json")
	command(t, "analyze", nodeWithSecrets(t, "otter"), "-o", saved)
	if code, out, errs := command(t, "render", saved, "-o", "digest"); code != exitUsage || out != "" || !strings.Contains(errs, "analyze INPUT -o digest") {
		t.Errorf("exit %d: %s%s", code, out, errs)
	}
}
