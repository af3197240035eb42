package render

import (
	"strings"

	"coldplane/internal/text/msg"
)

// Loss says what is lost when kubeadm undoes a change, and whether it is about
// data, identity or who may do what rather than tuning.
func Loss(component string, c Change) (what string, grave bool) {
	text, grave := LossMessage(component, c)
	return text.String(), grave
}

// LossMessage is Loss as a translatable message.
func LossMessage(component string, c Change) (what msg.Text, grave bool) {
	switch c.Kind {
	case FlagChange:
		name := strings.TrimPrefix(c.Item, "--")
		if l, ok := flagLosses()[component+" "+name]; ok {
			if name == "quota-backend-bytes" {
				return quotaLoss(msg.Plain(c.Want)), l.grave
			}
			return l.what, l.grave
		}
		for _, p := range prefixLosses() {
			if strings.HasPrefix(name, p.prefix) {
				return p.what, p.grave
			}
		}
		if name == "feature-gates" {
			return msg.Text("manually set feature gates revert to their defaults"), false
		}
	case MountChange:
		p := strings.TrimPrefix(c.Item, "mount ")
		switch {
		case component == etcd && c.Have != "" && c.Want == "":
			return msg.Text("etcd loses access to this host directory"), false
		case component == etcd && !strings.Contains(p, "pki"):
			return msg.Text("etcd starts with a different host directory"), true
		case c.Have == "":
			return msg.Text("the directory is mounted again"), false
		case c.Want == "":
			return msg.Text("the component does not start if a flag still refers to a file under this path"), false
		}
		return msg.Text("the component reads different files under this path"), true
	case EnvChange:
		switch c.Item {
		case "env ETCD_QUOTA_BACKEND_BYTES":
			return quotaLoss(msg.Plain(c.Want)), true
		case "env ETCD_DATA_DIR":
			return msg.Text("etcd starts with a different data directory"), true
		}
		return msg.Text("the setting in this environment variable is lost"), false
	case ImageChange:
		return msg.Text("the image is pulled from a different registry, which an offline node may not reach"), false
	case ProbeChange:
		return msg.Text("the probe reverts to kubeadm's thresholds"), false
	case OtherChange:
		switch {
		case strings.HasPrefix(c.Item, "container "):
			return msg.Text("the extra container is removed"), false
		case c.Item == "resources":
			return msg.Text("requests and limits revert to kubeadm's defaults"), false
		case c.Item == "hostAliases" || c.Item == "dnsPolicy" || c.Item == "dnsConfig":
			return msg.Text("host names that depend on this setting no longer resolve"), false
		}
	}
	return "", false
}

// quotaLoss names the quota that comes back; without a flag etcd's own default
// holds (server/storage/quota.go, DefaultQuotaBytes).
func quotaLoss(want msg.Text) msg.Text {
	if want == "" {
		want = msg.Text("etcd's default of 2 GiB")
	}
	return msg.Sprintf("the database quota changes to %s, above which etcd rejects writes", want)
}

type loss struct {
	what  msg.Text
	grave bool
}

