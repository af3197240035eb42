//go:build linux

package rehearse

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/objects"
	"coldplane/analyze/pki"
	"coldplane/analyze/staticpod"
	"coldplane/analyze/yamlfile"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/rehearse/programs"
	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
)

import corev1 "k8s.io/api/core/v1"

// A node is the rehearsal of one node's manifests.
type node struct {
	*rehearsal
	*bundle.Node
	facts     *analyze.Ctx
	manifests *staticpod.Dir
	control   bool    // it starts on an empty etcd
	suspect   []*Step // failures that scrubbed data may have caused

	pods        map[string]*staticpod.Pod // its own, or those that the target's kubeadm has written
	programs    map[string]programs.Program
	data        *objects.Set // nil without a database
	evidence    root         // its files as the programs got them, for the diagnosis
	addresses   []netip.Addr
	api         client
	started     []*container
	anyStandIns bool              // a container has certificates that are not modelled on the input's
	admin       []tls.Certificate // which its API server accepts
}

func (n *node) upgrading() bool { return n.Analysis.Target != "" }

func (n *node) rehearse() (err error) {
	n.omit("The private keys: each has a throwaway replacement.")
	n.omit("The kubelet and the container runtime, and whether the images can be pulled.")
	if n.evidence, err = n.newRoot(); err != nil {
		return err
	}
	n.data, _ = objects.Cluster.Get(n.engine.Ctx(nil)) // it is optional
	n.adoptPKI()
	leave, err := n.adoptNetwork()
	defer leave()
	if err != nil {
		return err
	}
	if n.upgrading() {
		err = n.runKubeadm()
	} else {
		defer n.checkFiles()
		err = n.readManifests()
	}
	if err != nil {
		return err
	}
	if err := n.findPrograms(); err != nil {
		return err
	}
	return n.startAll()
}

// confirm runs the node again without its scrubbed data, and leaves it only the failures that come back.
func (n *node) confirm() error {
	if n.suspect == nil {
		return nil
	}
	first, again := n.result, &Result{}
	n.result = again
	err := n.play(n.Name, (&node{rehearsal: n.rehearsal, Node: n.Node, facts: n.facts, manifests: n.manifests, control: true}).rehearse)
	n.result = first
	for _, s := range n.suspect {
		if i := slices.IndexFunc(again.Steps, func(other *Step) bool { return other.Name == s.Name && other.Outcome == Failed }); i >= 0 {
			*s = *again.Steps[i]
		} else {
			*s = Step{Subject: s.Subject, Name: s.Name, Outcome: Incomplete, Error: s.Error}
			s.doubt("%s exits on the scrubbed data, and not without it. Rehearse the node's files with a real snapshot.", s.Name)
		}
	}
	return err
}

func (n *node) readManifests() error {
	n.pods = map[string]*staticpod.Pod{}
	for _, name := range staticpod.Components() {
		switch pod, broken := n.manifests.Component(name), n.manifests.Broken(name); {
		case pod != nil && pod.Main() >= 0 && pod.Main() < len(pod.Spec.Containers):
			text, err := pod.File().Within(bundle.MaxFile)
			if n.pods[name] = pod; err != nil {
				return err
			} else if err := n.evidence.write(manifestPath(name), text); err != nil {
				return err
			}
		case broken != nil:
			gap := yamlfile.Fault(broken.File, broken.Err)
			n.step(n.Name, name).fail(broken.File.Line(gap.Ref.Line), "The kubelet cannot read the manifest of %s: %s.", name, gap.Detail)
			return errStopped
		case name != staticpod.Etcd:
			n.step(n.Name, name).doubt("The input has no manifest of %s.", name)
		}
	}
	return nil
}

func manifestPath(component string) string {
	return kubelet.DefaultStaticPods + "/" + component + ".yaml"
}

// findPrograms tells of a missing one before anything starts.
func (n *node) findPrograms() (err error) {
	n.programs = map[string]programs.Program{}
	for _, want := range n.wanted() {
		if n.programs[want.Name], err = n.shelf.Get(n.ctx, want.Name, want.Release); err != nil {
			return err
		}
	}
	return nil
}

