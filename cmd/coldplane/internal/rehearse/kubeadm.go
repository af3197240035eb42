//go:build linux

package rehearse

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	"coldplane/analyze/drift"
	"coldplane/analyze/pki"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/model/patchdir"
	"coldplane/internal/text/gist"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

import corev1 "k8s.io/api/core/v1"

const (
	kubeadmConfig = "/kubeadm.yaml"
	patchesDir    = "/patches"
)

// runKubeadm has the target's kubeadm write the node's manifests. The phases of init share that code with an upgrade, and need no cluster.
func (n *node) runKubeadm() error {
	target, _ := releases.Parse(n.facts.Target())
	kubeadm, err := n.shelf.Get(n.ctx, "kubeadm", target)
	if err != nil {
		return err
	}
	n.Progress("running kubeadm for " + n.Name)
	n.omit("kubeadm's preflight checks, its renewal of certificates, and the add-ons.")
	step, patches := n.step(n.Name, "kubeadm"), patchdir.Of(n.Node)
	present, err := drift.OnNode.Get(n.facts)
	if err != nil {
		step.doubt("kubeadm has no configuration to work from: %v.", err)
		return errStopped
	}
	if !n.Analysis.LatestPatch && n.Analysis.Target != report.NextMinor && target.Patch != kubeadm.Release.Patch {
		step.doubt("The target is v%s, but the programs are %s.", target, kubeadm.Version)
	}
	if patches.Unseen != "" {
		step.doubt("The patches in %s are not in the input.", patches.Unseen)
	}
	in, err := n.kubeadmRoot(present, patches, kubeadm.Release)
	if err != nil {
		return err
	}
	for _, phase := range [][]string{{"control-plane", "all"}, {"etcd", "local"}} {
		args := slices.Concat([]string{"init", "phase"}, phase, []string{"--config=" + kubeadmConfig})
		p, err := n.complete(sandbox.Command{Program: kubeadm.Path, Args: args, Root: string(in)})
		if err != nil {
			return err
		} else if p.Code != 0 {
			n.kubeadmRefused(step, p, present, patches)
			return errStopped
		}
	}
	step.pass("kubeadm %s writes the manifests, with %s.", kubeadm.Version, msg.Count(len(patches.Files), "%d patch", "%d patches"))
	return n.readWritten(step, in, present, patches)
}

func (n *node) kubeadmRoot(present *drift.Node, patches patchdir.Dir, version releases.Version) (root, error) {
	in, err := n.newRoot()
	if err != nil {
		return "", err
	}
	var cluster map[string]any
	if err := present.Config.Doc.DecodeMasked(&cluster); err != nil {
		return "", err
	}
	cluster["kubernetesVersion"] = "v" + version.String()
	if k, known := releases.KubeadmOf(version.Minor); known { // an upgrade ignores the gates that are gone, and init does not
		maps.DeleteFunc(mapping(cluster["featureGates"]), func(gate string, _ any) bool { return !slices.Contains(k.Gates, gate) })
	}
	h := present.Host
	own, _ := json.Marshal(map[string]any{"apiVersion": cluster["apiVersion"], "kind": "InitConfiguration", "patches": map[string]any{"directory": patchesDir},
		"localAPIEndpoint": map[string]any{"advertiseAddress": h.AdvertiseAddress, "bindPort": h.BindPort},
		"nodeRegistration": map[string]any{"name": h.Name, "criSocket": "unix:///none"}})
	shared, _ := json.Marshal(cluster) // both hold only what JSON can
	err = cmp.Or(in.write(kubeadmConfig, slices.Concat(own, []byte("\n---\n"), shared)), in.mkdir(patchesDir))
	if !h.ExternalCA { // kubeadm only looks whether it exists
		err = cmp.Or(err, in.write(cmp.Or(present.Config.CertificatesDir, pki.PKIDir)+"/ca.key", nil))
	}
	for _, pod := range n.manifests.Pods() { // it mounts the host's CA directories where it finds them
		for _, v := range pod.Spec.Volumes {
			if v.HostPath != nil && caDirectory.MatchString(v.HostPath.Path) {
				err = cmp.Or(err, in.mkdir(v.HostPath.Path))
			}
		}
	}
	for _, f := range patches.Files {
		text, unread := f.Within(bundle.MaxFile)
		err = cmp.Or(err, unread, in.write(patchesDir+strings.TrimPrefix(f.Origin, patches.Path), text))
	}
	return in, err
}

