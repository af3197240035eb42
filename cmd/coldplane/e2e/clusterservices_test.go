package e2e

import (
	"encoding/json"
	"fmt"
	"regexp"
	"testing"

	"coldplane/analyze/analyzetest"
)

func TestProbesOfServicesAreShownAndDecideNothing(t *testing.T) {
	for _, ready := range []string{`"ok":true,"status":200`, `"status":500`} {
		files := map[string][]byte{
			"etc/hostname":      []byte("cp1\n"),
			"probe/ladder.json": []byte(`[{"name":"local","url":"https://192.0.2.1:6443","rungs":[{"step":"readyz",` + ready + `},{"step":"get",` + ready + `}]}]`),
		}
		analyze := func(format string) (int, string) {
			code, out, _ := command(t, "analyze", analyzetest.Write(t, files), "--as-of", "2026-05-01T12:00:00Z", "-o", format)
			return code, out
		}
		decisions := func() string {
			var r struct {
				Verdict any
				Facts   struct{ Functions, Needs any }
			}
			code, out := analyze("json")
			if err := json.Unmarshal([]byte(out), &r); err != nil || r.Verdict == nil || r.Facts.Functions == nil {
				t.Fatal(err, out)
			}
			return fmt.Sprint(code, r)
		}
		without := decisions()
		for state, result := range map[string]string{"up": `"ok":true`, "down": `"error":"i/o timeout"`} {
			files["probe/cluster-services.json"] = fmt.Appendf(nil, `[{"name":"dns-service","url":"udp://192.0.2.10:53","rungs":[{"step":"dns",%s}]},
				{"name":"api-service","url":"tcp://192.0.2.9:443","rungs":[{"step":"tcp",%[1]s}]}]`, result)
			if got := decisions(); got != without {
				t.Errorf("%s:\ngot  %s\nwant %s", state, got, without)
			}
			if _, wide := analyze("wide"); len(regexp.MustCompile(`host to \w+ Service +`+state).FindAllString(wide, -1)) != 2 {
				t.Errorf("%s is not shown:\n%s", state, wide)
			}
		}
	}
}
