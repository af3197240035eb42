package undelete

import (
	"fmt"
	"maps"
	"slices"

	"coldplane/cmd/coldplane/internal/plaintext"
)

// maxNamed bounds the names that a summary has for each omission. There may be thousands of Events.
const maxNamed = 10

var omissionTexts = map[omission]struct{ noun, text string }{
	recreated:        {"object", "that the cluster or an owner manages"},
	ownerLeftOut:     {"object", "whose owner is left out"},
	finished:         {"object", "that had finished and would run again. Use a name to export one"},
	deletedEarlier:   {"object", "deleted before the deletion of the namespace or CRD began. Use --since or a name to export them"},
	beforeSince:      {"object", "deleted before --since"},
	stillTerminating: {"object", "of namespaces that are still terminating. Use -n NAMESPACE to export them"},
	erasedVolume:     {"volume", "with the policy Delete. The data does not come back"},
	notInBackup:      {"object", "deleted before the backup was taken. Use a name to export one"},
	createdAlike:     {"object", "deleted and created again with the same content"},
}

func (x *Export) leaveOut(id identity, why omission) { x.leftOut[why] = append(x.leftOut[why], id) }

// omitted summarizes what is left out on purpose, except for what needs a flag.
func (x *Export) omitted() (lines []string) {
	for _, why := range slices.Sorted(maps.Keys(omissionTexts)) {
		lines = append(lines, x.list(why, maxNamed)...)
	}
	return lines
}

// needFlags lists what the user probably wants, and gets only with another flag.
func (x *Export) needFlags() []string {
	return append(x.list(createdAgain, maxNamed), x.list(secret, maxNamed)...)
}

// longLists has in full the lists that the summary cuts.
func (x *Export) longLists() (lines []string) {
	for _, why := range slices.Sorted(maps.Keys(x.leftOut)) {
		if n := len(x.leftOut[why]); n > maxNamed {
			lines = append(lines, x.list(why, n)...)
		}
	}
	return lines
}

// list names the objects of one omission. An empty export has no YAML, so its lists are never cut.
func (x *Export) list(why omission, limit int) []string {
	ids := x.leftOut[why]
	if len(ids) == 0 {
		return nil
	}
	lines := []string{x.heading(why)}
	for i, id := range ids {
		if i == limit && !x.Empty() {
			return append(lines, fmt.Sprintf("- and %d more, listed at the end of the YAML", len(ids)-i))
		}
		lines = append(lines, "- "+id.String())
	}
	return lines
}

func (x *Export) heading(why omission) string {
	n := len(x.leftOut[why])
	if why == createdAgain {
		return fmt.Sprintf("Left out: %s deleted and created again. To export the earlier content, use --previous.", plaintext.Count(n, "object"))
	} else if why != secret {
		return fmt.Sprintf("Left out: %s %s.", plaintext.Count(n, omissionTexts[why].noun), omissionTexts[why].text)
	}
	what, flags := plaintext.Count(n, "Secret"), "--include-secrets --out FILE"
	if x.encrypted > 0 {
		what, flags = fmt.Sprintf("%s (%d encrypted at rest)", what, x.encrypted), flags+" --encryption-config FILE"
	}
	return fmt.Sprintf("Left out: %s. To export Secrets, use %s.", what, flags)
}
