package need

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/http/httpproxy"

	"coldplane/analyze/vip"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// providers are the components behind the settings that hold an address to dial.
var providers = map[string]report.ComponentName{
	"etcd-servers": component.Etcd, "etcd-servers-overrides": component.Etcd, "datastore-endpoint": component.Etcd, "initial-cluster": component.Etcd,
	"container-runtime-endpoint": component.Runtime, "containerRuntimeEndpoint": component.Runtime,
	"server": component.APIServer, "master": component.APIServer,
}

// supervisor is the part of an RKE2 server that other nodes register with.
const supervisor report.ComponentName = "rke2-supervisor"

// wellKnown are the providers of addresses that no setting holds, by port.
var wellKnown = map[string]report.ComponentName{"2379": component.Etcd, "2380": component.Etcd, "10250": component.Kubelet}

// settingFor returns the setting that tells the client to dial an address or a name, or nil.
func (c client) settingFor(address string) *config.Setting {
	for _, s := range slices.Backward(c.settings.Settings) {
		for _, a := range dialsAt(s) {
			if host, _ := split(a); a == address || host == address {
				return s
			}
		}
	}
	return nil
}

var apiPath = lazyregexp.New(`^https://[^/]+/(?:apis?/|readyz|livez|healthz|version|cacerts|v1-)`)

// connection is the need to connect to an address. Its provider is known as far as a setting has the address.
func (c client) connection(address string) *Need {
	n := &Need{Kind: report.NeedConnection, Target: address, Setting: c.settingFor(address)}
	host, _ := split(address)
	if at := c.owner(c.resolve(host)); isSocket(address) {
		n.Provider.Node = c.Node
	} else if at != nil {
		n.Provider.Node = at.Node
	}
	if s := n.Setting; s != nil && c.name == component.APIServer && s.Name == "server" {
		n.Provider.Component = component.Extensions
	} else if s != nil {
		n.Provider.Component = providers[s.Name]
	}
	return n
}

// answers reports that the collector got an answer at an address, if only a refusal of its credentials.
func (c client) answers(address string) bool {
	t := c.probed(address)
	return t != nil && !slices.ContainsFunc(t.Rungs, func(r hostfacts.Rung) bool { return !r.OK && r.Status/100 != 4 })
}

func (c client) connectionNeed(f Failure) *Need {
	if f.Step == syserr.CRI && c.name == component.Kubelet {
		f.Server = c.runtimeSocket()
	}
	address := socketPath(f.Server)
	if address == "" || f.Relayed || f.Starting() || !slices.Contains([]syserr.Step{syserr.Resolve, syserr.Proxy, syserr.Route, syserr.Listen, syserr.CRI, syserr.TLS, syserr.Answer}, f.Step) {
		return nil
	}
	_, port := split(address)
	n := c.connection(address)
	at, _ := c.provider(n)
	toKubelet := port == "10250" || f.Measured()
	toOwnKubelet := at != nil && toKubelet // a worker's is that worker's trouble
	switch {
	case n.Setting != nil:
	case c.name == component.Kubelet && c.isCRISocket(address):
		n.Provider.Component = component.Runtime
	case c.name == component.Kubelet && at == c.node && c.probedBy(address) != "":
		n.Provider.Component = c.probedBy(address)
	case c.name == component.APIServer && strings.HasPrefix(f.Text, "Failed to make webhook authorizer request"):
		n.Provider.Component = component.Extensions
	case c.name == component.APIServer && (port == "2379" || toOwnKubelet), c.name == component.Etcd && port == "2380":
		n.Provider.Component = cmp.Or(wellKnown[port], component.Kubelet)
	case c.name != component.APIServer && c.name != component.Runtime && apiPath.MatchString(f.URL) && c.settings.Last("server") == nil:
		n.Provider.Component = component.APIServer
	case f.Step == syserr.Resolve && c.name == component.Etcd:
		n.Provider.Component = component.Etcd
	case f.Step == syserr.Resolve && f.Fatal(): // it exits without that name, whatever is behind it
	default:
		return nil
	}
	if port == "9345" {
		n.Provider.Component = supervisor
	}
	oneOfSeveral := n.Setting != nil && strings.Contains(n.Setting.Value, ",")
	n.Redundant = !c.broken() && (c.name == component.Etcd || oneOfSeveral)
	if !f.Measured() && c.afterConnection(f, address, at, n.Provider.Component).Ends(f.Streak, f.Fatal()) {
		return nil
	}
	return n
}

