package adm

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A grant is a default binding together with what it is for.
type grant struct {
	binding, role rbacName
	to            identity
	needs         []request // allowed by the role in every release; empty: whatever the role allows
	effect        msg.Text  // of its loss
	severity      report.Severity
	// object is the key, below the prefix, of the workload that needs the grant.
	object string
	// kubeadm's own bindings: ADM402 reports their absence.
	kubeadm bool
}

const controllerPrefix = "system:controller:"

func clusterGrant(name string, to identity, severity report.Severity, effect msg.Text, needs ...request) grant {
	return grant{binding: rbacName{clusterRoleBinding, "", name}, role: rbacName{clusterRole, "", name}, to: to, needs: needs, severity: severity, effect: effect}
}

func systemAccount(name string) identity {
	return userNamed(serviceAccountPrefix + "kube-system:" + name)
}

func group(name string) identity { return identity{groups: []string{name}} }

// essential are the controllers without which workloads stop being managed, each with a
// request that it cannot do without.
var essential = map[string]request{
	"deployment-controller":     {verb: "create", group: "apps", resource: "replicasets"},
	"replicaset-controller":     {verb: "create", resource: "pods"},
	"daemon-set-controller":     {verb: "create", resource: "pods"},
	"statefulset-controller":    {verb: "create", resource: "pods"},
	"job-controller":            {verb: "create", resource: "pods"},
	"cronjob-controller":        {verb: "create", group: "batch", resource: "jobs"},
	"endpoint-controller":       {verb: "update", resource: "endpoints"},
	"endpointslice-controller":  {verb: "update", group: "discovery.k8s.io", resource: "endpointslices"},
	"node-controller":           {verb: "update", resource: "nodes/status"},
	"namespace-controller":      {verb: "update", resource: "namespaces/finalize"},
	"generic-garbage-collector": {verb: "delete", resource: "pods"},
	"persistent-volume-binder":  {verb: "update", resource: "persistentvolumes"},
	"attachdetach-controller":   {verb: "patch", resource: "nodes/status"},
	"certificate-controller":    {verb: "update", group: "certificates.k8s.io", resource: "certificatesigningrequests/status"},

	"service-account-controller": {verb: "create", resource: "serviceaccounts"},
}

// defaultGrants lists the grants of Kubernetes' bootstrap policy and of kubeadm that the
// control plane and its add-ons depend on.
func defaultGrants() []grant {
	unscheduled := msg.Text("New pods are not scheduled.")
	admins := clusterGrant(adminsBinding, userNamed(adminUser), report.High, msg.Text("admin.conf has no access to the cluster."), request{verb: "list", resource: "nodes"})
	admins.role.name, admins.kubeadm, admins.to = builtinBinding, true, group(adminsBinding)
	renew := clusterGrant(renewBinding, group("system:nodes"), report.Medium, msg.Text("Kubelets cannot renew their client certificates."),
		request{verb: "create", group: "certificates.k8s.io", resource: "certificatesigningrequests/selfnodeclient"})
	renew.role.name, renew.kubeadm = "system:certificates.k8s.io:certificatesigningrequests:selfnodeclient", true
	join := clusterGrant(joinBinding, group("system:bootstrappers:kubeadm:default-node-token"), report.Medium, msg.Text("New nodes cannot join with a bootstrap token."),
		request{verb: "create", group: "certificates.k8s.io", resource: "certificatesigningrequests"})
	join.role.name, join.kubeadm = "system:node-bootstrapper", true
	proxy := clusterGrant("kubeadm:node-proxier", systemAccount("kube-proxy"), report.High, msg.Text("Changes to Services do not reach the nodes."), request{verb: "list", resource: "services"})
	proxy.role.name, proxy.object = "system:node-proxier", "/daemonsets/kube-system/kube-proxy"
	dns := clusterGrant("system:coredns", systemAccount("coredns"), report.High, msg.Text("Cluster DNS does not get Service updates."), request{verb: "list", resource: "services"})
	dns.object = "/deployments/kube-system/coredns"
	return []grant{
		clusterGrant(schedulerUser, userNamed(schedulerUser), report.High, unscheduled,
			request{verb: "list", resource: "pods"}, request{verb: "list", resource: "nodes"}, request{verb: "create", resource: "pods/binding"}),
		clusterGrant("system:volume-scheduler", userNamed(schedulerUser), report.High, unscheduled, request{verb: "list", group: "storage.k8s.io", resource: "storageclasses"}),
		clusterGrant(managerUser, userNamed(managerUser), report.High, msg.Text("Controllers do not work."),
			request{verb: "list", resource: "pods"}, request{verb: "create", resource: "serviceaccounts"}),
		clusterGrant("system:discovery", group("system:authenticated"), report.Medium, msg.Text("Clients cannot discover the API."), request{verb: "get", path: "/apis"}),
		clusterGrant("system:public-info-viewer", group("system:unauthenticated"), report.Medium, msg.Text("Health checks without credentials are rejected."), request{verb: "get", path: "/healthz"}),
		admins, renew, join, proxy, dns,
	}
}

// controllerGrants lists the grants of the controllers' service accounts. Which ones exist
// depends on the release, so all but the essential ones are taken from the policy itself.
func (p *policy) controllerGrants() (out []grant) {
	var names []string
	for name := range essential {
		names = append(names, name)
	}
	note := func(n rbacName) {
		if name, ok := strings.CutPrefix(n.name, controllerPrefix); ok && n.namespace == "" {
			names = append(names, name)
		}
	}
	for n := range p.roles {
		note(n)
	}
	for _, b := range p.bindings {
		note(b.rbacName)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		g := clusterGrant(controllerPrefix+name, systemAccount(name), report.Medium, msg.Text("That controller does not work."))
		if q, ok := essential[name]; ok {
			g.needs, g.severity = []request{q}, report.High
		} else {
			g.object = "/serviceaccounts/kube-system/" + name // created when the controller first runs
		}
		out = append(out, g)
	}
	return out
}

// rank orders grants by severity, the highest first.
func rank(a, b breach) int { return cmp.Compare(b.severity.Rank(), a.severity.Rank()) }
