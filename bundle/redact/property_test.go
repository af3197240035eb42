package redact

import (
	"math/rand/v2"
	"strings"
	"testing"

	"coldplane/internal/tools/plant"
)

func TestMarkedSecretsInEveryWrapper(t *testing.T) {
	r, failed := rand.New(rand.NewPCG(55, 1)), map[int]bool{}
	for _, format := range plant.Formats {
		for _, frame := range plant.Frames {
			for range 2 {
				for i, c := range plant.Marked(r) {
					if got := String(frame.Wrap(format.Wrap(c.Text)) + "\n"); plant.Remnant(got, c.Secret) != "" && !failed[i] {
						failed[i] = true
						t.Errorf("%s in %s: %q", format.Name, frame.Name, got)
					}
				}
			}
		}
	}
}

func TestLearnedSecretsInEveryQuotation(t *testing.T) {
	r := rand.New(rand.NewPCG(55, 2))
	for range 100 {
		var redactor Redactor
		secret := plant.Secret(r, true, true)
		redactor.Learn([]byte(secret))
		for _, quotation := range plant.Quotations(secret) {
			for _, format := range plant.Formats {
				b := []byte(format.Wrap("cannot use " + quotation + " here"))
				if redactor.Text(b); plant.Remnant(string(b), quotation[min(8, len(quotation)/3):]) != "" || plant.Remnant(string(b), secret) != "" {
					t.Fatalf("%s: %s", secret, b)
				}
			}
		}
	}
}

func TestWhatTheDiagnosisNeedsSurvives(t *testing.T) {
	r := rand.New(rand.NewPCG(55, 3))
	for range 2000 {
		text, part := plant.Needed(r)
		if got := String(plant.Formats[r.IntN(len(plant.Formats))].Wrap(text)); !strings.Contains(got, part) {
			t.Fatalf("%s is gone: %s", part, got)
		}
	}
}

// People make passwords of words and names that logs have too.
func TestWordsOfALearnedSecretSurvive(t *testing.T) {
	const text = `2026-03-02 Kubernetes on prod-master-1 (192.0.2.17): postgres: connection refused, "kubernetes" service, pid 20260302`
	var redactor Redactor
	for _, secret := range []string{"Kubernetes#2026", "postgres", "kubernetes", "prod-master-1-Xq7#join", "connection refused", "192.0.2.17!Ab", "Zq20260302", "${TOKEN}"} {
		redactor.Learn([]byte(secret))
	}
	if b := []byte(text); redactor.Conceal(b) > 0 {
		t.Errorf("%s", b)
	}
}

// Logs are cut and joined at any place.
func TestSplicedTextsKeepTheirPunctuation(t *testing.T) {
	r := rand.New(rand.NewPCG(55, 5))
	cases := plant.Marked(r)
	piece := func() string {
		text := plant.Formats[r.IntN(2)].Wrap(cases[r.IntN(len(cases))].Text)
		text = plant.Frames[r.IntN(len(plant.Frames))].Wrap(text)
		return text[r.IntN(len(text)):]
	}
	for range 10000 {
		first := piece()
		text := first[:r.IntN(len(first)+1)] + piece()
		text = text[:r.IntN(len(text)+1)]
		if got := String(text); strings.Count(got, "\n") != strings.Count(text, "\n") || strings.Count(got, `"`) != strings.Count(text, `"`) {
			t.Fatalf("%q became %q", text, got)
		}
	}
}
