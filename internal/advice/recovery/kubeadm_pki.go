package recovery

import (
	"path"
	"strings"

	"coldplane/internal/advice/runbook"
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

// An issued file is one that kubeadm can write again.
type issued struct {
	phase string
	ca    string               // that signs it, below pkiDir
	user  report.ComponentName // "" when no component reads it
}

var issuedFiles = map[string]issued{
	pkiDir + "apiserver.crt":                {"certs apiserver", "ca", component.APIServer},
	pkiDir + "apiserver-kubelet-client.crt": {"certs apiserver-kubelet-client", "ca", component.APIServer},
	pkiDir + "apiserver-etcd-client.crt":    {"certs apiserver-etcd-client", "etcd/ca", component.APIServer},
	pkiDir + "front-proxy-client.crt":       {"certs front-proxy-client", "front-proxy-ca", component.APIServer},
	pkiDir + "etcd/server.crt":              {"certs etcd-server", "etcd/ca", component.Etcd},
	pkiDir + "etcd/peer.crt":                {"certs etcd-peer", "etcd/ca", component.Etcd},
	pkiDir + "etcd/healthcheck-client.crt":  {"certs etcd-healthcheck-client", "etcd/ca", ""},
	kubeDir + "admin.conf":                  {"kubeconfig admin", "ca", ""},
	kubeDir + "super-admin.conf":            {"kubeconfig super-admin", "ca", ""},
	kubeDir + "controller-manager.conf":     {"kubeconfig controller-manager", "ca", component.ControllerManager},
	kubeDir + "scheduler.conf":              {"kubeconfig scheduler", "ca", component.Scheduler},
}

// kubeconfigs are those that a renewal writes again.
var kubeconfigs = []string{kubeDir + "admin.conf", superAdmin, kubeDir + "controller-manager.conf", kubeDir + "scheduler.conf"}

func (s kubeadmScript) renderCredentials(a action) bool {
	switch a := a.(type) {
	case renew:
		config, commands := s.saveCredentials(a.node, "")
		certs := "kubeadm certs"
		if s.ran(a.node, alphaCerts) { // until 1.19
			certs = "kubeadm alpha certs"
		}
		if a.node.pasted && s.root().Reported && !ofKubelet(s.root()) { // the error does not say whose certificate it is
			commands = append(commands, runbook.Guard(certs+" check-expiration --config "+config+" | grep '<invalid>'", "no certificate of kubeadm has expired here"))
		}
		return s.add(a.node, msg.Text("Back up and renew the certificates, and update each ~/.kube/config that equals the old admin.conf. Replace other copies yourself."),
			prints(lacks(certs+" check-expiration --config "+config, "<invalid>")+" && echo valid", "valid"), append(commands, certs+" renew all --config "+config, s.updateAdminCopies())...)
	case bootstrapKubelet:
		return s.bootstrapKubelet(a)
	case reissue:
		return s.reissue(a)
	case reissueKubelet:
		return s.add(a.node, msg.Text("Back up the credentials, issue a new kubelet.conf and restart the kubelet."), s.kubeletHealthy(a.node), append(s.issueKubeletConf(a.node), restartKubelet)...)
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

func (s kubeadmScript) reissue(a reissue) bool {
	x := issuedFiles[a.file]
	config, commands := s.saveCredentials(a.node, configEdit{names: a.names}.options())
	if name, ok := strings.CutSuffix(a.file, ".crt"); ok {
		commands = append(commands, s.clear(a.node, name+".key"), s.clear(a.node, a.file))
		commands = append(commands, s.issueCertificate(a.file)...)
	} else { // kubeadm refuses to write beside a broken kubeconfig
		commands = append(commands, "kubeadm init phase "+x.phase+" --config "+config+" --kubeconfig-dir "+s.kept("new"),
			s.clear(a.node, a.file), "cp "+s.kept("new")+"/"+path.Base(a.file)+" "+kubeDir)
	}
	text := msg.Sprintf("Back up the credentials and issue a new %s.", strings.TrimPrefix(a.file, kubeDir))
	if a.file == adminConf && a.expired {
		text, commands = msg.Sentences(text, msg.Text("Update each ~/.kube/config that equals the old one.")), append(commands, s.updateAdminCopies())
	}
	return s.add(a.node, text,
		prints("find -H "+a.file+" -maxdepth 0 -type f -newer "+config, a.file), commands...)
}

// issueCertificate replaces a certificate and its key, once kubeadm has made both.
func (s kubeadmScript) issueCertificate(file string) []string {
	x, dir := issuedFiles[file], s.certificatesDir()
	name := path.Join(dir, strings.TrimSuffix(strings.TrimPrefix(file, pkiDir), ".crt"))
	root, phase := s.staged(x.phase, []string{path.Join(dir, x.ca+".crt"), path.Join(dir, x.ca+".key")})
	return append(phase, "cp "+root+name+".{key,crt} "+path.Dir(name)+"/")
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

func (s kubeadmScript) issueKubeletConf(n *node) []string {
	config, commands := s.saveCredentials(n, "")
	if n.pasted && commands == nil {
		commands = []string{hasCAKey}
	}
	return append(commands, "kubeadm init phase kubeconfig kubelet --config "+config+" --kubeconfig-dir "+s.kept("new"),
		"mkdir -p "+kubeletPKI, "find "+kubeletPKI+" -name 'kubelet-client*' -exec mv -t "+s.work+" {} +", "cp "+s.kept("new")+"/kubelet.conf "+kubeDir)
}

// certificatesDir is where kubeadm reads and writes certificates.
func (c *cluster) certificatesDir() string {
	if c.config != nil && path.Clean(c.config.CertificatesDir) == path.Clean(sslDir) {
		return sslDir
	}
	return pkiDir
}

// issuedName is the name of a file in issuedFiles.
func issuedName(file string) string { return strings.Replace(file, sslDir, pkiDir, 1) }
