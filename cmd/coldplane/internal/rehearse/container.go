//go:build linux

package rehearse

import (
	"cmp"
	"fmt"
	"net/netip"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"

	"coldplane/analyze/kubeadm"
	"coldplane/analyze/staticpod"
	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
	"coldplane/internal/model/podcheck"
	"coldplane/internal/text/lazyregexp"
)

// A container is one component as its manifest describes it.
type container struct {
	*node
	name string
	pod  *staticpod.Pod
	step *Step

	root      root
	args, env []string
	provided  map[string]bool
	altered   bool // it lacks a setting of the input, which may be why it fails
	standIns  bool
	callsOut  bool // it asks a webhook, which cannot answer
	process   *sandbox.Process
}

// run starts it and waits until it works. errStopped says that it does not.
func (c *container) run(data store) (err error) {
	if c.root, err = c.newRoot(); err != nil {
		return err
	}
	if err := c.readCommand(); err != nil {
		return err
	}
	readOnly, err := c.mountVolumes()
	if err != nil {
		return err
	}
	if err := c.provideFiles(); err != nil {
		return err
	}
	switch c.name {
	case staticpod.Etcd:
		err = c.takeData(data)
	case staticpod.APIServer:
		c.connectToEtcd()
		if c.data != nil && c.data.Store.Auth.Enabled {
			c.gap(c.step, gapEtcdAuth, "Whether etcd lets kube-apiserver in was not tried, because etcd's own authentication is turned off in the copy.")
		}
	}
	if err != nil {
		return err
	}
	c.process, err = c.start(sandbox.Command{Program: c.programs[c.name].Path, Args: c.args, Env: c.env, Root: string(c.root), ReadOnly: readOnly, ReadOnlyRoot: c.security().readOnlyRoot})
	if err != nil {
		return err
	}
	if err = c.awaitHealth(); err == nil && c.step.Outcome != Failed {
		c.step.Message = fmt.Sprintf("%s %s starts.", c.name, c.programs[c.name].Version)
	}
	return err
}

var (
	// passedVariable leaves out whatever could make a loader take code from the input.
	passedVariable = lazyregexp.New(`^(?:(?:ETCD|KUBE|KUBERNETES|OTEL)_\w+|GO(?:GC|MAXPROCS|MEMLIMIT|DEBUG)|(?i:(?:https?|no)_proxy)|TZ)$`)
	reference      = lazyregexp.New(`\$\(\w+\)`)
)

// readCommand takes the arguments and the environment from the manifest. The program never comes from there.
func (c *container) readCommand() error {
	spec := c.pod.Spec.Containers[c.pod.Main()]
	if err := podcheck.Refusal(&c.pod.Pod); err != nil { // the API server, which knows more, may never run
		c.step.fail(c.pod.Ref("/spec"), "The kubelet refuses the pod of %s: %v.", c.name, err)
		return errStopped
	}
	if len(spec.Command) > 0 && (strings.HasPrefix(spec.Command[0], "-") || strings.Contains(spec.Command[0], " -")) {
		c.step.fail(c.at("command"), "The first item of the command of %s is no program, but has a flag.", c.name)
		return errStopped
	}
	if len(spec.Command) == 0 || strings.TrimPrefix(spec.Command[0], "/usr/local/bin/") != c.name {
		c.step.doubt("The manifest of %s starts another command than %[1]s. Nothing from the input is run.", c.name)
		return errStopped
	}
	var known []string
	for _, e := range c.pod.Env {
		switch passed := passedVariable.MatchString(e.Name); {
		case e.Container != c.pod.Main():
			continue
		case !passed:
			c.omit("The variable %s of %s.", e.Name, c.name)
		case e.Dynamic:
			c.alter("The input does not show the variable %s of %s.", e.Name, c.name)
		default:
			c.env = append(c.env, e.Name+"="+e.Value)
		}
		if !e.Dynamic && len(e.Value) <= 256 { // a long one could be repeated without bound
			known = append(known, "$("+e.Name+")", e.Value)
		}
	}
	for _, word := range slices.Concat(spec.Command[1:], spec.Args) {
		word = strings.NewReplacer(known...).Replace(word)
		if name, _, _ := strings.Cut(word, "="); reference.MatchString(word) {
			c.alter("The input does not show the value of %s, so %s was started without it.", name, c.name)
		} else {
			c.args = append(c.args, word)
		}
	}
	return nil
}

// alter notes a setting that the program does not get as the input has it.
func (c *container) alter(format string, args ...any) {
	c.altered = true
	c.step.doubt(format, args...)
}

