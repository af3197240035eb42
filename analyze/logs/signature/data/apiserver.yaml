# Messages of kube-apiserver.

- name: compaction-failed
  id: A01
  texts: [compact failed]
  by: [kube-apiserver]
  means: Compaction by the API server failed
  event: CompactionFailed
  reason: HistoryNotCompacted
  effect: lasting
  timeline: entry
  keys: [endpoint, err]
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/storage/etcd3/compact.go
  rules: [CAP104, CAP101]

- name: authentication-failed
  id: A02
  texts: [Unable to authenticate the request]
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, addon]
  means: A request could not be authenticated
  reason: Unauthorized
  effect: routine
  keys: [err]
  sample: 'E0531 23:52:50.114892       7 handlers.go:37] Unable to authenticate the request due to an error: crypto/rsa: verification error'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/endpoints/filters/authentication.go

- name: webhook-failing-open
  owners: [webhook]
  id: A03
  texts: ['Failed calling webhook, failing open']
  by: [kube-apiserver]
  means: Webhook failed, request allowed
  event: WebhookFailedOpen
  reason: WebhookFailed
  effect: lasting
  keys: [webhook]
  pattern: 'failing open (?P<webhook>[^\s:"]+)'
  sample: 'W0531 23:57:27.611324       1 dispatcher.go:170] Failed calling webhook, failing open mutate.example.com: failed calling webhook "mutate.example.com": Post "https://mutate.ops.svc:443/mutate?timeout=10s": context deadline exceeded'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/admission/plugin/webhook/validating/dispatcher.go
  reports:
    - rule: ADM104
      also: [WebhookFailedOpen]
      without: [x509, deadline exceeded, i/o timeout, Timeout exceeded, handshake timeout, Gateway Timeout, timed out]
      subject: a webhook
      severity: medium
      kind: risk
      says: 'A webhook with failurePolicy: Ignore fails, so requests are admitted without it.'
      fix:
        - text: Check the webhook's Service and pods.
          look: anywhere
          at: kubectl get mutatingwebhookconfigurations,validatingwebhookconfigurations; kubectl get endpointslices -A
    - rule: ADM104
      also: [WebhookFailedOpen]
      with: [deadline exceeded, i/o timeout, Timeout exceeded, handshake timeout, Gateway Timeout, timed out]
      without: [x509]
      subject: a webhook
      severity: medium
      says: A webhook times out, so requests are delayed and then admitted without it.
      fix:
        - text: Check the webhook's Service and pods.
          look: anywhere
          at: kubectl get mutatingwebhookconfigurations,validatingwebhookconfigurations; kubectl get endpointslices -A
        - text: Save the webhook configuration and delete it until the backend responds again. Every matching request waits for its timeout.

- name: webhook-failing-closed
  owners: [webhook]
  id: A04
  texts: ['Failed calling webhook, failing closed']
  by: [kube-apiserver]
  means: Webhook failed, request rejected
  event: WebhookFailedClosed
  reason: WebhookFailed
  effect: transient
  keys: [webhook]
  pattern: 'failing closed (?P<webhook>[^\s:"]+)'
  sample: 'W0531 23:58:20.000000       1 dispatcher.go:142] Failed calling webhook, failing closed check.example.com: failed calling webhook "check.example.com": Post "https://check.web.svc:443/?timeout=30s": Gateway Timeout'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/admission/plugin/webhook/validating/dispatcher.go
  rules: [ADM101]

- name: webhook-call-failed
  owners: [extension, webhook, workload]
  id: A05
  texts: [failed calling webhook]
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, events]
  in: text
  means: Webhook call failed
  event: WebhookCallFailed
  reason: WebhookFailed
  effect: transient
  pattern: 'failed calling webhook \\?"(?P<webhook>[^"\\]+)'
  sample: 'E0531 23:58:20.000000       1 leaderelection.go:367] Failed to update lock: Internal error occurred: failed calling webhook "slow.example": Post "https://web.guard.svc:443/?timeout=30s": context deadline exceeded'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/util/webhook/error.go
  rules: [ADM101]

