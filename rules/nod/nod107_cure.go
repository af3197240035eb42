package nod

import (
	"slices"
	"strings"

	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/report"
)

// cures are what to do about reasons for which a runtime starts nothing, by
// words of which one is in its error.
var cures = []struct {
	words []string
	step  report.Step
}{
	{[]string{"failed to reserve", "is already in use by", "is reserved", "already exists"},
		report.Step{Text: "Remove the dead container or sandbox that still holds the name. Its ID is at the end of the error. Static pods keep their data on the host."}},
	{[]string{"resolv.conf"},
		look.Host("Set resolvConf in the kubelet's configuration to a file that exists, then restart the kubelet. Check whether systemd-resolved is off.", "ls -lL /etc/resolv.conf /run/systemd/resolve/resolv.conf")},
	{[]string{"apparmor"},
		look.Host("Install the AppArmor tools, or disable AppArmor in the runtime's configuration. Then restart the runtime.", "command -v apparmor_parser; aa-status")},
}

func cure(why string) []report.Step {
	read := look.Logs("Read the runtime's error and fix its cause. The kubelet then starts the pods by itself.", component.Runtime)
	for _, c := range cures {
		if slices.ContainsFunc(c.words, func(w string) bool { return strings.Contains(why, w) }) {
			return []report.Step{c.step, read}
		}
	}
	return []report.Step{read}
}
