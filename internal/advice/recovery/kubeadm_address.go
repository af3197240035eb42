package recovery

import (
	"cmp"
	"path"
	"regexp"
	"slices"

	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
)

// pattern matches the old address, for Go, grep and sed.
func (m move) pattern() string { return `\b` + regexp.QuoteMeta(m.from) + `\b` }

// address is the new one, for use in double quotes.
func (m move) address() string { return cmp.Or(m.to, newAddress.Value()) }

// expression has sed replace the address, except where it is part of a name: the runtime holds an image under
// its name, and a token is valid only for its issuer and audience.
func (m move) expression() string {
	replace := "s/" + m.pattern() + "/" + m.address() + "/g"
	if m.inNames {
		replace += `;s/\(\(image\w*\|issuer[-a-z]*\|audiences\)[:=]\W*\(https:..\)\?\)` + m.address() + `\b/\1` + m.from + "/g"
	}
	return `"` + replace + `"`
}

// keepingSAN are the options with which sed also keeps the old address in a list, for clients that still use it.
func (m move) keepingSAN() string { return "-e '/^ *- " + m.pattern() + "$/p' -e " + m.expression() }

// dialers are the files in which any node may name a control plane node.
const dialers = kubeDir + "*.conf /etc/hosts /etc/haproxy/haproxy.cfg /etc/keepalived/keepalived.conf /root/.kube/config /home/*/.kube/config"

// replaceIn backs up and edits those of some files that have the address.
func (s kubeadmScript) replaceIn(m move, files string) []string {
	list := s.kept("readdressed.txt")
	return []string{s.mkdir(m.node), "{ grep -ls '" + m.pattern() + "' " + files + " > " + list + " || true; }",
		"xargs -r cp --parents --backup=numbered -t " + s.work + " < " + list, "xargs -r sed -i " + m.expression() + " < " + list,
		`for unit in haproxy keepalived; do ! grep -q $unit ` + list + ` || systemctl try-reload-or-restart $unit || true; done`}
}

func (s kubeadmScript) renderAddress(a action) bool {
	switch a := a.(type) {
	case readdressCertificates:
		return s.readdressCertificates(move(a))
	case readdressFiles:
		n, m := a.node, move(a)
		if n.noteEdits(component.APIServer, nil); n.flag(component.APIServer, "advertise-address", "") == m.from {
			n.edited[flagOf{component.APIServer, "advertise-address"}] = m.to
		}
		for _, file := range placed(n) {
			if m.to != "" && !m.inNames {
				s.place(n, file, regexp.MustCompile(m.pattern()).ReplaceAllString(n.read(file), m.to))
			}
		}
		_, restart := s.restarting(restart{n, s.podsOf(n), kubeconfigs})
		edit := s.replaceIn(m, shell.Quote(s.manifests(n))+"/*.yaml /var/lib/kubelet/{config.yaml,kubeadm-flags.env} /etc/{default,sysconfig}/kubelet "+dialers)
		text := msg.Text("Replace the address in the manifests, the kubeconfigs and the kubelet's flags, and restart the control plane.")
		if m.inNames {
			text = msg.Sentences(text, msg.Text("The names of images and token issuers keep the old address, so that the images need no pull and tokens stay valid."))
		}
		commands := slices.Insert(restart, 1, edit...)
		if m.external {
			return s.serves(n, component.APIServer, text, commands...)
		}
		return s.ask(n, text, etcdHealthy, commands...)
	case readdressMember:
		m := move(a)
		return s.ask(a.node, msg.Text("Give etcd's member its new peer URL."), prints(`etcdctl member list | cut -d, -f4 | grep -F "//`+m.address()+`:"`, "://").Until(soon, "the member list"),
			"etcdctl member list | cut -d, -f1,4 | grep '"+m.pattern()+"' | sed "+m.expression()+` | while IFS=', ' read -r id url; do etcdctl member update "$id" --peer-urls="$url"; done`)
	case readdressConfigMaps:
		return s.readdressConfigMaps(move(a))
	case readdressClient:
		return s.add(a.node, msg.Text("Replace the address where this node uses it, and restart the kubelet."), s.kubeletHealthy(a.node), append(s.replaceIn(move(a), dialers), restartKubelet)...)
	}
	return false
}

func (s kubeadmScript) readdressCertificates(m move) bool {
	files, manifest := []string{servingCertificate, pkiDir + "etcd/server.crt", pkiDir + "etcd/peer.crt"}, "etcd.yaml"
	text := msg.Text("Back up the credentials, and issue the certificates of the API server and etcd for the new address.")
	if m.external {
		files, manifest, text = files[:1], "kube-apiserver.yaml", msg.Text("Back up the credentials, and issue a new pki/apiserver.crt for the new address.")
	}
	s.require(m.node, runbook.Guard(`ip -o address | grep -F " `+m.address()+`/"`, "this node does not have the new address"),
		runbook.Guard(lacks("ip -o address", " "+m.from+"/"), "this node has its old address again"), notEmpty(path.Join(s.manifests(m.node), manifest)))
	if m.node.pasted { // older releases have another etcdctl
		s.needCommand(m.node, "kubeadm certs")
	}
	var commands []string
	var installed check
	for _, file := range files {
		issue, announced, done := s.issue(reissue{node: m.node, file: file, names: []string{m.from}}, "sed -i "+m.keepingSAN()+" "+s.kept("kubeadm.yaml"))
		commands, text, installed = append(commands, issue...), msg.Sentences(text, announced), done
	}
	return s.add(m.node, text, installed, commands...)
}

func (s kubeadmScript) readdressConfigMaps(m move) bool {
	if !m.external { // or the restart has waited for it
		s.serves(m.node, component.APIServer, msg.Sprintf("Wait until %s is healthy.", component.APIServer))
	}
	var commands []string
	for _, x := range [][2]string{{"kube-system", "kubeadm-config"}, {"kube-system", "kube-proxy"}, {"kube-public", "cluster-info"}} {
		saved, then := s.kept(x[1]+".configmap.yaml"), ""
		if x[1] == "kube-proxy" {
			then = " && " + s.Kubectl() + " -n kube-system delete pod -l k8s-app=kube-proxy --wait=false"
		}
		commands = append(commands, s.Kubectl()+" -n "+x[0]+" get configmap "+x[1]+" --ignore-not-found -o yaml > "+saved,
			"if grep -q '"+m.pattern()+"' "+saved+"; then sed "+m.keepingSAN()+" "+saved+" | "+s.Kubectl()+" replace -f -"+then+"; fi")
	}
	return s.add(m.node, msg.Text("Replace the address in the ConfigMaps kubeadm-config, kube-proxy and cluster-info."),
		prints(lacks(s.Kubectl()+" -n kube-public get configmap cluster-info --ignore-not-found -o yaml", "//"+m.from+":")+" && echo replaced", "replaced"), commands...)
}
