package bundle

import (
	"bytes"
	"io/fs"
	"path"
	"slices"
	"strings"

	"coldplane/bundle/decode/unpack"
	"coldplane/internal/lazyregexp"
)

// A shape is what a directory, on disk or in an archive, turns out to be.
type shape struct {
	format Format
	prefix string            // where inside the tree it begins
	at     string            // the directory of the node that it is; "" for the node's /
	nodes  map[string]string // for FormatNodes: name -> prefix
	named  bool              // for FormatNodes: the names are the nodes', not just those of directories
	shared bool              // for FormatNodes: there is more beside nodes/

	name  string              // of the node that wrote the logs of a heap
	parts map[string][]string // for FormatNodes: name -> files, where no directory parts them
}

// rootMarks are paths that make a directory a node root, or a loose
// collection of one node's evidence. A trailing slash asks for a directory.
var rootMarks = []string{
	"etc/kubernetes/", "var/lib/kubelet/", "var/lib/etcd/", "var/log/", "coldplane/HEADER.json", "coldplane/KEYS.json",
	"kubeadm-config.yaml", "crictl/", "etcdctl/", "journal/", "listing/", "host/", "probe/", "etcd/", "root/.kube/",
	"etc/containerd/", "events.txt", "var/lib/containerd/", "etc/crio/", "etc/etcd/", "etc/ssl/etcd/",
	"etc/haproxy/", "etc/keepalived/", "etc/docker/", "var/lib/docker/", "docker/", "logs/", "log/",
	"etc/rancher/", "var/lib/rancher/", "etc/k0s/", "var/lib/k0s/", "var/snap/microk8s/",
	"kubernetes-version.txt", "service-logs/", "journald/", // kind export logs, talosctl support, Rancher's collector
}

// looseFiles are names of saved output that make a directory a collection of
// evidence although no directory of a node is in it.
var looseFiles = []string{"kubeadm-*.log", "journal*.log", "health-*.json", "metrics-*.txt", "etcdctl-*.txt", "crictl-*.txt", "docker-ps*.txt", "kubeadm-*.txt",
	"kubectl-*.txt", "systemctl*.txt", "timedatectl*.txt", "chronyc*.txt", "df*.txt", "ss*.txt", "ip-*.txt"}

func has(t tree, p string) bool {
	dir := strings.HasSuffix(p, "/")
	e, err := t.lstat(strings.TrimSuffix(p, "/"))
	return err == nil && e.refused == "" && (!dir || e.mode.IsDir() || e.mode&fs.ModeSymlink != 0)
}

// laidOut reports whether a tree has a file or directory where a node or a
// bundle has it.
func laidOut(t tree) bool {
	return slices.ContainsFunc(rootMarks, func(m string) bool {
		return has(t, m) && (m != "logs/" && m != "log/" || isLoose(sub(t, strings.TrimSuffix(m, "/"))))
	})
}

func isRoot(t tree) bool {
	if laidOut(t) {
		return true
	}
	es, err := t.readdir("")
	for _, e := range es {
		for _, p := range looseFiles {
			if ok, _ := path.Match(p, e.name); ok && err == nil && e.refused == "" && !e.mode.IsDir() {
				return true
			}
		}
	}
	return false
}

// notLogs are endings of files that are something else than saved output.
var notLogs = []string{".yaml", ".yml", ".conf", ".config", ".env", ".toml", ".md", ".html", ".service", ".sh", ".go", ".py", ".crt", ".key", ".pem", ".pub"}

// MayBeLog reports whether a file of that name can be a log or the saved output
// of a command.
func MayBeLog(name string) bool {
	name = strings.ToLower(name)
	if ext := path.Ext(name); ext == ".gz" || ext == ".zst" || ext == ".bz2" || ext == ".xz" {
		name = strings.TrimSuffix(name, ext)
	}
	return !strings.HasPrefix(name, ".") && !slices.Contains(notLogs, path.Ext(name))
}

// MayBeLog reports whether the file can be a log, by its name or because somebody
// gave it alone.
func (f *File) MayBeLog() bool { return f.Input.Format == FormatLog || MayBeLog(f.Name()) }

