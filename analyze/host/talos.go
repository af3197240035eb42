package host

import (
	"strings"

	"coldplane/bundle"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/text/lazyregexp"
)

var (
	// talosTableHead and talosRow are the output of talosctl services.
	talosTableHead = lazyregexp.New(`^NODE +SERVICE +STATE +HEALTH `)
	talosRow       = lazyregexp.New(`^(\S+) +(\S+) +([A-Z][a-z]+) +\S+ +\S+ ago +(.*)`)
	// talosField is a line of talosctl service NAME, which talosctl support saves as NAME.state.
	talosField = lazyregexp.New(`^(ID|STATE|EVENTS) +(?:\[\w+\]: )?(.*?)(?: \(\S+ ago\))?$`)
)

// talosServices reads the states of Talos's services as if they were systemd's units.
func talosServices(n *bundle.Node) *List[hostfacts.Unit] {
	l := &List[hostfacts.Unit]{}
	add := func(id, state, event string, ref bundle.Ref) {
		u := hostfacts.Unit{Name: id + ".service", ActiveState: "activating", SubState: strings.ToLower(state)}
		switch state {
		case "Running":
			u.ActiveState = "active"
		case "Failed":
			u.ActiveState, u.Result = "failed", "exit-code"
		case "Finished", "Stopping", "Skipped":
			u.ActiveState = "inactive"
		case "Waiting":
			if what, ok := strings.CutPrefix(event, "Waiting for "); ok {
				u.SubState = "waiting for " + what
			} else { // "Error running …, going to restart forever"
				u.SubState, u.Result = "auto-restart", "exit-code"
			}
		}
		l.Items, l.Refs = append(l.Items, u), append(l.Refs, ref)
	}
	machine := ""
	for _, line := range saved(n, talosTableHead) {
		if m := talosRow.FindStringSubmatch(line.text); m != nil && (machine == "" || m[1] == machine) {
			machine = m[1]
			add(m[2], m[3], strings.TrimSpace(m[4]), line.ref)
		}
	}
	for _, f := range n.Glob("/service-logs/*.state") {
		fields := map[string]string{}
		for _, line := range linesOf(f) {
			if m := talosField.FindStringSubmatch(line.text); m != nil {
				fields[m[1]] = m[2]
			}
		}
		if fields["ID"] != "" && fields["STATE"] != "" {
			add(fields["ID"], fields["STATE"], fields["EVENTS"], f.Line(2))
		}
	}
	if len(l.Items) == 0 {
		return nil
	}
	return l
}
