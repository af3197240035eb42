package bundle

import (
	"bytes"
	"cmp"
	"io"
	"path"
	"slices"
	"strings"
)

// sosLayout is a sosreport (https://github.com/sosreport/sos): part of a node's root, with what
// commands printed in sos_commands/PLUGIN. Its kubernetes plugin takes all of
// /etc/kubernetes but the pki directory, and blanks what kubeconfigs hold.
type sosLayout struct{}

func (sosLayout) format() Format    { return FormatSOS }
func (sosLayout) match(t tree) bool { return has(t, "sos_commands/") }

func (sosLayout) covers(_ *site, name string) coverage {
	switch {
	case name == "sos_commands":
		return uncovered
	case path.Dir(name) == "sos_commands" && slices.Contains([]string{"kubernetes", "openshift", "microshift", "origin"}, path.Base(name)):
		return someObjects
	}
	return covered
}

func (sosLayout) mount(op *opener, s *site) {
	hostname := cleanNodeName(strings.TrimSpace(string(headOf(s.tree, "sos_commands/host/hostname", 256))))
	s.name = cmp.Or(hostname, s.name)
	s.node = op.root(s, &layer{input: s.in, tree: sosRoot{s.tree}, prefix: s.dir, claims: true, dirs: sosWhole})
	s.node.Named = s.node.Named || hostname != ""
	s.node.layers = append(s.node.layers, &layer{input: s.in, tree: newPlaced(s.tree, sosOutputs(s.tree)), prefix: s.dir})
}

// sosWhole are directories that a sosreport holds whole, if at all.
var sosWhole = map[string]bool{"/etc/kubernetes/manifests": true}

// sosBlank stands for certificates and keys; it is no YAML.
var (
	sosBlank  = []byte("***** SCRUBBED BASE64 PEM *****")
	sosMarker = append([]byte("REDACTED"), bytes.Repeat([]byte(" "), len(sosBlank)-len("REDACTED"))...)
)

// sosRoot is the node's part of a sosreport, without what sos says of itself, and
// with a marker in kubeconfigs that can be read.
type sosRoot struct{ tree }

func (s sosRoot) lstat(n string) (entry, error) {
	if strings.HasPrefix(n, "sos_") {
		return entry{}, errNotExist
	}
	return s.tree.lstat(n)
}

func (s sosRoot) readdir(n string) ([]entry, error) {
	es, err := s.tree.readdir(n)
	if n == "" {
		es = slices.DeleteFunc(es, func(e entry) bool { return strings.HasPrefix(e.name, "sos_") })
	}
	return es, err
}

func (s sosRoot) open(n string) (Content, error) {
	c, err := s.tree.open(n)
	if err != nil || !strings.HasPrefix(n, "etc/kubernetes/") || path.Ext(n) != ".conf" || c.Size() > classifyHead {
		return c, err
	}
	defer c.Close()
	b, err := io.ReadAll(io.NewSectionReader(c, 0, c.Size()))
	if err != nil {
		return nil, err
	}
	b = bytes.ReplaceAll(b, sosBlank, sosMarker)
	return section{io.NewSectionReader(bytes.NewReader(b), 0, int64(len(b)))}, nil
}

// noEntries is the length of what journalctl prints where it has nothing.
const noEntries = int64(len("-- No entries --\n"))

// sosOutputs are what commands printed, by where such output is looked for.
func sosOutputs(t tree) map[string]string {
	out := map[string]string{}
	var look func(dir string, deep int)
	look = func(dir string, deep int) {
		es, err := t.readdir(dir)
		if err != nil {
			return
		}
		for _, e := range es {
			name := path.Join(dir, e.name)
			switch {
			case e.refused != "":
			case e.mode.IsDir() && deep > 0:
				look(name, deep-1)
			case e.mode.IsRegular():
				if at := sosPlace(e.name); at != "" && out[at] == "" {
					out[at] = name
				}
			}
		}
	}
	look("sos_commands", 5)
	if e, err := t.lstat(out["journal/kubelet.log"]); err == nil && e.size > noEntries { // the journal as a whole repeats it
		delete(out, "journal/journal.log")
	}
	return out
}

// sosPlace says where the output of a command belongs. File names are command lines
// with _ for blanks and . for slashes.
func sosPlace(name string) string {
	cmd, rest, _ := strings.Cut(name, "_")
	switch {
	case name == "journalctl_--no-pager":
		return "journal/journal.log"
	case cmd == "journalctl":
		if _, unit, ok := strings.Cut(name, "--unit_"); ok {
			return "journal/" + strings.TrimSuffix(unit, ".service") + ".log"
		}
	case cmd == "dmesg" && !strings.Contains(rest, "json"):
		return "journal/kernel.log"
	case cmd == "crictl" && strings.HasPrefix(rest, "logs_"):
		return "crictl/logs/" + name[strings.LastIndexByte(name, '_')+1:] + ".log"
	case cmd == "kubectl" && strings.Contains(rest, "_logs_"):
		_, pod, _ := strings.Cut(rest, "_logs_")
		return "sos/" + pod + ".log"
	case cmd == "crictl", cmd == "etcdctl", cmd == "kubectl", cmd == "df", cmd == "ss", cmd == "chronyc", cmd == "timedatectl", cmd == "systemctl", strings.HasPrefix(name, "ls_-lR_.var.lib.etcd"):
		return "sos/" + name + ".txt"
	}
	return ""
}
