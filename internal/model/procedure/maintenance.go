package procedure

import (
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/pki"
	"coldplane/analyze/releases"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// The steps of these procedures, when left undone, are faults that rules report with or without a procedure.
var (
	// renewal follows https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/.
	renewal = &Procedure{
		Name: "renewal of certificates", Begun: renewed,
		Steps: []Step{{ShownBy: notRenewed}, {ShownBy: notRestarted}},
	}
	// encryptionChange follows https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/.
	encryptionChange = &Procedure{
		Name: "change of encryption at rest", Begun: encryptionEdited,
		Steps: []Step{{ShownBy: hasDefect[defect.KeyMissing]}, {ShownBy: hasDefect[defect.OnlyEncrypted]}},
	}
	// upgrade follows https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-upgrade/.
	upgrade = &Procedure{
		Name: "upgrade", Begun: upgraded,
		Steps: []Step{{ShownBy: kubeletNotRestarted}, {ShownBy: notUncordoned}},
	}
)

const (
	// maintenanceWindow is how long after its beginning a procedure may still be going on.
	maintenanceWindow = 12 * time.Hour
	// renewalLead is how long before their expiry people renew certificates. An earlier one was issued for another reason.
	renewalLead = 30 * 24 * time.Hour
)

// edited returns the change by which a file was written after the installation.
func (s *Scene) edited(file string) (change.Change, bool) {
	for _, c := range slices.Backward(s.changes) {
		if slices.Contains(c.Names, file) {
			return c, true
		}
	}
	return change.Change{}, false
}

// renewedByKubeadm reports a file that kubeadm certs renew writes. The kubelet renews its own.
func renewedByKubeadm(file string) bool {
	return strings.HasPrefix(file, "/etc/kubernetes/") && file != "/etc/kubernetes/kubelet.conf"
}

// renewed finds the valid certificates that were issued when their files were last written. Any other edit leaves an older one.
func renewed(s *Scene) (out []Trace) {
	if s.credentials == nil {
		return nil
	}
	for _, c := range s.credentials.Credentials {
		written, ok := s.edited(c.Source.Path)
		if ok && renewedByKubeadm(c.Source.Path) && issuedAt(c, written.Time) && c.Cert().NotAfter.After(s.health.End) {
			out = append(out, Trace{Text: msg.Text("The renewal of the certificates was not finished"), Node: s.node, Target: c.Source.Path, Time: written.Time,
				Evidence: analyze.Context(c.Ref(), c.Name()+" on "+s.node.Name+" was renewed")})
		}
	}
	return out
}

// issuedAt goes by the end of the validity too, because kubeadm before 1.31 gives a certificate its CA's beginning.
func issuedAt(c *pki.Credential, t time.Time) bool {
	const slack, validity = 10 * time.Minute, 365 * 24 * time.Hour
	x := c.Cert()
	return x != nil && !x.IsCA && (t.Sub(x.NotBefore).Abs() < slack || t.Add(validity).Sub(x.NotAfter).Abs() < slack)
}

func notRenewed(f *report.Finding, begun Trace) bool {
	return f.Reason == reason.CertificateExpired && renewedByKubeadm(f.Args.Path) && !f.Args.Expires.IsZero() && f.Args.Expires.Sub(begun.Time) < renewalLead
}

func notRestarted(f *report.Finding, begun Trace) bool {
	return f.Reason == reason.StaleCredential && f.Node == begun.Node.Name && f.Args.Path == begun.Target
}

func encryptionEdited(s *Scene) []Trace {
	api := s.config.Of(component.APIServer)
	flag := api.Last("encryption-provider-config")
	if flag == nil {
		return nil
	}
	c, ok := s.edited(api.Mount(flag.Value).HostPath)
	if !ok || s.health.End.Sub(c.Time) > maintenanceWindow {
		return nil
	}
	return []Trace{{Text: msg.Text("The change of encryption at rest was not finished"), Node: s.node, Time: c.Time, Evidence: analyze.Context(c.Ref, "edited on "+s.node.Name)}}
}

func hasDefect[D any](f *report.Finding, _ Trace) bool {
	_, ok := f.Defect.(D)
	return ok
}

// upgraded finds an API server that has just begun to run a later version.
func upgraded(s *Scene) []Trace {
	version := func(image string) (releases.Version, bool) {
		return releases.Parse(image[strings.LastIndexByte(image, ':')+1:])
	}
	for _, c := range slices.Backward(s.changes) {
		if c.Component != component.APIServer || s.health.End.Sub(c.Time) > maintenanceWindow {
			continue
		}
		for _, f := range c.Fields {
			from, known := version(f.From)
			if to, ok := version(f.To); known && ok && from.Less(to) && (f.Name == "version" || f.Name == "image") {
				return []Trace{{Text: msg.Sprintf("The upgrade to %s was not finished", to), Node: s.node, Time: c.Time,
					Evidence: analyze.Context(c.Ref, "kube-apiserver on "+s.node.Name+" was upgraded from "+from.String())}}
			}
		}
	}
	return nil
}

func kubeletNotRestarted(f *report.Finding, begun Trace) bool {
	return f.Component == component.Kubelet && f.Args.StoppedUnit != "" && f.ObservedAt != nil && f.ObservedAt.After(begun.Time)
}

func notUncordoned(f *report.Finding, _ Trace) bool {
	closed, _ := f.Defect.(defect.NodesClosed)
	return closed.Cordoned != nil && !closed.Full
}