- name: transform-failed
  owners: [extension, workload]
  id: A06
  texts: [unable to transform key]
  by: [kube-apiserver, events]
  in: text
  means: Stored value could not be decoded
  event: DecryptionFailed
  reason: EncryptionKeyMissing
  effect: lasting
  sample: 'Error from server (InternalError): Internal error occurred: unable to transform key "/registry/secrets/cattle-system/cattle-credentials-67fb659": no matching prefix found'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/storage/etcd3/store.go
  rules: [ADM301]

- name: no-encryption-prefix
  owners: [extension, workload]
  id: A07
  texts: [no matching prefix found]
  by: [kube-apiserver, events]
  in: text
  means: No encryption provider matches the prefix of a stored value
  event: DecryptionFailed
  reason: EncryptionKeyMissing
  effect: lasting
  sample: 'Error from server (InternalError): Internal error occurred: unable to transform key "/registry/secrets/cattle-system/cattle-credentials-67fb659": no matching prefix found'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/options/encryptionconfig/config.go
  rules: [ADM301]

- name: invalid-stored-version
  owners: [extension, webhook, workload]
  id: A84
  texts:
    - request to convert CR from an invalid group/version
    - request to convert CR to an invalid group/version
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, events]
  in: text
  means: Objects are stored in a version that their CRD no longer defines
  reason: VersionMismatch
  effect: lasting
  sample: 'E0531 23:58:33.101090       1 cacher.go:440] cacher (widgets.example.com): unexpected ListAndWatch error: failed to list example.com/v1alpha1, Kind=Widget: request to convert CR from an invalid group/version: example.com/v1alpha1; reinitializing...'
  versions: '1.11 to 1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiextensions-apiserver/pkg/apiserver/conversion/converter.go
  rules: [UPG203]
  reports:
    - rule: UPG203
      rank: 1
      subject: custom resources
      severity: high
      kind: fault
      reason: VersionMismatch
      component: kube-apiserver
      says: Custom resources cannot be read because their CRD no longer defines the stored version.

- name: wrong-encryption-key
  owners: [extension, workload]
  id: A83
  texts:
    - invalid padding on input
    - output array was not large enough for encryption
    - the stored data was tampered with
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, events]
  in: text
  means: A stored value is encrypted with another key
  event: WrongEncryptionKey
  reason: EncryptionKeyMissing
  effect: lasting
  sample: 'Warning  FailedMount  10m (x23 over 40m)  kubelet  MountVolume.SetUp failed for volume "default-token-x" : Internal error occurred: invalid padding on input'
  versions: '1.7 to 1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/storage/value/encrypt/aes/aes.go
  rules: [ADM301]
  reports:
    - rule: ADM301
      subject: encryption keys
      severity: high
      says: Objects in etcd are encrypted with a key that kube-apiserver does not have.

- name: cacher-list-failed
  owners: [extension, webhook, workload]
  id: A08
  texts: [unexpected ListAndWatch error]
  by: [kube-apiserver]
  means: Watch cache could not list or watch a type
  event: StorageFailed
  reason: DependencyUnavailable
  effect: lasting
  sample: 'E0531 23:58:33.101090       1 cacher.go:440] cacher (widgets.example.com): unexpected ListAndWatch error: failed to list example.com/v1alpha1, Kind=Widget: request to convert CR from an invalid group/version: example.com/v1alpha1; reinitializing...'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/storage/cacher/cacher.go
  rules: [UPG201, ADM301]

- name: post-start-hook-failed
  id: A09
  texts: ['PostStartHook … failed']
  by: [kube-apiserver]
  means: A post-start hook failed and the process exits
  event: StorageFailed
  reason: DependencyUnavailable
  effect: lasting
  timeline: entry
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/hooks.go
  rules: [STA302, QRM101]