// criSockets are where containerd, CRI-O, Docker's adapters and the distributions' own runtimes serve the CRI.
var criSockets = []string{"/run/containerd/containerd.sock", "/run/crio/crio.sock", "/run/cri-dockerd.sock", "/run/dockershim.sock",
	"/run/k3s/containerd/containerd.sock", "/run/k3s/cri-dockerd/cri-dockerd.sock", "/run/k0s/containerd.sock", "/var/snap/microk8s/common/run/containerd.sock"}

// isCRISocket reports that an address is the kubelet's configured endpoint or, if none is known to be in effect, a
// runtime's usual one. The kubelet also logs the runtime's failures to dial shims and plugins.
func (c client) isCRISocket(address string) bool {
	if s := c.settings.Last("container-runtime-endpoint", "containerRuntimeEndpoint"); s != nil && isAddress(s) {
		return addressOf(s.Value) == socketPath(address) || c.unread(s) && slices.Contains(criSockets, socketPath(address))
	}
	return slices.Contains(criSockets, socketPath(address))
}

// runtimeSocket is where the kubelet looks for the runtime.
func (c client) runtimeSocket() string {
	if s := c.settings.Last("container-runtime-endpoint", "containerRuntimeEndpoint"); s != nil && addressOf(s.Value) != "" {
		return addressOf(s.Value)
	}
	return "/run/containerd/containerd.sock"
}

// probedBy returns the static pod whose probe has an address, or "".
func (c client) probedBy(address string) report.ComponentName {
	for _, o := range c.staticPods() {
		if host, _ := split(address); o.probeAddress() == address && loopback(host) {
			return o.name
		}
	}
	return ""
}

// afterConnection is what the provider and the collector's probe show of a connection that failed.
func (c client) afterConnection(f Failure, address string, at *node, provider report.ComponentName) (after over.Sequel) {
	if asWhileStarting := f.Step == syserr.Listen || f.Step == syserr.Answer || f.Step == syserr.CRI; at != nil && asWhileStarting && at.listens(address) {
		if s := at.health.Of(provider); s != nil && s.Now().State == health.Up {
			after.ProviderUp = s.Started()
		}
	}
	if c.answers(address) && f.Step != syserr.TLS && c.proxyFor(address) == nil { // the probe went the same way
		after.Answered = cmp.Or(c.probed(address).Rungs[0].At, f.Last)
	}
	return after
}

// proxyFor returns the variable that sends the client's connections to an address through a proxy, or nil.
func (c client) proxyFor(address string) *config.Setting {
	proxy, direct := c.settings.Last("HTTPS_PROXY", "https_proxy"), cmp.Or(c.settings.Last("NO_PROXY", "no_proxy"), &config.Setting{})
	if proxy == nil || proxy.Value == "" || !direct.Known() || isSocket(address) {
		return nil
	}
	route := (&httpproxy.Config{HTTPSProxy: "http://proxy", NoProxy: direct.Value}).ProxyFunc()
	if through, err := route(&url.URL{Scheme: "https", Host: address}); err != nil || through == nil {
		return nil
	}
	return proxy
}

// connectionCause looks at both ends of a connection.
func (c client) connectionCause(n *Need) *Cause {
	var out *Cause
	for _, look := range []func(*Need) *Cause{c.deniedConnection, c.webhookDown, c.proxyInTheWay, c.nameLost, c.withoutCRI, c.kubeletClosed, c.filtered, c.notRestarted, c.listensElsewhere, c.hostsDiffer, c.endpointFails} {
		if out = look(n); out != nil {
			break
		}
	}
	if out != nil && n.Redundant && c.name == component.APIServer && out.Reason != reason.ProxyFails {
		out.Minor, out.Text = true, msg.Sentences(out.Text, msg.Text("kube-apiserver has other etcd endpoints."))
	}
	if out != nil && !isSocket(n.Target) {
		out.Args.Address = n.Target
	}
	if out != nil && out.Component == component.Kubelet && n.Provider.Component == component.APIServer && !c.broken() {
		out.Component = component.Node // its static pods go on running
	}
	return out
}

