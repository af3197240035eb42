//go:build linux

package collect

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"coldplane/bundle/decode/kubevalue"
)

// A configMap picks kubeadm's configuration out of a store while it is scrubbed:
// the newest revision, after it was masked.
type configMap struct {
	mu   sync.Mutex
	rev  []byte
	data map[string]string
}

func (c *configMap) see(rev, key, value []byte) {
	if !bytes.HasSuffix(key, []byte("/configmaps/kube-system/kubeadm-config")) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if bytes.Compare(rev, c.rev) < 0 {
		return
	}
	o := struct{ Data map[string]string }{map[string]string{}}
	if e, ok := kubevalue.Unwrap(value); ok && e.Kind == "ConfigMap" {
		for name, text := range kubevalue.MapEntries(e.Object, 2) {
			o.Data[string(name)] = string(text)
		}
	} else if json.Unmarshal(value, &o) != nil {
		return
	}
	c.rev, c.data = bytes.Clone(rev), o.Data
}

func (c *configMap) found() bool { return len(c.data) > 0 }

// yaml writes the ConfigMap the way kubectl prints it, as far as its data goes.
func (c *configMap) yaml() []byte {
	var b bytes.Buffer
	b.WriteString("apiVersion: v1\ndata:\n")
	for _, k := range slices.Sorted(maps.Keys(c.data)) {
		fmt.Fprintf(&b, "  %s: |\n", k)
		for line := range strings.Lines(c.data[k]) {
			b.WriteString("    " + strings.TrimSuffix(line, "\n") + "\n")
		}
	}
	b.WriteString("kind: ConfigMap\nmetadata:\n  name: kubeadm-config\n  namespace: kube-system\n")
	return b.Bytes()
}
