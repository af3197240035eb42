package kubetable

import (
	"encoding/json"
	"testing"
)

// states are those that the cluster in testdata does not have.
var states = []struct{ kind, object, titles, want string }{
	{"Node", ``, "Status|Roles|Age|Internal-IP|OS-Image", "Unknown|<none>|<unknown>|<none>|<unknown>"},
	{"Node", `metadata: {labels: {node-role.kubernetes.io/b: "", node-role.kubernetes.io/a: "", kubernetes.io/role: b}}, spec: {unschedulable: true},
		status: {conditions: [{type: Ready, status: Unknown}], addresses: [{type: Hostname, address: h}, {type: ExternalIP, address: 192.0.2.1}]}`,
		"Status|Roles|External-IP", "NotReady,SchedulingDisabled|a,b|192.0.2.1"},
	{"Pod", `spec: {readinessGates: [{conditionType: a}, {conditionType: b}, {conditionType: c}]},
		status: {podIPs: [{ip: 10.0.0.1}, {ip: "fd00::1"}], conditions: [{type: a, status: "True"}, {type: b, status: "False"}]}`,
		"IP|Node|Readiness Gates", "10.0.0.1|<none>|1/3"},
	{"ConfigMap", `data: {a: b}, binaryData: {c: ZA==}`, "Data", "2"},
	{"ResourceQuota", `status: {hard: {pods: "5", limits.cpu: "2", count/jobs.batch: "1"}, used: {pods: "3"}}`, "Request|Limit", "count/jobs.batch: 0/1, pods: 3/5|limits.cpu: 0/2"},

	{"Service", `spec: {type: LoadBalancer, ports: [{port: 80, nodePort: 30080, protocol: TCP}, {port: 53, protocol: UDP}]}`, "External-IP|Port(s)", "<pending>|80:30080/TCP,53/UDP"},
	{"Service", `spec: {type: LoadBalancer, externalIPs: [192.0.2.1]}, status: {loadBalancer: {ingress: [{hostname: lb.example.com}, {ip: 192.0.2.9}, {ip: 192.0.2.9}]}}`,
		"External-IP", "192.0.2.9,lb.example.com,192.0.2.1"},
	{"Service", `spec: {type: ExternalName, externalName: example.com}`, "Cluster-IP|External-IP|Port(s)|Selector", "<none>|example.com|<none>|<none>"},
	{"Endpoints", `subsets: [{addresses: [{ip: 10.0.0.1}, {ip: "fd00::1"}], ports: [{port: 80}, {port: 443}]}, {addresses: [{ip: 10.0.0.2}]}]`,
		"Endpoints", "10.0.0.1:80,[fd00::1]:80,10.0.0.1:443 + 2 more..."},
	{"Endpoints", `subsets: [{addresses: [{ip: 10.0.0.2}]}]`, "Endpoints", "10.0.0.2"},
	{"Endpoints", `subsets: [{notReadyAddresses: [{ip: 10.0.0.2}], ports: [{port: 80}]}]`, "Endpoints", ""},
	{"EndpointSlice.discovery.k8s.io", `ports: [{port: 1}, {name: b}, {}, {port: 4}]`, "Ports|Endpoints", "1,b,* + 1 more...|<unset>"},
	{"Ingress.networking.k8s.io", `spec: {rules: [{}]}`, "Class|Hosts|Ports", "<none>|*|80"},
	{"Ingress.networking.k8s.io", `spec: {tls: [{}], rules: [{host: a}, {}, {host: b}, {host: c}]}`, "Hosts|Ports", "a,b,c|80, 443"},
	{"Ingress.networking.k8s.io", `spec: {rules: [{host: a}, {}, {host: b}, {host: c}, {host: d}]}`, "Hosts", "a,b,c + 2 more..."},
	{"IngressClass.networking.k8s.io", `spec: {parameters: {apiGroup: example.com, kind: Config, name: a}}`, "Parameters", "Config.example.com/a"},
	{"NetworkPolicy.networking.k8s.io", `spec: {podSelector: {matchLabels: {b: c}, matchExpressions: [{key: a, operator: NotIn, values: [z, x]}]}}`, "Pod-Selector", "a notin (x,z),b=c"},
	{"IPAddress.networking.k8s.io", `spec: {parentRef: {group: example.com, resource: Gateways, name: a}}`, "ParentRef", "gateways.example.com/a"},

	{"Event", `eventTime: "2026-01-01T11:00:00.000001Z", involvedObject: {kind: Node}, reportingComponent: a, reportingInstance: b, message: " m\n"`,
		"Last Seen|First Seen|Count|Object|Source|Message", "59m|59m|1|node|a, b|m"},
	{"Event.events.k8s.io", `eventTime: "2026-01-01T11:00:00Z", series: {count: 7, lastObservedTime: "2026-01-01T11:55:00Z"}, regarding: {kind: Pod, name: p}, reportingController: a, note: m`,
		"Last Seen|First Seen|Count|Object|Source|Message", "5m|60m|7|pod/p|a|m"},

	{"Job.batch", `spec: {parallelism: 3}, status: {succeeded: 2, startTime: "2026-01-01T11:55:00Z"}`, "Status|Completions|Duration", "Running|2/1 of 3|5m"},
	{"Job.batch", `metadata: {deletionTimestamp: "2026-01-01T11:00:00Z"}, status: {conditions: [{type: Suspended, status: "True"}]}`, "Status|Completions|Duration", "Terminating|0/1|"},
	{"Job.batch", `status: {conditions: [{type: FailureTarget, status: "True"}, {type: Failed, status: "True"}]}`, "Status", "Failed"},
	{"Job.batch", `spec: {completions: 0}, status: {startTime: "2026-01-01T11:00:00Z", completionTime: "2026-01-01T11:00:09Z", conditions: [{type: Complete, status: "True"}]}`,
		"Status|Completions|Duration", "Complete|0/0|9s"},
	{"CronJob.batch", `spec: {suspend: true}, status: {active: [{}], lastScheduleTime: "2026-01-01T11:55:00Z"}`, "Suspend|Active|Last Schedule|Selector", "True|1|5m|<none>"},
	{"ControllerRevision.apps", `metadata: {ownerReferences: [{kind: A}, {controller: true, apiVersion: v1, kind: Pod, name: P}]}`, "Controller", "pod/P"},
	{"PodDisruptionBudget.policy", `spec: {maxUnavailable: 0}`, "Min Available|Max Unavailable", "N/A|0"},

	{"HorizontalPodAutoscaler.autoscaling", ``, "Targets|MinPods", "<none>|<unset>"},
	{"HorizontalPodAutoscaler.autoscaling", `spec: {metrics: [{type: External, external: {target: {averageValue: "5"}}}, {type: Object, object: {target: {value: 1k}}}, {}]},
		status: {currentMetrics: [{external: {current: {averageValue: 500m}}}]}`, "Targets", "500m/5 (avg), <unknown>/1k + 1 more..."},
	{"HorizontalPodAutoscaler.autoscaling", `spec: {metrics: [{type: ContainerResource, containerResource: {name: cpu, target: {averageUtilization: 60}}}, {type: Resource, resource: {name: memory, target: {averageValue: 1Gi}}}]},
		status: {currentMetrics: [{containerResource: {current: {averageUtilization: 0, averageValue: "0"}}}]}`, "Targets", "cpu: 0%/60%, memory: <unknown>/1Gi"},
	{"HorizontalPodAutoscaler.autoscaling", `apiVersion: autoscaling/v1, status: {currentCPUUtilizationPercentage: 12}`, "Targets", "cpu: 12%/80%"},
	{"HorizontalPodAutoscaler.autoscaling", `apiVersion: autoscaling/v1, spec: {targetCPUUtilizationPercentage: 50}, metadata: {annotations: {
		autoscaling.alpha.kubernetes.io/metrics: '[{"type":"Pods","pods":{"targetAverageValue":"9"}}]',
		autoscaling.alpha.kubernetes.io/current-metrics: '[{"pods":{"currentAverageValue":"3"}},{"resource":{"currentAverageUtilization":7}}]'}}`, "Targets", "3/9, cpu: 7%/50%"},

	{"PersistentVolume", `metadata: {deletionTimestamp: "2026-01-01T11:00:00Z", annotations: {volume.beta.kubernetes.io/storage-class: old}},
		spec: {storageClassName: new, accessModes: [ReadWriteMany, ReadWriteOnce, ReadWriteMany]}`, "Capacity|Access Modes|Status|Claim|StorageClass", "0|RWO,RWX|Terminating||old"},
	{"PersistentVolumeClaim", `status: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOncePod]}`, "Status|Capacity|Access Modes", "Pending||"},
	{"PersistentVolumeClaim", `spec: {volumeName: v}, status: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOncePod]}`, "Capacity|Access Modes", "1Gi|RWOP"},
	{"CSIDriver.storage.k8s.io", `spec: {tokenRequests: [{audience: a}, {audience: ""}]}`, "AttachRequired|TokenRequests|Modes", "true|a,|<none>"},
	{"ResourceClaim.resource.k8s.io", `metadata: {deletionTimestamp: "2026-01-01T11:00:00Z"}, status: {allocation: {}, reservedFor: [{}]}`, "State", "deleted,allocated,reserved"},

	{"CertificateSigningRequest.certificates.k8s.io", `spec: {expirationSeconds: 86400}, status: {conditions: [{type: Approved}, {type: Failed}]}`, "RequestedDuration|Condition", "24h|Approved,Failed"},
	{"CertificateSigningRequest.certificates.k8s.io", `status: {certificate: eA==, conditions: [{type: Approved}, {type: Denied}]}`, "Condition", "Denied,Issued"},
	{"PodCertificateRequest.certificates.k8s.io", `status: {conditions: [{type: Issued}]}`, "State", "Issued"},
	{"ValidatingAdmissionPolicyBinding.admissionregistration.k8s.io", `spec: {paramRef: {name: a}}`, "ParamRef", "*/a"},
	{"APIService.apiregistration.k8s.io", `spec: {service: {namespace: a, name: b}}, status: {conditions: [{type: Available, status: "False", reason: MissingEndpoints}]}`,
		"Service|Available", "a/b|False (MissingEndpoints)"},
	{"CustomResourceDefinition.apiextensions.k8s.io", `spec: {versions: [{name: v2, served: true}, {name: v0}, {name: v1, served: true, storage: true}]}`, "Versions|Established", "v1(storage),v2|false"},
}

