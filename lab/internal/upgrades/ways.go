package upgrades

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"coldplane/lab/internal/survey"
)

// A way adds a customization to a draft, or nothing if the versions allow none of its kind.
type way func(d *draft)

// risky are the ways that may make an upgrade fail. The judge knows nothing of this guess.
var risky = map[string]way{
	"removed-flag":         func(d *draft) { d.removedFlag(pick(d, proper, stale), apiServer, controllerManager, scheduler, etcd) },
	"removed-kubelet-flag": func(d *draft) { d.removedFlag(proper, kubelet) },
	"removed-gate":         func(d *draft) { d.removedGate(pick(d, proper, proper, stale)) },
	"locked-gate":          func(d *draft) { d.lockedGate(proper) },
	"removed-plugin": func(d *draft) {
		if gone := d.gone(survey.Plugins); len(gone) > 0 {
			d.flag(proper, apiServer, pick(d, "enable", "disable")+"-admission-plugins", pick(d, gone...))
		}
	},
	"removed-api": func(d *draft) {
		if gone := d.gone(survey.Served); len(gone) > 0 {
			version, _, _ := strings.Cut(pick(d, gone...), ":")
			d.flag(proper, apiServer, "runtime-config", version+pick(d, "=true", "=false"))
		}
	},
	"unreadable-file": func(d *draft) { d.use(stale, pick(d, auditPolicy("v1beta1"), schedulerConfig("v1beta3"))) },
	"missing-file": func(d *draft) {
		switch f := pick(d, oldFiles...); d.random.IntN(3) {
		case 0:
			d.flag(stale, f.component, f.flag, "/etc/kubernetes/pki/retired.yaml")
		case 1:
			d.flag(stale, f.component, f.flag, d.place(f)+"/settings.yaml")
		default:
			d.mount(stale, f.component, "/etc/kubernetes/retired")
		}
	},
	"manual-mount": func(d *draft) {
		f := pick(d, oldFiles...)
		dir := d.place(f)
		d.flag(proper, f.component, f.flag, dir+"/settings.yaml")
		d.mount(manual, f.component, dir)
	},
	"manual-encryption": func(d *draft) { d.use(manual, encryption) },
	"stale-data-dir":    func(d *draft) { d.set(stale, etcd, "etcd.local.dataDir", "/var/lib/etcd-old") },
	"mistyped-config": func(d *draft) {
		d.set(stale, scheduler, "scheduler.extraArgs", map[string]any{"v": "2"}) // as v1beta3 has them
	},
	"deleted-object": func(d *draft) {
		d.run(finally, "kubectl -n kube-system %s", pick(d, "delete configmap kubeadm-config", "delete configmap kubelet-config", "annotate node cp1 kubeadm.alpha.kubernetes.io/cri-socket-"))
	},
	"manifest-copy": func(d *draft) {
		d.run(finally, "cp $manifests/%s{.yaml,%s}", pick(d, apiServer, controllerManager, scheduler), pick(d, ".yaml.bak", "-old.yaml"))
	},
	"old-kubelet": func(d *draft) {
		d.run(finally, "absent_node old worker v1.%d.1 %t", d.to.Minor-4, pick(d, true, false))
	},
	"lost-control-plane": func(d *draft) {
		d.run(finally, "absent_node cp9 control-plane v%s %t", d.from.Version, pick(d, true, false))
	},
	"no-node-for-pods": func(d *draft) {
		d.run(finally, "%s", pick(d, "kubectl taint nodes --all --overwrite dedicated=system:NoSchedule", "kubectl cordon cp1 cp2 cp3 w1; absent_node off worker v"+d.from.Version+" false"))
	},
	"dead-webhook": func(d *draft) { d.run(finally, "dead_webhook Fail %s", pick(d, "pods", "jobs", "configmaps")) },
	"newer-dns": func(d *draft) {
		d.run(finally, "kubectl -n kube-system set image deployment/coredns coredns=registry.example/coredns:v1.13.1")
	},
}

