# Messages of kube-controller-manager and kube-scheduler.

- name: controller-manager-lease-lost
  id: C01
  texts: [leaderelection lost]
  by: [kube-controller-manager]
  means: kube-controller-manager lost its leader lease and exits
  event: ExitedWithoutLease
  reason: LeaseLost
  effect: fatal
  timeline: failure
  sample: 'E0531 23:59:00.000000       1 controllermanager.go:320] leaderelection lost'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes cmd/kube-controller-manager/app/controllermanager.go
  rules: [QRM106, HAV302]

- name: lease-read-failed
  id: C02
  texts:
    - error retrieving resource lock
    - rror retrieving lease lock
  by: [kube-controller-manager, kube-scheduler, vip]
  means: Lease could not be read
  event: LeaseReadFailed
  reason: DependencyUnavailable
  effect: lasting
  keys: [err]
  sample: 'E0525 10:00:02.000000       1 leaderelection.go:332] error retrieving resource lock kube-system/kube-controller-manager: Unauthorized'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/client-go/tools/leaderelection/leaderelection.go
  rules: [HAV301, PKI401, HAV103]
  reports:
    - rule: HAV103
      rank: 5
      also: [LeaseReadFailed, LeaseUpdateFailed]
      by: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, containerd, kubeadm, kernel, systemd, timesync, addon, events]
      with: [in the time allotted, request timed out, deadline exceeded, connection refused, i/o timeout, no route to host]
      lasting: 2m
      unless: speaks-itself
      subject: API server
      severity: medium
      component: kube-apiserver
      says: Controllers cannot renew their leases because the API server does not respond.
    - rule: HAV103
      rank: 6
      also: [LeaseReadFailed, LeaseUpdateFailed]
      by: [vip]
      with: [no route to host, network is unreachable, connection refused, i/o timeout, deadline exceeded, Client.Timeout]
      until: [LeaseAcquired]
      lasting: 2m
      unless: serves-not
      subject: virtual address
      severity: high
      says: kube-vip cannot get its lease or announce the VIP, although the local API server is running.
      fix:
        - text: Check the server address in the kubeconfig that kube-vip mounts. If it is the VIP, kube-vip waits for itself.
        - text: Give kube-vip its own kubeconfig with the address of the local API server. Mount it in the kube-vip manifest on every control-plane node.
        - text: To restore access now, add the VIP on one node whose API server runs. Remove it there if another node gets the lease.
    - rule: HAV103
      rank: 7
      also: [LeaseReadFailed, LeaseUpdateFailed]
      by: [vip]
      with: [no route to host, network is unreachable, connection refused, i/o timeout, deadline exceeded, Client.Timeout]
      until: [LeaseAcquired]
      lasting: 30s
      unless: speaks-itself
      subject: virtual address
      severity: high
      says: kube-vip cannot reach the API server to get its lease, so the VIP is not announced.
      fix:
        - text: Check the server address in the kubeconfig that kube-vip mounts. If it is the VIP, kube-vip waits for itself.
        - text: Give kube-vip its own kubeconfig with the address of the local API server. Mount it in the kube-vip manifest on every control-plane node.
        - text: To restore access now, add the VIP on one node whose API server runs. Remove it there if another node gets the lease.
    - rule: PKI401
      also: [LeaseReadFailed]
      with: [Unauthorized]
      until: [LeaseAcquired]
      subject: credential of a controller
      severity: high
      says: A controller cannot become the leader because its client certificate or token is rejected, as after a renewal without a restart.
    - rule: HAV103
      set: pasted
      with: ['plndr-cp-lock" is forbidden', 'plndr-cp-lock\" is forbidden']
      subject: virtual address
      severity: high
      says: kube-vip is not allowed to read its lease, so the VIP is not announced.
      fix:
        - text: Until kubeadm init has finished, set the hostPath in kube-vip's manifest to /etc/kubernetes/super-admin.conf. Since Kubernetes 1.29, admin.conf has no rights before that. Change it back afterwards.
          look: kubeadm
          at: grep -n 'path:' /etc/kubernetes/manifests/kube-vip.yaml
        - text: If the error names a service account, apply kube-vip's RBAC manifest.
    - rule: HAV103
      set: pasted
      with: ['plndr-cp-lock": dial tcp: lookup']
      subject: virtual address
      severity: high
      says: kube-vip cannot resolve the name of the API server, so the VIP is not announced.
      fix:
        - text: Add that name with the address 127.0.0.1 to hostAliases in kube-vip's manifest, or to /etc/hosts. Then restart kube-vip.

