package e2e

import (
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/report"
)

// sniffHandOver looks for secrets in the digest and in every tool's answers, of a node in each form in which it can be an input.
func sniffHandOver(t *testing.T, s *sniffer, root, bundle string) {
	dir := t.TempDir()
	key := filepath.Join(dir, "key")
	identity, err := age.GenerateX25519Identity()
	if err == nil {
		err = os.WriteFile(key, []byte(identity.String()), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	db := filepath.Join(root, "var/lib/etcd/member/snap/db")
	inputs := []string{bundle, root, db}
	for _, option := range []string{"--etcd=full", "--level=secrets"} {
		out := filepath.Join(dir, option[2:]+".tar.zst.age")
		code, _, errs := coldplane(t, "collect", "--root", root, "-o", out, "--rate", "0", "--low-priority=false", "--reserve", "0", "--recipient", identity.Recipient().String(), option)
		if _, err := os.Stat(out); err != nil {
			t.Fatalf("collect %s: %d: %s", option, code, errs)
		}
		inputs = append(inputs, out)
	}
	var types []string
	stores, _ := report.Fact[[]report.Store](reportOf(t, db), report.FactStore)
	for _, x := range stores[0].Types {
		types = append(types, path.Base(x.Type))
	}
	seen := map[string]bool{} // the inputs have most lines in common
	for _, in := range inputs {
		for request, answer := range clitest.StartMCP(t, in, "--identity", key).Everything(types...) {
			if request == "digest " && !strings.Contains(answer, "### Verdict") {
				t.Errorf("no digest of %s: %s", in, answer)
			}
			var unseen strings.Builder
			for line := range strings.Lines(answer) {
				if !seen[line] {
					seen[line] = true
					unseen.WriteString(strings.TrimPrefix(line, "> "))
				}
			}
			s.sniff(request+" of "+filepath.Base(in), unseen.String())
		}
	}
}
