package e2e

import (
	"html"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"coldplane/analyze/analyzetest"
)

func TestDigestInEachOutput(t *testing.T) {
	dir := t.TempDir()
	page, saved := filepath.Join(dir, "page.html"), filepath.Join(dir, "report.json")
	code, digest, errs := command(t, "analyze", "../../../testdata/demo", "-o", "digest", "--report", "html="+page, "--report", "json="+saved)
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

// withoutDigest takes from a page the one part that a saved report of raw files cannot give.
func withoutDigest(page string) string {
	return regexp.MustCompile(`(?s)<div id="digest".*?</details></div>|<p class="note">[^<]*<code>[^<]*-o digest</code></p>`).ReplaceAllString(page, "")
}

func TestDigestReplacesTheNamesInItsFiles(t *testing.T) {
	dir := analyzetest.Write(t, map[string][]byte{
		"etc/hosts": []byte("10.1.2.3 acmestore acme7\n"), "etc/resolv.conf": []byte("search acmecorp\n"),
		"etc/kubernetes/admin.conf": []byte("kind: Config\nclusters:\n- name: acmeprod\n  cluster: {server: 'https://10.1.2.4:6443'}\n"),
		"terminal.txt":              []byte("root@cp1:~# kubectl get nodes\nNAME STATUS ROLES AGE VERSION\nacmeworker   Ready   <none>   4d   v1.34.1\n")})
	if _, out, _ := command(t, "analyze", dir, "-o", "digest"); strings.Count(out, "acme") < 5 {
		t.Errorf("names are missing:\n%s", out)
	}
	if _, out, _ := command(t, "analyze", dir, "-o", "digest", "--anonymize"); strings.Contains(out, "acme") {
		t.Errorf("a name is left:\n%s", out)
	}
}