// webhookDown is a server in the API server's own configuration that cannot be used.
func (c client) webhookDown(n *Need) *Cause {
	if n.Provider.Component != component.Extensions || n.Failure.Measured() && len(n.others) == 0 {
		return nil
	}
	root, name := "authorization", msg.Plain(n.Target)
	if s := n.Setting; s != nil {
		if root = s.Root().Name; s.Label != "" {
			name = msg.Sprintf("%s at %s", s.Label, n.Target)
		}
	}
	text := msg.Sprintf("The authorization webhook %s cannot be used, so kube-apiserver fails the requests that it should decide.", name)
	switch {
	case strings.HasPrefix(root, "authentication"):
		text = msg.Sprintf("The authentication webhook %s cannot be used, so kube-apiserver rejects the tokens that it should check.", name)
	case strings.HasPrefix(root, "admission"):
		text = msg.Sprintf("The admission webhook %s of kube-apiserver's own configuration cannot be used.", name)
	case strings.HasPrefix(root, "audit"):
		text = msg.Sprintf("The audit webhook %s cannot be used, so kube-apiserver loses audit events.", name)
	}
	out := c.cause(n, reason.WebhookUnavailable, msg.Sentences(text, errorIs(n.Failure), setIn(n.Setting)), defect.WebhookDown{Address: n.Target})
	mode := c.settings.Last("audit-webhook-mode")
	out.Minor = strings.HasPrefix(root, "audit") && (mode == nil || mode.Value == "batch")
	return out
}

func (c client) proxyInTheWay(n *Need) *Cause {
	f, proxy := n.Failure, c.proxyFor(n.Target)
	if f.Measured() {
		return nil
	}
	usesProxy := proxy != nil || strings.Contains(f.Text, "proxyconnect")
	refusedByProxy := usesProxy && f.Step == syserr.Proxy
	dialedProxy := proxy != nil && f.Dialed != "" && f.Dialed == addressOf(proxy.Value)
	answersDirectly := proxy != nil && f.Step == syserr.Answer && c.answers(n.Target)
	certain := refusedByProxy || dialedProxy
	if !certain && !answersDirectly {
		return nil
	}
	host, _ := split(n.Target)
	through := msg.Text("that HTTPS_PROXY names")
	if m := proxyName.FindStringSubmatch(f.Text); m != nil {
		through = msg.Plain(m[1])
	}
	if proxy = cmp.Or(proxy, c.settings.Last("HTTPS_PROXY", "https_proxy")); proxy != nil && addressOf(proxy.Value) != "" {
		through = msg.Plain(addressOf(proxy.Value))
	}
	out := c.cause(&Need{Target: "proxy", Setting: proxy}, reason.ProxyFails, msg.Sentences(
		msg.Sprintf("%s connects to %s at %s through the proxy %s, which does not pass the connection on.", c.who(), component.Called(n.Provider.Component), n.Target, through),
		errorIs(f), setIn(proxy)), defect.Proxied{Of: c.name, Host: host})
	if n.Setting = cmp.Or(proxy, n.Setting); !certain {
		out.Confidence, out.Grounds = report.Probable, report.GroundsElimination
	}
	return out
}

var (
	resolverError = lazyregexp.New(`lookup \S+ on (\S+): (read |write |dial |server misbehaving)`)
	proxyName     = lazyregexp.New(`proxyconnect tcp: dial tcp:? (?:lookup )?([^\s]+?):? `)
)

// resolvedStubs are the addresses at which systemd-resolved takes queries and passes them on.
var resolvedStubs = []string{"127.0.0.53:53", "127.0.0.54:53"}

