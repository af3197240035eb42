package pki

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcdservice"
	"coldplane/analyze/kubeconfig"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/decode/spki"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
)

// PKIDir is kubeadm's certificate directory.
const PKIDir = "/etc/kubernetes/pki"

// Files are the credentials of a node.
var Files = &analyze.Fact[*Node]{
	Name:  "pki.files",
	Kinds: []bundle.Kind{bundle.KindPKI, bundle.KindKubeconfig, bundle.KindKubelet},
	Needs: []analyze.Need{KeyIndex, staticpod.Manifests, etcdservice.OnNode, kubeconfig.Files, kubelet.File, kubelet.CommandLine},
	Holds: []analyze.Need{kubeconfig.Files},
	Compute: func(c *analyze.Ctx) (*Node, error) {
		l := layout.Of(c.Node())
		if l.PKIDir == "" { // whatever lies in kubeadm's places is still listed
			l = distro.Kubeadm.Default()
		}
		if f, err := c.Node().Stat(l.PKIDir); err == nil && slices.Contains(l.MorePKI, f.Resolved) {
			l.PKIDir = f.Resolved // kubespray links pki to ssl
		}
		b := &builder{
			layout: l,
			out:    &Node{Node: c.Node(), HasPKI: c.Node().HasDir(l.PKIDir), splitCA: slices.ContainsFunc(l.CAs, func(a distro.CA) bool { return CARole(a.Role) == RootCA })},
			reader: &reader{node: c.Node(), files: map[string]*Source{}},
			used:   map[string]bool{},
		}
		if k, err := KeyIndex.Get(c); err == nil {
			b.keys, b.out.Keys = k, k
		} else if r := bundle.ReasonOf(err); r != bundle.Absent && r != bundle.NotCollected {
			return nil, err
		}
		if d, err := staticpod.Manifests.Get(c); err == nil && !d.Mirrored { // an export has none of the files
			b.manifests(d)
		}
		if s, err := etcdservice.OnNode.Get(c); err == nil && s != nil && b.pod[staticpod.Etcd] == nil {
			b.service(s)
		}
		b.defaults()
		if k, err := kubeconfig.Files.Get(c); err == nil {
			b.kubeconfigs(k)
		}
		cfg, err := kubelet.File.Get(c)
		if err != nil {
			cfg = nil
		}
		flags, err := kubelet.CommandLine.Get(c)
		if err != nil {
			flags = nil
		}
		b.kubelet(cfg, flags)
		b.caPairs()
		b.doubtCAKeys()
		if n := b.unused(c); n > 0 {
			c.Beyond(MaxFiles, fmt.Sprintf("more files or directories below %s were not read (%d); no component is known to use them", l.PKIDir, n))
		}
		if len(b.out.Credentials)+len(b.out.CAs)+len(b.out.Unused)+len(b.out.SA) == 0 {
			return nil, analyze.Missing(bundle.KindPKI, c.Node().Name, bundle.NotCollected, "")
		}
		return b.out, nil
	},
}

// A builder gathers the credentials of one node.
type builder struct {
	*reader
	layout *distro.Layout
	out    *Node
	used   map[string]bool // paths somebody was seen to use, also after links
	pod    map[string]*staticpod.Pod
}

func (b *builder) use(p string) *Source {
	s := b.source(p)
	b.used[s.Path] = true
	if s.Resolved != "" {
		b.used[s.Resolved] = true
	}
	return s
}

// onHost maps a flag's path to the host, through the pod's mounts.
func onHost(p *staticpod.Pod, f staticpod.Flag) string {
	if m := p.Resolve(f.Container, f.Value); m.Kind == staticpod.Host {
		return m.HostPath
	}
	return path.Clean("/" + f.Value)
}

func useOf(p *staticpod.Pod, f staticpod.Flag) Use { return Use{p.Component(), f.Text(), f.Ref} }

// pair is a certificate and a key a component is given by two flags.
type pair struct {
	component, cert, key string
	role                 Role
	server, client       bool
}

