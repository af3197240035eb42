package recovery

import (
	"net"
	"path"
	"slices"
	"strings"

	"coldplane/analyze/pki"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

const (
	kubeDir    = "/etc/kubernetes/"
	pkiDir     = kubeDir + "pki/"
	sslDir     = kubeDir + "ssl/" // kubespray's, to which pkiDir is a link
	kubeletPKI = "/var/lib/kubelet/pki"
)

const servingCertificate = pkiDir + "apiserver.crt"

// An issued file is one that kubeadm can write again.
type issued struct {
	phase   string
	ca      string               // that signs it, below pkiDir
	user    report.ComponentName // "" when no component reads it
	subject string               // its common name, which may have nodeName
}

const nodeName = "NODE"

var issuedFiles = map[string]issued{
	servingCertificate:                     {"certs apiserver", "ca", component.APIServer, "kube-apiserver"},
	kubeletClient:                          {"certs apiserver-kubelet-client", "ca", component.APIServer, kubeletClientUser},
	pkiDir + "apiserver-etcd-client.crt":   {"certs apiserver-etcd-client", "etcd/ca", component.APIServer, "kube-apiserver-etcd-client"},
	pkiDir + "front-proxy-client.crt":      {"certs front-proxy-client", "front-proxy-ca", component.APIServer, "front-proxy-client"},
	pkiDir + "etcd/server.crt":             {"certs etcd-server", "etcd/ca", component.Etcd, nodeName},
	pkiDir + "etcd/peer.crt":               {"certs etcd-peer", "etcd/ca", component.Etcd, nodeName},
	pkiDir + "etcd/healthcheck-client.crt": {"certs etcd-healthcheck-client", "etcd/ca", "", "kube-etcd-healthcheck-client"},
	adminConf:                              {"kubeconfig admin", "ca", "", "kubernetes-admin"},
	superAdmin:                             {"kubeconfig super-admin", "ca", "", "kubernetes-super-admin"},
	kubeDir + "controller-manager.conf":    {"kubeconfig controller-manager", "ca", component.ControllerManager, "system:kube-controller-manager"},
	kubeDir + "scheduler.conf":             {"kubeconfig scheduler", "ca", component.Scheduler, "system:kube-scheduler"},
}

// issuedAs also knows kubelet.conf, which kubeadm writes and does not renew.
func issuedAs(file string) issued {
	if file == kubeletConf {
		return issued{"kubeconfig kubelet", "ca", component.Kubelet, "system:node:" + nodeName}
	}
	return issuedFiles[file]
}

// kubeconfigs are those that a renewal writes again.
var kubeconfigs = []string{kubeDir + "admin.conf", superAdmin, kubeDir + "controller-manager.conf", kubeDir + "scheduler.conf"}

func (s kubeadmScript) renderCredentials(a action) bool {
	switch a := a.(type) {
	case renew:
		return s.renew(a.node, nil)
	case renewUnused:
		return s.renew(a.node, a.files)
	case bootstrapKubelet:
		return s.bootstrapKubelet(a)
	case reissue:
		return s.reissue(a)
	case reissueKubelet:
		return s.reissueKubelet(a.node)
	case rotateKubelet:
		rotated := exists(kubeletPKI+"/kubelet-client-current.pem").Until(kubeletWait, "the kubelet's certificate")
		s.add(a.node, msg.Text("Wait until the kubelet has requested a certificate of its own."), rotated)
		return s.add(a.node, msg.Text("Point kubelet.conf at that certificate, so that it is rotated."),
			prints("grep client-certificate "+kubeDir+"kubelet.conf", "kubelet-client-current.pem"),
			"kubeadm init phase kubelet-finalize all --config "+s.kept("kubeadm.yaml"))
	}
	return false
}

// saveCredentials writes kubeadm's configuration and copies the node's certificates and kubeconfigs.
func (s kubeadmScript) saveCredentials(n *node, options string) (config string, commands []string) {
	config, commands = s.configFile(n, options)
	if !s.on(n).saved {
		commands = append(commands, "cp -pRL --backup=numbered "+kubeDir+"{pki,*.conf} "+s.work+"/")
	}
	s.on(n).saved = true
	return config, commands
}

// updateAdminCopies replaces the users' kubeconfigs that equal the admin.conf which saveCredentials has kept.
func (s kubeadmScript) updateAdminCopies() string {
	return `for f in {/root,/home/*}/.kube/config; do ! cmp -s "$f" ` + s.kept(adminConf) + ` || cat ` + adminConf + ` > "$f"; done`
}

// renew renews some files, or for nil all.
func (s kubeadmScript) renew(n *node, files []string) bool {
	config, commands := s.saveCredentials(n, "")
	if s.lacksCAKeyEvidence(n) { // kubeadm would skip what the CA has signed
		s.require(n, hasCAKey)
	}
	certs := "kubeadm certs"
	if s.ran(n, alphaCerts) { // until 1.19
		certs = "kubeadm alpha certs"
	}
	if n.pasted && s.root().Reported && !ofKubelet(s.root()) { // the error does not say whose certificate it is
		commands = append(commands, runbook.Guard(certs+" check-expiration --config "+config+" | grep '<invalid>'", "no certificate of kubeadm has expired here"))
	}
	text := msg.Text("Back up and renew the certificates, and update each ~/.kube/config that equals the old admin.conf. Replace other copies yourself.")
	g := generation{name: "renewed", command: certs + " renew all", given: []string{kubeDir + "{" + path.Base(s.certificatesDir()) + ",*.conf}"}}
	shown := adminConf
	if files != nil {
		var names []string
		for _, file := range files {
			names = append(names, renewalName(file))
		}
		text = msg.Sprintf("Back up the credentials and renew %s. No component reads it, so nothing restarts.", msg.List(names, 0))
		if slices.Contains(files, adminConf) {
			text = msg.Sentences(text, msg.Text("Copy the renewed admin.conf over each ~/.kube/config that equals the old one."))
		}
		for _, name := range names[1:] {
			g.before = append(g.before, certs+" renew "+name+" --rootfs "+s.rootOf(g)+" --config /kubeadm.yaml")
		}
		g.command, shown = certs+" renew "+names[0], files[0]
	}
	for _, file := range []string{adminConf, kubeletClient} {
		if files == nil || slices.Contains(files, file) {
			text = msg.Sentences(text, s.allowSubject(n, &g, file, true))
		}
	}
	root := s.rootOf(g)
	commands = slices.Concat(commands, s.generate(n, g), []string{"(cd " + root + " && find etc -type f -newer kubeadm.yaml -exec cp --parents -t / {} +)", s.updateAdminCopies()})
	renewed := []string{"test " + root + s.onNode(shown) + " -nt " + root + "/kubeadm.yaml", "cmp " + root + s.onNode(shown) + " " + shown}
	if files == nil {
		renewed = append(renewed, lacks(certs+" check-expiration --config "+config, "<invalid>"))
	}
	return s.add(n, text, holds(renewed, "valid").SeenBy(prints(s.Kubectl()+" get --raw /readyz", "ok")), commands...)
}

// renewalName is what kubeadm certs renew calls a file of issuedFiles.
func renewalName(file string) string {
	if name, ok := strings.CutPrefix(issuedFiles[file].phase, "certs "); ok {
		return name
	}
	return path.Base(file)
}

// onNode is the path under which kubeadm writes a file of issuedFiles.
func (c *cluster) onNode(file string) string {
	return strings.Replace(file, pkiDir, c.certificatesDir(), 1)
}

// allowSubject lets a generation change a subject as the plan expects, and returns the announcement.
func (s kubeadmScript) allowSubject(n *node, g *generation, file string, renewal bool) msg.Text {
	change := s.newSubject(n, file, renewal)
	if change.text != "" {
		g.merge += " --new-subject " + shortName(file)
	}
	if change.binding != "" && !slices.Contains(s.bindings, change.binding) {
		s.bindings = append(s.bindings, change.binding)
	}
	return change.text
}

// shortName names a file of issuedFiles wherever the certificates are.
func shortName(file string) string {
	return strings.TrimPrefix(strings.TrimPrefix(file, pkiDir), kubeDir)
}

func (s kubeadmScript) reissue(a reissue) bool {
	commands, announced, installed := s.issue(a)
	if len(a.names) > 0 {
		announced = msg.Sentences(msg.Sprintf("It gets these SANs too, which the plan adds to kubeadm-config: %s.", msg.List(a.names, 0)), announced)
	}
	text := msg.Sentences(msg.Sprintf("Back up the credentials and issue a new %s.", strings.TrimPrefix(a.file, kubeDir)), announced)
	return s.add(a.node, text, installed, commands...)
}

// issue backs up the credentials, and replaces a certificate and its key, or a kubeconfig. edits change kubeadm's configuration first.
func (s kubeadmScript) issue(a reissue, edits ...string) (commands []string, announced msg.Text, installed check) {
	n, x, dir, file := a.node, issuedAs(a.file), s.certificatesDir(), s.onNode(a.file)
	g := phase(x.phase, dir+x.ca+".crt", dir+x.ca+".key")
	names, keep := a.names, ""
	if hasSANs := a.file == servingCertificate || x.user == component.Etcd; hasSANs && !s.isCopied(n, a.file) {
		keep = " --keep-cert-sans"
	} else if hasSANs {
		g.merge = " --replace " + shortName(a.file)
		foreign := slices.DeleteFunc(pki.Names(s.credential(n, a.file)), func(name string) bool { return s.isGenerated(n, name) })
		announced = msg.Sprintf("The old one is of another machine, so these SANs are not kept: %s.", msg.List(foreign, 0))
	}
	if a.file == servingCertificate && (keep == "" || s.credential(n, a.file) == nil) {
		if shared := s.sharedSANs(n); shared != nil {
			names, announced = slices.Concat(names, shared), msg.Sentences(announced, msg.Sprintf("It gets the SANs that the other nodes have too: %s.", msg.List(shared, 0)))
		}
	}
	announced = msg.Sentences(announced, s.allowSubject(n, &g, a.file, false))
	_, commands = s.saveCredentials(n, keep+configEdit{names: names}.options())
	if commands != nil {
		commands = append(commands, edits...)
	} else if n.pasted {
		commands = []string{hasCAKey}
	}
	commands = append(commands, s.generate(n, g)...)
	source := s.rootOf(g) + file
	if name, ok := strings.CutSuffix(file, ".crt"); ok {
		commands = append(commands, s.clear(n, name+".key"), s.clear(n, file), "cp "+s.rootOf(g)+name+".{key,crt} "+path.Dir(name)+"/")
	} else {
		commands = append(commands, s.clear(n, file), "cp "+source+" "+kubeDir)
	}
	installed = sameContent(source, file)
	for _, name := range a.required {
		if name != "" && plain.MatchString(name) {
			installed = installed.After(hasSAN(file, name))
		}
	}
	return commands, announced, installed
}

// hasSAN is the condition that a certificate is valid for a name or an address.
func hasSAN(file, name string) string {
	option := "-checkhost"
	if net.ParseIP(name) != nil {
		option = "-checkip"
	}
	return "[[ $(openssl x509 -noout -in " + shell.Quote(file) + " " + option + " " + name + ") == *'does match'* ]]"
}

func (s kubeadmScript) reissueKubelet(n *node) bool {
	commands, announced, installed := s.issue(reissue{node: n, file: kubeletConf})
	commands = append(commands, "mkdir -p "+kubeletPKI, "find "+kubeletPKI+" -name 'kubelet-client*' -exec mv -t "+s.work+" {} +")
	if s.early {
		return s.add(n, msg.Sentences(msg.Text("Back up the credentials and issue a new kubelet.conf. The kubelet does not start with the old one."), announced), installed, commands...)
	}
	return s.add(n, msg.Sentences(msg.Text("Back up the credentials, issue a new kubelet.conf and restart the kubelet."), announced), s.kubeletHealthy(n), append(commands, restartKubelet)...)
}

// bootstrapKubelet gives a worker a kubeconfig with which its kubelet requests a certificate of its own.
func (s kubeadmScript) bootstrapKubelet(a bootstrapKubelet) bool {
	const bootstrap = kubeDir + "bootstrap-kubelet.conf"
	issued := s.kept(a.node.name + ".conf")
	config, commands := s.configFile(a.via, "")
	s.add(a.via, msg.Sprintf("Issue a kubeconfig for the kubelet of %s.", a.node.name), exists(issued), append(commands, s.Kubectl()+" get node "+a.node.name,
		"kubeadm kubeconfig user --config "+config+" --org system:nodes --client-name system:node:"+a.node.name+" > "+issued)...)
	s.add(a.node, msg.Sprintf("Fetch %s from %s. If root cannot log in there, copy by other means into %s, and go on.", path.Base(issued), a.via.name, s.work),
		exists(issued), s.mkdir(a.node), "fetch "+a.via.name+" "+issued+" "+s.work)
	s.add(a.node, msg.Text("Move the old credentials aside, and start the kubelet with that file as bootstrap-kubelet.conf."),
		exists(kubeletPKI+"/kubelet-client-current.pem").Until(kubeletWait, "the kubelet's certificate"), "install -m 600 "+issued+" "+bootstrap,
		"find "+kubeDir+" "+kubeletPKI+" -maxdepth 1 '(' -name kubelet.conf -o -name 'kubelet-client*' ')' -exec mv --backup=numbered -t "+s.work+" {} +", restartKubelet)
	return s.add(a.node, msg.Text("Remove bootstrap-kubelet.conf, which is no longer needed."), s.kubeletHealthy(a.node), "rm -f "+bootstrap)
}

// issuedName is the name of a file in issuedFiles.
func issuedName(file string) string { return strings.Replace(file, sslDir, pkiDir, 1) }