// drains are the ways that may keep a node from being drained. The application's two pods run on the worker.
var drains = map[string]way{
	"strict-budget": func(d *draft) { d.run(finally, "budget web %s", pick(d, "--min-available 2", "--max-unavailable 0")) },
	"usual-budget":  func(d *draft) { d.run(finally, "budget web %s", pick(d, "--min-available 1", "--max-unavailable 1")) },
	"loose-budget":  func(d *draft) { d.run(finally, "budget web --max-unavailable 100%%") },
	"two-budgets":   func(d *draft) { d.run(finally, "budget web --max-unavailable 2; budget all --max-unavailable 2") },
	"dns-budget": func(d *draft) {
		d.run(finally, "kubectl -n kube-system create pdb dns --selector k8s-app=kube-dns --min-available %d", pick(d, 1, 2))
	},
	"bare-pod": func(d *draft) {
		d.run(finally, "kubectl run shell --image registry.example/app:1 --command -- app call http://localhost/")
	},
	"empty-dir": func(d *draft) {
		d.run(finally, `kubectl -n staging patch statefulset etcd -p '{"spec": {"template": {"spec": {"volumes": [{"name": "scratch", "emptyDir": {}}]}}}}'`)
	},
}

// ordinary are the other ways.
var ordinary = map[string]way{
	"tuning":              func(d *draft) { d.tune(proper) },
	"manual-tuning":       func(d *draft) { d.tune(manual) },
	"pending-tuning":      func(d *draft) { d.tune(stale) },
	"kubelet-tuning":      func(d *draft) { d.tuneKubelet(pick(d, proper, stale)) },
	"manual-kubelet":      func(d *draft) { d.tuneKubelet(manual) },
	"manual-removed-flag": func(d *draft) { d.removedFlag(manual, apiServer, controllerManager, scheduler, etcd) },
	"manual-removed-gate": func(d *draft) { pick(d, d.removedGate, d.lockedGate)(manual) },
	"old-file":            func(d *draft) { d.use(proper, pick(d, oldFiles...)) },
	"manual-file":         func(d *draft) { d.use(manual, pick(d, oldFiles...)) },
	"encryption":          func(d *draft) { d.use(proper, encryption) },
	"gate":                func(d *draft) { d.gate(pick(d, proper, manual), pick(d, d.from.has[survey.GatesOn]...), true) },
	"kubeadm-gate": func(d *draft) {
		if gone := d.gone(survey.KubeadmGates); len(gone) > 0 {
			d.set(stale, apiServer, "featureGates."+pick(d, gone...), true)
		}
	},
	"manual-field": func(d *draft) {
		s := pick(d, field{container + "env", []any{map[string]any{"name": "GOGC", "value": "150"}}}, field{container + "resources.limits.memory", "2Gi"},
			field{container + "livenessProbe.failureThreshold", 20}, field{"spec.hostAliases", []any{map[string]any{"ip": "10.77.0.99", "hostnames": []any{"login.lab.test"}}}})
		d.set(manual, pick(d, apiServer, controllerManager, scheduler, etcd), s.name, s.value)
	},
	"stale-config": func(d *draft) {
		s := pick(d, field{"kubernetesVersion", fmt.Sprintf("v1.%d.0", d.from.Minor)}, field{"controllerManager.extraArgs", nil}, field{"useHyperKubeImage", false}, field{"clusterName", "staging"})
		d.set(stale, apiServer, s.name, s.value)
	},
	"pinned-etcd": func(d *draft) {
		_, tag, _ := strings.Cut(d.from.Images[etcd], ":")
		d.set(stale, etcd, "etcd.local.imageTag", tag)
	},
	"skew":     func(d *draft) { d.run(finally, "absent_node spare worker v1.%d.1 true", d.to.Minor-pick(d, 2, 3)) },
	"cordoned": func(d *draft) { d.run(finally, "kubectl cordon cp1") },
	"unready-workload": func(d *draft) {
		d.run(finally, "kubectl create deployment web --image registry.example/web:1 --replicas 2")
	},
	"other-webhook": func(d *draft) { d.run(finally, "dead_webhook %s", pick(d, "Ignore pods", "Fail ingresses")) },
}

type field struct {
	name  string
	value any
}

