package adm

import (
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
	"coldplane/internal/text/userinfo"
	"coldplane/report"
)

// A plugin is a KMS plugin as an API server reaches it.
type plugin struct {
	Name     string
	Endpoint string
	Ref      bundle.Ref      // of the endpoint
	At       staticpod.Mount // where the socket lies; zero for an abstract one
	Sidecar  bool            // the pod has further containers, one of which may be the plugin
}

// socket is the path of the socket on the host, or else in the container.
func (k *plugin) socket() string {
	if k.At.HostPath != "" {
		return k.At.HostPath
	}
	return strings.TrimPrefix(k.Endpoint, "unix://")
}

// reach resolves the endpoint (k8s.io/kms ParseEndpoint) in the API server's container.
func (k *plugin) reach(api *config.Component) {
	u, err := userinfo.Parse(k.Endpoint)
	if err == nil && u.Scheme == "unix" && u.Path != "" && !strings.HasPrefix(u.Path, "/@") {
		k.At = api.Mount(u.Path)
		k.Sidecar = api.Pod != nil && len(api.Pod.Spec.Containers) > 1
		return
	}
	k.At.Kind = staticpod.Other
}

// unreachable reports KMS plugins that the API server of a node cannot reach. A socket
// that is not there says something of a machine that ran when it was looked at.
func unreachable(p *analyze.Pass, n *bundle.Node, c *encryptionConfig) {
	_, err := host.Machine.Try(p, n)
	running := err == nil
	for _, k := range c.Plugins {
		why := msg.Text("")
		switch k.At.Kind {
		case staticpod.None, staticpod.NoVolume:
			why = msg.Text("No volume in its pod contains the socket.")
		case staticpod.Empty:
			if !k.Sidecar {
				why = msg.Text("The socket is in an emptyDir volume that no other container mounts.")
			}
		case staticpod.Host:
			if _, err := n.Stat(k.At.HostPath); running && bundle.IsAbsent(err) {
				why = msg.Sprintf("%s does not exist, so the plugin is not running.", k.At.HostPath)
			}
		}
		if why == "" {
			continue
		}
		p.Report(analyze.Finding{
			Node: n, Subject: "kms plugin " + k.Name, Severity: report.Critical,
			Text:     msg.Sprintf("kube-apiserver cannot reach the KMS plugin %s. %s Resources that the plugin encrypts cannot be read or written.", k.Name, why),
			Evidence: []analyze.Evidence{analyze.See(k.Ref, "endpoint: "+k.Endpoint)},
			Defect:   defect.KMSDown{Socket: k.socket()},
		})
	}
}
