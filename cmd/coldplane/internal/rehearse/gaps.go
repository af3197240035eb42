//go:build linux

package rehearse

import (
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze/releases"
	"coldplane/cmd/coldplane/internal/get/resources"
)

// A Gap is something that a sandbox can never try for this cluster, and that the user may accept by its name.
// What ends a rehearsal early, or may come from a fault of the input, is a doubt without a name.
type Gap struct {
	Name     string `json:"name"`
	Accepted bool   `json:"accepted"`
	Subject  string `json:"subject"`
	Message  string `json:"message"`
}

// The names of gaps are part of the command line. Those that end in a colon go on with a type or an image, so that they cover no other.
const (
	gapKMS        = "kms"
	gapNoKeys     = "no-keys"
	gapEtcdAuth   = "etcd-auth"
	gapConversion = "conversion-webhook:"
	gapNoCRD      = "no-crd:"
	gapNotServed  = "not-served:"
	gapImage      = "image:"
)

var gapNames = []string{gapKMS, gapNoKeys, gapEtcdAuth, gapConversion + "TYPE", gapNoCRD + "TYPE", gapNotServed + "TYPE", gapImage + "IMAGE"}

// CheckGapNames returns an InputError for a name that no gap can have.
func CheckGapNames(names []string) error {
	for _, name := range names {
		kind, what, _ := strings.Cut(name, ":")
		if !slices.ContainsFunc(gapNames, func(known string) bool {
			if what == "" {
				return known == name
			}
			return strings.HasPrefix(known, kind+":")
		}) {
			return &InputError{Problem: fmt.Sprintf("--accept: no gap is named %q", name), Hint: "copy the name from the INCOMPLETE result. The names are " + strings.Join(gapNames, ", ")}
		}
	}
	return nil
}

// checkAcceptedTypes returns an InputError for a misspelling of a stored type. A type that is gone is none: it must not stop a nightly drill.
func (d *drill) checkAcceptedTypes() error {
	var stored []string
	for _, t := range resources.New(d.objects).Types() {
		if t.Stored {
			stored = append(stored, t.Name())
		}
	}
	for _, name := range d.Accept {
		kind, typ, _ := strings.Cut(name, ":")
		if meant := releases.Misspelled(typ, stored); meant != "" && meant != typ {
			return &InputError{Problem: fmt.Sprintf("--accept %s: %s has no such type", name, d.backup.Path), Hint: fmt.Sprintf("did you mean %s:%s?", kind, meant)}
		}
	}
	return nil
}

// gap keeps a step from passing, unless the user has accepted that name.
func (r *rehearsal) gap(step *Step, name, format string, args ...any) {
	g := Gap{Name: name, Accepted: slices.Contains(r.Accept, name), Subject: step.Subject, Message: fmt.Sprintf(format, args...)}
	if !slices.Contains(r.result.Gaps, g) {
		r.result.Gaps = append(r.result.Gaps, g)
	}
	if !g.Accepted {
		step.doubt("%s This gap is named %s.", g.Message, name)
	}
}

// namesOfGaps returns those that are accepted, or the others.
func (r *Result) namesOfGaps(accepted bool) (names []string) {
	for _, g := range r.Gaps {
		if g.Accepted == accepted {
			names = addOnce(names, g.Name)
		}
	}
	return names
}

func (r *Result) acceptedGaps() (lines []string) {
	for _, g := range r.Gaps {
		if g.Accepted {
			lines = append(lines, fmt.Sprintf("%s, in %s: %s", g.Name, g.Subject, g.Message))
		}
	}
	return lines
}
