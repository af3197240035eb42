package bench

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/evidence/auditlog/audittest"
)

// BenchmarkAudit runs `audit --top user` beside jq counting the same.
func BenchmarkAudit(t *testing.B) {
	const mib = 2048
	bin, log := clitest.Program(t), filepath.Join(t.TempDir(), "audit.log")
	if err := writeAuditLog(log, mib<<20); err != nil {
		t.Fatal(err)
	}
	timePeers(t, log,
		&peer{name: "coldplane audit --top user", args: []string{bin, "audit", "-q", "--top", "user", log}},
		&peer{name: "jq", args: []string{"jq", "-n", `reduce (inputs | select(.stage == "ResponseComplete") | .user.username) as $u ({}; .[$u] += 1)`, log}})
}

// writeAuditLog writes what a policy of level Metadata logs of 50 users: two stages of each
// request, and three of a watch.
func writeAuditLog(name string, size int) error {
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f)
	verbs := []string{"get", "get", "get", "update", "update", "list", "create", "patch", "delete", "watch"}
	for i := 0; size > 0; i++ {
		l := audittest.Line{ID: i, At: time.Duration(i) * 5 * time.Millisecond, Verb: verbs[i%len(verbs)], User: fmt.Sprint("system:serviceaccount:shop:app-", i*i%97%50)}
		for _, l.Stage = range []string{"RequestReceived", "ResponseStarted", "ResponseComplete"} {
			if l.Stage != "ResponseStarted" || l.Verb == "watch" {
				n, _ := w.WriteString(l.String()) // Flush returns the error
				size -= max(n, 1)
			}
		}
	}
	return errors.Join(w.Flush(), f.Close())
}
