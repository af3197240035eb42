package need

import (
	"cmp"
	"net"
	"path"
	"slices"
	"strings"

	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/health"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/userinfo"
	"coldplane/report"
)

// configured lists the needs that the client's configuration gives it. One is met if a measurement shows so.
func (c client) configured() (out []*Need) {
	if len(c.settings.Settings) == 0 {
		return nil
	}
	runs := c.status != nil && c.status.Now().State == health.Up && c.status.Observed() && !c.status.Restarting
	add := func(n *Need, met bool) {
		if n.Party, n.State = c.party(), report.NeedUnknown; met {
			n.State = report.NeedMet
		}
		if !slices.ContainsFunc(out, n.same) {
			out = append(out, n)
		}
	}
	for _, s := range slices.Backward(c.settings.Settings) {
		for _, address := range dialsAt(s) {
			add(c.connection(address), c.answers(address))
		}
		for _, address := range c.listensAt(s) {
			add(&Need{Kind: report.NeedPort, Target: address, Setting: s}, runs)
		}
		if s.Source != config.Directive && s.Source != config.Variable && path.IsAbs(s.Value) && strings.Count(s.Value, "/") > 1 && !isAddress(s) {
			add(&Need{Kind: report.NeedFile, Target: s.Value, Setting: s}, runs)
		}
	}
	if c.settings.Pod != nil {
		add(&Need{Kind: report.NeedStart, Target: "pod", Provider: Party{c.Node, component.Kubelet}}, runs)
	}
	if c.name == component.Etcd || c.name == component.APIServer || c.name == component.Server {
		add(&Need{Kind: report.NeedClock, Target: "system time"}, false)
	}
	if dir := c.settings.Last("data-dir"); dir != nil && c.name == component.Etcd {
		add(&Need{Kind: report.NeedSpeed, Target: dir.Value, Setting: dir}, false)
	}
	return out
}

func isAddress(s *config.Setting) bool { return addressOf(s.Value) != "" }

// dialsAt returns the addresses that a setting tells its component to dial.
func dialsAt(s *config.Setting) []string {
	if providers[s.Name] == "" {
		return nil
	}
	return addressesIn(s.Value)
}

// addressesIn returns the addresses in a list of URLs, each of which may have a name or a resource before it.
func addressesIn(list string) (out []string) {
	for item := range strings.SplitSeq(userinfo.Strip(list), ",") {
		if a := addressOf(item[strings.LastIndexAny(item, "=#")+1:]); a != "" {
			out = append(out, a)
		}
	}
	return out
}

// listensAt returns the addresses that a setting tells the client to listen on.
func (c client) listensAt(s *config.Setting) []string {
	switch {
	case strings.HasPrefix(s.Name, "listen-") && strings.HasSuffix(s.Name, "-urls"):
		return addressesIn(s.Value)
	case s.Name == "secure-port" && s.Value != "0", s.Name == "port" && c.name == component.Kubelet:
		return []string{net.JoinHostPort(cmp.Or(c.settings.Last("bind-address"), &config.Setting{Value: "0.0.0.0"}).Value, s.Value)}
	}
	return nil
}

// portNeed is an address that the client exits without.
func (c client) portNeed(f Failure) *Need {
	if f.Step != syserr.Bind || !f.Fatal() || f.Bound == "" {
		return nil
	}
	n := &Need{Kind: report.NeedPort, Target: f.Bound}
	_, port := split(f.Bound)
	for _, s := range c.settings.Settings {
		for _, address := range c.listensAt(s) {
			if address == f.Bound || n.Setting == nil && strings.HasSuffix(address, ":"+port) {
				n.Target, n.Setting = address, s
			}
		}
	}
	return n
}
