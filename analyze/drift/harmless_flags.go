package drift

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/internal/model/flagvalue"
)

// HarmlessFlag reports that a component is known to work with a new value of a flag.
// now and after are its pods before and after the upgrade, and minor is its own minor version afterwards.
func HarmlessFlag(now, after *staticpod.Pod, name, value string, minor int) bool {
	present, set := now.Flag(name)
	usual := releases.Default(now.Component(), name)
	if form, known := flagForms[name]; known {
		return matches(form, value)
	}
	if harmless, listed := listItems[name]; listed {
		return !slices.ContainsFunc(staticpod.Flag{Value: value}.List(), func(item string) bool {
			if name == "feature-gates" && defaultGate(now.Component(), item, minor) {
				return false
			}
			return !slices.Contains(present.List(), item) && !matches(harmless, item)
		})
	}
	switch {
	case name == "audit-log-path":
		return value == "-" || matches(`/.*\.\w+`, value) && !after.Resolve(after.Main(), value).ReadOnly
	case name == "audit-policy-file": // its content is for the caller to validate
		return path.IsAbs(value)
	case !set && usual != "" && value == usual:
		return true
	case !flagvalue.Accepts(now.Component(), name, value, minor):
		return false
	case matches(anyValue, name):
		return true
	case strings.HasSuffix(name, "cipher-suites"): // this one serves HTTP/2 with kubeadm's RSA keys
		return slices.Contains(strings.Split(value, ","), "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256")
	case name == "quota-backend-bytes":
		return amount(value, "1") >= max(amount(present.Value, "1"), 2<<30)
	case strings.HasSuffix(name, "-port"), name == "leader-elect-retry-period":
		return false
	case amount(usual, usual) > 0: // a limit or a timer, near its default
		ratio := amount(value, usual) / amount(usual, usual)
		return 0.25 <= ratio && ratio <= 10
	}
	return false
}

// anyValue matches the flags of which every value that the program accepts is harmless.
const anyValue = `(contention-)?profiling|enable-aggregator-routing|audit-log-(compress|format|max\w+)|terminated-pod-gc-threshold|logging-format|log-level|tls-min-version`

// HarmlessIfAccepted reports a flag about which the only doubt is whether the component starts with its value.
func HarmlessIfAccepted(now *staticpod.Pod, name string) bool {
	_, hasIssuer := now.Flag("oidc-issuer-url")
	return matches(anyValue+`|audit-policy-file|audit-log-(truncate|batch)-.*|vmodule|log-format|log-flush-frequency|tracing-config-file|goaway-chance`, name) || strings.HasPrefix(name, "oidc-") && !hasIssuer
}

// defaultGate reports that an item such as Name=true states a feature gate's default.
func defaultGate(component, item string, minor int) bool {
	name, value, _ := strings.Cut(item, "=")
	presence, gate, _ := releases.GateOf(component, name, minor)
	return presence == releases.Present && value == strconv.FormatBool(gate.Default)
}

// amount is a whole number or a duration, whichever like is. It is 0 for anything else.
func amount(value, like string) float64 {
	if matches(`\d+`, like) {
		n, _ := strconv.ParseInt(value, 10, 64)
		return float64(n)
	}
	d, _ := time.ParseDuration(value)
	return float64(d)
}

func matches(pattern, value string) bool {
	return regexp.MustCompile("^(?:" + pattern + ")$").MatchString(value)
}

// listItems are the flags whose items may be dropped, with the pattern of those that may be added.
var listItems = map[string]string{
	"feature-gates":             `ExtendWebSocketsToKubelet=false`, // as before 1.36, which cri-dockerd needs
	"runtime-config":            ``,
	"disable-admission-plugins": ``,
	"enable-admission-plugins": `NodeRestriction|AlwaysPullImages|DenyServiceExternalIPs|ExtendedResourceToleration|PodNodeSelector|` +
		`NamespaceLifecycle|LimitRanger|ServiceAccount|ResourceQuota|PodSecurity|Priority|DefaultStorageClass|DefaultTolerationSeconds|(Mutating|Validating)AdmissionWebhook`,
}

// flagForms are patterns of harmless values.
var flagForms = map[string]string{
	"authorization-mode":              `Node,RBAC|RBAC,Node`,
	"controllers":                     `\*(,bootstrapsigner|,tokencleaner)*`,
	"bind-address":                    `0\.0\.0\.0|::`,
	"listen-metrics-urls":             `http://(0\.0\.0\.0|127\.0\.0\.1):2381`,
	"service-node-port-range":         `([12]\d{4}|30000)-(32767|[45]\d{4})`,
	"kubelet-preferred-address-types": `InternalIP(,Hostname|,(In|Ex)ternal(IP|DNS))*`,
	"audit-log-mode":                  `batch|blocking`,
	"event-ttl":                       `[1-9]\d{0,5}[mh](0m)?(0s)?`,
	"node-monitor-grace-period":       `[2-9]\ds|[1-9]\d\ds|[1-9]m(0s)?`,
	"v":                               `\d`,
	"snapshot-count":                  `[1-9]\d{3,5}`,
	"auto-compaction-mode":            `periodic`,
	"auto-compaction-retention":       `\d{1,6}[hm]?`,
	"metrics":                         `basic|extensive`,
}
