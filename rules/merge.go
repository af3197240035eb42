package rules

import (
	"fmt"
	"slices"
	"strings"

	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/correlate"
)

// mergeSame joins findings whose evidence points at the very same places:
// the graver one stays, says what the other said and what to do about it (guard
// G9). A cause and what follows from it are two findings, whatever they point
// at: an expired certificate, and a static pod that lives on it.
func mergeSame(messages *msg.Table, fs []report.Finding, traits map[string]correlate.Traits) []report.Finding {
	key := func(f report.Finding) string {
		var parts []string
		for _, e := range f.Evidence {
			parts = append(parts, fmt.Sprintf("%s|%s|%d|%s|%s|%d|%d", e.Input, e.Path, e.Line, e.Pointer, e.Key, e.Revision, e.Offset))
		}
		slices.Sort(parts)
		return strings.Join(slices.Compact(parts), "\n")
	}
	at := map[string]int{}
	out := []report.Finding{}
	for _, f := range fs {
		k := key(f)
		i, ok := at[k]
		if !ok || !related(&f, &out[i], traits) {
			at[k] = len(out)
			out = append(out, f)
			continue
		}
		keep, drop := out[i], f
		if f.Severity.Rank() > keep.Severity.Rank() {
			keep, drop = f, keep
		}
		keep.Message = messages.Render(msg.Sprintf("%s Also (%s): %s", keep.Message, drop.Rule, drop.Message))
		for _, s := range drop.Fix {
			if !slices.Contains(keep.Fix, s) {
				keep.Fix = append(slices.Clip(keep.Fix), s)
			}
		}
		for _, l := range drop.References {
			if !slices.Contains(keep.References, l) {
				keep.References = append(slices.Clip(keep.References), l)
			}
		}
		out[i] = keep
	}
	return out
}

// related reports whether two findings are of one family, node, kind and component and neither
// follows from the other: only those say the same thing twice. Custom rules are never merged.
func related(a, b *report.Finding, traits map[string]correlate.Traits) bool {
	return a.Rule != b.Rule && a.Rule[:3] == b.Rule[:3] && a.Node == b.Node && a.Kind == b.Kind && a.Component == b.Component && Find(a.Rule) != nil &&
		!correlate.Explains(a, b, traits) && !correlate.Explains(b, a, traits)
}