- name: lease-update-failed
  id: C03
  texts: [Failed to update lock, Failed to update lease]
  by: [kube-controller-manager, kube-scheduler, vip]
  means: Lease could not be updated
  event: LeaseUpdateFailed
  reason: DependencyUnavailable
  effect: lasting
  keys: [err]
  sample: 'E0531 23:59:11.953410    8976 leaderelection.go:356] Failed to update lock: Put https://127.0.0.1:6444/api/v1/namespaces/kube-system/endpoints/kube-controller-manager?timeout=10s: context deadline exceeded'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/client-go/tools/leaderelection/leaderelection.go
  rules: [HAV301, CAP101]

- name: lease-acquired
  id: C04
  texts: [uccessfully acquired lease]
  by: [kube-controller-manager, kube-scheduler, vip]
  means: Lease acquired
  event: LeaseAcquired
  effect: ready
  timeline: recovery
  keys: [lock]
  sample: 'I0531 23:56:30.462305       1 leaderelection.go:272] "Successfully acquired lease" lock="kube-system/plndr-cp-lock"'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/client-go/tools/leaderelection/leaderelection.go
  rules: [HAV302]

- name: scheduler-terminated
  texts: ['Requested to terminate, exiting']
  by: [kube-scheduler]
  means: Graceful shutdown step
  effect: stop
  sample: 'I1227 13:48:18.453585       1 server.go:315] "Requested to terminate, exiting"'
  versions: '1.34'
  source: kubernetes/kubernetes cmd/kube-scheduler/app/server.go

- name: lease-awaited
  id: C05
  texts: [ttempting to acquire leader lease]
  by: [kube-controller-manager, kube-scheduler, vip]
  means: Waiting for the lease
  event: LeaseAwaited
  effect: note
  keys: [lock]
  sample: 'I0531 23:50:41.101011       1 leaderelection.go:257] attempting to acquire leader lease kube-system/kube-scheduler...'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/client-go/tools/leaderelection/leaderelection.go
  rules: [HAV301]

- name: disruption-mode-entered
  id: C06
  texts: [Entering master disruption mode]
  by: [kube-controller-manager]
  means: All nodes NotReady, eviction suspended
  reason: NodeStatusStale
  effect: lasting
  timeline: entry
  versions: '1.31,1.37'
  source: kubernetes/kubernetes pkg/controller/nodelifecycle/node_lifecycle_controller.go
  rules: [HAV201]

- name: node-status-not-posted
  id: C07
  texts: [Kubelet stopped posting node status]
  by: [kube-controller-manager, events]
  in: text
  means: Node status is no longer posted
  reason: NodeStatusStale
  effect: lasting
  timeline: entry
  versions: '1.31,1.37'
  source: kubernetes/kubernetes pkg/controller/nodelifecycle/node_lifecycle_controller.go
  rules: [HAV202]

- name: discovery-incomplete
  owners: [extension, workload]
  id: C08
  texts: [unable to retrieve the complete list of server APIs]
  by: [kube-apiserver, kube-controller-manager, kubelet, events]
  means: API discovery is incomplete
  event: DiscoveryFailed
  reason: APIServiceUnavailable
  effect: lasting
  keys: [err]
  pattern: 'list of server APIs: (?P<groups>.+)'
  sample: 'error: unable to retrieve the complete list of server APIs: metrics.k8s.io/v1beta1: the server is currently unable to handle the request'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/client-go/discovery/discovery_client.go
  rules: [ADM201]

- name: scheduler-lease-lost
  id: C09
  texts:
    - lost lease
    - eaderelection lost
  by: [kube-scheduler]
  means: kube-scheduler lost its leader lease and exits
  event: ExitedWithoutLease
  reason: LeaseLost
  effect: fatal
  timeline: failure
  sample: 'E0531 23:59:00.000000       1 server.go:310] "Leaderelection lost"'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes cmd/kube-scheduler/app/server.go
  rules: [QRM106, HAV302]

- name: became-leader
  id: C10
  texts: [became leader]
  by: [kube-controller-manager, kube-scheduler, vip]
  means: New leader elected
  event: LeaderObserved
  effect: note
  sample: '{"level":"info","ts":"2026-05-28T21:00:00.000000Z","caller":"a/b.go:1","msg":"a1 became leader at term 11"}'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/client-go/tools/leaderelection/leaderelection.go
  rules: [HAV302]

- name: lease-renewal-failed
  id: C11
  texts: [ailed to renew lease]
  by: [kube-controller-manager, kube-scheduler, vip]
  means: Lease could not be renewed
  event: LeaseNotRenewed
  reason: LeaseLost
  effect: lasting
  keys: [lock, err]
  sample: 'I0531 23:59:12.153410    8976 leaderelection.go:277] failed to renew lease kube-system/kube-controller-manager: timed out waiting for the condition'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/client-go/tools/leaderelection/leaderelection.go
  rules: [HAV302]
  reports:
    - rule: HAV302
      also: [LeaseNotRenewed, ExitedWithoutLease]
      subject: leases of controllers
      severity: medium
      says: A controller lost its leader lease because the API server or etcd did not renew it in time.
      fix:
        - text: Check the API server and etcd at that time. The process exits on purpose when it cannot renew its lease.

