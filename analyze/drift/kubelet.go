package drift

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	kubeletv1beta1 "k8s.io/kubelet/config/v1beta1"

	"coldplane/analyze"
	"coldplane/analyze/kubeadm/render"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/yamlfile"
	"coldplane/bundle"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/model/patchdir"
)

// A KubeletChange is what kubeadm upgrade does to a kubelet's configuration file, which it
// replaces with the kubelet-config ConfigMap.
type KubeletChange struct {
	Now, After *kubelet.Config
	Changes    []render.Change   // by field, such as evictionHard.memory.available
	Untried    []string          // fields that a patch changes, unless the new value is known to be harmless
	Unproven   map[string]string // such fields of the ConfigMap, with their values for Has
	BadPatch   *PatchError       // nil unless the upgrade fails on one. After is then Now.
}

// Has reports that the present file has a field's value.
func (k *KubeletChange) Has(field, value string) bool {
	for pointer, have := range typedFields(k.Now.Main()) {
		if fieldName(pointer) == field {
			return have == value
		}
	}
	return false
}

func fieldName(pointer string) string { return strings.ReplaceAll(pointer[1:], "/", ".") }

// findUntried sets Untried and Unproven from Changes. plain and patched are the typedFields that kubeadm writes.
func (k *KubeletChange) findUntried(plain, patched map[string]string, minor int) {
	for _, pointer := range untried(typedFields(k.Now.Main()), plain, patched) {
		if !harmlessField(patched, pointer, minor) {
			k.Untried = append(k.Untried, fieldName(pointer))
		}
	}
	k.Unproven = map[string]string{}
	for _, ch := range k.Changes {
		if value := patched[ch.Pointer]; value != "" && value == plain[ch.Pointer] && ch.Pointer != endpointField && !harmlessField(patched, ch.Pointer, minor) {
			k.Unproven[ch.Item] = value
		}
	}
}

// Kubelet compares a node's kubelet configuration with the ConfigMap and the patches.
var Kubelet = &analyze.Fact[*KubeletChange]{
	Name:  "drift.kubelet",
	Kinds: []bundle.Kind{bundle.KindKubelet, bundle.KindStore},
	Needs: []analyze.Need{kubelet.File, running.KubeletConfig},
	Compute: func(c *analyze.Ctx) (*KubeletChange, error) {
		stored, err := running.KubeletConfig.Get(c)
		if err != nil {
			return nil, err
		}
		now, err := kubelet.File.Get(c)
		if err != nil {
			return nil, err
		}
		out := &KubeletChange{Now: now, After: now}
		if now.Main().Ref("").Origin != kubelet.ConfigPath { // the only file that kubeadm writes
			return out, nil
		}
		plain := typedFields(stored)
		if stored, err = patchedKubelet(stored, patchdir.Of(c.Node()).For(distro.KubeletPatch)); errors.As(err, &out.BadPatch) {
			return out, nil
		} else if err != nil {
			return nil, err
		}
		after, err := now.WithMain(stored)
		if err != nil {
			return nil, analyze.Missing(bundle.KindStore, "", bundle.Undecided, "the kubelet-config ConfigMap: "+err.Error())
		}
		out.After = after
		have, want := fieldsOf(now.Main()), fieldsOf(stored)
		if err := applyInstance(c.Node(), want); err != nil {
			return nil, err
		}
		after.ContainerRuntimeEndpoint = want[endpointField]
		out.Changes = slices.DeleteFunc(compareFields(have, want), func(ch render.Change) bool {
			ownResolver := ch.Item == "resolvConf" && ch.Want == "" && ch.Have == "/run/systemd/resolve/resolv.conf" // kubeadm sets it on each node
			return ownResolver || ch.Pointer == endpointField && sameSocket(ch.Have, ch.Want)
		})
		target, _ := releases.Parse(c.Target()) // without one, no gate has a default
		out.findUntried(plain, typedFields(stored), target.Minor)
		return out, nil
	},
}

// patchedKubelet returns the kubelet's configuration with patches. Its references point at the last one.
func patchedKubelet(stored *yamlfile.Doc, patches []*bundle.File) (*yamlfile.Doc, error) {
	if len(patches) == 0 {
		return stored, nil
	}
	doc, err := stored.JSON()
	if err == nil {
		doc, err = applyPatches(doc, patches, kubeletv1beta1.KubeletConfiguration{})
	}
	if err != nil {
		return nil, err
	}
	docs, err := yamlfile.FromBytes(patches[len(patches)-1].Ref(), doc)
	if err != nil {
		return nil, err
	}
	return docs[0], nil
}

// Names reports whether one of some patch files has a text, or cannot be read.
//
// Deprecated: the comparisons apply the patches.
func Names(patches []*bundle.File, text string) bool {
	return slices.ContainsFunc(patches, func(f *bundle.File) bool {
		b, err := f.Within(bundle.MaxFile)
		return err != nil || bytes.Contains(b, []byte(text))
	})
}

const endpointField = "/containerRuntimeEndpoint"

// applyInstance lays the node's instance configuration over the fields of the ConfigMap, as kubeadm does.
func applyInstance(n *bundle.Node, fields map[string]string) error {
	f, err := n.Stat(kubelet.InstanceConfigPath)
	if bundle.IsAbsent(err) {
		return nil
	} else if err != nil {
		return err
	}
	y, err := yamlfile.Read(f)
	if err == nil && len(y.Docs) > 0 && y.Docs[0].String(endpointField) != "" {
		fields[endpointField] = y.Docs[0].String(endpointField)
	}
	return err
}

// sameSocket reports whether two values of containerRuntimeEndpoint lead the kubelet to one socket.
func sameSocket(a, b string) bool {
	socket := func(endpoint string) string {
		return strings.TrimPrefix(strings.TrimPrefix(cmp.Or(endpoint, "/run/containerd/containerd.sock"), "unix://"), "/var")
	}
	return socket(a) == socket(b)
}

func compareFields(have, want map[string]string) (changes []render.Change) {
	all := maps.Clone(have)
	maps.Copy(all, want)
	for _, pointer := range slices.Sorted(maps.Keys(all)) {
		h, w := have[pointer], want[pointer]
		if hidden := h != "" && w != "" && strings.Contains(h+w, masked.Unknown); h != w && !hidden {
			changes = append(changes, render.Change{Kind: render.OtherChange, Item: fieldName(pointer), Have: h, Want: w, Pointer: pointer})
		}
	}
	return changes
}

// fieldsOf returns the values by their pointers, without the zeros that kubeadm writes for what is not set.
func fieldsOf(doc *yamlfile.Doc) map[string]string {
	fields := map[string]string{}
	var walk func(pointer string, value any)
	walk = func(pointer string, value any) {
		if children, ok := value.(map[string]any); ok || value == nil {
			for key, child := range children {
				walk(pointer+"/"+key, child)
			}
			return
		}
		text, ok := value.(string)
		if !ok {
			b, _ := json.Marshal(value) // it was read from JSON
			text = string(b)
		} else if d, err := time.ParseDuration(text); err == nil && text != "0" && strings.Count(pointer, "/") == 1 { // further in, 100m is CPU
			text = d.String()
		}
		if text != "0s" && (text != "0" || !strings.HasPrefix(pointer, "/logging/")) {
			fields[pointer] = text
		}
	}
	var root map[string]any
	if doc.DecodeMasked(&root) == nil {
		walk("", root)
	}
	return fields
}