// nameLost is a name that does not resolve. Its grounds are named.
func (c client) nameLost(n *Need) *Cause {
	name, _ := split(n.Target)
	if n.Failure.Step != syserr.Resolve || net.ParseIP(name) != nil {
		return nil
	}
	text := msg.Sprintf("The name %s does not resolve, so %s cannot reach %s.", name, component.Called(c.name), component.Called(n.Provider.Component))
	if n.Provider.Component == "" || n.Redundant {
		text = msg.Sprintf("The name %s does not resolve, so %s cannot connect to it.", name, component.Called(c.name))
	}
	lost := defect.NameLost{Name: name}
	if m := resolverError.FindStringSubmatch(n.Failure.Text); m != nil {
		resolver, silent := m[1], m[2] != "server misbehaving"
		switch lost.Stub = slices.Contains(resolvedStubs, resolver); {
		case lost.Stub && strings.Contains(n.Failure.Text, "connection refused"):
			text = msg.Sentences(text, msg.Sprintf("systemd-resolved does not listen at %s.", resolver))
		case lost.Stub:
			text = msg.Sentences(text, msg.Text("systemd-resolved or the DNS servers behind it do not answer."))
		case silent:
			text, lost.Resolver = msg.Sentences(text, msg.Sprintf("The DNS server %s does not answer.", resolver)), resolver
		}
	}
	out := c.cause(n, reason.NameNotResolved, msg.Sentences(text, errorIs(n.Failure), setIn(n.Setting)), lost)
	out.Subject = name
	if n.Provider.Component == component.APIServer && c.sharedEndpoint(n.Target) {
		out.Component = component.Endpoint
	}
	return out
}

// sharedEndpoint reports an address that the administrator uses too.
func (c client) sharedEndpoint(address string) bool {
	s := c.config.Of(component.Client).Last("server")
	return s != nil && addressOf(s.Value) == address
}

// provider returns the node and the health of a need's provider; either may be nil.
func (c client) provider(n *Need) (*node, *health.Status) {
	for _, o := range c.all.nodes {
		if o.Node == n.Provider.Node {
			return o, o.health.Of(n.Provider.Component)
		}
	}
	return nil, nil
}

// dialed is the address that the client's packets go to.
func (c client) dialed(n *Need) string {
	host, port := split(n.Target)
	return cmp.Or(n.Failure.Dialed, net.JoinHostPort(c.resolve(host), port))
}

// listensElsewhere is an address at which nothing listens, while its provider runs at another.
func (c client) listensElsewhere(n *Need) *Cause {
	at, provider := c.provider(n)
	if n.Failure.Step != syserr.Listen || provider == nil || provider.Now().State != health.Up {
		return nil
	}
	if isSocket(n.Target) {
		return c.otherSocket(n)
	}
	if n.Setting == nil || n.Setting.Name == "initial-cluster" || at.listens(c.dialed(n)) {
		return nil
	}
	if front := at.health.Of(component.Endpoint); n.Provider.Component == component.APIServer && front.Expected && front.Broken() {
		n.Provider.Component = component.Endpoint
		return nil
	}
	if n.Provider.Component == component.APIServer && at.balancerDown() {
		return nil
	}
	other := at.config.Of(n.Provider.Component).Last("listen-client-urls", "secure-port")
	serves := func(s hostfacts.Socket) bool {
		return programOf(s) == n.Provider.Component && (other == nil || strings.Contains(other.Value, strconv.Itoa(s.Port)))
	}
	i := slices.IndexFunc(at.sockets.Items, func(s hostfacts.Socket) bool { return serves(s) && (at == c.node || !loopback(s.Address)) })
	if i < 0 {
		i = slices.IndexFunc(at.sockets.Items, serves)
	}
	if i < 0 {
		return nil
	}
	listens := socketAddress(at.sockets.Items[i])
	actual := msg.Plain(listens)
	if s := at.sockets.Items[i]; net.ParseIP(s.Address).IsUnspecified() {
		host, _ := split(n.Target)
		actual, listens = msg.Sprintf("port %d", s.Port), net.JoinHostPort(host, strconv.Itoa(s.Port))
	}
	out := c.mismatch(n, listens, actual, other)
	out.Grounds, out.Evidence = report.GroundsMeasured, append(out.Evidence, at.seeSocket(i))
	if at != c.node && loopback(at.sockets.Items[i].Address) {
		out.Text = msg.Sentences(msg.Sprintf("%s on %s listens only on %s, so %s cannot reach it at %s.",
			n.Provider.Component, at.Name, listens, component.Called(c.name), n.Target), setIn(other))
		out.Defect = defect.WrongAddress{Client: c.name, Dialed: n.Target, Listens: listens, Provider: other, OnlyOn: at.Name}
	}
	return out
}

