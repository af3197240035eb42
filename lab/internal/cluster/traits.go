package cluster

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"slices"

	"coldplane/lab/internal/command"
	"coldplane/lab/internal/node"
)

// A Trait is a way in which real nodes differ from each other. If files/traits has a script
// of its name, that is run on every node before containerd and the kubelet start.
type Trait string

// The traits.
const (
	NoCrictl          Trait = "no-crictl"
	EtcdDisk          Trait = "etcd-disk"
	TimeZone          Trait = "time-zone"
	ContainerdDefault Trait = "containerd-default"
	EditedManifests   Trait = "edited-manifests"
	UFW               Trait = "ufw"
	Firewalld         Trait = "firewalld"
	NoEtcdutl         Trait = "no-etcdutl"
	HostDomain        Trait = "host-domain"
	IPv6First         Trait = "ipv6-first"

	// Containerd2 takes the place of the host's containerd. Any cluster can have it, and DrawTraits leaves it out.
	Containerd2 Trait = "containerd-2"

	// Customized is a cluster with extraArgs, patches, manual flags and encryption. DrawTraits leaves it out too.
	Customized Trait = "customized"
)

// traits are those of lived-in clusters.
var traits = []Trait{NoCrictl, EtcdDisk, TimeZone, ContainerdDefault, EditedManifests, UFW, Firewalld, NoEtcdutl, HostDomain, IPv6First}

// Has reports whether the options have a trait.
func (o Options) Has(t Trait) bool { return slices.Contains(o.Traits, t) }

// Check returns an error unless a cluster of that kind can have the options.
func (o Options) Check(kind Kind) error {
	if o.LivedIn && kind.external() {
		return errors.New("a lived-in cluster has no node for etcd alone")
	}
	for _, t := range o.Traits {
		switch {
		case t == Containerd2, t == Customized:
		case !slices.Contains(traits, t):
			return fmt.Errorf("there is no trait named %q; the traits are %v, %s and %s", t, traits, Containerd2, Customized)
		case !o.LivedIn:
			return errors.New("only a lived-in cluster has traits")
		case kind.service() && (t == NoEtcdutl || t == IPv6First):
			return fmt.Errorf("the trait %s is for etcd in static pods", t)
		}
	}
	if o.Has(UFW) && o.Has(Firewalld) {
		return errors.New("the traits ufw and firewalld exclude each other")
	}
	return nil
}

// DrawTraits gives each trait an even chance, if it fits the kind and those drawn before it.
func DrawTraits(random *rand.Rand, kind Kind, except ...Trait) []Trait {
	var drawn []Trait
	for _, i := range random.Perm(len(traits)) {
		with := Options{LivedIn: true, Traits: append(drawn, traits[i])}
		if random.IntN(2) == 0 && with.Check(kind) == nil && !slices.Contains(except, traits[i]) {
			drawn = with.Traits
		}
	}
	slices.Sort(drawn)
	return drawn
}

// crictlPath is on the PATH of the lab's functions in any case.
func (o Options) crictlPath() string {
	if o.Has(NoCrictl) {
		return "/run/lab/bin/crictl"
	}
	return "/usr/bin/crictl"
}

// hostFiles are what a trait's package installs outside /usr.
var hostFiles = map[Trait][]string{
	UFW:       {"/etc/default/ufw", "/etc/protocols", "/etc/services"},
	Firewalld: {"/etc/firewalld/firewalld.conf", "/etc/protocols", "/etc/services"},
}

// applyTraits powers on a node of a lived-in template, whose containerd and kubelet are still held back.
func (c *Cluster) applyTraits(ctx context.Context, n *node.Node) error {
	s := c.settings
	if s.Has(EtcdDisk) && n.Name != Worker {
		if err := n.AddDataDisk(ctx, s.DataDir); err != nil {
			return err
		}
	}
	if err := c.powerOn(ctx, n); err != nil {
		return err
	}
	for _, t := range traits {
		script := "traits/" + string(t) + ".sh"
		if _, err := fs.Stat(files, "files/"+script); err != nil || !s.Has(t) {
			continue
		}
		for _, file := range hostFiles[t] {
			if err := command.Run(ctx, "install", "-D", "-m", "644", file, n.Path(file)); err != nil {
				return err
			}
		}
		if err := c.runFile(ctx, n, script); err != nil {
			return fmt.Errorf("trait %s: %w", t, err)
		}
	}
	return nil
}