var pairs = []pair{
	{staticpod.APIServer, "tls-cert-file", "tls-private-key-file", APIServer, true, false},
	{staticpod.APIServer, "etcd-certfile", "etcd-keyfile", APIServerEtcd, false, true},
	{staticpod.APIServer, "kubelet-client-certificate", "kubelet-client-key", APIServerKubelet, false, true},
	{staticpod.APIServer, "proxy-client-cert-file", "proxy-client-key-file", FrontProxy, false, true},
	{staticpod.Etcd, "cert-file", "key-file", EtcdServer, true, true},
	{staticpod.Etcd, "peer-cert-file", "peer-key-file", EtcdPeer, true, true},
	{staticpod.ControllerManager, "cluster-signing-cert-file", "cluster-signing-key-file", SigningCA, false, false},
	{staticpod.ControllerManager, "cluster-signing-kubelet-serving-cert-file", "cluster-signing-kubelet-serving-key-file", SigningCA, false, false},
	{staticpod.ControllerManager, "cluster-signing-kubelet-client-cert-file", "cluster-signing-kubelet-client-key-file", SigningCA, false, false},
	{staticpod.ControllerManager, "cluster-signing-kube-apiserver-client-cert-file", "cluster-signing-kube-apiserver-client-key-file", SigningCA, false, false},
	{staticpod.ControllerManager, "cluster-signing-legacy-unknown-cert-file", "cluster-signing-legacy-unknown-key-file", SigningCA, false, false},
	{staticpod.ControllerManager, "tls-cert-file", "tls-private-key-file", ControllerServing, true, false},
	{staticpod.Scheduler, "tls-cert-file", "tls-private-key-file", SchedulerServing, true, false},
}

var trusts = []struct {
	component, flag string
	role            CARole
}{
	{staticpod.APIServer, "client-ca-file", ClusterCA},
	{staticpod.APIServer, "etcd-cafile", EtcdServerCA},
	{staticpod.APIServer, "requestheader-client-ca-file", FrontProxyCA},
	{staticpod.APIServer, "kubelet-certificate-authority", KubeletCA},
	{staticpod.Etcd, "trusted-ca-file", EtcdCA},
	{staticpod.Etcd, "peer-trusted-ca-file", EtcdPeerCA},
	{staticpod.ControllerManager, "root-ca-file", RootCA},
}

func (b *builder) manifests(d *staticpod.Dir) {
	b.pod = map[string]*staticpod.Pod{}
	for _, name := range staticpod.Components() {
		if p := d.Component(name); p != nil {
			b.pod[name] = p
		}
	}
	for _, pr := range pairs {
		p := b.pod[pr.component]
		if p == nil {
			continue
		}
		if f, ok := p.Setting(pr.cert); ok && f.Value != "" {
			b.pair(p, pr, f)
		}
	}
	for _, t := range trusts {
		p := b.pod[t.component]
		if p == nil {
			continue
		}
		if f, ok := p.Setting(t.flag); ok && f.Value != "" {
			b.out.CAs = append(b.out.CAs, &CA{Role: t.role, Node: b.node, Source: b.use(onHost(p, f)), Use: useOf(p, f)})
		}
	}
	if p := b.pod[staticpod.APIServer]; p != nil {
		b.sni(p)
		for _, f := range p.FlagAll("service-account-key-file") {
			for _, v := range f.List() {
				g := f
				g.Value = v
				b.out.SA = append(b.out.SA, &SAKey{Source: b.use(onHost(p, g)), Key: b.key(onHost(p, g)), Use: useOf(p, f)})
			}
		}
		b.signer(p, "service-account-signing-key-file")
	}
	if p := b.pod[staticpod.ControllerManager]; p != nil {
		b.signer(p, "service-account-private-key-file")
	}
}

func (b *builder) signer(p *staticpod.Pod, flag string) {
	if f, ok := p.Flag(flag); ok && f.Value != "" {
		b.out.SA = append(b.out.SA, &SAKey{Signing: true, Key: b.key(onHost(p, f)), Use: useOf(p, f)})
	}
}

func (b *builder) pair(p *staticpod.Pod, pr pair, f staticpod.Flag) *Credential {
	c := b.credential(pr.role, b.use(onHost(p, f)))
	c.Server, c.Client = pr.server, pr.client
	c.Users = append(c.Users, useOf(p, f))
	if k, ok := p.Setting(pr.key); ok && k.Value != "" {
		c.Key, c.KeyUse = b.key(onHost(p, k)), useOf(p, k)
	} else {
		c.Key = Key{State: KeyUnknown, Detail: "no --" + pr.key}
	}
	return c
}