func (n *node) startAll() error {
	data, err := n.prepareData()
	if err != nil {
		return err
	}
	for _, name := range []string{staticpod.Etcd, staticpod.APIServer, staticpod.Scheduler, staticpod.ControllerManager} {
		if n.pods[name] == nil {
			continue
		}
		if name != staticpod.Etcd && (name != staticpod.APIServer && n.api.http == nil || n.pods[staticpod.Etcd] != nil && n.started == nil) {
			n.step(n.Name, name).doubt("%s was not started, because what it needs is not running.", name)
			continue
		}
		n.Progress(fmt.Sprintf("starting %s of %s", name, n.Name))
		c := &container{node: n, name: name, pod: n.pods[name], step: n.step(n.Name, name)}
		if err := c.run(data); err == nil {
			n.started = append(n.started, c)
		} else if !errors.Is(err, errStopped) {
			return err
		}
	}
	time.Sleep(settle)
	n.overQuota()
	for _, c := range n.started {
		if err := c.conclude(); err != nil {
			return err
		}
	}
	return nil
}

// settle is how long the programs must go on after the last has become ready.
const settle = 2 * time.Second

// prepareData restores the input's database, and takes out what would fail only because nothing else of the cluster runs.
func (n *node) prepareData() (store, error) {
	refused := func(p *sandbox.Process) {
		step := n.step(n.Name, "data")
		step.Error = lastWords(p)
		step.doubt("%s", cmp.Or(limitReached(p), p.Name+" refuses the copy of the database, so no component was tried. Run coldplane analyze."))
	}
	if n.data == nil {
		if n.omit("The cluster's data: the input has no database, so etcd is empty."); n.upgrading() {
			n.step(n.Name, "data").doubt("The new programs were not tried on the old data. Add a snapshot to the inputs.")
		}
		return n.restore(nil, n.programs[staticpod.Etcd], refused)
	}
	if n.control {
		return n.restore(nil, n.programs[staticpod.Etcd], refused)
	}
	n.Progress("restoring the data for " + n.Name)
	s, err := n.restore(n.data.DB, n.programs[staticpod.Etcd], refused)
	if err != nil {
		return s, err
	}
	if len(n.data.Store.Members) > 1 {
		n.omit("The other etcd members: each node runs alone.")
	}
	if n.data.DB.Scrubbed() {
		n.omit("The values that the scrub took out of the database. This says nothing about a backup.")
	}
	keys := slices.Concat(n.aggregated(n.data), n.hollow(n.data), []string{keysOf(n.data, "leases/kube-system")})
	for _, typ := range []string{"validatingwebhookconfigurations", "mutatingwebhookconfigurations"} {
		if keys = append(keys, keysOf(n.data, typ)); n.data.Count(typ) > 0 {
			n.omit("The cluster's admission webhooks.")
		}
	}
	locked, err := n.removeLocked(n.data, adaptEncryption(n.encryptionConfig(n.pods[staticpod.APIServer])))
	if err != nil {
		return s, err
	}
	for _, typ := range slices.Sorted(maps.Keys(locked.counts)) {
		n.omit("Whether the stored %s can be decrypted.", typ)
	}
	return s, n.remove(keys)
}

// encryptionConfig returns the file that an API server is given, or nil.
func (n *node) encryptionConfig(server *staticpod.Pod) (text []byte) {
	if server == nil {
		return nil
	}
	if flag, set := server.Flag("encryption-provider-config"); set {
		if f, err := n.Stat(server.Resolve(server.Main(), flag.Value).HostPath); err == nil {
			text, _ = f.Within(bundle.MaxFile) // the step of the API server tells of it
		}
	}
	return text
}

func (n *node) adoptPKI() {
	if n.pki.Shift = 0; !n.CollectedAt.IsZero() {
		n.pki.Shift = time.Since(n.CollectedAt)
	}
	if files, err := pki.Files.Get(n.facts); err == nil {
		for _, ca := range files.CAs {
			for _, b := range ca.Source.PEM.Blocks {
				if b.Cert != nil {
					n.pki.Issuers = append(n.pki.Issuers, b.Cert)
				}
			}
		}
	}
}

// ran returns a component's mirror pod if the stored one is ready, or nil.
func (n *node) ran(component string) *corev1.Pod {
	if n.data == nil {
		return nil
	}
	for _, p := range n.data.PodsIn("kube-system").Items {
		ready := slices.ContainsFunc(p.Value.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.Ready })
		if ready && strings.HasPrefix(p.Value.Name+".", component+"-"+strings.ToLower(n.Name)+".") {
			return p.Value
		}
	}
	return nil
}