// saysWhen finds what every log has somewhere in its first lines: the time of
// day, or the last words of a program that ended before it had one.
var saysWhen = lazyregexp.New(`(?m)(?:\b|T)\d\d:\d\d:\d\d(?:\b|Z)|^(?:[Ee]rror|containerd|panic|fatal error|Unable to connect to the server): |^\[[a-z][a-z/-]*\] |^\[[+-]\][a-z]+ (?:ok|failed)` +
	`|^goroutine \d+ \[|^error (?:execution phase|unmarshaling) |^(?:fatal|failed): \[\S+\]|^error: You must be logged in |^Error from server|^The [A-Za-z]+ "[^"]+" is invalid|^ *(?:Normal|Warning) +[A-Z][A-Za-z]+ +|^\[ *\+?\d+\.\d{6}\] |^level=[a-z]+ msg=|^(?:INFO|WARN|ERRO|FATA)\[\d{4}\] |^[a-z_]+\.go:\d+\] |^\{? *"?__(?:CURSOR|REALTIME_TIMESTAMP)"? ?[=:]`)

// isOutput finds a terminal with the tools of a control plane, or what they print.
var isOutput = lazyregexp.New(`(?m)\b(?:etcdctl|crictl|docker|kubectl|kubeadm|journalctl|systemctl|talosctl|oc|k3s|rke2) [a-z-]|/member/(?:snap|wal)\b|\betcdserver: ` +
	`|^(?:NAME|NAMESPACE|CONTAINER(?: ID)?|Filesystem) +[A-Z]|^\+-{3,}\+|, (?:un)?started, |^\S+ is (?:un)?healthy: |^memberID:\d|^\{"health":` +
	`|^(?:etcd|apiserver)_[a-z_]+[{ ]|\b[0-9a-f]{16}-[0-9a-f]{16}\.(?:snap|wal)\b|^ *[0-9][0-9., KMGTB]* (?:/?registry/\S+|events|secrets|configmaps|pods|leases)\s*$|^/registry/\S+ +\d`)

// journalMagic begins journald's own files.
const journalMagic = "LPKSHHRH"

// isLog reports whether a file holds text as programs write it, to a log or a
// terminal, packed or not.
func isLog(name string, c Content) bool {
	if !MayBeLog(name) {
		return false
	}
	head := unpack.Head(c, c.Size(), 16<<10)
	if bytes.HasPrefix(head, []byte(journalMagic)) {
		return true
	}
	if k := sniffHead(head); k != fileText && k != fileUnknown {
		return false
	}
	head = bytes.ReplaceAll(head, []byte{0}, nil) // a power cut leaves zeros in what was being written
	return isText(head) && (saysWhen.Match(head) || isOutput.Match(head))
}

// ofLogs replaces the shape of a tree that is laid out like nothing we know, if it
// holds logs.
func (sh shape) ofLogs(t tree) shape {
	if sh.format == FormatUnknown || sh.format == FormatNodeRoot && sh.at == "" && !laidOut(sub(t, sh.prefix)) {
		if h := heap(t); h.format != FormatUnknown {
			return h
		}
	}
	return sh
}

// isLoose reports whether a directory that is laid out like nothing we know
// holds logs.
func isLoose(t tree) bool {
	es, err := t.readdir("")
	if err != nil {
		return false
	}
	for _, e := range es[:min(len(es), 100)] {
		if !e.mode.IsRegular() || e.refused != "" {
			continue
		}
		c, err := t.open(e.name)
		if err != nil {
			continue
		}
		ok := isLog(e.name, c)
		c.Close()
		if ok {
			return true
		}
	}
	return false
}

func isDataDir(t tree) (prefix string, ok bool) {
	for _, p := range []string{"", "etcd"} {
		s := sub(t, p)
		if has(s, "member/snap/") || has(s, "member/wal/") {
			return p, true
		}
	}
	if has(t, "snap/db") && has(t, "wal/") {
		return "", true
	}
	return "", false
}

// parts are directories of a node that people give alone, each with names that
// tell it: it is one when it holds two of them.
var parts = []struct {
	at    string
	marks []string
}{
	{"etc/kubernetes", []string{"manifests/", "pki/", "admin.conf", "kubelet.conf", "controller-manager.conf", "scheduler.conf"}},
	{"etc/kubernetes/pki", []string{"ca.crt", "apiserver.crt", "sa.pub", "front-proxy-ca.crt", "etcd/ca.crt", "etcd/server.crt"}},
	{"etc/kubernetes/manifests", []string{"kube-apiserver.yaml", "kube-controller-manager.yaml", "kube-scheduler.yaml", "etcd.yaml"}},
}

func partOf(t tree) string {
	if has(t, "etc/") || has(t, "var/") || has(t, "coldplane/") {
		return ""
	}
	for _, p := range parts {
		n := 0
		for _, m := range p.marks {
			if has(t, m) {
				n++
			}
		}
		if n >= 2 {
			return p.at
		}
	}
	return ""
}

