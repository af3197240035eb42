package bundle

import (
	"bytes"
	"path"
	"slices"
	"strings"

	"coldplane/bundle/decode/unpack"
	"coldplane/internal/text/lazyregexp"
)

// ObjectFiles returns the files that hold Kubernetes objects saved from an API server
// as YAML or JSON, in the order of the inputs and then by path. A file may be
// compressed or in UTF-16: read it through unpack.Text. Its Node is Set.Shared and its
// Origin is "/" followed by its path in the input.
func (s *Set) ObjectFiles() []*File { return s.objects }

// objectsHead is how much of a file is searched for the metadata of its first object.
const objectsHead = 32 << 10

var (
	objectsStart = lazyregexp.New(`(?m)\A\s*(?:\[\s*)?\{|^(?:- )?(?:apiVersion|kind|items|metadata):|^[{\[]\s*$`)
	// The API server sets these fields. Manifests and configuration files lack them.
	serverFields = lazyregexp.New(`(?m)(?:^[ -]*|")(?:uid|resourceVersion|selfLink)"? ?: ?["'\w/]|creationTimestamp"? ?: ?["']?\d`)
	// An export that was cleaned of those fields is still a list, or has a status.
	listOrStatus = lazyregexp.New(`(?m)^(?:items|status):\s*$|"items" ?: ?\[|"status" ?: ?\{\s*"`)
	emptyList    = lazyregexp.New(`(?m)^\s*"?items"?: (?:\[\]|null)`)
	kindKey      = lazyregexp.New(`(?m)^[ -]*kind: |"kind" ?:`)
	metadataKey  = lazyregexp.New(`(?m)^[ -]*metadata:|"metadata" ?: ?\{`)
	// crictl inspect, audit logs and kubeconfigs have a uid too.
	notObjects = lazyregexp.New(`"(?:podSandboxId|auditID|logPath|attempt|runtimeHandler)" ?:|(?m)^(?:clusters|contexts):`)
)

// holdsObjects reports whether text starts like the output of kubectl get -o yaml or -o json.
func holdsObjects(head []byte) bool {
	head = head[:min(len(head), objectsHead)]
	if emptyList.Match(head[:min(len(head), 512)]) {
		return true
	}
	return bytes.Contains(head, []byte("metadata")) && objectsStart.Match(head[:min(len(head), 512)]) &&
		metadataKey.Match(head) && (serverFields.Match(head) || listOrStatus.Match(head) && kindKey.Match(head)) && !notObjects.Match(head)
}

// mayHoldObjects rules out by name what is not worth opening.
func mayHoldObjects(name string) bool {
	return !slices.Contains([]string{".log", ".crt", ".key", ".pem", ".db", ".wal", ".snap", ".conf", ".journal"}, path.Ext(name))
}

// addObjects lists a file of a tree among the object files. The logs in the one-file
// form of kubectl cluster-info dump go to the nodes of their pods.
func (op *opener) addObjects(in *Input, t tree, name string) {
	e, err := t.lstat(name)
	if err != nil {
		return
	}
	op.listObjects(in, t, name, e)
	c, err := t.open(name)
	if err != nil {
		return
	}
	defer c.Close()
	if !bytes.Contains(unpack.Head(c, c.Size(), 512), []byte("Node")) && !strings.Contains(name, "dump") {
		return
	}
	for _, part := range unpack.Sections(op.ctx, Reader(c)) {
		if node, container := staticPod(path.Base(part.Pod)); cleanNodeName(node) != "" && container == part.Container {
			l := &layer{input: in, tree: newPlaced(t, map[string]string{"crictl/logs/" + container + ".log": name}), part: part}
			in.dumps = append(in.dumps, name)
			op.piles = append(op.piles, pile{layer: l, name: node, named: true})
		}
	}
}

func (op *opener) listObjects(in *Input, t tree, name string, e entry) {
	op.set.objects = append(op.set.objects, op.set.Shared.file(&layer{input: in, tree: t}, "/"+name, name, e))
}