func (d *draft) removedFlag(at stage, components ...string) {
	components = slices.DeleteFunc(components, func(c string) bool { return len(d.gone(survey.Flags(c))) == 0 })
	if len(components) == 0 {
		return
	}
	component, dir := pick(d, components...), d.from.Kubernetes
	if component == etcd {
		dir = d.from.Etcd
	}
	name := pick(d, d.gone(survey.Flags(component))...)
	d.flag(at, component, name, d.valueFor(filepath.Join(dir, component), name))
}

func (d *draft) removedGate(at stage) {
	name := pick(d, d.gone(survey.Gates)...)
	d.gate(at, name, slices.Contains(d.from.has[survey.LockedOn], name) || slices.Contains(d.from.has[survey.GatesOn], name))
}

func (d *draft) lockedGate(at stage) {
	free := survey.Without(d.from.has[survey.GatesOn], d.from.has[survey.LockedOn])
	d.gate(at, pick(d, slices.DeleteFunc(free, func(g string) bool { return !slices.Contains(d.to.has[survey.LockedOn], g) })...), false)
}

func (d *draft) tune(at stage) {
	for range 1 + d.random.IntN(3) {
		f := strings.Fields(pick(d,
			"kube-apiserver event-ttl 3h", "kube-apiserver max-requests-inflight 800", "kube-apiserver profiling false", "kube-apiserver tls-min-version VersionTLS12",
			"kube-apiserver service-node-port-range 20000-32767", "kube-apiserver kubelet-preferred-address-types InternalIP",
			"kube-controller-manager terminated-pod-gc-threshold 100", "kube-controller-manager bind-address 0.0.0.0", "kube-controller-manager node-monitor-grace-period 1m",
			"kube-scheduler profiling false", "kube-scheduler bind-address 0.0.0.0", "kube-scheduler v 1",
			"etcd quota-backend-bytes 4294967296", "etcd snapshot-count 5000", "etcd auto-compaction-retention 8", "etcd listen-metrics-urls http://0.0.0.0:2381"))
		d.flag(at, f[0], f[1], f[2])
	}
}

func (d *draft) tuneKubelet(at stage) {
	for range 1 + d.random.IntN(2) {
		s := pick(d, field{"maxPods", 200}, field{"containerLogMaxSize", "50Mi"}, field{"serializeImagePulls", false}, field{"systemReserved.memory", "200Mi"},
			field{"clusterDNS", []any{"10.96.0.53"}}, field{"imageGCHighThresholdPercent", 95}, field{"runtimeRequestTimeout", "5m0s"}, field{"allowedUnsafeSysctls", []any{"net.core.somaxconn"}})
		d.set(at, kubelet, s.name, s.value)
	}
}

func auditPolicy(version string) file {
	return file{apiServer, "audit-policy-file", "apiVersion: audit.k8s.io/" + version + "\nkind: Policy\nrules:\n- level: None"}
}

func schedulerConfig(version string) file {
	return file{scheduler, "config", "apiVersion: kubescheduler.config.k8s.io/" + version + "\nkind: KubeSchedulerConfiguration\nclientConnection:\n  kubeconfig: /etc/kubernetes/scheduler.conf"}
}

// oldFiles have the oldest API versions that 1.30 reads.
var oldFiles = []file{
	auditPolicy("v1"), schedulerConfig("v1"),
	{apiServer, "authentication-config", "apiVersion: apiserver.config.k8s.io/v1alpha1\nkind: AuthenticationConfiguration\njwt: []"},
	{apiServer, "egress-selector-config-file", "apiVersion: apiserver.k8s.io/v1alpha1\nkind: EgressSelectorConfiguration\negressSelections:\n- name: cluster\n  connection:\n    proxyProtocol: Direct"},
	{apiServer, "admission-control-config-file", `apiVersion: apiserver.k8s.io/v1alpha1
kind: AdmissionConfiguration
plugins:
- name: PodSecurity
  configuration:
    apiVersion: pod-security.admission.config.k8s.io/v1alpha1
    kind: PodSecurityConfiguration`},
}

var encryption = file{apiServer, "encryption-provider-config", `apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aescbc:
      keys:
      - name: key1
        secret: $(<$shared/encryption-key)
  - identity: {}`}
