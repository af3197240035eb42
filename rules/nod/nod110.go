package nod

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/endpoint"
	"coldplane/analyze/etcdlisten"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "NOD110", Name: "port-taken", Scope: analyze.PerNode,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.Host, Reason: reason.PortInUse,
	Doc: analyze.Doc{
		Title: "A control-plane port is in use by another process",
		Why:   "The component that needs the port cannot start. The usual causes are a leftover process from an earlier attempt, a second etcd started manually, or a proxy on the same port.",
		Fix:   "Find the process that holds the port (ss -ltnp). Stop it and keep it from starting again. The component then starts at its next retry.",
		Links: []string{"https://kubernetes.io/docs/reference/networking/ports-and-protocols/"},
		Since: "v0.1",
	},
	Wants:    []analyze.Need{host.Sockets, logs.OnNode, config.ControlPlane, etcdlisten.Members},
	Uses:     []analyze.Need{health.OnNode, host.Processes, host.Mounts},
	Run:      portTaken,
	Fallback: said.Reports(),
})

// owners are the ports of a kubeadm control plane and who listens there:
// cmd/kubeadm/app/constants.
var owners = []struct {
	port int
	comm string
}{{6443, "kube-apiserver"}, {2379, "etcd"}, {2380, "etcd"}, {2381, "etcd"}, {10250, "kubelet"}, {10257, "kube-controller-manager"}, {10259, "kube-scheduler"},
	{10252, "kube-controller-manager"}, {10251, "kube-scheduler"}}

func portTaken(p *analyze.Pass) error {
	looked, stray := false, map[string]bool{} // by component
	if l, err := host.Sockets.Try(p, p.Node()); err == nil && controlPlane(p) {
		looked = true
		for i, s := range l.Items {
			k := slices.IndexFunc(owners, func(o struct {
				port int
				comm string
			}) bool {
				return o.port == s.Port
			})
			if k < 0 || s.Comm == "" || !strings.HasPrefix(s.Proto, "tcp") {
				continue
			}
			own := owners[k].comm
			seen := analyze.See(l.Refs[i], fmt.Sprintf("%s:%d %s", s.Address, s.Port, s.Comm))
			switch {
			case strings.HasPrefix(own, s.Comm[:min(len(s.Comm), 15)]): // names of processes are cut to 15 bytes
				if f, ok := strayHolder(p, own, s, seen); ok && !stray[own] {
					stray[own] = true
					p.Report(f)
				}
			case !holdsAlso(l, s.Port, own) && listensAt(p, own, s):
				p.Report(analyze.Finding{Subject: fmt.Sprintf("port %d", s.Port), Severity: report.High,
					Text: msg.Sprintf("Port %d, which %s needs, is in use by %s (PID %d).", s.Port, own, s.Comm, s.PID), Evidence: []analyze.Evidence{seen}})
			}
		}
	}
	if n, err := logs.OnNode.Try(p, p.Node()); err == nil {
		const components = signature.Etcd | signature.APIServer | signature.ControllerManager | signature.Scheduler | signature.Kubelet
		looked = looked || len(n.Of(components)) > 0
		for _, d := range n.Ended(components) {
			name := cmp.Or(d.Component, d.Line.Signer.String()) // a journal has several programs
			if d.Class == logs.ClassPort && !stray[name] {
				looked = true
				taken(p, name, d.Value, d.Line.Time, analyze.See(d.Ref(d.Line.Number, d.Line.Offset), d.Line.Excerpt))
			}
		}
	}
	if !looked {
		looked = unsigned(p)
	}
	if !looked {
		p.Unknown(bundle.KindHost, p.Node(), bundle.NotCollected, "listening sockets and the components' logs")
	}
	return nil
}

// taken reports a component that ended because its port is another's: by its own words.
func taken(p *analyze.Pass, component, addr string, at time.Time, line analyze.Evidence) {
	f := analyze.Finding{Subject: "port of " + component, Severity: report.High, Confidence: report.Probable, Reported: true, Evidence: []analyze.Evidence{line}, ObservedAt: at,
		Text: msg.Sentences(msg.Sprintf("%s exited because a port is already in use.", component), when(at))}
	if _, port, err := net.SplitHostPort(addr); err == nil {
		f.Text = msg.Sentences(msg.Sprintf("%s exited because port %s is already in use.", component, port), when(at))
		if older := olderTwin(p, component); older != nil {
			f.Text = msg.Sentences(msg.Sprintf("%s cannot listen on port %s while an older %s container is still running.", component, port, component), when(at))
			f.Evidence = append(f.Evidence, analyze.Context(older.Ref, "running"))
			f.Defect = defect.OlderTwin{Of: report.ComponentName(component)}
		} else if bind, ok := proxied(p, port); ok {
			f.Text = msg.Sentences(f.Text, msg.Text("haproxy on this node is configured to listen on the same port."))
			f.Evidence, f.Defect = append(f.Evidence, bind), defect.BalancerOnAPIPort
		}
	}
	p.Report(f)
}