- name: aggregated-api-no-response
  owners: [extension]
  id: A10
  texts:
    - failing or missing response from
    - no response from http
  by: [kube-apiserver, events]
  in: text
  means: Aggregated API does not respond
  reason: APIServiceUnavailable
  effect: lasting
  pattern: '(?:(?P<api>[\w.-]+) failed with: )?(?:failing or missing|no) response from (?P<backend>https?://[^\s:]+(?::\d+)?[^\s:]*)'
  sample: '    Message:               no response from https://10.96.7.7:443: Get https://10.96.7.7:443: dial tcp 10.96.7.7:443: connect: connection refused'
  versions: '1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/kube-aggregator/pkg/controllers/status/remote/remote_available_controller.go
  rules: [ADM201]
  reports:
    - rule: ADM201
      rank: 1
      also: [aggregated-api-no-endpoints, DiscoveryFailed]
      until: [aggregated-api-available]
      unless: all-available
      subject: an aggregated API
      severity: medium
      says: An aggregated API does not respond.

- name: post-timeout-activity
  id: A11
  texts: [post-timeout activity]
  by: [kube-apiserver]
  means: A request finished after its timeout
  reason: Overloaded
  effect: routine
  keys: [timeElapsed]
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/endpoints/handlers/finisher/finisher.go

- name: slow-watcher-closed
  id: A12
  texts: [watcher close due to unresponsiveness]
  by: [kube-apiserver]
  means: A slow watcher was closed
  event: WatchClosed
  reason: Overloaded
  effect: lasting
  sample: 'I0531 23:59:00.000000       1 cache_watcher.go:180] Forcing *core.Pod watcher close due to unresponsiveness: key: "/pods/"'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/storage/cacher/cache_watcher.go
  rules: [ADM403]

- name: serving-cert-loaded
  id: A13
  texts: [Loaded serving cert]
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
  means: Serving certificate loaded
  effect: note
  timeline: entry
  keys: [certDetail]
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/dynamiccertificates/tlsconfig.go
  rules: [PKI401]

- name: unknown-feature-gate
  id: A14
  texts: [unrecognized feature gate]
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
  in: text
  own: true
  means: Feature gate is unknown
  event: OptionRejected
  args: {option: gate}
  reason: UnknownFlag
  effect: fatal
  timeline: failure
  pattern: 'unrecognized feature gate: (?P<gate>\w+)'
  sample: 'E0531 23:59:00.000000       1 run.go:72] "command failed" err="unrecognized feature gate: Foo"'
  versions: '1.30,1.35,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/component-base/featuregate/feature_gate.go
  rules: [STA203, UPG301]

- name: locked-feature-gate
  id: A15
  texts: [cannot set feature gate]
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
  in: text
  own: true
  means: Feature gate cannot be set
  event: OptionRejected
  args: {option: gate}
  reason: InvalidFlagValue
  effect: fatal
  sample: 'E0531 23:59:00.000000       1 run.go:72] "command failed" err="cannot set feature gate Foo to false, feature is locked to true"'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/component-base/featuregate/feature_gate.go
  rules: [STA203, UPG301]

- name: unknown-admission-plugin
  id: A16
  texts:
    - unknown admission plugin
    - 'admission-plugins plugin … is unknown'
    - 'admission-control plugin … is unknown'
  by: [kube-apiserver]
  in: text
  means: Admission plugin is unknown
  event: OptionRejected
  args: {option: plugin}
  reason: UnknownFlag
  effect: fatal
  timeline: failure
  pattern: '(?:unknown admission plugin:? ?"?|admission-(?:plugins|control) plugin "?)(?P<plugin>\w*)'
  sample: 'E0531 23:59:00.000000       1 run.go:72] "command failed" err="enable-admission-plugins plugin \"Foo\" is unknown"'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/admission/plugins.go
  rules: [STA203, ADM401]

- name: listen-failed
  id: A18
  texts: [failed to listen on]
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
  in: text
  means: A port could not be bound
  reason: FatalError
  timeline: entry
  sample: 'failed to create listener: failed to listen on 0.0.0.0:10252: listen tcp 0.0.0.0:10252: bind: address already in use'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/options/serving.go
  rules: [NOD110, NOD113]

