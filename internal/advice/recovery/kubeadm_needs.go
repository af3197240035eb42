package recovery

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
)

func (s kubeadmScript) renderNeeds(a action) bool {
	switch a := a.(type) {
	case rewrite:
		return s.rewrite(a)
	case setOwner:
		file, deep := shell.Quote(a.path), map[bool]string{true: "-R "}[a.recursive]
		user, _, _ := strings.Cut(a.owner, ":")
		return s.add(a.node, msg.Sprintf("Give %s back its owner and mode. The first command prints those that it has now.", a.path),
			prints("find -H "+file+" -maxdepth 0 -user "+shell.Quote(user)+" -perm -u+rw", a.path),
			"ls -ldnL "+file, "chown "+deep+shell.Quote(a.owner)+" "+file, "chmod "+deep+a.mode+" "+file)
	case resumeProcess:
		pid := strconv.Itoa(a.pid)
		text := msg.Sprintf("Resume %s. Check first that it was not stopped on purpose, such as by a debugger.", component.Called(a.component))
		commands := []string{runbook.Guard("grep '^State:.T' /proc/"+pid+"/status", "that process is not stopped: collect again"), "kill -CONT " + pid}
		if s.early {
			return s.add(a.node, text, holds([]string{lacks("cat /proc/"+pid+"/status", "(stopped)")}, "resumed"), commands...)
		}
		return s.serves(a.node, a.component, text, commands...)
	case recreatePods:
		suffix := s.podSuffix(a.node)
		if suffix != "" {
			suffix += "$"
		}
		old := s.numbered("sandboxes")
		pods := "crictl pods -q --namespace '^kube-system$' --name " + shell.Quote("^("+strings.Join(strs(a.components), "|")+")-"+suffix)
		return s.add(a.node, msg.Sprintf("Remove the pod sandboxes of %s, which keep the old setting. The kubelet creates them again.", msg.List(strs(a.components), 0)),
			holds([]string{"ids=$(" + pods + ")", "test -e " + old, `! grep -qxFf ` + old + ` <<<"$ids"`}, "removed").Until(2*soon, "the sandboxes to go").SeenBy(s.probe(a.node, component.Runtime)),
			s.mkdir(a.node), pods+" > "+old, "{ xargs -r crictl --timeout 1m rmp --force < "+old+" || true; }")
	case derivePublicKey:
		draft := s.kept("derived.pub")
		return s.add(a.node, msg.Sprintf("Derive the public key from %s and add it to %s.", a.private, path.Base(a.public)),
			holds([]string{`key=$(sed -n 3p ` + draft + `)`, `test -n "$key"`, `grep -qF -e "$key" ` + shell.Quote(a.public)}, "added"),
			s.mkdir(a.node), "openssl pkey -pubout -in "+shell.Quote(a.private)+" -out "+draft, s.clear(a.node, a.public), "cat "+draft+" >> "+shell.Quote(a.public))
	case extractCA:
		draft, file := s.kept("extracted-ca.crt"), pkiDir+"ca.crt"
		return s.add(a.node, msg.Text("Take the CA certificate from admin.conf, check that it signed the API server's certificate, and put it back."), sameContent(draft, file),
			s.mkdir(a.node), s.Kubectl()+" config view --raw --minify -o jsonpath='{..certificate-authority-data}' | base64 -d > "+draft,
			"openssl verify -no_check_time -CAfile "+draft+" "+pkiDir+"apiserver.crt", s.clear(a.node, file), s.keepIfThere(a.node, file), "install -m 644 "+draft+" "+file)
	case copyFiles:
		return s.copyFiles(a)
	case wake:
		var checks []string
		for _, c := range a.components {
			checks = append(checks, s.probe(a.node, c).Command+" >/dev/null")
		}
		c := s.kubeletHealthy(a.node)
		if checks != nil {
			c = holds(checks, "healthy").Until(kubeletWait, join(a.components)).SeenBy(s.probe(a.node, a.components[0]))
		}
		return s.add(a.node, msg.Text("Restart the kubelet, so that it tries its pods again at once. Running containers are not affected."), c, restartKubelet)
	case createBinding:
		return s.createBinding(a)
	}
	return false
}

// keepIfThere copies a file that a step overwrites into the work directory.
func (s kubeadmScript) keepIfThere(n *node, file string) string {
	if n.read(file) == "" {
		return ""
	}
	return s.keep(file)
}

// clear makes way for a lost file: a container runtime leaves a directory where a mounted file is missing.
func (s kubeadmScript) clear(n *node, file string) string {
	if f, err := n.files.Stat(file); err == nil && f.Mode.IsDir() {
		return "{ test ! -d " + shell.Quote(file) + " || rmdir " + shell.Quote(file) + "; }"
	}
	return ""
}

func (s kubeadmScript) copyFiles(a copyFiles) bool {
	if shell.Object(a.from.name) != a.from.name || slices.ContainsFunc(a.files, func(f string) bool { return shell.Quote(f) != f }) { // scp gives the path to a second shell
		return false
	}
	drafts := s.kept("copied")
	fetch, install := []string{s.mkdir(a.node), "mkdir -p " + drafts}, []string(nil)
	for _, file := range a.files {
		fetch = append(fetch, "fetch "+a.from.name+" "+file+" "+drafts)
		if f, err := a.node.files.Stat(file); err != nil || !f.Mode.IsDir() {
			install = append(install, "{ test ! -e "+file+" || "+s.keep(file)+"; }")
		}
		install = append(install, s.clear(a.node, file), "cp -p "+drafts+"/"+path.Base(file)+" "+file)
	}
	last := a.files[len(a.files)-1]
	s.add(a.node, msg.Sprintf("Fetch %s from %s. If root cannot log in there, copy by other means into %s, and go on.", msg.List(a.files, 0), a.from.name, s.work+"/copied"),
		exists(drafts+"/"+path.Base(last)), fetch...)
	return s.add(a.node, msg.Text("Put the copy in place."), sameContent(drafts+"/"+path.Base(last), last), install...)
}

func (s kubeadmScript) createBinding(a createBinding) bool {
	b, kubectl := defect.KubeadmBindings[a.name], s.Kubectl()
	grant := " --clusterrole=" + b.Role + " --group=" + b.Group
	var commands []string
	switch {
	case a.name == defect.KubeletClientBinding:
		grant = " --clusterrole=system:kubelet-api-admin --user=" + kubeletClientUser
	case a.name == defect.AdminsBinding && a.node.has(superAdmin):
		kubectl = "kubectl --kubeconfig " + superAdmin
	case a.name == defect.AdminsBinding:
		g := phase(issuedFiles[superAdmin].phase, s.certificatesDir()+"ca.crt", s.certificatesDir()+"ca.key")
		_, commands = s.configFile(a.node, "")
		commands, kubectl = append(commands, s.draft(g)...), "kubectl --kubeconfig "+s.rootOf(g)+superAdmin
	}
	server := ownServer(a.node) // kube-vip cannot hold the endpoint's address without the binding
	text, create := msg.Sprintf("Create the ClusterRoleBinding %s as kubeadm does.", a.name), kubectl+server+" create clusterrolebinding "+a.name+grant
	if slices.Contains(s.bindings, a.name) { // the input may not show that it exists
		text, create = msg.Sentences(text, msg.Text("The new certificate has no rights without it.")), create+" --dry-run=client -o yaml | "+kubectl+server+" apply -f -"
	}
	return s.add(a.node, text, prints(s.Kubectl()+server+" get clusterrolebinding "+a.name, a.name).Until(soon, "the binding"), append(commands, create)...)
}

const superAdmin = kubeDir + "super-admin.conf"
