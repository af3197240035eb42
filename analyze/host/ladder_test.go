package host

import (
	"fmt"
	"slices"
	"testing"
)

func TestLadderIgnoresLocalNameMismatch(t *testing.T) {
	target := func(name, problem string) string {
		return fmt.Sprintf(`{"name":%q,"url":"https://127.0.0.1:6443","rungs":[{"step":"tcp","ok":true},{"step":"tls","error":%q},`+
			`{"step":"readyz","ok":true},{"step":"get","error":%q}]}`, name, problem, "tls: failed to verify certificate: "+problem)
	}
	const name = "x509: certificate is valid for 10.96.0.1, 10.0.0.11, not 127.0.0.1"
	l, err := Ladder.Get(ctx(t, map[string]string{
		"host/node.json": `{"hostname":"cp1"}`,
		"probe/ladder.json": "[" + target("local", name) + "," + target("endpoint", name) + "," +
			target("local", "x509: certificate has expired or is not yet valid") + "]",
	}))
	if err != nil {
		t.Fatal(err)
	}
	failed := []string{"tcp true", "tls false", "readyz true", "get false"}
	for i, want := range [][]string{{"tcp true", "tls true", "readyz true"}, failed, failed} {
		var got []string
		for _, r := range l.Items[i].Rungs {
			got = append(got, fmt.Sprint(r.Step, " ", r.OK))
		}
		if !slices.Equal(got, want) {
			t.Errorf("target %d: got %q, want %q", i, got, want)
		}
	}
}
