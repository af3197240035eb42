package flagvalue

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze/staticpod"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
)

// relative finds the surveyed limits that only reflect the other flags of the survey.
var relative = lazyregexp.New(`^(?:election-timeout min|heartbeat-interval max|secure-port min|coordinated-leadership-)`)

// examined is the minor version of Kubernetes, or of etcd, on which the relations were tried.
var examined = map[bool]int{false: 34, true: 6}

// A relation is a demand on several flags, which a survey of single flags cannot find. The first of them that is set is blamed.
// Each has a line in testdata/examples.txt that a real program has refused.
type relation struct {
	flags  []string
	why    msg.Text
	broken func(flags) bool
}

const (
	lease = "leader-elect-lease-duration"
	renew = "leader-elect-renew-deadline"
	retry = "leader-elect-retry-period"
)

var relations = slices.Concat(forms, networks, []relation{
	{[]string{renew, lease}, msg.Text("The lease must last longer than the deadline for its renewal."), func(f flags) bool {
		return f.value("leader-elect") == "true" && f.amount(lease) <= f.amount(renew)
	}},
	{[]string{retry, renew}, msg.Text("The deadline for renewing the lease must be more than 1.2 retry periods."), func(f flags) bool {
		return f.value("leader-elect") == "true" && f.amount(renew) <= f.amount(retry)*6/5
	}},
	{[]string{"election-timeout", "heartbeat-interval"}, msg.Text("The election timeout must be at least five heartbeat intervals."), func(f flags) bool {
		return f.amount("election-timeout") < 5*f.amount("heartbeat-interval")
	}},
	{[]string{"tls-min-version", "cipher-suites"}, msg.Text("etcd takes no --cipher-suites if it allows only TLS 1.3."), func(f flags) bool {
		return f.has("cipher-suites") && f.value("tls-min-version") == "TLS1.3"
	}},
	{[]string{"feature-gates"}, msg.Sprintf("It also needs --%s.", msg.Plain("feature-gates=LeaseCheckpoint=true")), func(f flags) bool {
		return f.gateOn("LeaseCheckpointPersist") && !f.gateOn("LeaseCheckpoint") && !f.gateOn("AllAlpha")
	}},
	{[]string{"disable-admission-plugins", "enable-admission-plugins"}, msg.Text("A plugin cannot be both enabled and disabled."), func(f flags) bool {
		return slices.ContainsFunc(f.list("disable-admission-plugins"), func(p string) bool { return slices.Contains(f.list("enable-admission-plugins"), p) })
	}},
	{[]string{"tls-cipher-suites", "tls-min-version"}, msg.Text("HTTP/2 needs an ECDHE suite with AES_128_GCM_SHA256."), func(f flags) bool {
		suites := f.value("tls-cipher-suites")
		return suites != "" && f.value("tls-min-version") != "VersionTLS13" && f.value("disable-http2-serving") != "true" &&
			!strings.Contains(suites, "ECDHE_RSA_WITH_AES_128_GCM_SHA256") && !strings.Contains(suites, "ECDHE_ECDSA_WITH_AES_128_GCM_SHA256")
	}},
	needs("oidc-issuer-url", "", "oidc-client-id"),
	{[]string{"oidc-client-id", "oidc-username-claim", "oidc-groups-claim", "oidc-ca-file"}, msg.Sprintf("It also needs --%s.", "oidc-issuer-url"), func(f flags) bool {
		return !f.has("oidc-issuer-url") && (f.has("oidc-client-id") || f.minor >= 29)
	}},
	needs("authorization-mode", "Webhook", "authorization-webhook-config-file"),
	needs("authorization-mode", "ABAC", "authorization-policy-file"),
	needs("enable-admission-plugins", "EventRateLimit", "admission-control-config-file"),
	needs("enable-admission-plugins", "ImagePolicyWebhook", "admission-control-config-file"),
	needs("encryption-provider-config-automatic-reload", "true", "encryption-provider-config"),
	needsItem("authorization-webhook-config-file", "authorization-mode", "Webhook"),
	needsItem("authorization-policy-file", "authorization-mode", "ABAC"),
	needsItem("vmodule", "logging-format", "text"),
	excludes("enable-admission-plugins", "admission-control"),
	excludes("cluster-signing-cert-file", "cluster-signing-kubelet-serving-cert-file", "cluster-signing-kubelet-client-cert-file",
		"cluster-signing-kube-apiserver-client-cert-file", "cluster-signing-legacy-unknown-cert-file"),
	{[]string{"tls-cert-file", "tls-private-key-file"}, msg.Text("A certificate and its key must be given together."), func(f flags) bool {
		return f.component != staticpod.APIServer && f.has("tls-cert-file") != f.has("tls-private-key-file") // kubeadm gives the API server both
	}},
	{[]string{"authorization-mode"}, msg.Text("It names a mode twice."), func(f flags) bool {
		modes := f.list("authorization-mode")
		return len(slices.Compact(slices.Sorted(slices.Values(modes)))) < len(modes)
	}},
	{[]string{"tls-max-version", "tls-min-version"}, msg.Text("The highest version of TLS is below the lowest."), func(f flags) bool {
		return f.has("tls-max-version") && f.value("tls-max-version") < f.value("tls-min-version")
	}},
	{[]string{"enable-log-rotation", "log-outputs"}, msg.Text("Rotation needs exactly one file in --log-outputs."), func(f flags) bool {
		files := slices.DeleteFunc(f.list("log-outputs"), func(o string) bool { return o == "default" || o == "stderr" || o == "stdout" })
		return f.value("enable-log-rotation") == "true" && len(files) != 1
	}},
})