- name: kind-not-registered
  id: A19
  texts: [is registered for version]
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
  in: text
  means: Kind is not registered in this binary
  reason: VersionMismatch
  effect: lasting
  versions: '1.30,1.34–1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apimachinery/pkg/runtime/error.go
  rules: [UPG201, UPG203]
  reports:
    - rule: UPG201
      by: [kube-apiserver]
      without: ['.config.k8s.io/', audit.k8s.io/, apiserver.k8s.io/, componentconfig/, provider config]
      subject: stored objects
      severity: critical
      kind: fault
      reason: VersionMismatch
      component: kube-apiserver
      says: kube-apiserver cannot decode objects that are stored in a removed API version.

- name: unknown-api-group
  id: A60
  texts:
    - unknown api groups
    - unknown api versions
    - that has not been registered
  by: [kube-apiserver]
  in: text
  means: '--runtime-config names an unknown API'
  reason: InvalidFlagValue
  effect: fatal
  sample: 'Error: unknown api groups foo.k8s.io'
  versions: '1.8 to 1.37'
  source: kubernetes/apiserver pkg/server/options/api_enablement.go
  rules: [STA203]

- name: config-version-not-registered
  id: A61
  texts:
    - 'is registered for version …audit.k8s.io/v'
    - 'is registered for version …config.k8s.io/v'
    - 'is registered for version …apiserver.k8s.io/v'
    - 'is registered for version …componentconfig/v'
    - 'encryption provider configuration file …is registered for version'
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
  in: text
  means: A configuration file has an API version that this release does not support
  reason: InvalidConfigFile
  effect: fatal
  sample: 'E0531 23:59:00.000000       1 run.go:72] "command failed" err="loading audit policy file: failed decoding: no kind \"Policy\" is registered for version \"audit.k8s.io/v1alpha1\" in scheme"'
  versions: '1.14 to 1.37'
  source: kubernetes/apimachinery pkg/runtime/error.go
  rules: [STA203]
  reports:
    - rule: STA203
      rank: 2
      subject: a flag or feature gate
      severity: critical
      says: A component exits at startup because a configuration file has an unsupported apiVersion.
      fix:
        - text: In the configuration file of the kind that the error names, change apiVersion to one that this release supports. For an audit policy, that is audit.k8s.io/v1. Keep the file and its flag.

- name: invalid-bearer-token
  id: A20
  texts: [invalid bearer token]
  by: [kube-apiserver]
  in: text
  means: Bearer token was not accepted
  reason: Unauthorized
  effect: routine
  sample: 'E0531 08:59:11.100120       1 authentication.go:70] "Unable to authenticate the request" err="[invalid bearer token, service account token is not valid yet]"'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/authentication/request/bearertoken/bearertoken.go

- name: token-signature-invalid
  id: A51
  texts:
    - error in cryptographic primitive
    - invalid bearer token, invalid signature
    - 'due to an error: crypto/rsa: verification error' # a certificate's error has these words too, in quotes
    - 'bearer token, crypto/rsa: verification error'
  by: [kube-apiserver]
  in: text
  means: The signature of a token is invalid
  event: TokenNotVerified
  reason: ServiceAccountKeyDiffers
  effect: lasting
  sample: 'E0531 23:52:50.114892       7 handlers.go:37] Unable to authenticate the request due to an error: crypto/rsa: verification error'
  versions: '1.27,1.37'
  source: go-jose/go-jose shared.go
  rules: [PKI204]
  reports:
    - rule: PKI204
      also: [TokenNotVerified]
      open: true
      subject: service-account tokens
      severity: high
      says: kube-apiserver rejects tokens signed with another key, because sa.key differs between control plane nodes.

- name: client-token-of-another-key
  owners: [client]
  texts:
    - invalid bearer token, invalid signature
    - invalid bearer token, …error in cryptographic primitive
  by: [kube-apiserver]
  in: text
  means: Some client has a token that none of the keys has signed
  event: TokenOfAnotherKey
  reason: Unauthorized
  effect: routine
  sample: 'E0531 23:52:50.114892       1 authentication.go:75] "Unable to authenticate the request" err="[invalid bearer token, invalid signature, no keys found]"'
  versions: '1.27,1.34'
  source: kubernetes/kubernetes pkg/serviceaccount/jwt.go

