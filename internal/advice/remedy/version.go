package remedy

import (
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
)

// ofVersion is for distributions whose releases include etcd. Elsewhere the rule's own advice holds.
func ofVersion(p shell.Platform, d any) steps {
	if _, ok := d.(defect.EtcdOutdated); !ok || !p.Is(distro.OpenShift, distro.K3s, distro.RKE2, distro.K0s) {
		return nil
	}
	text := msg.Sprintf("Update %s to a release with a newer etcd. The etcd that it includes is not upgraded separately.", p.Title)
	if p.Is(distro.OpenShift) {
		return steps{look.Anywhere(text, "oc adm upgrade")} // lists the updates
	}
	return do(text)
}
