package bench

import (
	"encoding/base64"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"coldplane/bundle/bundletest"
)

var digestMiB = flag.Int("digest-mib", 48, "size of each log of BenchmarkDigest")

// messages are formats for three random words. All but the first make redaction look closely at each line.
var messages = map[string]string{
	"ordinary": `"SyncLoop ADD" source="api" pods=["shop/web-%.5[1]x"]`,
	"volume":   `VerifyControllerAttachedVolume started for volume "default-token-%.3[1]x" (UniqueName: "kubernetes.io/secret/%.16[2]x-default-token-%.3[1]x") pod "web-%.3[3]x"`,
	"password": `"Login failed" user="u%.3[1]x" password=%.14[2]s`,
	"base64":   `"Got a response" body="%[1]s%[2]s%[3]s"`,
	"url":      `"Pull failed" url="https://admin:%.12[1]s@registry.example.com/v2/%.4[2]x?token=%.20[3]s"`,
}

// BenchmarkDigest times the digest beside the report. Its budget is 3 times the report, for any log.
func BenchmarkDigest(t *testing.B) {
	compare := func(t *testing.B, name, input string) {
		timeInTurn(t, name, []*peer{analyze(t, "", input), analyze(t, "-o digest", input, "-o", "digest")})
	}
	t.Run("demo", func(t *testing.B) { compare(t, "demo", demo) })
	compareLog := func(t *testing.B, log []byte) {
		dir := t.TempDir()
		bundletest.Write(t, dir, map[string][]byte{"kubelet.log": log})
		compare(t, fmt.Sprintf("log of %d MiB", len(log)>>20), filepath.Join(dir, "kubelet.log"))
	}
	for _, name := range slices.Sorted(maps.Keys(messages)) {
		t.Run(name, func(t *testing.B) { compareLog(t, distinctLines(messages[name], *digestMiB<<20)) })
	}
	t.Run("unknown format", func(t *testing.B) {
		compareLog(t, regexp.MustCompile(`(?m)^.*\.go:\d+\] `).ReplaceAll(distinctLines(messages["ordinary"], *digestMiB<<20), nil))
	})
}

// distinctLines returns a kubelet's journal in which no line repeats, and one in 50 is an error.
func distinctLines(format string, size int) (log []byte) {
	random := rand.NewChaCha8([32]byte{})
	word := func() string {
		var b [30]byte
		random.Read(b[:])
		return base64.URLEncoding.EncodeToString(b[:])
	}
	for i := 0; len(log) < size; i++ {
		at, level := time.Date(2026, 5, 12, 0, 0, 0, 0, time.UTC).Add(time.Duration(i)*101*time.Millisecond), 'I'
		if i%50 == 0 {
			level = 'E'
		}
		log = fmt.Appendf(log, "%s cp1 kubelet[812]: %c%s     812 reconciler.go:224] ", at.Format(time.Stamp), level, at.Format("0102 15:04:05.000000"))
		log = append(fmt.Appendf(log, format, word(), word(), word()), '\n')
	}
	return log
}
