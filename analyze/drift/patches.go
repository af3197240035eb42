package drift

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"

	jsonpatch "github.com/evanphx/json-patch/v5"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"coldplane/analyze"
	"coldplane/analyze/yamlfile"
	"coldplane/bundle"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/masked"
)

// targetOf returns what a file patches, or "" if kubeadm ignores it.
func targetOf(f *bundle.File) string {
	if f.Mode.IsDir() {
		return ""
	}
	target, _ := distro.Patch(f.Name())
	return target
}

// PatchDir returns the first of the usual directories that has a patch on a node, or "".
func PatchDir(n *bundle.Node) string {
	for _, dir := range distro.PatchDirs {
		if slices.ContainsFunc(n.Glob(path.Join(dir, "*")), func(f *bundle.File) bool { return targetOf(f) != "" }) {
			return dir
		}
	}
	return ""
}

// UnseenPatchDir returns one of the usual directories that a node has, and whose files the input lacks, or "".
func UnseenPatchDir(n *bundle.Node) string {
	for _, dir := range distro.PatchDirs {
		if f, err := n.Stat(dir); err == nil && f.Mode.IsDir() && n.Whole(dir) != nil && PatchDir(n) == "" {
			return dir
		}
	}
	return ""
}

// patchesOf returns the files in PatchDir for a target, in the order in which kubeadm applies them.
func patchesOf(n *bundle.Node, target string) []*bundle.File {
	dir := PatchDir(n)
	if dir == "" {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(n.Glob(path.Join(dir, target+"*"))), func(f *bundle.File) bool { return targetOf(f) != target })
}

// A PatchError says that kubeadm cannot apply a patch, or that the result is no valid pod.
type PatchError struct {
	File *bundle.File
	Err  error
}

func (e *PatchError) Error() string { return e.File.Origin + ": " + e.Err.Error() }

// applyPatches returns a JSON document with patches. schema is its Go type, for strategic patches. The
// error is a *PatchError, or says that the input lacks or masks a part of a patch.
func applyPatches(doc []byte, files []*bundle.File, schema any) ([]byte, error) {
	for _, f := range files {
		y, err := yamlfile.Read(f)
		if bundle.ReasonOf(err) == bundle.Damaged {
			return nil, &PatchError{f, err}
		} else if err != nil {
			return nil, err
		}
		_, kind := distro.Patch(f.Name())
		for _, d := range y.Docs {
			if d.Root == nil || d.Root.Tag == "!!null" {
				continue
			}
			var patch json.RawMessage
			hidden := d.Decode(&patch)
			if patch, err = d.JSON(); err == nil {
				doc, err = applyPatch(doc, patch, kind, schema)
			}
			if tests := kind == "json" && bytes.Contains(patch, []byte(`"op":"test"`)); (err != nil || tests) && bundle.ReasonOf(hidden) == bundle.Redacted {
				return nil, hidden
			} else if err != nil {
				return nil, &PatchError{f, err}
			}
		}
	}
	return doc, nil
}

func applyPatch(doc, patch []byte, kind string, schema any) ([]byte, error) {
	switch {
	case kind == "json":
		operations, err := jsonpatch.DecodePatch(patch)
		if err != nil {
			return nil, err
		}
		options := jsonpatch.NewApplyOptions()
		options.AccumulatedCopySizeLimit = 1 << 20 // each copy can double the document
		return operations.ApplyWithOptions(doc, options)
	case kind != "merge" && kind != "strategic" && kind != "":
		return nil, fmt.Errorf("%q is no type of patch", kind)
	case patch[0] != '{':
		return nil, errors.New("it is no mapping. The name of a JSON patch must have +json")
	case kind == "merge" || schema == nil:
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
		return nil, analyze.Missing(bundle.KindFiles, files[0].Node.Name, bundle.Redacted, "the bundle masks values that the check needs")
	} else if err != nil {
		return nil, &PatchError{files[len(files)-1], err}
	}
	all := out.Spec.Containers
	i := slices.IndexFunc(all, func(c corev1.Container) bool { return c.Name == pod.Name })
	if i < 0 || len(all[i].Command) == 0 {
		return nil, &PatchError{files[len(files)-1], errors.New("it removes the container or the command of " + pod.Name)}
	}
	if err := refused(out); err != nil {
		return nil, &PatchError{files[len(files)-1], fmt.Errorf("the kubelet refuses the patched pod, because %w", err)}
	}
	all[0], all[i] = all[i], all[0]
	return out, nil
}
