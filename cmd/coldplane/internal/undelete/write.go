package undelete

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/report"
)

// WriteYAML writes the objects in the order of creation, below a comment with the whole summary.
func (x *Export) WriteYAML(w io.Writer) error {
	b := bufio.NewWriter(w)
	comment := func(lines []string) {
		for _, line := range lines {
			fmt.Fprintln(b, "# "+line)
		}
	}
	comment(escape(slices.Concat(x.outcome(), x.needFlags(), x.losses(), x.warnings)))
	for _, d := range x.documents {
		fmt.Fprintln(b, "---")
		comment(escape(d.comments))
		b.Write(d.yaml) // Flush reports the error
	}
	comment(escape(x.longLists()))
	return b.Flush()
}

// maxListed bounds each list of a summary on a terminal.
const maxListed = 20

// Notices say what was exported, or why nothing was. They are escaped for a terminal.
func (x *Export) Notices() []string { return escape(x.outcome()) }

// Warnings say what the export lacks and what to do besides creating it. They are escaped for
// a terminal. A line that begins with a space is a command.
func (x *Export) Warnings() []string {
	return escape(slices.Concat(x.needFlags(), shorten(x.losses()), shorten(x.warnings)))
}

func shorten(lines []string) []string {
	end := maxListed
	for end < len(lines) && strings.HasPrefix(lines[end], indent) {
		end++
	}
	if end >= len(lines) {
		return lines
	}
	return append(lines[:end:end], "The comment at the top of the YAML has the rest of this list.")
}

func escape(lines []string) (escaped []string) {
	for _, line := range lines {
		if strings.HasPrefix(line, indent) {
			escaped = append(escaped, report.VisibleCommand(line))
		} else {
			escaped = append(escaped, report.Visible(line, 0))
		}
	}
	return escaped
}

func (x *Export) outcome() []string {
	lines := []string{"Exported " + plaintext.Count(len(x.documents), "object") + "."}
	if x.Empty() {
		lines = x.whyEmpty()
	}
	lines = append(lines, x.omitted()...)
	if n := x.count(isReplaced); n > 0 {
		lines = append(lines, fmt.Sprintf("kubectl create refuses %s whose name is in use again. To overwrite the new content, run kubectl replace -f on this file. Immutable fields, as in Jobs and claims, cannot be replaced.", plaintext.Count(n, "object")))
	}
	if x.request.FromBackup && len(x.documents) > 0 {
		lines = append(lines, "Changes since the backup are not included. Namespaces and CRDs that are not in this file must exist.")
	}
	if slices.ContainsFunc(x.documents, func(d document) bool { return d.typ.Key == crdKey }) {
		lines = append(lines, "Custom resources need their CRD to be established. If kubectl create finds no match for a kind, run it again.")
	}
	return lines
}

func (x *Export) whyEmpty() []string {
	if len(x.leftOut) > 0 && x.existing > 0 {
		return []string{fmt.Sprintf("Nothing to export. Not deleted: %s.", plaintext.Count(x.existing, "object"))}
	} else if len(x.leftOut) > 0 {
		return []string{"Nothing to export."}
	}
	if x.request.FromBackup {
		return []string{"No object in the backup matches. Check the namespace and the types."}
	}
	const elsewhere = "If the deletion is older than the write-ahead log, add a snapshot from before it. If it is newer than the input, copy the data directory again."
	if x.existing > 0 {
		return []string{fmt.Sprintf("No deleted objects found. The input has %s that matched, and none is deleted.", plaintext.Count(x.existing, "object")), elsewhere,
			"If the input is a backup from before the deletion, use --from-backup."}
	}
	check := "Check the namespace and the names, or use -A."
	if x.request.Namespace == "" {
		check = "Check the names, and that the input is the etcd of a Kubernetes cluster."
	}
	return []string{"No deleted objects found, and no existing ones match. " + check, elsewhere}
}

func (x *Export) losses() (lines []string) {
	lines = slices.Clone(x.unnamed)
	if x.needsKeys {
		lines = append(lines, "To decrypt objects, pass the API server's --encryption-provider-config file with --encryption-config.")
	}
	if n := x.count(isOutdated); n > 0 {
		lines = append(lines, fmt.Sprintf("Outdated: %s, whose last version is lost. Search the YAML for OUTDATED.", plaintext.Count(n, "object")))
	}
	if n := x.count(isUndated); n > 0 {
		lines = append(lines, fmt.Sprintf("Uncertain: %s, whose deletion is compacted. Check for later changes, and for objects that were deleted on purpose.", plaintext.Count(n, "object")))
	}
	for _, p := range x.missing {
		if errors.Is(p.err, errLost) {
			lines = append(lines, fmt.Sprintf("Lost: %s. Only its name is in the input.", p.identity))
		} else if errors.Is(p.err, errUndecided) || errors.Is(p.err, errUnproven) || errors.Is(p.err, errAbsent) {
			lines = append(lines, fmt.Sprintf("Not exported: %s: %v.", p.identity, p.err))
		} else {
			lines = append(lines, fmt.Sprintf("Not readable: %s: %v.", p.identity, p.err))
		}
	}
	return lines
}