- name: gc-discovery-failed
  owners: [extension, workload]
  id: C13
  texts: [failed to discover some groups]
  by: [kube-controller-manager]
  means: Garbage collector skips groups it cannot discover
  event: DiscoveryFailed
  reason: APIServiceUnavailable
  effect: lasting
  keys: [err, groups]
  pattern: 'discover some groups: (?P<groups>.+)'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes pkg/controller/garbagecollector/garbagecollector.go
  rules: [ADM201]

- name: namespace-discovery-failed
  owners: [extension, workload]
  id: C20
  texts: [Discovery failed for some groups]
  by: [kube-controller-manager, kube-scheduler, vip]
  in: text
  means: Namespace deletion waits for discovery
  event: DiscoveryFailed
  reason: APIServiceUnavailable
  effect: lasting
  pattern: 'for some groups, (?P<groups>.+)'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes pkg/controller/namespace/deletion/status_condition_utils.go
  rules: [ADM201, ADM202]

- name: node-timestamp-missing
  id: C21
  texts: [Missing timestamp for Node. Assuming now as a timestamp]
  by: [kube-controller-manager]
  means: No timestamp for a node yet
  effect: note
  keys: [node]
  versions: '1.31,1.37'
  source: kubernetes/kubernetes pkg/controller/nodelifecycle/node_lifecycle_controller.go

- name: disruption-mode-left
  id: C22
  texts: [Exiting master disruption mode]
  by: [kube-controller-manager]
  means: Eviction resumed
  effect: note
  timeline: entry
  versions: '1.31,1.37'
  source: kubernetes/kubernetes pkg/controller/nodelifecycle/node_lifecycle_controller.go
  rules: [HAV201]

- name: pod-token-refused
  id: C24
  texts:
    - 'ailed to list …: Unauthorized'
    - 'ailed to watch …: Unauthorized'
    - 'connection is unauthorized: Unauthorized'
  by: [addon]
  in: text
  means: The API server rejects the token of a pod
  reason: Unauthorized
  effect: lasting
  sample: '2026-05-31 23:59:23.897 [ERROR][1127] felix/daemon.go 245: Failed to get config from datastore error=connection is unauthorized: Unauthorized'
  versions: '1.6 to 1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/client-go/tools/cache/reflector.go
  rules: [PKI204]
  reports:
    - rule: PKI204
      by: [addon]
      subject: tokens of pods
      severity: high
      kind: symptom
      says: kube-apiserver rejects the service account tokens of pods.
      fix:
        - text: Compare --service-account-key-file and --service-account-issuer on all API servers. After a change, keep the old values too until the last old token has expired.
        - text: Restart the rejected pods if the values match. They get new tokens.

- name: coredns-loop
  id: C25
  texts:
    - 'plugin/loop: Seen …loop detected'
    - 'plugin/loop: Loop …detected for zone'
  by: [addon]
  in: text
  means: CoreDNS detects a forwarding loop and exits
  reason: NetworkProblem
  effect: lasting
  sample: '2026/05/31 23:59:22 [FATAL] plugin/loop: Seen "HINFO IN 4849932600568443392.1730530029506169038." more than twice, loop detected'
  versions: '1.2 to 1.12'
  source: coredns/coredns plugin/loop/loop.go
  rules: [HAV401]
  reports:
    - rule: HAV401
      rank: 2
      subject: coredns
      severity: medium
      says: CoreDNS exits because it forwards queries to itself in a loop.
      fix:
        - text: Set the kubelet's resolvConf to a file with the real name servers, then restart the kubelet. A loopback name server makes CoreDNS forward to itself.
          look: host
          at: grep nameserver /etc/resolv.conf /run/systemd/resolve/resolv.conf
        - text: Restart CoreDNS.

- name: gc-sync-timeout
  id: C26
  texts: [timed out waiting for dependency graph builder sync]
  by: [kube-controller-manager]
  in: text
  means: The garbage collector cannot list every type
  reason: APIServiceUnavailable
  effect: lasting
  sample: 'E0531 23:50:06.546663       1 garbagecollector.go:268] timed out waiting for dependency graph builder sync during GC sync (attempt 1)'
  versions: '1.14 to 1.37'
  source: kubernetes/kubernetes pkg/controller/garbagecollector/garbagecollector.go
  rules: [ADM104]
  reports:
    - rule: ADM104
      lasting: 2m
      subject: garbage collector
      severity: high
      kind: symptom
      says: The garbage collector does not start because it cannot list every resource type.
      fix:
        - text: Find the resource that cannot be listed, and fix its conversion webhook or APIService. Until then, the dependents of deleted objects are not removed.
          look: anywhere
          at: kubectl api-resources --verbs=list -o name | while read r; do kubectl get $r -A --chunk-size=1 >/dev/null || echo $r; done