func TestStates(t *testing.T) {
	for _, c := range states {
		if got := cells(builtin(c.kind), parse(t, c.object), c.titles); got != c.want {
			t.Errorf("%s %s\ngot %s, want %s", c.kind, c.object, got, c.want)
		}
	}
}

func TestReleases(t *testing.T) {
	o := parse(t, `metadata: {name: a, annotations: {ingressclass.kubernetes.io/is-default-class: "true"}},
		status: {nodeInfo: {kernelVersion: "6.1", architecture: arm64}, conditions: [{type: SuccessCriteriaMet, status: "True"}]}`)
	for _, c := range []struct {
		kind          string
		changed       int
		title         string // empty for the header
		before, after string
	}{
		{"PriorityClass.scheduling.k8s.io", 32, "", "Name|Value|Global-Default|Age", "Name|Value|Global-Default|Age|PreemptionPolicy"},
		{"ResourceQuota", 33, "", "Name|Age|Request|Limit", "Name|Request|Limit|Age"},
		{"Job.batch", 34, "Status", "Running", "SuccessCriteriaMet"},
		{"ServiceAccount", 35, "", "Name|Secrets|Age", "Name|Age"},
		{"Node", 36, "Kernel-Version", "6.1", "6.1 (arm64)"},
		{"IngressClass.networking.k8s.io", 36, "Name", "a", "a (default)"},
		{"CustomResourceDefinition.apiextensions.k8s.io", 37, "", "Name|Created At", "Name|Scope|Versions|Created At|Group|Kind|ShortNames|Established"},
	} {
		for minor, want := range map[int]string{c.changed - 1: c.before, c.changed: c.after, 0: c.after} {
			p := builtin(c.kind).Release(minor)
			got := header(p)
			if c.title != "" {
				got = cells(p, o, c.title)
			}
			if got != want {
				t.Errorf("%s in 1.%d: got %s, want %s", c.kind, minor, got, want)
			}
		}
	}
}

