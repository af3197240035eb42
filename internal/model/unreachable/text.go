package unreachable

import (
	"coldplane/bundle/archive"
	"coldplane/internal/text/msg"
)

// Describe says how a connection failed.
func Describe(f archive.SSHFailure) msg.Text {
	switch f {
	case archive.SSHUnresolved:
		return msg.Text("name not resolved")
	case archive.SSHNoRoute:
		return msg.Text("no route to host")
	case archive.SSHTimeout:
		return msg.Text("connection timed out")
	case archive.SSHRefused:
		return msg.Text("connection refused")
	case archive.SSHClosed:
		return msg.Text("connection closed")
	case archive.SSHHostKey:
		return msg.Text("host key unknown or changed")
	case archive.SSHLogin:
		return msg.Text("login failed")
	case archive.SSHSudo:
		return msg.Text("sudo failed")
	case archive.SSHJumpHost:
		return msg.Text("jump host failed")
	}
	return msg.Text("connection failed")
}

// A check is what a failure calls for. The most urgent comes first.
type check int

const (
	machine check = iota
	name
	jumpHost
	hostKey
	sshd
	login
	checks
)

func (n Node) check() check {
	switch n.Failure {
	case archive.SSHUnresolved:
		return name
	case archive.SSHJumpHost:
		return jumpHost
	case archive.SSHHostKey:
		return hostKey
	case archive.SSHRefused:
		return sshd
	case archive.SSHLogin, archive.SSHSudo:
		return login
	}
	if n.Alive {
		return sshd
	}
	return machine
}

// An Advice is what to do about the nodes that failed in a similar way.
type Advice struct {
	First msg.Text // one sentence, which names the nodes and their failures
	Then  msg.Text
}

// Advise returns the advice for some nodes, the most urgent first.
func Advise(nodes []Node) (out []Advice) {
	var groups [checks][]msg.Text
	for _, n := range nodes {
		groups[n.check()] = append(groups[n.check()], msg.Sprintf("%s (SSH: %s)", n.Name, Describe(n.Failure)))
	}
	for c, group := range groups {
		if len(group) > 0 {
			out = append(out, check(c).advice(msg.List(group, 8), len(group)))
		}
	}
	return out
}

func (c check) advice(nodes msg.Text, count int) Advice {
	unknown := msg.Text("The failure does not show whether the machine is up. If it does not respond then, check the power, the VM and the network.")
	up := msg.Text("which is up")
	if count > 1 {
		up = msg.Text("which are up")
	}
	switch c {
	case name:
		return Advice{msg.Sprintf("Check the spelling and the DNS record of %s.", nodes), unknown}
	case jumpHost:
		return Advice{msg.Sprintf("Check the jump host that leads to %s.", nodes), unknown}
	case hostKey:
		return Advice{msg.Sprintf("Verify the host key of %s.", nodes),
			msg.Text("A machine is up at that address. If its key has changed, it may have been reinstalled or replaced. Compare the key on its console, then collect again.")}
	case sshd:
		return Advice{msg.Sprintf("Check sshd and the firewall of %s, %s.", nodes, up),
			msg.Text("Do not treat a machine that responds as lost. Log in on its console, then collect again.")}
	case login:
		return Advice{msg.Sprintf("Fix your access to %s, %s.", nodes, up),
			msg.Text("Do not treat a machine that responds as lost. Use a key that needs no prompt, and root or sudo without a password. Then collect again.")}
	}
	return Advice{msg.Sprintf("Check the power, the VM and the network of %s first.", nodes),
		msg.Text("Use the console of the hypervisor, the cloud or the BMC. If a machine comes back, collect and analyze again before you change anything.")}
}

// Warning is for every report, whatever its headline. It is "" without nodes.
func Warning(nodes []Node) msg.Text {
	if len(nodes) == 0 {
		return ""
	}
	sentences := []msg.Text{msg.Count(len(nodes), "%d node could not be collected.", "%d nodes could not be collected.")}
	for _, a := range Advise(nodes) {
		sentences = append(sentences, a.First)
	}
	return msg.Sentences(sentences...)
}
