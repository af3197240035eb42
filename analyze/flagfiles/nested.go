package flagfiles

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/model/config"
	"coldplane/internal/text/msg"
)

// podSecurity stands for a flag, for the file that an admission configuration gives to that plugin.
const podSecurity = "PodSecurity"

// followFiles looks in the input for the files that a configuration names and without which the program does not start.
// dir is the directory in which the program sees the configuration.
func (c *Content) followFiles(program *config.Component, dir string) {
	if c.validation == nil {
		return
	}
	doc := c.validation.doc
	follow := func(pointer, flag string) {
		name := masked.ValueIn(c.File, doc.String(pointer))
		if name == "" || name == masked.Unknown || c.unusable != nil {
			return
		} else if !path.IsAbs(name) {
			name = path.Join(dir, name)
		}
		switch at := program.Mount(name); at.Kind {
		case staticpod.None:
			c.unusable = fault(doc.Line(pointer), msg.Sprintf("names %s, which is not mounted into the pod", name))
		case staticpod.Host:
			if named := Read(program.Node(), at.HostPath, flag); bundle.IsAbsent(named.Err) && program.Node().OfWholeDisk() {
				c.unusable = fault(doc.Line(pointer), msg.Sprintf("names %s, which does not exist", name))
			} else if named.Fault != nil && named.File.Size > 0 { // an empty one gives the defaults
				c.unusable, named.Fault.In = named.Fault, named.File
			}
		}
	}
	// With --config the scheduler ignores --kubeconfig, and a static pod has no service account.
	if _, master := program.Flag("master"); !master && program.Pod != nil && doc.String("/kind") == "KubeSchedulerConfiguration" && doc.At("/clientConnection/kubeconfig") == nil && c.Fault == nil {
		c.unusable = fault(1, msg.Sprintf("lacks %s", "clientConnection.kubeconfig"))
	}
	follow("/clientConnection/kubeconfig", "")
	for i := 0; doc.At(fmt.Sprint("/authorizers/", i)) != nil; i++ {
		follow(fmt.Sprint("/authorizers/", i, "/webhook/connectionInfo/kubeConfigFile"), "")
	}
	enabled, _ := program.Flag("enable-admission-plugins")
	for i := 0; doc.At(fmt.Sprint("/plugins/", i)) != nil; i++ {
		at := fmt.Sprint("/plugins/", i)
		if plugin := doc.String(at + "/name"); doc.At(at+"/configuration") == nil && (plugin == podSecurity || slices.Contains(enabled.List(), plugin)) {
			follow(at+"/path", plugin)
		}
	}
	c.Fault = cmp.Or(c.Fault, c.unusable)
}