- name: token-not-yet-valid
  owners: [client]
  id: A89
  texts:
    - ervice account token is not valid yet
    - oken used before issued
  by: [kube-apiserver]
  in: text
  means: A token is dated in the future
  reason: ClockWrong
  effect: lasting
  sample: 'E0531 08:59:11.100120       1 authentication.go:70] "Unable to authenticate the request" err="[invalid bearer token, service account token is not valid yet]"'
  versions: '1.20 to 1.37'
  source: kubernetes/kubernetes pkg/serviceaccount/claims.go
  rules: [NOD103]

- name: token-account-gone
  id: A87
  texts:
    - 'service account UID …does not match claim'
    - Token has been invalidated
    - 'ervice account …has been deleted'
  by: [kube-apiserver]
  in: text
  means: A token belongs to a service account that was deleted or recreated
  reason: Unauthorized
  effect: lasting
  sample: 'E0531 23:59:41.000001       1 authentication.go:74] "Unable to authenticate the request" err="[invalid bearer token, service account UID (a18739c8) does not match claim (b3f471c7)]"'
  versions: '1.8 to 1.37'
  source: kubernetes/kubernetes pkg/serviceaccount/claims.go
  rules: [PKI204]
  reports:
    - rule: PKI204
      subject: tokens of old service accounts
      severity: medium
      says: Pods still use tokens of a service account that was deleted and recreated.
      fix:
        - text: Restart the pods of the service account that the error names. A new pod gets a new token.
          look: anywhere
          at: kubectl get serviceaccounts -A -o custom-columns=NAMESPACE:.metadata.namespace,NAME:.metadata.name,UID:.metadata.uid
        - text: Find out what recreated the service account, such as an installer, an operator or a restore.

- name: resource-version-too-large
  id: A80
  texts: ['Too large resource version: ']
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
  in: text
  means: A client requested a resource version newer than etcd's revision
  reason: RevisionWentBack
  effect: lasting
  pattern: 'Too large resource version: (?P<known>\d+),? current: (?P<current>\d+)'
  sample: 'E0531 23:59:33.663221   21312 reflector.go:150] Failed to watch *v1.Service: failed to list *v1.Service: Timeout: Too large resource version: 60181, current: 60171'
  versions: '1.18 to 1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/storage/errors.go
  rules: [RST102]
  reports:
    - rule: RST102
      lasting: 2m
      sure: far-apart
      without: ['current: 0'] # a cache that has never been filled
      subject: a client's cache
      severity: high
      says: Clients request a newer revision than etcd has, as after a restore without a revision bump.

- name: kms-unreachable
  id: A81
  texts:
    - 'failed to create connection to unix socket: '
    - section of the healthz check for KMS
    - kms plugin failed health check
  by: [kube-apiserver]
  in: text
  means: The API server cannot reach the KMS plugin
  event: KMSUnreachable
  reason: EncryptionKeyMissing
  effect: lasting
  sample: 'E0531 23:49:24.415034       1 grpc_service.go:76] failed to create connection to unix socket: /var/run/kmsplugin/socket.sock, error: dial unix /var/run/kmsplugin/socket.sock: connect: no such file or directory'
  versions: '1.10 to 1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/storage/value/encrypt/envelope
  rules: [ADM301]
  reports:
    - rule: ADM301
      also: [KMSUnreachable]
      subject: KMS plugin
      severity: high
      says: kube-apiserver cannot reach the KMS plugin, so it cannot read encrypted objects.
      fix:
        - text: Check that the KMS plugin is running on this node, and that the socket in the encryption configuration exists.
        - text: Mount the socket's directory in the API server's pod if the plugin is running.

