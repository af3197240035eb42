// Package likely lists the everyday causes of a failure whose evidence does not decide among them, the most frequent first.
// Each has one command that only reads, and whose output coldplane understands.
package likely

import (
	"slices"
	"strings"

	"coldplane/bundle/hostfacts"
	"coldplane/internal/advice/look"
	"coldplane/internal/evidence/observation"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// A Cause is the check for one, with its usual repair.
type Cause struct {
	report.Step
	// Shown reports an observation that the check would only repeat. It may be nil.
	Shown func(*observation.Observation) bool
}

func has[T any](o *observation.Observation) bool {
	_, ok := o.Value.(T)
	return ok
}

func unit(names ...string) func(*observation.Observation) bool {
	return func(o *observation.Observation) bool {
		return o.Kind == observation.Unit && slices.Contains(names, o.Name)
	}
}

var (
	everything = Cause{Step: look.Host("Run sudo coldplane analyze / on the node, which checks all usual causes. Or run the commands below, and add their output to this input.", "sudo coldplane analyze /")}
	theRest    = Cause{Step: look.Host("If that shows no cause, run this on the node. It checks all usual causes.", "sudo coldplane analyze /")}
	swap       = Cause{look.Host("If this lists swap, the kubelet does not start. Run swapoff -a, and take swap out of /etc/fstab. For zram, mask dev-zram0.swap and disable any zram service.", "swapon --show"), has[*observation.Rows[hostfacts.Swap]]}
	address    = Cause{Step: look.Host("If the node lacks the advertised address, give it that address again.", "ip -brief address; sudo grep -H advertise-address= /etc/kubernetes/manifests/kube-apiserver.yaml")}
	expiry     = Cause{look.Host("If this shows <invalid>, renew the certificates and restart the control plane.", "sudo kubeadm certs check-expiration"), has[observation.Expiry]}
	cgroups    = Cause{look.Host("Check that containerd has the kubelet's cgroup driver. If this shows false, set SystemdCgroup = true in /etc/containerd/config.toml, and restart containerd and the kubelet.",
		"sudo containerd config dump | grep SystemdCgroup"), has[observation.CgroupDriver]}
	kubeletLog = Cause{Step: look.Logs("If the kubelet exits, its last error names the cause.", component.Kubelet)}
	etcdLog    = Cause{Step: look.Logs("If etcd exits, its last error names the cause, such as damage after a power cut.", component.Etcd)}
	apiLog     = Cause{Step: look.Logs("If kube-apiserver exits, its last error names the cause, such as a wrong edit of its manifest.", component.APIServer)}
	runtime    = Cause{look.Status("If the container runtime is inactive, start and enable it.", component.Runtime), unit("containerd", "crio", "docker")}
	kubelet    = Cause{look.Status("If the kubelet is inactive, run systemctl enable --now kubelet.", component.Kubelet), unit("kubelet")}
	disk       = Cause{look.Host("If a disk is nearly full, free space on it.", "df -h / /var/lib"), has[hostfacts.Mount]}
	memory     = Cause{Step: look.Host("If almost no memory is available, stop other workloads or give the node more.", "free -m"), Shown: has[observation.Memory]}
	quorum     = Cause{Step: look.Etcdctl("If half of the members or more are unhealthy, etcd has no quorum. If all are healthy but slow, check their disks.", "endpoint health --cluster")}
	network    = Cause{Step: look.Host("Check that a network plugin has written its configuration on the node. If this lists no file, install a plugin, or read the log of its pod. The control plane runs without it.", "ls /etc/cni/net.d")}
	balancer   = Cause{look.Host("If the address is that of a load balancer or virtual IP, check it on its machines, and start what is inactive.", "systemctl status haproxy keepalived --no-pager"), unit("haproxy", "keepalived")}
)

// etcdUnavailable matches etcd's answers when it has no stable leader, or cannot keep up.
var etcdUnavailable = lazyregexp.New(`etcdserver: (?:request timed out|leader changed|no leader|too many requests)`)

// For returns the causes of a symptom on a node of kubeadm, or nil if it has no usual ones.
func For(f *report.Finding) []Cause {
	exit, exited := f.Defect.(defect.Exit)
	failure := syserr.Parse(f.Evidence[0].Excerpt)
	switch ofClient := f.Component == component.Client || f.Component == component.Kubeadm; {
	case exited && exit.Reason == reason.Stopped:
		return []Cause{cgroups, kubeletLog}
	case f.Reason == reason.KubeletDown:
		return []Cause{everything, kubeletLog, swap, runtime, expiry}
	case strings.Contains(f.Evidence[0].Excerpt, "NetworkPluginNotReady"):
		return []Cause{network, theRest}
	case etcdUnavailable.MatchString(f.Evidence[0].Excerpt):
		return []Cause{everything, quorum, etcdLog, disk, expiry}
	case strings.Contains(f.Evidence[0].Excerpt, "restarting failed container") && slices.Contains(component.StaticPods, f.Component):
		return []Cause{{Step: look.Logs("Read the log of the last run that exited. Its last error names the cause.", f.Component)}, theRest}
	case f.Component == component.APIServer && reason.ClassOf(f.Reason) == reason.Unavailable:
		return []Cause{everything, etcdLog, expiry, address, cgroups}
	case ofClient && (failure.Step == syserr.Listen || strings.Contains(f.Evidence[0].Excerpt, " was refused ")):
		return []Cause{everything, swap, address, expiry, cgroups, etcdLog, runtime, kubelet, apiLog, balancer}
	case f.Component == component.Client && reason.ClassOf(f.Reason) == reason.Unavailable:
		return []Cause{everything, address, balancer, memory, disk}
	}
	return nil
}
