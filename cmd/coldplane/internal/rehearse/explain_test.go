//go:build linux

package rehearse

import "testing"

func TestAnErrorQuotesNoObject(t *testing.T) {
	for text, want := range map[string]string{
		`Object 'Kind' is missing in '{"license":"hunter"}'`:            `Object 'Kind' is missing`,
		`cannot decode {\"license\":\"hunter\"}`:                        `cannot decode `,
		`unable to transform key \"/a\": no prefix" logger="Unhandled"`: `unable to transform key "/a": no prefix`,
	} {
		if got := withoutObject(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnUnfinishedStepDoesNotPass(t *testing.T) {
	r := Result{Steps: []*Step{{Outcome: Passed}, {Outcome: Incomplete}}}
	if r.conclude("It starts."); r.Gate() != Incomplete {
		t.Errorf("%+v", r)
	}
}
