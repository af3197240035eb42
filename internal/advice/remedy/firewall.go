package remedy

import (
	"cmp"
	"net"
	"strings"

	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// allowPort says how to open a port with the tool that manages the node's rules, and only to those who need it.
func allowPort(d defect.Filtered) report.Step {
	_, port, _ := net.SplitHostPort(d.Address)
	show := "nft -a list ruleset; iptables-save -c"
	text := msg.Sprintf("Allow TCP port %s in chain %s, ahead of the rule that stops it. Change the configuration that loads the rules too, or the next boot undoes it.", port, d.Chain)
	switch {
	case d.Replies:
		return look.Host(msg.Sprintf("Accept the packets of established connections at the top of chain %s. Change the configuration that loads the rules too.", d.Chain), show)
	case d.Manager != "" && d.Chain == "":
		text = msg.Sprintf("Check whether %s allows TCP port %s, and allow it. If it does, check security groups and routes between the nodes.", d.Manager, port)
	case d.Manager != "":
		text = msg.Sprintf("Allow TCP port %s in the configuration of %s, and reload it.", port, d.Manager)
	case d.Chain == "":
		text = msg.Sprintf("Find the rule that stops TCP port %s, and allow the port. Check the node's own rules first, then security groups and routes between the nodes.", port)
	default:
		show = "{ " + show + "; } | grep -w -e table -e chain -e " + shell.Quote(port)
	}
	who := msg.Text("Allow only the addresses that need the port.")
	if len(d.Peers) > 0 {
		who = msg.Sprintf("Allow only the control plane nodes, such as %s.", msg.List(d.Peers, 0))
	}
	if rule := allowCommand(d, port); rule != "" {
		who = msg.Sentences(who, msg.Sprintf("For each ADDRESS, run: %s", rule))
	}
	managed := map[string]string{"ufw": "ufw status verbose", "firewalld": "firewall-cmd --list-all-zones"}
	return look.Host(msg.Sentences(text, who), cmp.Or(managed[d.Manager], show))
}

// allowCommand puts a rule ahead of those that deny, and keeps it for the next boot.
func allowCommand(d defect.Filtered, port string) string {
	switch d.Manager {
	case "ufw":
		return "ufw prepend allow proto tcp from ADDRESS to any port " + port
	case "firewalld":
		family := "ipv4"
		if strings.HasPrefix(d.Address, "[") {
			family = "ipv6"
		}
		return "firewall-cmd --permanent --add-rich-rule='rule priority=-1 family=" + family + " source address=ADDRESS port port=" + port + " protocol=tcp accept' && firewall-cmd --reload"
	}
	return ""
}