// needsItem is the relation of a flag to an item that another flag must have, if that is set.
func needsItem(flag, other, item string) relation {
	return relation{[]string{flag, other}, msg.Sprintf("It also needs --%s.", other+"="+item), func(f flags) bool {
		return f.has(flag) && f.has(other) && !slices.Contains(f.list(other), item)
	}}
}

// excludes is the relation of a flag to others that are refused beside it.
func excludes(flag string, others ...string) relation {
	return relation{others, msg.Sprintf("It cannot be combined with --%s.", flag), func(f flags) bool { return f.has(flag) }}
}

// gateForFlag has the feature gates that replace flags in etcd 3.6, the only release with both (its ExperimentalFlagToFeatureMap).
var gateForFlag = map[string]string{
	"experimental-stop-grpc-service-on-defrag":       "StopGRPCServiceOnDefrag",
	"experimental-initial-corrupt-check":             "InitialCorruptCheck",
	"experimental-compact-hash-check-enabled":        "CompactHashCheck",
	"experimental-txn-mode-write-with-shared-buffer": "TxnModeWriteWithSharedBuffer",
	"experimental-enable-lease-checkpoint":           "LeaseCheckpoint",
	"experimental-enable-lease-checkpoint-persist":   "LeaseCheckpointPersist",
}

// graduated returns the relations of etcd's experimental flags to their successors.
func (f flags) graduated() (out []relation) {
	for _, name := range slices.Sorted(maps.Keys(f.byName)) {
		if successor, ok := strings.CutPrefix(name, "experimental-"); ok && f.component == staticpod.Etcd && f.minor == 6 {
			out = append(out, excludes(successor, name))
			if gate := gateForFlag[name]; gate != "" && strings.Contains(f.value("feature-gates"), gate) {
				out = append(out, relation{[]string{name}, msg.Sprintf("It cannot be combined with --%s.", "feature-gates="+gate), func(flags) bool { return true }})
			}
		}
	}
	return out
}

// needs is the relation of a flag, or of one of its items, to another flag without which it is refused.
func needs(flag, item, other string) relation {
	return relation{[]string{flag}, msg.Sprintf("It also needs --%s.", other), func(f flags) bool {
		return !f.has(other) && (item == "" || slices.Contains(f.list(flag), item))
	}}
}

func (f flags) list(name string) []string { return staticpod.Flag{Value: f.value(name)}.List() }

// gateOn reports that --feature-gates turns a gate on.
func (f flags) gateOn(gate string) (on bool) {
	for _, item := range f.list("feature-gates") {
		if value, ok := strings.CutPrefix(item, gate+"="); ok {
			on, _ = strconv.ParseBool(value)
		}
	}
	return on
}
