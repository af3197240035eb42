//go:build linux

package rehearse

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
)

// checkDecryption has a node's API server list each type that encryption concerns. It becomes ready without reading most of them.
func (c *container) checkDecryption() {
	if c.data == nil || c.data.DB.Scrubbed() {
		return
	}
	_, configured := c.pod.Flag("encryption-provider-config") // then a plain value needs the provider identity
	for _, t := range storedTypes(c.data) {
		encrypted := slices.ContainsFunc(t.stats.Formats, func(f etcdstore.FormatStats) bool { return f.Provider != "" })
		if !encrypted && !configured {
			continue
		}
		switch _, _, err := (lister{c.rehearsal, c.newClient(c.api.base, c.admin, 0), c.process}).read(t.Type, 0); {
		case err == nil:
		case statusOf(err) == http.StatusNotFound:
			c.omit("Whether the stored %s can be read: the API server does not serve them.", t.Name())
		case statusOf(err) != http.StatusInternalServerError, needsConversion(err), c.altered, c.providerLost():
			c.step.doubt("%s does not list the stored %s, perhaps only in the rehearsal: %v.", c.name, t.Name(), err)
			if statusOf(err) == 0 {
				return // it does not answer
			}
		default:
			c.step.Error = err.Error()
			c.step.fail(c.encryptionFile(), "%s runs, but cannot decrypt or decode the stored %s. %s", c.name, t.Name(), keysAdvice)
			return
		}
	}
}

// encryptionFile is the place of the API server's keys, or of the flag that should name them.
func (c *container) encryptionFile() bundle.Ref {
	flag, set := c.pod.Flag("encryption-provider-config")
	if !set {
		return c.at("command")
	}
	if f, err := c.Stat(c.pod.Resolve(c.pod.Main(), flag.Value).HostPath); err == nil {
		return f.Ref()
	}
	return flag.Ref
}

// overQuota fails the step of the node's etcd if that has stopped taking writes, and reports it. etcd itself goes on running.
func (n *node) overQuota() bool {
	i := slices.IndexFunc(n.started, func(c *container) bool { return c.name == staticpod.Etcd })
	if i < 0 || n.started[i].altered {
		return false
	}
	if n.data != nil && len(n.data.Store.Alarms) > 0 { // the alarm came with the data
		return false
	}
	if !slices.ContainsFunc(n.running, func(p *sandbox.Process) bool { return strings.Contains(p.Log(), "database space exceeded") }) {
		return false
	}
	const flag = "quota-backend-bytes"
	etcd := n.started[i]
	etcd.step.fail(cmp.Or(etcd.placeOfFlag(flag), etcd.at("command")),
		"etcd takes no writes, because its database exceeds --%s (%s). That flag counts bytes, so 8 GiB is 8589934592.", flag, etcd.value(flag, "2 GiB by default"))
	return true
}