// partNamed tells a directory of a node that kept its name: one of a node lies
// beside it, not around it.
func partNamed(t tree, dir string) string {
	if at := partOf(sub(t, dir)); path.Base(at) == path.Base(dir) {
		return at
	}
	return ""
}

const maxWrapped = 8 // directories around what an input is about

// recognize says what a tree is. It looks at names only, through directories
// that hold nothing but another one, and at last for one node in each directory.
func recognize(t tree) shape {
	prefix := ""
	for range maxWrapped {
		if s := recognizeAt(t, prefix); s.format != FormatUnknown {
			return s
		}
		es, err := sub(t, prefix).readdir("")
		if err != nil {
			return shape{}
		}
		if len(es) != 1 || !es[0].mode.IsDir() {
			return beside(t, prefix, es)
		}
		prefix = path.Join(prefix, es[0].name)
	}
	return shape{}
}

// beside finds the nodes of a directory that holds one in each of its own.
func beside(t tree, prefix string, es []entry) shape {
	out := shape{format: FormatNodes, prefix: prefix, nodes: map[string]string{}}
	for _, e := range es {
		p := path.Join(prefix, e.name)
		if !e.mode.IsDir() || e.refused != "" {
			continue
		}
		switch sh := recognizeAt(t, p); {
		case sh.format == FormatGather: // with notes on how it was made
			return sh
		case sh.format == FormatSOS, sh.format == FormatNodeRoot && partNamed(t, p) == "":
			out.nodes[e.name] = p
		}
	}
	if len(out.nodes) == 0 {
		return shape{}
	}
	return out
}

func recognizeAt(t tree, prefix string) shape {
	s := sub(t, prefix)
	switch {
	case isSOS(s):
		return shape{format: FormatSOS, prefix: prefix}
	case has(s, "yamls/cluster/"), has(s, "yamls/namespaced/"):
		return shape{format: FormatBundleKit, prefix: prefix}
	case has(s, "insights-operator/"), has(s, "config/clusteroperator/"):
		return shape{format: FormatInsights, prefix: prefix}
	case has(s, "cluster-resources/"):
		return shape{format: FormatSupport, prefix: prefix}
	case has(s, "cluster-scoped-resources/"):
		return shape{format: FormatGather, prefix: prefix}
	case has(s, "kube-system/pods.json") || has(s, "kube-system/pods.yaml"):
		return shape{format: FormatDump, prefix: prefix}
	}
	if es, err := s.readdir("nodes"); err == nil {
		out := shape{format: FormatNodes, prefix: prefix, nodes: map[string]string{}, named: true}
		for _, e := range es {
			if n := sub(s, path.Join("nodes", e.name)); e.mode.IsDir() && e.refused == "" && (isRoot(n) || isLoose(n)) {
				out.nodes[e.name] = path.Join(prefix, "nodes", e.name)
			}
		}
		if len(out.nodes) > 0 && !(isRoot(s) && onlyDirectories(s, "nodes")) {
			top, _ := s.readdir("")
			out.shared = len(top) > 1
			return out
		}
	}
	if p, ok := isDataDir(s); ok && !isRootBesides(s) {
		return shape{format: FormatDataDir, prefix: path.Join(prefix, p)}
	}
	if at := partOf(s); at != "" {
		return shape{format: FormatNodeRoot, prefix: prefix, at: at}
	}
	if isRoot(s) {
		return shape{format: FormatNodeRoot, prefix: prefix}
	}
	return shape{}
}

// onlyDirectories reports that no file lies below dir.
func onlyDirectories(t tree, dir string) bool {
	es, err := t.readdir(dir)
	return err == nil && !slices.ContainsFunc(es, func(e entry) bool { return !e.mode.IsDir() || !onlyDirectories(t, path.Join(dir, e.name)) })
}

// isRootBesides reports whether a tree with a member/ directory is more than a data directory.
func isRootBesides(t tree) bool {
	return has(t, "etc/kubernetes/") || has(t, "var/lib/") || has(t, "coldplane/")
}

// isWholeRoot reports whether a directory is a complete root file system.
func isWholeRoot(t tree) bool {
	return has(t, "usr/") && has(t, "etc/") && has(t, "var/") && (has(t, "etc/os-release") || has(t, "usr/lib/os-release"))
}

// ofObjects replaces an unknown shape if the tree holds saved objects.
func (sh shape) ofObjects(t tree) shape {
	if s := (&Set{Shared: &Node{}}); sh.format == FormatUnknown {
		if s.findObjects(&Input{}, t); len(s.objects) > 0 {
			return shape{format: FormatObjects}
		}
	}
	return sh
}
