package activity

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/internal/text/msg"
)

// A Client is who sent a request.
type Client struct {
	User         string
	Impersonated string // the user that User acted as, or ""
	Agent        string // the first word of the user agent: "kubectl/v1.34.3"
}

// Describe names the user and, in parentheses, what else is known of the client.
func (c Client) Describe() msg.Text {
	user := cmp.Or(msg.Plain(c.User), msg.Text("an unknown user"))
	var details []msg.Text
	if c.Impersonated != "" {
		details = append(details, msg.Sprintf("as %s", c.Impersonated))
	}
	if c.Agent != "" {
		details = append(details, msg.Plain(c.Agent))
	}
	if details == nil {
		return user
	}
	return msg.Sprintf("%s (%s)", user, msg.Join(details, ", "))
}

const (
	serviceAccounts     = "system:serviceaccount:"
	systemAccounts      = serviceAccounts + "kube-system:"
	namespaceController = systemAccounts + "namespace-controller"
	controllerManager   = "system:kube-controller-manager"
)

var builtinUsers = []string{
	"system:apiserver", controllerManager, "system:kube-scheduler", "system:kube-proxy",
	"system:k3s-controller", "system:k3s-supervisor", "system:rke2-controller", "system:rke2-supervisor",
	namespaceController, systemAccounts + "generic-garbage-collector", systemAccounts + "resourcequota-controller",
	systemAccounts + "node-controller", systemAccounts + "clusterrole-aggregation-controller", systemAccounts + "kube-proxy",
}

// builtin reports whether the client is a part of Kubernetes, and so is upgraded with it.
// Anybody can choose a user agent, so that counts only for the accounts of kube-system.
func (c Client) builtin() bool {
	return slices.Contains(builtinUsers, c.User) || strings.HasPrefix(c.User, "system:node:") ||
		strings.HasPrefix(c.User, systemAccounts) && strings.HasPrefix(c.Agent, "kube-controller-manager/")
}

// OfKubernetes is builtin for evidence that may have only the user agent.
func (c Client) OfKubernetes() bool {
	program, _, _ := strings.Cut(c.Agent, "/")
	return c.builtin() || c.User == "" && slices.Contains([]string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "kubelet", "k3s", "rke2"}, program)
}

// Parts of the names of service accounts whose job is to delete Nodes, and to write CA
// certificates into webhook configurations.
var (
	autoscalers = []string{"autoscaler", "karpenter", "cloud-controller-manager", "cloud-node", "machine-controller"}
	caInjectors = []string{"cainjector", "ca-injector", "cert-controller", "certgen", "-admission", "istiod", "service-ca"}
)

// accountLike reports whether the client is a system user or a service account with one of the parts in its name.
func (c Client) accountLike(parts []string) bool {
	name := c.User[strings.LastIndexByte(c.User, ':')+1:]
	return strings.HasPrefix(c.User, "system:") && slices.ContainsFunc(parts, func(p string) bool { return strings.Contains(name, p) })
}

func (c Client) serviceAccount() bool { return strings.HasPrefix(c.User, serviceAccounts) }
