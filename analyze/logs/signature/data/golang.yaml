# Messages of Go's standard library and flag parsers.

- name: dns-lookup-failed
  id: G20
  texts: ['dial tcp: lookup ']
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, kubeadm, vip, events]
  in: text
  means: A name could not be resolved
  pattern: 'dial tcp: lookup (?P<host>[^ :]+)(?: on (?P<server>\S+))?: (?P<error>.+)'
  sample: 'E0531 23:58:28.344597    4521 controller.go:193] "Failed to update lease" err="Put \"https://api.k8s.example:6443/apis/coordination.k8s.io/v1\": dial tcp: lookup api.k8s.example on 192.0.2.2:53: no such host"'
  versions: go1.26
  source: golang/go src/net/net.go
  rules: [PKI303]

- name: x509-expired
  id: S01
  texts: ['x509: certificate has expired or is not yet valid']
  by: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, containerd, kubeadm, vip, addon]
  in: text
  means: Certificate is expired or not yet valid
  timeline: failure
  pattern: '(?:(?P<peer>https?://[^/"\\\s]+)\S* )?x509: certificate has expired or is not yet valid:? ?(?P<when>current time \S+ is (?:after|before) [0-9TZ:+-]+)?'
  sample: 'E0531 21:00:00.000001       1 x.go:63] "Unable to authenticate the request" err="x509: certificate has expired or is not yet valid"'
  versions: go1.26
  source: golang/go src/crypto/x509/verify.go
  rules: [PKI101, NOD103]

- name: x509-name-mismatch
  id: S02
  texts:
    - 'x509: certificate is valid for'
    - 'x509: certificate is not valid for any names'
  by: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, containerd, kubeadm, vip, addon]
  in: text
  means: Name missing from the certificate's SANs
  pattern: '(?:(?P<peer>https?://[^/"\\\s]+)\S* )?x509: certificate is'
  sample: 'Unable to connect to the server: x509: certificate is valid for 10.96.0.1, 192.0.2.220, not 192.0.2.219'
  versions: go1.26
  source: golang/go src/crypto/x509/verify.go
  rules: [PKI205]

- name: x509-unknown-authority
  id: S03
  texts: ['x509: certificate signed by unknown authority']
  by: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, containerd, kubeadm, vip, addon]
  in: text
  means: Certificate issuer not trusted
  pattern: '(?:(?P<peer>https?://[^/"\\\s]+)\S* )?x509: certificate signed'
  sample: 'Error from server: Get "https://worker2:10250/containerLogs/default/web-0/web": x509: certificate signed by unknown authority'
  versions: go1.26
  source: golang/go src/crypto/x509/verify.go
  rules: [PKI202, PKI203]

- name: tls-unknown-ca
  id: S04
  texts: [unknown certificate authority]
  by: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, containerd, kubeadm, vip]
  in: text
  means: Peer does not trust this CA
  versions: go1.26
  source: golang/go src/crypto/tls/alert.go
  rules: [PKI202]

- name: tls-handshake-error
  id: S05
  texts: [TLS handshake error from]
  by: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
  in: text
  means: TLS handshake with a client failed
  pattern: 'TLS handshake error from (?P<remote>\S+?): (?P<error>.+)'
  versions: go1.26
  source: golang/go src/net/http/server.go

- name: unknown-flag
  id: S06
  texts:
    - 'unknown flag: '
    - 'flag provided but not defined: '
  by: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, containerd, kubeadm, vip]
  in: text
  own: true
  means: Flag is unknown
  reason: UnknownFlag
  effect: fatal
  timeline: failure
  pattern: '(?:unknown flag|flag provided but not defined): (?P<flag>--?[A-Za-z0-9-]+)'
  sample: 'flag provided but not defined: -bind-adress'
  versions: go1.26
  source: spf13/pflag errors.go
  rules: [STA203, UPG301]

- name: key-mismatch
  id: S07
  texts: [private key does not match public key]
  by: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, vip]
  in: text
  means: Certificate and key do not match
  sample: 'E0531 23:50:00.000000       1 dynamic_serving_content.go:218] key failed with : tls: private key does not match public key'
  versions: go1.26
  source: golang/go src/crypto/tls/tls.go
  rules: [PKI201]

- name: subject-not-allowed
  id: S10
  texts: ['subject with cn=…is not in the allowed list']
  by: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, addon]
  in: text
  means: The name in a certificate is not allowed
  sample: 'E0531 23:59:20.914963       1 authentication.go:65] Unable to authenticate the request due to an error: x509: subject with cn=aggregator is not in the allowed list: [front-proxy-client]'
  versions: '1.8 to 1.37'
  source: kubernetes/kubernetes staging/src/k8s.io/apiserver/pkg/authentication/request/x509/x509.go
  rules: [PKI206]

- name: service-address-unreachable
  id: G21
  texts:
    - 'dial tcp …:443: connect: '
    - 'dial tcp …:443: i/o timeout'
  by: [addon]
  in: text
  means: A pod cannot reach the kubernetes Service
  pattern: 'dial tcp (?P<peer>\S+:443): (?P<error>.+)'
  sample: '    Message:               no response from https://10.96.7.7:443: Get https://10.96.7.7:443: dial tcp 10.96.7.7:443: connect: connection refused'
  versions: go1.26
  source: golang/go src/net/net.go
  rules: [HAV103]

- name: x509-key-usage
  id: S08
  texts: [certificate specifies an incompatible key usage]
  by: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, kubeadm, vip, addon]
  in: text
  means: Certificate has an incompatible key usage
  versions: go1.26
  source: golang/go src/crypto/x509/verify.go
  rules: [PKI206]
