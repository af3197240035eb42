package recovery

import (
	"slices"

	"coldplane/internal/advice/shell"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// preconditions are what a plan takes for granted on one node, as commands that change nothing in use.
type preconditions struct {
	node     *node
	commands []string
}

// preconditions returns those of a node. They begin with its role, because the tarball of RKE2
// installs the units of both (rke2 bundle/lib/systemd/system), and starting one stops the other.
func (s *rancherScript) preconditions(n *node) *preconditions {
	if i := slices.IndexFunc(s.needs, func(p *preconditions) bool { return p.node == n }); i >= 0 {
		return s.needs[i]
	}
	p, at := &preconditions{node: n}, s.at(n)
	s.needs = append(s.needs, p)
	other, has, role := at.Units[1], "test -d "+shell.Quote(at.DataDir+"/server"), "a server"
	if at.Agent {
		other, has, role = at.Units[0], "test ! -d "+shell.Quote(at.PKIDir), "an agent"
	}
	s.need(n, "systemctl cat "+s.unit(n)+" >/dev/null && ! systemctl is-active -q "+other+" && "+has, "this node is not "+role+" with the expected unit and data directory")
	if at.StaticPods == "" && !at.Agent { // its kubectl is a subcommand
		s.needProgram(n, at.Name)
	}
	return p
}

// need adds a condition, and what to print if it does not hold.
func (s *rancherScript) need(n *node, condition, otherwise string) {
	s.prepare(n, precondition(condition, otherwise))
}

func (s *rancherScript) needProgram(n *node, program string) {
	s.need(n, "type -P "+shell.Quote(program)+" >/dev/null", program+" is not installed, or not on the PATH")
}

// needRoom asks for free space beside etcd's data, of some times the size of a file or directory.
func (s *rancherScript) needRoom(n *node, times, of string) {
	server := shell.Quote(s.at(n).DataDir + "/server")
	s.need(n, `test "$(df -k --output=avail `+server+"/db "+server+` 2>/dev/null | sed -n 2p)" -gt $((`+times+` * $(du -skc `+shell.Quote(of)+` 2>/dev/null | tail -n 1 | cut -f 1)))`,
		"the disk has too little free space")
}

// prepare adds a command that later conditions depend on.
func (s *rancherScript) prepare(n *node, command string) {
	if p := s.preconditions(n); command != "" && !slices.Contains(p.commands, command) {
		p.commands = append(p.commands, command)
	}
}

// checks are the first steps of a plan, one for each node.
func (s *rancherScript) checks() []report.Step {
	first := &script{}
	for i, p := range s.needs {
		text := msg.Text("Check the preconditions. This stops nothing.")
		if i == 0 {
			text = msg.Sentences(text, msg.Sprintf("This plan follows the documentation and source code of %s. The coldplane project has not run it.", s.Title))
		}
		first.addChecks(p.node, text, p.commands...)
	}
	return first.steps
}
