package bench

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/cmd/coldplane/internal/clitest"
)

// BenchmarkDiff compares two stores of 256 MiB that differ in one object of a
// hundred, and reports how much longer that takes than analyzing one of them.
// The budget is 2.
func BenchmarkDiff(b *testing.B) {
	dir := b.TempDir()
	store := func(name string, generation int) string {
		var s strings.Builder
		for ns := range 100 {
			fmt.Fprintf(&s, "put /registry/configmaps/team-%d/settings count=480 size=4000 gvk=v1/ConfigMap\n", ns)
		}
		for i := range 600 {
			fmt.Fprintf(&s, "object\napiVersion: v1\nkind: ConfigMap\nmetadata: {namespace: team-%d, name: other-%d, uid: u-%d-%d}\ndata: {generation: \"%d\", a: %q}\nend\n", i%100, i, i, generation, generation, strings.Repeat("x", 500))
		}
		p := filepath.Join(dir, name)
		if err := storetest.Write(p, s.String()); err != nil {
			b.Fatal(err)
		}
		return p
	}
	x, y := store("a.db", 1), store("b.db", 2)
	timeInTurn(b, "two databases", []*peer{analyze(b, "", "--no-digest", x), {name: "coldplane diff", args: []string{clitest.Program(b), "diff", "--fail-on", "none", x, y}}})
}