// olderTwin returns a container of a component that runs in another sandbox than a newer one which has exited, or nil.
func olderTwin(p *analyze.Pass, component string) *cri.Container {
	status := health.Of(p, p.Node(), component)
	if status == nil {
		return nil
	}
	running := status.Running()
	if running == nil || !slices.ContainsFunc(status.Runs, func(r process.Run) bool {
		return r.Container != nil && r.Container.State != cri.Running && r.Container.Sandbox != running.Sandbox && r.Container.Attempt > running.Attempt
	}) {
		return nil
	}
	return running
}

var bindLine = lazyregexp.New(`^\s*bind\s+\S*:(\d+)\b`)

// proxied finds the line with which haproxy asks for a port.
func proxied(p *analyze.Pass, port string) (analyze.Evidence, bool) {
	f, err := p.Node().Stat("/etc/haproxy/haproxy.cfg")
	if err != nil {
		return analyze.Evidence{}, false
	}
	b, err := f.Within(bundle.MaxFile)
	if err != nil {
		return analyze.Evidence{}, false
	}
	for i, l := range strings.Split(string(b), "\n") {
		if m := bindLine.FindStringSubmatch(l); m != nil && m[1] == port {
			return analyze.Expect(f.Line(i+1), strings.TrimSpace(l)), true
		}
	}
	return analyze.Evidence{}, false
}

// unsigned tells by the port whose log it is that says a port is taken.
func unsigned(p *analyze.Pass) bool {
	n, err := logs.OnNode.Try(p, p.Node())
	if err != nil {
		return false
	}
	for _, at := range n.Events(0, event.AddressInUse) {
		if slices.ContainsFunc(n.Reporting(0, reason.InvalidFlagValue), func(h logs.At) bool { return h.Stream == at.Stream && h.Line == at.Line }) {
			continue // the holder is right, and a setting makes this program ask for the port
		}
		_, port, _ := net.SplitHostPort(at.Value("addr"))
		for _, o := range owners {
			if port == strconv.Itoa(o.port) {
				if now := health.Of(p, p.Node(), o.comm).Now(); now.State == health.Up && now.From.After(at.Time) {
					continue // a later run has got the port
				}
				taken(p, o.comm, at.Value("addr"), at.Time, at.See())
				return true
			}
		}
	}
	return false
}

// holdsAlso reports whether the owner listens on the port too, on another
// address of the host.
func holdsAlso(l *host.List[socket], port int, own string) bool {
	return slices.ContainsFunc(l.Items, func(s socket) bool {
		return s.Port == port && s.Comm != "" && strings.HasPrefix(own, s.Comm[:min(len(s.Comm), 15)])
	})
}

// listensAt reports whether the owner runs on this node and is told to listen where a socket does.
func listensAt(p *analyze.Pass, own string, s socket) bool {
	if own == "kubelet" {
		return true
	}
	c := config.Of(p, p.Node(), own)
	if c == nil || c.Pod == nil && !c.Service { // the server holds the ports of what it embeds
		return false
	}
	held := endpoint.Host(strings.Trim(s.Address, "*"))
	collides := func(address string) bool { return endpoint.Wildcard(held) || endpoint.SameHost(address, held) }
	if own == staticpod.Etcd {
		members, _ := etcdlisten.Members.Try(p, nil) // always there, and c is among them
		e := members[slices.IndexFunc(members, func(m *etcdlisten.Member) bool { return m.Node == p.Node() })]
		return e.Open || slices.ContainsFunc(slices.Concat(e.Client, e.Peer, e.Metrics), func(u endpoint.URL) bool { return u.Port == strconv.Itoa(s.Port) && collides(u.Host) })
	}
	bind, _ := c.Flag("bind-address")
	f, moved := c.Flag("secure-port")
	return (bind.Dynamic || collides(endpoint.Host(bind.Value))) && (!moved || f.Value == "6443" || f.Value == "10257" || f.Value == "10259")
}
