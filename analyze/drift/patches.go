package drift

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	sigsyaml "sigs.k8s.io/yaml"

	"coldplane/analyze"
	"coldplane/analyze/yamlfile"
	"coldplane/bundle"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/model/patchdir"
	"coldplane/internal/model/podcheck"
)

// PatchDir returns the first of the usual directories that has a patch on a node, without links, or "".
func PatchDir(n *bundle.Node) string { return patchdir.Of(n).Path }

// UnseenPatchDir returns a directory of a node that may hold patches, and whose files the input lacks, or "".
func UnseenPatchDir(n *bundle.Node) string { return patchdir.Of(n).Unseen }

// A PatchError says that kubeadm cannot apply a patch, or that the result is no valid pod.
type PatchError struct {
	File *bundle.File
	Err  error
}

func (e *PatchError) Error() string { return e.File.Origin + ": " + e.Err.Error() }

func init() { jsonpatch.AccumulatedCopySizeLimit = 1 << 20 } // each copy can double the document

// UnreadablePatch returns the error of the first patch that cannot be parsed, whatever its target. kubeadm parses all before it applies any.
func UnreadablePatch(n *bundle.Node) error {
	for _, f := range patchdir.Of(n).Files {
		if _, err := readPatches(f); err != nil {
			return err
		}
	}
	return nil
}

// readPatches splits a file as kubeadm does, for which a part with only a comment is the patch null.
func readPatches(f *bundle.File) (patches [][]byte, err error) {
	if _, kind := distro.Patch(f.Name()); kind == distro.NoPatchType {
		return nil, &PatchError{f, errors.New("its name has no type of patch after the +")}
	}
	if _, err := yamlfile.Read(f); err != nil && bundle.ReasonOf(err) != bundle.Damaged { // it guards against hostile YAML
		return nil, err
	}
	text, err := f.Within(bundle.MaxFile)
	if err != nil {
		return nil, &PatchError{f, err}
	} else if masked.BySender(f) {
		text = masked.YAML(text)
	}
	for parts := utilyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(text))); ; {
		part, err := parts.Read()
		if part = bytes.TrimSpace(part); err == io.EOF {
			return patches, nil
		} else if err == nil && len(part) == 0 {
			continue
		} else if err == nil {
			part, err = sigsyaml.YAMLToJSON(part)
		}
		if err != nil {
			return nil, &PatchError{f, err}
		}
		var v any
		if masked.In(f) && json.Unmarshal(part, &v) == nil {
			part, _ = json.Marshal(masked.Document(v)) // it was read from JSON
		}
		patches = append(patches, part)
	}
}

func errMasked(f *bundle.File) error {
	return analyze.Missing(bundle.KindFiles, f.Node.Name, bundle.Redacted, "the bundle masks values that the check needs")
}

// applyPatches returns a JSON document with patches. schema is its Go type, for strategic patches. The
// error is a *PatchError, or says that the input lacks or masks a part of a patch.
func applyPatches(doc []byte, files []*bundle.File, schema any) ([]byte, error) {
	for _, f := range files {
		patches, err := readPatches(f)
		if err != nil {
			return nil, err
		}
		_, kind := distro.Patch(f.Name())
		for _, patch := range patches {
			doc, err = applyPatch(doc, patch, kind, schema)
			if tests := kind == distro.JSONPatch && bytes.Contains(patch, []byte(`"op":"test"`)); (err != nil || tests) && bytes.Contains(patch, []byte(masked.Unknown)) {
				return nil, errMasked(f)
			} else if err != nil {
				return nil, &PatchError{f, err}
			}
		}
	}
	return doc, nil
}

func applyPatch(doc, patch []byte, kind string, schema any) ([]byte, error) {
	switch {
	case kind == distro.JSONPatch:
		operations, err := jsonpatch.DecodePatch(patch)
		if err != nil {
			return nil, err
		}
		return operations.Apply(doc)
	case patch[0] == '[':
		return nil, errors.New("it is no mapping. The name of a JSON patch must have +json")
	case kind == distro.MergePatch && string(patch) == "null":
		return nil, errors.New("a merge patch must have no empty document, such as a comment before ---")
	case kind == distro.MergePatch:
		return jsonpatch.MergePatch(doc, patch)
	}
	return strategicpatch.StrategicMergePatch(doc, patch, schema)
}

// patchedPod returns one of kubeadm's pods with patches, and its own container first.
func patchedPod(pod *corev1.Pod, files []*bundle.File) (*corev1.Pod, error) {
	if pod == nil || len(files) == 0 {
		return pod, nil
	}
	doc, _ := json.Marshal(pod) // a Pod always encodes
	doc, err := applyPatches(doc, files, corev1.Pod{})
	if err != nil {
		return nil, err
	}
	out := &corev1.Pod{}
	if err := json.Unmarshal(doc, out); err != nil && json.Unmarshal(bytes.ReplaceAll(doc, []byte(strconv.Quote(masked.Unknown)), []byte("null")), out) == nil {
		return nil, errMasked(files[0])
	} else if err != nil {
		return nil, &PatchError{files[len(files)-1], err}
	}
	all := out.Spec.Containers
	i := slices.IndexFunc(all, func(c corev1.Container) bool { return c.Name == pod.Name })
	if i < 0 || len(all[i].Command) == 0 {
		return nil, &PatchError{files[len(files)-1], errors.New("it removes the container or the command of " + pod.Name)}
	}
	if err := podcheck.Refusal(out); err != nil {
		return nil, &PatchError{files[len(files)-1], fmt.Errorf("the kubelet refuses the patched pod, because %w", err)}
	}
	all[0], all[i] = all[i], all[0]
	return out, nil
}