- name: conversion-webhook-failed
  owners: [webhook]
  id: A82
  texts: ['conversion webhook for … failed: ']
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, events]
  in: text
  means: Custom resources cannot be converted
  reason: WebhookFailed
  effect: lasting
  sample: 'E0531 23:59:15.830604       1 namespace_controller.go:159] deletion of namespace shop failed: conversion webhook for stable.example.com/v1, Kind=Crd failed: Post "https://convert.shop.svc:9443/": service "convert" not found'
  versions: '1.15 to 1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiextensions-apiserver/pkg/apiserver/conversion/webhook_converter.go
  rules: [ADM104]
  reports:
    - rule: ADM104
      subject: a conversion webhook
      severity: high
      says: A conversion webhook fails, which blocks custom resource reads, garbage collection and namespace deletion.
      fix:
        - text: Restore the Service that the error names. If all versions have the same schema, you can remove the conversion from the CustomResourceDefinition instead.
          look: anywhere
          at: kubectl get crd -o custom-columns=NAME:.metadata.name,STRATEGY:.spec.conversion.strategy,SERVICE:.spec.conversion.webhook.clientConfig.service.name

- name: etcd-check-failed
  id: A52
  texts:
    - '[-]etcd failed'
    - '[-]etcd-readiness failed'
  by: [kube-apiserver, kubelet, events]
  in: text
  means: The API server's etcd health check fails
  event: EtcdCheckFailed
  reason: DependencyUnavailable
  effect: lasting
  sample: '[-]etcd failed: reason withheld'
  versions: '1.27,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/healthz/healthz.go
  rules: [HAV103]
  reports:
    - rule: HAV103
      also: [EtcdCheckFailed]
      rank: 1
      unless: ready-since
      subject: API server
      severity: high
      component: kube-apiserver
      says: kube-apiserver is running, but its etcd health check fails.

- name: serving-securely
  id: A85
  texts:
    - 'Serving securely on '
    - Caches are synced
    - quota admission added evaluator for
  by: [kube-apiserver]
  means: The API server is connected to etcd and serving
  effect: ready
  sample: 'I0531 23:56:05.000000       1 secure_serving.go:216] Serving securely on [::]:6443'
  versions: '1.19 to 1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/secure_serving.go
  rules: [HAV103]

- name: graceful-termination
  id: A21
  texts: ['[graceful-termination]']
  by: [kube-apiserver]
  means: Graceful shutdown step
  effect: stop
  timeline: entry
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/genericapiserver.go

