package bundle

import (
	"bytes"
	"path"
	"slices"
	"strings"

	"coldplane/bundle/decode/unpack"
	"coldplane/internal/lazyregexp"
)

// ObjectFiles returns the files that hold Kubernetes objects saved from an API server
// as YAML or JSON, in the order of the inputs and then by path. A file may be
// compressed or in UTF-16: read it through unpack.Text. Its Node is Set.Shared and its
// Origin is "/" followed by its path in the input.
func (s *Set) ObjectFiles() []*File { return s.objects }

// objectDirs are the directories in which a format keeps objects. YAML and JSON files
// there are taken by name, without being opened.
var objectDirs = []string{"cluster-resources", "cluster-scoped-resources", "namespaces", "yamls"}

// objectsHead is how much of a file is searched for the metadata of its first object.
const objectsHead = 32 << 10

var (
	objectsStart = lazyregexp.New(`(?m)\A\s*(?:\[\s*)?\{|^(?:- )?(?:apiVersion|kind|items|metadata):|^[{\[]\s*$`)
	// The API server sets these fields. Manifests and configuration files lack them.
	serverFields = lazyregexp.New(`(?m)(?:^[ -]*|")(?:uid|resourceVersion|selfLink)"? ?: ?["'\w/]|creationTimestamp"? ?: ?["']?\d`)
	metadataKey  = lazyregexp.New(`(?m)^[ -]*metadata:|"metadata" ?: ?\{`)
	// crictl inspect, audit logs and kubeconfigs have a uid too.
	notObjects = lazyregexp.New(`"(?:podSandboxId|auditID|logPath|attempt|runtimeHandler)" ?:|(?m)^(?:clusters|contexts):`)
)

// holdsObjects reports whether text starts like the output of kubectl get -o yaml or -o json.
func holdsObjects(head []byte) bool {
	return bytes.Contains(head, []byte("metadata")) && objectsStart.Match(head[:min(len(head), 512)]) &&
		metadataKey.Match(head) && serverFields.Match(head) && !notObjects.Match(head)
}

// mayHoldObjects rules out by name what is not worth opening.
func mayHoldObjects(name string) bool {
	return !slices.Contains([]string{".log", ".crt", ".key", ".pem", ".db", ".wal", ".snap", ".conf", ".journal"}, path.Ext(name))
}

// findObjects adds the object files of an input to the set.
func (s *Set) findObjects(in *Input, t tree) {
	l := &layer{input: in, tree: t}
	var walk func(dir string, byName bool, depth int)
	walk = func(dir string, byName bool, depth int) {
		if depth > 16 || isWholeRoot(sub(t, dir)) {
			return
		}
		es, _ := t.readdir(dir)
		for _, e := range es {
			p := path.Join(dir, e.name)
			switch ext := path.Ext(e.name); {
			case e.refused != "" || strings.HasPrefix(e.name, "._"):
			case e.mode.IsDir():
				if byName || !slices.Contains([]string{"etc", "var", "proc", "sys", "usr", "run", "crictl", "coldplane"}, e.name) {
					walk(p, byName || in.Format.ofAPI() && slices.Contains(objectDirs, e.name), depth+1)
				}
			case !e.mode.IsRegular() || e.size == 0:
			case byName && (ext == ".yaml" || ext == ".json"), !byName && mayHoldObjects(e.name) && holdsObjects(headOf(t, p, objectsHead)):
				s.objects = append(s.objects, s.Shared.file(l, "/"+p, p, e))
			}
		}
	}
	walk("", false, 0)
}

// ofAPI reports whether a format is saved through an API server.
func (f Format) ofAPI() bool {
	return slices.Contains([]Format{FormatSupport, FormatGather, FormatDump, FormatBundleKit, FormatInsights, FormatObjects}, f)
}

// headOf returns the first n bytes of a file's text, or nil.
func headOf(t tree, name string, n int) []byte {
	c, err := t.open(name)
	if err != nil {
		return nil
	}
	defer c.Close()
	return unpack.Head(c, c.Size(), n)
}