// value returns a setting of the manifest, or a default.
func (c *container) value(flag, usual string) string {
	if f, set := c.pod.Setting(flag); set && !f.Dynamic {
		return f.Value
	}
	return usual
}

func (c *container) drop(flags ...string) {
	for _, flag := range flags {
		if i := slices.Index(c.args, "--"+flag); i >= 0 {
			c.args = slices.Delete(c.args, i, min(i+2, len(c.args)))
		}
		c.args = slices.DeleteFunc(c.args, func(word string) bool { return strings.HasPrefix(word, "--"+flag+"=") })
	}
}

func (c *container) set(flag, value string) {
	c.drop(flag)
	c.args = append(c.args, "--"+flag+"="+value)
}

// takeData moves the restored member to where etcd's flags expect it.
func (c *container) takeData(data store) error {
	if c.value("config-file", "") != "" {
		c.step.doubt("etcd takes its settings from --config-file, which the rehearsal cannot follow.")
		return errStopped
	}
	data.etcd.Stop()
	dir := c.value("data-dir", c.value("name", "default")+".etcd")
	if err := cmp.Or(c.root.mkdir(dir), os.Rename(data.root.path(plainDataDir+"/member"), c.root.path(dir+"/member"))); err != nil {
		return err
	}
	wal := c.value("wal-dir", dir+"/member/wal")
	for _, name := range []string{dir + "/member/snap", wal} {
		if at := c.pod.Resolve(c.pod.Main(), name).HostPath; !c.holdsData(at) {
			c.step.doubt("etcd may start empty on the node: the input does not show its data in %s.", cmp.Or(at, name))
			break
		}
	}
	return cmp.Or(c.root.mkdir(path.Dir(wal)), syscall.Rename(c.root.path(dir+"/member/wal"), c.root.path(wal)))
}

// holdsData reports whether a directory of the node is one of its member's: it is there, etcd has run with it, or it is kubeadm's default.
func (c *container) holdsData(host string) bool {
	before := c.before()
	switch entries, _ := c.ReadDir(host); {
	case host == "":
		return false
	case len(entries) > 0:
		return true
	case before == nil:
		return path.Dir(host) == kubeadm.DefaultDataDir+"/member"
	}
	pod := c.pod.Rewritten(before)
	dir, _ := pod.Setting("data-dir")
	wal, _ := pod.Setting("wal-dir")
	return pod.Main() >= 0 && slices.ContainsFunc([]string{dir.Value + "/member/snap", cmp.Or(wal.Value, dir.Value+"/member/wal")}, func(name string) bool {
		return pod.Resolve(pod.Main(), name).HostPath == host
	})
}

// connectToEtcd leaves the API server the members that exist here, and names what else it cannot reach.
func (c *container) connectToEtcd() {
	servers := strings.Split(c.value("etcd-servers", ""), ",")
	switch own := slices.DeleteFunc(slices.Clone(servers), func(s string) bool { return !c.isOwn(s) }); {
	case servers[0] == "":
	case c.pods[staticpod.Etcd] == nil:
		c.omit("The etcd that is no static pod, and the connection to it: a plain etcd stands in.")
		c.drop("etcd-cafile", "etcd-certfile", "etcd-keyfile")
		c.set("etcd-servers", plainEtcdURL)
	case len(own) == 0:
		local, _ := c.pods[staticpod.Etcd].Setting("listen-client-urls")
		c.alter("--etcd-servers names no address of this node, so the local etcd stands in.")
		c.set("etcd-servers", local.Value)
	case len(own) < len(servers):
		c.omit("The other etcd members: each node runs alone.")
		c.set("etcd-servers", strings.Join(own, ","))
	}
	if c.value("etcd-servers-overrides", "") != "" {
		c.alter("The etcd of --etcd-servers-overrides cannot be reached, so kube-apiserver was started without it.")
		c.drop("etcd-servers-overrides")
	}
	if a, _ := netip.ParseAddr(c.value("advertise-address", "::")); a.IsUnspecified() {
		c.omit("The address that kube-apiserver would take from the default route.")
		c.set("advertise-address", strings.Replace(c.podIP(), "127.0.0.1", "192.0.2.1", 1))
	}
	for _, flag := range []string{"oidc-issuer-url", "authentication-config", "egress-selector-config-file", "tracing-config-file"} {
		if c.value(flag, "") != "" {
			c.omit("The servers that --%s names.", flag)
		}
	}
}