- name: handler-panicked
  id: A22
  texts: [apiserver panic'd]
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
  means: A request handler panicked
  reason: Panic
  effect: lasting
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/filters/wrap.go

- name: cache-inconsistent
  id: A23
  texts: [Cache consistency check failed]
  by: [kube-apiserver]
  means: Watch cache differs from etcd
  reason: RevisionWentBack
  effect: lasting
  timeline: entry
  versions: '1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/storage/cacher/consistency/checker.go
  rules: [RST102, QRM109]
  reports:
    - rule: RST102
      subject: watch cache
      severity: medium
      says: kube-apiserver's watch cache differs from etcd, as after a restore to a lower revision.

- name: client-ca-unreadable
  id: A25
  texts: [unable to load client CA]
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
  in: text
  means: Client CA could not be loaded
  reason: FileUnreadable
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/options/authentication.go
  rules: [STA202]
  reports:
    - rule: STA202
      rank: 3
      also: [client-ca-reload-failed, data-dir-inaccessible, peer-certs-missing]
      subject: a file a flag names
      severity: critical
      says: A control plane component exits at startup because it cannot read a file.

- name: openapi-load-failed
  owners: [extension]
  id: A29
  texts: [loading OpenAPI spec for]
  by: [kube-apiserver]
  means: OpenAPI of an aggregated API failed
  reason: APIServiceUnavailable
  effect: routine
  versions: '1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/kube-aggregator/pkg/controllers/openapiv3/controller.go

- name: kms-v1-deprecated
  id: A30
  texts: [KMSv1 is deprecated]
  by: [kube-apiserver]
  means: KMS v1 is in use
  reason: UpgradeNote
  effect: lasting
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/options/encryptionconfig/config.go

- name: endpoint-removal-failed
  id: A31
  texts: [Unable to remove endpoints from kubernetes service]
  by: [kube-apiserver]
  means: The API server could not remove its address from the kubernetes Service
  event: StorageFailed
  reason: DependencyUnavailable
  effect: routine
  versions: '1.31,1.37'
  source: kubernetes/kubernetes pkg/controlplane/controller/kubernetesservice/controller.go
  rules: [HAV104]

- name: kubernetes-service-sync-failed
  id: A32
  texts:
    - 'unable to sync kubernetes service: '
    - 'nable to create initial kubernetes service endpoints: '
  by: [kube-apiserver]
  in: text
  means: The API server cannot add its address to the kubernetes Service
  reason: EndpointsDiffer
  effect: lasting
  sample: 'E0531 23:59:56.332223       1 controller.go:159] unable to sync kubernetes service: etcdserver: request timed out'
  versions: '1.8 to 1.37'
  source: kubernetes/kubernetes pkg/controlplane/controller/kubernetesservice/controller.go
  rules: [HAV104]
  reports:
    - rule: HAV104
      with: [not in the valid range, not within the service CIDR]
      subject: range of Services
      severity: high
      says: The IP of the kubernetes Service is outside kube-apiserver's --service-cluster-ip-range.
      fix:
        - text: Set --service-cluster-ip-range back to the range in which the Services were created. Existing Services keep their addresses.
        - text: Compare the flag with networking.serviceSubnet in kubeadm-config.
          look: kubeadm
          at: grep service-cluster-ip-range /etc/kubernetes/manifests/*.yaml; coldplane kubeadm-config / | grep serviceSubnet
    - rule: HAV104
      with: [is invalid, Invalid value]
      without: [valid range]
      subject: address of the API server
      severity: high
      kind: symptom
      says: kube-apiserver cannot add its address to the kubernetes Service, so pods cannot reach it.
      fix:
        - text: Set --advertise-address to an address of this node that pods can reach. Without the flag, the API server uses the interface with the default route.
          look: host
          at: ip -br address; ip route
        - text: Use the same address as localAPIEndpoint.advertiseAddress in kubeadm's configuration.
          look: kubeadm

- name: storage-backend-unsupported
  id: A35
  texts: [is no longer a supported storage backend]
  by: [kube-apiserver]
  in: text
  means: Storage backend is not supported
  reason: InvalidFlagValue
  effect: fatal
  sample: 'E0531 23:59:00.000000       1 run.go:72] "command failed" err="etcd2 is no longer a supported storage backend"'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/storage/storagebackend/factory/factory.go
  rules: [STA203]

- name: too-many-requests
  id: A40
  texts:
    - Too many requests, please try again later.
    - the server has received too many requests and has asked us to try again later
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
  in: text
  means: 'Request rejected: too many requests'
  reason: Throttled
  effect: lasting
  sample: 'E0531 23:58:00.000000       1 status.go:71] "Unhandled Error" err="Too many requests, please try again later."'
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/filters/priority-and-fairness.go
  rules: [ADM403]

- name: status-429
  id: A88
  texts: ['s) 429 [[']
  by: [kube-apiserver]
  means: Request rejected with status 429 (too many requests)
  event: Answered429
  reason: Throttled
  effect: lasting
  sample: 'I0531 23:59:17.822744      18 wrap.go:42] GET /api/v1/services?limit=500&resourceVersion=0: (445.541µs) 429 [[kube-proxy/v1.9.10 (linux/amd64) kubernetes/1e57adb] 192.0.2.109:52472]'
  versions: '1.8 to 1.18'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/httplog/httplog.go
  rules: [ADM403]

- name: aggregated-api-no-endpoints
  owners: [extension]
  id: A42
  texts: [have no addresses with port name]
  by: [kube-apiserver]
  in: text
  means: Service of an aggregated API has no endpoints
  reason: APIServiceUnavailable
  effect: lasting
  pattern: 'service/(?P<service>[\w.-]+) in "?(?P<namespace>[\w-]+)'
  versions: '1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/kube-aggregator/pkg/controllers/status/remote/remote_available_controller.go
  rules: [ADM201]

- name: aggregated-api-available
  texts: [all checks passed]
  by: [kube-apiserver]
  in: text
  means: An aggregated API is available again
  effect: note
  sample: 'I0531 23:59:15.725564       1 available_controller.go:474] "changing APIService availability" name="v1beta1.metrics.k8s.io" oldStatus=False newStatus=True message="all checks passed" reason="Passed"'
  versions: '1.23'
  source: kubernetes/kubernetes staging/src/k8s.io/kube-aggregator/pkg/controllers/status/available_controller.go
  rules: [ADM201]

- name: client-ca-reload-failed
  id: A43
  texts: [unable to load client CA file]
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
  means: Client CA file could not be reloaded
  reason: FileUnreadable
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/dynamiccertificates/tlsconfig.go
  rules: [STA202, PKI202]

- name: invalid-serving-cert
  id: A44
  texts: [invalid serving cert]
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
  means: Serving certificate or key on disk is not valid
  reason: InvalidCertificate
  effect: lasting
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/dynamiccertificates/tlsconfig.go
  rules: [PKI201]

- name: client-ca-loaded
  id: A45
  texts: [Loaded client CA]
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
  means: Client CA loaded
  effect: note
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/server/dynamiccertificates/tlsconfig.go

- name: watchers-terminated
  id: A46
  texts: [Terminating all watchers from cacher]
  by: [kube-apiserver]
  means: All watchers of a resource were terminated
  event: WatchClosed
  reason: Overloaded
  effect: lasting
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/storage/cacher/cacher.go
  rules: [ADM403]

- name: watch-sync-failed
  id: A48
  texts: [failed to sync with latest state]
  by: [kube-apiserver]
  means: Storage watch could not read the current state
  event: StorageFailed
  reason: DependencyUnavailable
  effect: lasting
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/storage/etcd3/watcher.go
  rules: [QRM101]

- name: watch-channel-error
  id: A49
  texts: [watch chan error]
  by: [kube-apiserver]
  means: Storage watch failed
  event: StorageFailed
  reason: DependencyUnavailable
  effect: lasting
  keys: [err]
  versions: '1.31,1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/storage/etcd3/watcher.go
  rules: [CAP104, QRM106]

- name: storage-backend-unreachable
  id: A50
  texts: ['Unable to create storage backend: config (']
  by: [kube-apiserver]
  in: text
  means: The API server cannot reach etcd at startup
  reason: DependencyUnavailable
  effect: fatal
  timeline: failure
  pattern: '\{\[?(?P<servers>https?://[^\]}]*)\]?.*err \((?P<error>[^)]*)\)'
  sample: 'F0531 23:59:00.000000       1 storage_decorator.go:57] Unable to create storage backend: config (&{etcd3 /registry [https://127.0.0.1:2379]}), err (context deadline exceeded)'
  versions: before 1.22
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/registry/generic/registry/storage_factory.go
  rules: [EXT101, STA201]

- name: request-trace
  texts: ['Trace[…,user-agent:']
  by: [kube-apiserver]
  means: A request took longer than 500 ms
  event: SlowAPIRequest
  effect: note
  pattern: '^Trace\[\d+\]: "(?P<verb>\w+)" (?:.*?client:(?P<client>[^, ]+),.*?)?url:(?P<url>[^, ]+),user-agent:(?P<agent>[^, ]*)(?:.*?,client:(?P<client>[^, ]+))?.*\(total time: (?P<took>[^)]+)\)'
  measure: took
  sample: 'I0531 23:59:00.000000       1 trace.go:236] Trace[7]: "List" accept:*/*,client:10.0.0.9,protocol:HTTP/2.0,resource:pods,scope:cluster,url:/api/v1/pods,user-agent:agent/v1 (linux/amd64),verb:LIST (31-May-2026 23:58:58.000) (total time: 2000ms):'
  source: kubernetes/utils trace/trace.go
  rules: [ADM407]