// otherSocket is a kubelet that looks for the runtime at another socket than the runtime's.
func (c client) otherSocket(n *Need) *Cause {
	actual, other := c.runtimeListens()
	if c.listens(n.Target) || strings.Contains(n.Target, "docker") { // Docker has a containerd of its own
		return nil
	}
	return c.mismatch(n, actual, msg.Plain(actual), other)
}

// mismatch names both ends. other is the provider's setting, and may be nil.
func (c client) mismatch(n *Need, listens string, actual msg.Text, other *config.Setting) *Cause {
	out := c.cause(n, reason.WrongEndpoint, msg.Sentences(
		msg.Sprintf("%s connects to %s, where nothing listens, while %s listens on %s.", c.who(), n.Target, component.Called(n.Provider.Component), actual), setIn(n.Setting), setIn(other)),
		defect.WrongAddress{Client: c.name, Dialed: n.Target, Listens: listens, Provider: other})
	if out.Subject = n.Target; other != nil {
		out.Evidence = append(out.Evidence, see(other))
	}
	return out
}

// advertises reports an address that an API server gives as its own, and that is no virtual IP.
func (all *cluster) advertises(address string) bool {
	host, _ := split(address)
	return !slices.Contains(optional(vip.Addresses, all.c, nil), host) && slices.ContainsFunc(all.nodes, func(o *node) bool {
		own := o.config.Of(component.APIServer).Last("advertise-address")
		return own != nil && own.Value == host
	})
}

// endpointFails is an address in front of the API servers that fails while one of them is up.
func (c client) endpointFails(n *Need) *Cause {
	f := n.Failure
	at, _ := c.provider(n)
	ready := slices.IndexFunc(c.all.nodes, func(o *node) bool {
		api := o.health.Of(component.APIServer)
		unprobed := len(o.probes.Items) == 0 && api.Now().State == health.Up && api.Observed() && len(api.Errors) == 0 && f.Last.Sub(api.Started()) > time.Minute
		return o.health.Serving || unprobed
	})
	closes := f.Step == syserr.Answer && f.Reason == ""
	asABalancerWould := f.Step == syserr.Route || f.Step == syserr.Listen || closes
	lasts := f.Measured() || f.Last.Sub(f.First) >= observe.LastMoments
	answersSince := c.answers(n.Target) && c.probed(n.Target).Rungs[0].At.After(f.Last) // without a backend, it fails every connection
	if n.Provider.Component != component.APIServer || !asABalancerWould || !lasts || answersSince {
		return nil
	}
	if at != nil && (closes || !at.balancerDown()) { // a node's own address, unless another program has the port
		if i := at.listener(c.dialed(n)); i < 0 || programOf(at.sockets.Items[i]) != "" || at.sockets.Items[i].Comm == "" || len(at.config.Of(component.Server).Settings) > 0 {
			return nil
		}
	}
	if at == nil && c.all.advertises(c.dialed(n)) { // the node has lost its address, and nothing stands in front of it
		return nil
	}
	mayBeAnyHost := at == nil && !closes && !c.sharedEndpoint(n.Target)
	if n.Provider = (Party{Component: component.APIServer}); ready < 0 || mayBeAnyHost {
		return nil
	}
	text := msg.Sprintf("The load balancer or virtual IP at %s does not answer, although kube-apiserver on %s is up.", n.Target, c.all.nodes[ready].Name)
	if address := c.unheld(n); address != "" {
		text = msg.Sprintf("The virtual IP at %s does not answer, and no collected node holds %s. keepalived runs, and kube-apiserver on %s is up.", n.Target, address, c.all.nodes[ready].Name)
	}
	why := reason.EndpointUnusable
	if closes {
		why, text = reason.NoBackend, msg.Sprintf("The load balancer at %s has no working backend, although kube-apiserver on %s is up. It accepts connections and closes them.", n.Target, c.all.nodes[ready].Name)
	}
	out := c.cause(n, why, msg.Sentences(text, errorIs(f)), defect.FrontDown{Address: n.Target})
	out.Party, out.Subject, out.Confidence = Party{Component: component.Endpoint}, n.Target, report.Probable
	out.Grounds = report.GroundsElimination
	if at != nil && closes {
		at.deniedBackends(out, n, at.sockets.Items[at.listener(c.dialed(n))].Comm, c.all.nodes[ready])
	} else if at == nil && f.Step == syserr.Route {
		c.all.deniedHolder(out, n)
	}
	return out
}
