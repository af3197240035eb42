package look

import (
	"slices"
	"strings"

	"coldplane/bundle"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/text/msg"
)

// Evidence says what a kind of evidence is on a platform, and which command collects it there.
// ok is false if the platform has none, or no command is known.
func Evidence(p shell.Platform, k bundle.Kind) (info bundle.KindInfo, ok bool) {
	info = k.Info()
	if p.Kubeadm {
		return info, true
	}
	switch k {
	case bundle.KindKubeadmConfig, bundle.KindKubelet:
		return info, false
	case bundle.KindManifests:
		info.What = msg.Const("the static pod manifests")
	case bundle.KindPKI:
		info.What = msg.Const("the certificates (never the keys)")
	case bundle.KindKubeconfig:
		info.What = msg.Const("the kubeconfigs")
	}
	switch {
	case p.Is(distro.OpenShift):
		info.Command = onOpenShift(k)
	case p.DataDir != "": // coldplane collect knows the places of k3s, RKE2 and k0s
		info.Command = bundle.KindFiles.Info().Command
	case slices.ContainsFunc([]string{"etc/kubernetes", distro.Kubeadm.EtcdDir, "-u kubelet"}, func(place string) bool { return strings.Contains(info.Command, place) }):
		info.Command = ""
	}
	return info, info.Command != ""
}

// onOpenShift is the command of OpenShift's own tools that collects a kind of evidence, or "".
func onOpenShift(k bundle.Kind) string {
	switch k {
	case bundle.KindManifests, bundle.KindLogs, bundle.KindJournal, bundle.KindEtcdctl:
		return "oc adm must-gather"
	case bundle.KindStore:
		return "oc debug node/NODE -- chroot /host /usr/local/bin/cluster-backup.sh /home/core/assets/backup"
	case bundle.KindHost, bundle.KindCRI:
		return "oc debug -t node/NODE -- chroot /host toolbox sos report"
	}
	return ""
}
