//go:build linux

package rehearse

import (
	"strings"
	"testing"

	"coldplane/analyze/etcdstore"
	"coldplane/bundle"
)

func TestGapNames(t *testing.T) {
	for name, valid := range map[string]bool{
		"kms": true, "no-crd:widgets.shop.test": true, "image:registry.example:5000/etcd:3.6.5-0": true,
		"": false, "KMS": false, "kms:": false, "kms:secrets": false, "no-crd": false, "no-crd:": false, "nocrd:widgets.shop.test": false,
	} {
		if err := CheckGapNames([]string{name}); (err == nil) != valid {
			t.Errorf("%q: %v", name, err)
		}
	}
}

func TestAnAcceptedGapHidesNothingElse(t *testing.T) {
	for _, c := range []struct {
		also func(*rehearsal, *Step)
		want Outcome
		text string
	}{
		{func(*rehearsal, *Step) {}, Passed, "It works. Accepted gaps: kms."},
		{func(r *rehearsal, s *Step) { r.gap(s, gapNoKeys, "No keys.") }, Incomplete, "--accept no-keys\n"},
		{func(_ *rehearsal, s *Step) { s.doubt("No time.") }, Incomplete, "No time."},
		{func(_ *rehearsal, s *Step) { s.fail(bundle.Ref{}, "Broken.") }, Failed, "Broken."},
	} {
		r := &rehearsal{Options: Options{Accept: []string{gapKMS}}, result: &Result{}}
		step := r.step("a.db", "objects")
		step.pass("It lists.")
		c.also(r, step)
		r.gap(step, gapKMS, "No KMS.")
		r.result.conclude("It works.")
		var text strings.Builder
		if err := r.result.WriteText(&text, 0); err != nil {
			t.Fatal(err)
		}
		if r.result.Gate() != c.want || !strings.Contains(text.String(), c.text) || !strings.Contains(text.String(), "kms, in a.db: No KMS.") {
			t.Errorf("want %s and %q, got:\n%s", c.want, c.text, &text)
		}
	}
}

func TestOnlyAConfiguredKMSIsAGap(t *testing.T) {
	e := adaptEncryption([]byte("resources: [{resources: [secrets], providers: [{kms: {name: vault}}]}]"))
	for name, want := range map[string]lock{"vault": inKMS, "other": unlocked} {
		if got := e.lockOf(etcdstore.Format{Provider: "kms", Key: name}, false); got != want {
			t.Errorf("%s: got %d, want %d", name, got, want)
		}
	}
	if strings.Contains(string(e.text), "identity") {
		t.Errorf("the stand-in reads plain values:\n%s", e.text)
	}
}
