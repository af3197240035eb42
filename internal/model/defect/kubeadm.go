package defect

import (
	"path"

	"coldplane/internal/text/lazyregexp"
)

// AdminsBinding gives admin.conf its permissions since kubeadm 1.29. Its group has the same name.
const AdminsBinding = "kubeadm:cluster-admins"

// KubeletClientBinding lets the API server into the kubelets, if its certificate has no group.
const KubeletClientBinding = "kubeadm:apiserver-kubelet-client"

// A Binding gives a ClusterRole to a group.
type Binding struct{ Role, Group string }

// KubeadmBindings are the ClusterRoleBindings of cmd/kubeadm/app/phases/{kubeconfig,bootstraptoken/node}.
var KubeadmBindings = map[string]Binding{
	AdminsBinding: {"cluster-admin", AdminsBinding},
	"kubeadm:node-autoapprove-certificate-rotation": {"system:certificates.k8s.io:certificatesigningrequests:selfnodeclient", "system:nodes"},
	"kubeadm:node-autoapprove-bootstrap":            {"system:certificates.k8s.io:certificatesigningrequests:nodeclient", joining},
	"kubeadm:kubelet-bootstrap":                     {"system:node-bootstrapper", joining},
}

const joining = "system:bootstrappers:kubeadm:default-node-token"

var shared = lazyregexp.New(`(?:^|-)ca(?:-key)?\.|^(?:sa|service)\.`)

// Shared reports a file of a CA or of the service account key, which is the same on every control plane node.
func Shared(file string) bool { return shared.MatchString(path.Base(file)) }