func flagLosses() map[string]loss {
	return map[string]loss{
		"etcd data-dir":                                              {msg.Text("etcd starts with the data directory from kubeadm-config"), true},
		"etcd quota-backend-bytes":                                   {msg.Text("the etcd database quota changes"), true},
		"etcd auto-compaction-retention":                             {msg.Text("only kube-apiserver compacts the history"), false},
		"etcd auto-compaction-mode":                                  {msg.Text("only kube-apiserver compacts the history"), false},
		"etcd listen-client-urls":                                    {msg.Text("clients can no longer reach etcd at the added addresses"), true},
		"etcd advertise-client-urls":                                 {msg.Text("etcd advertises a different client address"), true},
		"etcd listen-peer-urls":                                      {msg.Text("etcd listens for peers on different addresses"), true},
		"etcd initial-advertise-peer-urls":                           {msg.Text("etcd advertises a different peer address"), true},
		"etcd listen-metrics-urls":                                   {msg.Text("monitoring can no longer scrape etcd's metrics"), false},
		"etcd heartbeat-interval":                                    {msg.Text("election timing reverts to the defaults for a fast network"), false},
		"etcd election-timeout":                                      {msg.Text("election timing reverts to the defaults for a fast network"), false},
		"kube-apiserver etcd-servers":                                {msg.Text("the API server connects to different etcd endpoints"), true},
		"kube-apiserver encryption-provider-config":                  {msg.Text("Secrets are written in plain text and encrypted ones cannot be read"), true},
		"kube-apiserver encryption-provider-config-automatic-reload": {msg.Text("a changed encryption configuration needs a restart"), false},
		"kube-apiserver service-account-issuer":                      {msg.Text("tokens from the current issuer are rejected and new tokens have a different issuer"), true},
		"kube-apiserver service-account-key-file":                    {msg.Text("tokens signed with the current key are rejected"), true},
		"kube-apiserver service-account-signing-key-file":            {msg.Text("tokens are signed with a different key"), true},
		"kube-apiserver service-cluster-ip-range":                    {msg.Text("Services outside the range become invalid"), true},
		"kube-apiserver service-node-port-range":                     {msg.Text("NodePorts outside the default range are rejected"), true},
		"kube-apiserver api-audiences":                               {msg.Text("tokens for the custom audiences are rejected"), true},
		"kube-apiserver authorization-mode":                          {msg.Text("different authorization rules apply"), true},
		"kube-apiserver authorization-config":                        {msg.Text("different authorization rules apply"), true},
		"kube-apiserver authentication-config":                       {msg.Text("users of the external identity provider cannot log in"), true},
		"kube-apiserver authentication-token-webhook-config-file":    {msg.Text("users of the token webhook cannot log in"), true},
		"kube-apiserver anonymous-auth":                              {msg.Text("anonymous authentication reverts to its default"), true},
		"kube-apiserver client-ca-file":                              {msg.Text("client certificates from the current CA are rejected"), true},
		"kube-apiserver enable-admission-plugins":                    {msg.Text("the added admission plugins no longer validate or mutate requests"), true},
		"kube-apiserver disable-admission-plugins":                   {msg.Text("the disabled admission plugins are enabled again"), true},
		"kube-apiserver admission-control-config-file":               {msg.Text("admission plugins lose their configuration"), true},
		"kube-apiserver runtime-config":                              {msg.Text("manually enabled API versions are no longer served"), true},
		"kube-apiserver advertise-address":                           {msg.Text("the API server advertises a different address"), true},
		"kube-apiserver secure-port":                                 {msg.Text("the API server listens on a different port"), true},
		"kube-apiserver tls-cert-file":                               {msg.Text("the API server presents a different certificate, which may lack some SANs"), true},
		"kube-apiserver tls-private-key-file":                        {msg.Text("the API server presents a different certificate"), true},
		"kube-apiserver tls-sni-cert-key":                            {msg.Text("clients of the SNI host names get a certificate without those SANs"), true},
		"kube-apiserver event-ttl":                                   {msg.Text("events expire after one hour again"), false},
		"kube-apiserver max-requests-inflight":                       {msg.Text("the limit on concurrent requests reverts to its default"), false},
		"kube-apiserver max-mutating-requests-inflight":              {msg.Text("the limit on concurrent requests reverts to its default"), false},
		"kube-apiserver profiling":                                   {msg.Text("profiling is enabled again"), false},
		"kube-apiserver cloud-provider":                              {msg.Text("the cloud provider configuration changes"), true},
		"kube-controller-manager cluster-cidr":                       {msg.Text("new nodes get pod CIDRs from a different network"), true},
		"kube-controller-manager allocate-node-cidrs":                {msg.Text("the allocation of pod CIDRs to nodes changes"), true},
		"kube-controller-manager node-cidr-mask-size":                {msg.Text("new nodes get pod CIDRs of a different size"), true},
		"kube-controller-manager service-cluster-ip-range":           {msg.Text("Services and pods may get overlapping ranges"), true},
		"kube-controller-manager cluster-signing-cert-file":          {msg.Text("certificates are signed by a different CA"), true},
		"kube-controller-manager cluster-signing-key-file":           {msg.Text("certificates are signed by a different CA"), true},
		"kube-controller-manager service-account-private-key-file":   {msg.Text("tokens are signed with a different key"), true},
		"kube-controller-manager root-ca-file":                       {msg.Text("pods receive a different root CA"), true},
		"kube-controller-manager cloud-provider":                     {msg.Text("the cloud provider configuration changes"), true},
		"kube-controller-manager bind-address":                       {msg.Text("metrics are served on loopback only"), false},
		"kube-controller-manager controllers":                        {msg.Text("a different set of controllers runs"), true},
		"kube-controller-manager terminated-pod-gc-threshold":        {msg.Text("garbage collection of terminated pods reverts to its default threshold"), false},
		"kube-scheduler bind-address":                                {msg.Text("metrics are served on loopback only"), false},
		"kube-scheduler config":                                      {msg.Text("the custom scheduler configuration is no longer read"), true},
	}
}

type prefixLoss struct {
	prefix string
	loss
}

func prefixLosses() []prefixLoss {
	return []prefixLoss{
		{"audit-", loss{msg.Text("audit logging stops or changes"), true}},
		{"oidc-", loss{msg.Text("users of the OpenID provider cannot log in"), true}},
		{"requestheader-", loss{msg.Text("authentication of aggregated APIs and front proxies changes"), true}},
		{"tls-", loss{msg.Text("the TLS settings change"), false}},
		{"cipher-suites", loss{msg.Text("the TLS settings change"), false}},
		{"etcd-", loss{msg.Text("the API server's connection to etcd changes"), true}},
		{"kubelet-", loss{msg.Text("the API server's connections to kubelets change"), false}},
		{"leader-elect", loss{msg.Text("the leader election settings change"), false}},
		{"experimental-", loss{msg.Text("the etcd feature reverts to its default"), false}},
		{"feature-gates", loss{msg.Text("manually set feature gates revert to their defaults"), false}},
	}
}