// service takes the files of an etcd that systemd runs.
func (b *builder) service(s *etcdservice.Service) {
	use := func(f staticpod.Flag) Use { return Use{staticpod.Etcd, f.Text(), f.Ref} }
	for _, pr := range pairs {
		f, ok := s.Setting(pr.cert)
		if pr.component != staticpod.Etcd || !ok || f.Value == "" || f.Dynamic {
			continue
		}
		c := b.credential(pr.role, b.use(f.Value))
		c.Server, c.Client, c.Users = pr.server, pr.client, []Use{use(f)}
		c.Key = Key{State: KeyUnknown, Detail: "no --" + pr.key}
		if k, ok := s.Setting(pr.key); ok && k.Value != "" && !k.Dynamic {
			c.Key, c.KeyUse = b.key(k.Value), use(k)
		}
	}
	for _, t := range trusts {
		if f, ok := s.Setting(t.flag); t.component == staticpod.Etcd && ok && f.Value != "" && !f.Dynamic {
			b.out.CAs = append(b.out.CAs, &CA{Role: t.role, Node: b.node, Source: b.use(f.Value), Use: use(f)})
		}
	}
}

// sni reads --tls-sni-cert-key=CERT,KEY[:NAMES].
func (b *builder) sni(p *staticpod.Pod) {
	for _, f := range p.FlagAll("tls-sni-cert-key") {
		v, _, _ := strings.Cut(f.Value, ":")
		cert, key, ok := strings.Cut(v, ",")
		if !ok {
			continue
		}
		g := f
		g.Value = cert
		c := b.credential(APIServerSNI, b.use(onHost(p, g)))
		c.Server = true
		c.Users = append(c.Users, useOf(p, f))
		g.Value = key
		c.Key, c.KeyUse = b.key(onHost(p, g)), useOf(p, f)
	}
}

// credential makes a credential of a source's certificates and lists it.
func (b *builder) credential(r Role, s *Source) *Credential {
	c := &Credential{Role: r, Node: b.node, Source: s}
	if cs := s.Certificates(); len(cs) > 0 {
		c.Leaf, c.Rest = cs[0], cs[1:]
	}
	b.out.Credentials = append(b.out.Credentials, c)
	return c
}

// purpose says whether a certificate of a role is presented to clients, and to servers.
func purpose(r Role) (server, client bool) {
	for _, p := range pairs {
		if p.role == r {
			return p.server, p.client
		}
	}
	return r == Serving, r != Serving
}

// overridden reports whether a manifest says which file a component uses in a role, so that
// the distribution's default does not count. kubeadm's manifests name all of theirs.
func (b *builder) overridden(component string, named bool) bool {
	return b.pod[component] != nil && (b.layout.Kubeadm || named)
}

// defaults adds the distribution's files by their names where no manifest says what
// its component uses. A file whose component uses another one is not judged.
func (b *builder) defaults() {
	for _, s := range b.layout.Certs {
		name, role := b.layout.PKIPath(s.Name), Role(s.Role)
		p := name + ".crt"
		if b.overridden(s.User, role != Client && len(b.out.ByRole(role)) > 0) || b.used[p] || !b.source(p).given() {
			continue
		}
		c := b.credential(role, b.use(p))
		c.Server, c.Client = purpose(role)
		c.Key = b.key(name + ".key")
		if !b.layout.Kubeadm {
			c.Users = []Use{{Process: s.User, Ref: c.Source.Ref}} // no manifest names the file
		}
	}
	for _, s := range b.layout.CAs {
		p, role := b.layout.PKIPath(s.Name)+".crt", CARole(s.Role)
		if !b.overridden(s.User, b.out.CA(role) != nil) && b.source(p).given() {
			b.out.CAs = append(b.out.CAs, &CA{Role: role, Node: b.node, Source: b.use(p)})
		}
	}
	if p := b.layout.PKIPath("sa.pub"); b.pod[staticpod.APIServer] == nil && b.source(p).Err == nil {
		b.out.SA = append(b.out.SA, &SAKey{Source: b.use(p)})
	}
	if p := b.layout.PKIPath("sa.key"); b.pod[staticpod.APIServer] == nil && b.pod[staticpod.ControllerManager] == nil {
		if k := b.key(p); k.State == KeyKnown || k.State == KeyRedacted {
			b.out.SA = append(b.out.SA, &SAKey{Signing: true, Key: k})
		}
	}
}