- name: no-service-account-token
  owners: [workload]
  id: C27
  texts: [no API token found for service account]
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, events]
  in: text
  means: No tokens are created for service accounts
  reason: ServiceAccountKeyDiffers
  effect: lasting
  sample: 'E0531 23:59:03.300315    8514 replication_controller.go:324] unable to create pod replica: Pod "redis-master-" is forbidden: no API token found for service account default/default, retry after the token is automatically created and added to the service account'
  versions: before 1.24
  source: kubernetes/kubernetes plugin/pkg/admission/serviceaccount/admission.go
  rules: [PKI204]
  reports:
    - rule: PKI204
      subject: signing key
      severity: high
      says: Pods cannot be created because no service account tokens are issued.
      fix:
        - text: Set --service-account-private-key-file for kube-controller-manager, and give kube-apiserver the public key. Do not disable the ServiceAccount admission plugin.

- name: request-forbidden
  id: C28
  texts: ['forbidden: User …cannot ']
  by: [kube-controller-manager, kube-scheduler, kubelet, kubeadm, vip, addon, events]
  in: text
  means: A request was rejected as forbidden
  event: RequestForbidden
  reason: Forbidden
  effect: lasting
  pattern: '(?:"(?P<name>[^"\\]+)\\*" is )?forbidden: User \\*"(?P<user>[^"\\]+)\\*" cannot (?P<verb>[a-z]+) (?:resource \\*")?(?P<resource>[a-z][\w./-]*)(?:\\*" in API group \\*"(?P<group>[^"\\]*)\\*")?(?: in the namespace \\*"(?P<namespace>[^"\\]+))?'
  sample: 'W0531 23:50:39.253370       1 reflector.go:535] k8s.io/client-go/informers/factory.go:150: failed to list *v1.Pod: pods is forbidden: User "system:kube-scheduler" cannot list resource "pods" in API group "" at the cluster scope'
  versions: '1.6 to 1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/endpoints/handlers/responsewriters/errors.go
  rules: [ADM402, ADM404, ADM405]

- name: signer-ca-is-bundle
  id: C23
  texts: ['expected 1 certificate, found']
  by: [kube-controller-manager]
  in: text
  means: The signing CA file contains more than one certificate
  reason: FileUnreadable
  pattern: 'CA cert file "(?P<file>[^"]+)"'
  sample: 'E0531 23:59:01.000001       1 controllermanager.go:637] "Error initializing a controller" err="failed to init kubernetes.io/kubelet-serving certificate controller: error reading CA cert file \"csr-controller::/etc/kubernetes/pki/ca.crt::/etc/kubernetes/pki/ca.key\": expected 1 certificate, found 2" controller="certificatesigningrequest-signing-controller"'
  versions: '1.28,1.37'
  source: kubernetes/kubernetes pkg/controller/certificates/signer/ca_provider.go
  rules: [PKI202]
  reports:
    - rule: PKI202
      subject: the CA to sign with
      severity: critical
      says: kube-controller-manager exits because its signing CA file contains several certificates.

- name: controllers-not-started
  texts:
    - Error starting controllers
    - error starting controllers
    - Error building controller context
    - Error building controllers
  by: [kube-controller-manager]
  start: true
  means: kube-controller-manager cannot start its controllers and exits
  reason: FatalError
  effect: fatal
  sample: 'E0531 23:59:00.000000       1 controllermanager.go:250] "Error starting controllers" err="failed to discover resources"'
  source: kubernetes/kubernetes cmd/kube-controller-manager/app/controllermanager.go

- name: controller-manager-starting
  texts: [Golang settings]
  by: [kube-controller-manager]
  start: true
  means: kube-controller-manager starts
  effect: start
  sample: 'I0531 23:59:00.000000       1 controllermanager.go:193] "Golang settings" GOGC="" GOMAXPROCS="" GOTRACEBACK=""'
  source: kubernetes/kubernetes cmd/kube-controller-manager/app/controllermanager.go

- name: scheduler-finished
  texts: [finished without leader elect]
  by: [kube-scheduler]
  in: text
  means: kube-scheduler was told to stop, which it reports as an error if it runs without leader election
  effect: stop
  sample: 'E0531 23:59:00.000000       1 run.go:74] "command failed" err="finished without leader elect"'
  source: kubernetes/kubernetes cmd/kube-scheduler/app/server.go