var (
	caDirectory = lazyregexp.New(`^/etc/pki(?:/ca-trust|/tls/certs)?$|/ca-certificates$`)
	// asInUpgrade finds the errors that an upgrade has too. init also validates the configuration, which an upgrade does not.
	asInUpgrade = lazyregexp.New(`patch|unmarshal|old API spec`)
)

func (n *node) kubeadmRefused(step *Step, p *sandbox.Process, present *drift.Node, patches patchdir.Dir) {
	words, _, _ := strings.Cut(p.Log(), "To see the stack trace")
	if at := finalWords.FindStringIndex(words); at != nil {
		words = words[at[0]:]
	}
	step.Error = gist.Elide(strings.Join(strings.Fields(words), " "), 600)
	ours := []error{drift.UnreadablePatch(n.Node)}
	for _, c := range present.Components {
		ours = append(ours, c.Unpatched)
	}
	bad, agreed := errors.AsType[*drift.PatchError](errors.Join(ours...))
	switch {
	case limitReached(p) != "":
		step.doubt("%s", limitReached(p))
	case !asInUpgrade.MatchString(words), !agreed && (errors.Join(ours...) != nil || strings.Contains(words, masked.Unknown)):
		step.doubt("kubeadm refuses the configuration, perhaps only in the rehearsal.")
	case agreed:
		step.fail(bad.File.Ref(), "kubeadm fails on the patch %s.", bad.File.Name())
	case strings.Contains(words, "patch"):
		step.fail(n.Ref(patches.Path), "kubeadm fails on a patch.")
	default:
		step.fail(present.Config.Ref("").At(0, ""), "kubeadm cannot read its configuration.")
	}
}

func (n *node) readWritten(step *Step, in root, present *drift.Node, patches patchdir.Dir) error {
	n.pods = map[string]*staticpod.Pod{}
	for _, name := range staticpod.Components() {
		text, err := os.ReadFile(in.path(manifestPath(name)))
		if errors.Is(err, fs.ErrNotExist) && name == staticpod.Etcd {
			continue // it is external
		} else if err := cmp.Or(err, n.evidence.write(manifestPath(name), text)); err != nil {
			return err
		}
		old, source := n.manifests.Component(name), present.Config.Ref("").At(0, "")
		if old == nil {
			step.doubt("The node has no manifest of %s to upgrade.", name)
			return errStopped
		}
		if own := patches.For(name); len(own) > 0 {
			source = own[len(own)-1].Ref()
		}
		doc, pod := document(text), &corev1.Pod{}
		if masked.In(old.File()) {
			masked.Document(doc)
		}
		text, _ = json.Marshal(doc) // it was read from YAML
		if err := json.Unmarshal(text, pod); err != nil {
			return err
		}
		if n.pods[name] = old.Generated(pod, source); len(pod.Spec.Containers) == 0 || n.pods[name].Main() < 0 {
			step.fail(source, "The patches leave %s no container.", name)
			return errStopped
		}
	}
	return nil
}

// sourceOf returns the line of a patch or of kubeadm-config from which kubeadm has a flag, or zero.
func (c *container) sourceOf(flag string) (at bundle.Ref) {
	if config, err := running.Config.Get(c.engine.Ctx(nil)); err == nil {
		for _, t := range running.ConfigTokens(config) {
			if t.Component == c.name && t.Name == flag {
				at = t.Ref
			}
		}
	}
	for _, f := range patchdir.Of(c.Node).For(c.name) {
		text, _ := f.Within(bundle.MaxFile) // kubeadm has had it
		if i := bytes.LastIndex(text, []byte("--"+flag)); i >= 0 {
			at = f.Line(1 + bytes.Count(text[:i], []byte("\n")))
		}
	}
	return at
}

// pinned reports that a patch or kubeadm-config chooses the tag of the image.
func (c *container) pinned() bool {
	present, _ := drift.OnNode.Get(c.facts) // kubeadm has run with it
	return present.Of(c.name) != nil && present.Of(c.name).Pinned != "" || c.name == staticpod.Etcd && present.Config.Doc.String("/etcd/local/imageTag") != ""
}