// unused lists what lies below the PKI directory and nobody was seen to use, and
// counts those it did not read.
func (b *builder) unused(c *analyze.Ctx) (left int) {
	files, left := b.walk(b.layout.PKIDir)
	for _, dir := range b.layout.MorePKI {
		if !slices.Contains(distro.Kubeadm.MorePKI, dir) { // the kubelet keeps its old certificates there
			more, n := b.walk(dir)
			files, left = append(files, more...), left+n
		}
	}
	for _, f := range layout.Glob(b.node, b.layout.LoosePKI...) {
		if slices.Contains(bundle.Certificates, path.Ext(f.Name())) {
			files = append(files, f.Origin)
		}
	}
	listed := map[string]bool{}
	for _, p := range files {
		if b.files[p] == nil && len(b.files) >= MaxFiles.Get() {
			left++
		} else if s := b.source(p); !b.used[s.Path] && !b.used[s.Resolved] && !listed[s.Resolved] && !strings.HasSuffix(p, "-key.pem") {
			listed[s.Resolved] = s.Resolved != ""
			if s.PEM.DER != nil { // its form is no fault where no component reads it
				s.PEM = spki.File{Blocks: []spki.Block{*s.PEM.DER}}
			}
			b.out.Unused = append(b.out.Unused, s)
			var m *bundle.MissingError
			if errors.As(s.Err, &m) && m.Reason != bundle.Absent {
				c.Omit(m)
			}
		}
	}
	return left
}

// CAKey is what is known of a CA's private key at a path.
func (n *Node) CAKey(p string) Key {
	for _, c := range n.caPairs {
		if c.Key.Path == p {
			return c.Key
		}
	}
	return Key{State: KeyUnknown, Path: p}
}

// ExternalCA reports that the node has kubeadm's cluster CA, and is known not to have its key.
func (n *Node) ExternalCA() bool {
	return n.CAKey(PKIDir+"/ca.key").State == KeyAbsent && n.CA(ClusterCA) != nil
}

// doubtCAKeys makes the absent keys of CAs unknown if the input was stripped of its private keys. The manifest
// of kube-controller-manager still tells: kubeadm gives it an empty signing key if the CA is external.
func (b *builder) doubtCAKeys() {
	if p := b.pod[staticpod.ControllerManager]; p != nil {
		if f, ok := p.Flag("cluster-signing-key-file"); ok && f.Value == "" {
			return
		}
	}
	if !b.keysLeftOut() {
		return
	}
	for _, ca := range b.out.caPairs {
		if ca.Key.State == KeyAbsent {
			ca.Key.State, ca.Key.Detail = KeyUnknown, ""
		}
	}
}

// keysLeftOut reports a PKI directory that has certificates of the node's own, and no private key at all.
func (b *builder) keysLeftOut() (leftOut bool) {
	for _, c := range slices.Concat(b.out.Credentials, b.out.caPairs) {
		switch {
		case !staticpod.Covers(PKIDir, c.Key.Path) && !staticpod.Covers(b.layout.PKIDir, c.Key.Path):
		case c.Key.State != KeyAbsent && c.Key.State != KeyUnknown:
			return false
		case c.Role != SigningCA && c.Cert() != nil:
			leftOut = true
		}
	}
	return leftOut
}

// CAPairs returns the CAs of the distribution, and the one the
// controller-manager signs with, beside their keys.
func (n *Node) CAPairs() []*Credential { return n.caPairs }

// caPairs gathers the CAs whose keys may be on the node.
func (b *builder) caPairs() {
	done := map[string]bool{}
	for _, c := range b.out.ByRole(SigningCA) {
		if !done[c.Source.Path] {
			b.out.caPairs = append(b.out.caPairs, c)
			done[c.Source.Path] = true
		}
	}
	for _, s := range b.layout.CAs {
		name := b.layout.PKIPath(s.Name)
		p := name + ".crt"
		if done[p] || b.source(p).Err != nil {
			continue
		}
		done[p] = true
		c := &Credential{Role: SigningCA, Node: b.node, Source: b.use(p), Key: b.key(name + ".key")}
		if cs := c.Source.Certificates(); len(cs) > 0 {
			c.Leaf, c.Rest = cs[0], cs[1:]
		}
		b.out.caPairs = append(b.out.caPairs, c)
	}
}