// Each value of each object above is replaced in turn by values of the wrong type.
func TestMalformedObjectsKeepTheirRow(t *testing.T) {
	for _, c := range states {
		p, o := builtin(c.kind), parse(t, c.object)
		check := func() {
			if meta, ok := o["metadata"].(map[string]any); ok {
				meta["name"] = "kept"
				if got := cells(p, o, "Name"); got != "kept" {
					t.Errorf("%s %v: name %s", c.kind, o, got)
				}
			}
			if _, err := json.Marshal(p.Row(o, noon)); err != nil {
				t.Errorf("%s %v: %v", c.kind, o, err)
			}
		}
		if o["metadata"] == nil {
			o["metadata"] = map[string]any{}
		}
		corrupt(o, check)
	}
	for _, kinds := range groups {
		for title, k := range kinds {
			if p := (&Printer{kind: k}).Release(0); len(p.Row(nil, noon).Cells) != len(p.Columns()) {
				t.Errorf("%s has no row for nil", title)
			}
		}
	}
}

// corrupt calls check with each value below v replaced, and restores it.
func corrupt(v any, check func()) {
	try := func(old any, set func(any)) {
		for _, wrong := range []any{nil, "x", -1e300, true, []any{nil, 1.0}, map[string]any{"": nil}} {
			set(wrong)
			check()
		}
		set(old)
		corrupt(old, check)
	}
	switch v := v.(type) {
	case map[string]any:
		for key, old := range v {
			try(old, func(x any) { v[key] = x })
		}
	case []any:
		for i, old := range v {
			try(old, func(x any) { v[i] = x })
		}
	}
}
