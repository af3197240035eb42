package drift

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
)

// harmlessField reports that a kubelet is known to run with a field's value on any node that kubeadm supports,
// or that a rule judges the field. minor is the target, and fields are typedFields of the whole configuration.
func harmlessField(fields map[string]string, pointer string, minor int) bool {
	value := fields[pointer]
	text, unquoted := strconv.Unquote(value)
	number := func(pointer, usual string) int {
		n, err := strconv.Atoi(cmp.Or(fields[pointer], usual))
		if err != nil {
			return -1
		}
		return n
	}
	within := func(low, high string) bool {
		if !matches(`\d{1,12}(\.\d)?[a-zA-Z]{0,2}`, text) { // a comparison with a huge exponent would not end
			return false
		}
		q, err := resource.ParseQuantity(text)
		return err == nil && q.Cmp(resource.MustParse(low)) >= 0 && q.Cmp(resource.MustParse(high)) <= 0
	}
	switch pointer {
	case "/maxPods":
		return number(pointer, "") >= 30
	case "/containerLogMaxFiles":
		return number(pointer, "") >= 2
	case "/podPidsLimit":
		return value == "-1" || number(pointer, "") >= 1024
	case "/registryPullQPS", "/registryBurst", "/eventRecordQPS", "/eventBurst", "/kubeAPIQPS", "/kubeAPIBurst":
		return number(pointer, "") >= 5
	case "/imageGCHighThresholdPercent", "/imageGCLowThresholdPercent":
		low, high := number("/imageGCLowThresholdPercent", "80"), number("/imageGCHighThresholdPercent", "85")
		return 0 < low && low < high && high <= 100
	case "/serializeImagePulls", "/maxParallelImagePulls":
		parallel := number("/maxParallelImagePulls", "1")
		return parallel >= 1 && fields["/serializeImagePulls"] == "false" || parallel == 1 && cmp.Or(fields["/serializeImagePulls"], "true") == "true"
	case "/containerLogMaxSize":
		return within("1Mi", "10Gi")
	case "/systemReserved/memory", "/kubeReserved/memory": // kubeadm demands 1,700 MB and 2 CPUs
		return within("0", "512Mi")
	case "/evictionHard/memory.available":
		return within("0", "500Mi")
	case "/systemReserved/cpu", "/kubeReserved/cpu":
		return within("0", "500m")
	case "/runtimeRequestTimeout", "/streamingConnectionIdleTimeout", "/evictionPressureTransitionPeriod":
		d, _ := time.ParseDuration(text) // 0 if it is none
		return unquoted == nil && d >= 30*time.Second
	}
	if gate, ok := strings.CutPrefix(pointer, "/featureGates/"); ok {
		return defaultGate("kubelet", gate+"="+value, minor)
	}
	form, known := kubeletForms[pointer]
	return known && matches(form, value)
}

// kubeletForms are patterns of harmless values, as typedFields writes them: what kubeadm sets by itself, then other fields.
var kubeletForms = map[string]string{
	"/apiVersion":                       `"kubelet\.config\.k8s\.io/v1beta1"`,
	"/kind":                             `"KubeletConfiguration"`,
	"/authentication/anonymous/enabled": `false`,
	"/authentication/webhook/enabled":   `true`,
	"/authentication/x509/clientCAFile": `"/etc/kubernetes/pki/ca\.crt"`,
	"/authorization/mode":               `"Webhook"`,
	"/cgroupDriver":                     `"(systemd|cgroupfs)"`,
	"/clusterDNS":                       `\["(10|100|172|192)\.\d+\.\d+\.10"\]`,
	"/clusterDomain":                    `"cluster\.local"`,
	"/healthzBindAddress":               `"(127\.0\.0\.1|0\.0\.0\.0)"`,
	"/healthzPort":                      `10248`,
	"/rotateCertificates":               `true`,
	"/staticPodPath":                    `"/etc/kubernetes/manifests"`,
	"/allowedUnsafeSysctls":             `\[("(net\.[a-z0-9_.]*|kernel\.(shm|msg)[a-z_]*|fs\.mqueue\.[a-z_]*)\*?",?)*\]`,
	"/cpuManagerPolicy":                 `"none"`,
	"/memoryManagerPolicy":              `"None"`,
	"/topologyManagerPolicy":            `"none"`,
	"/failCgroupV1":                     `true|false`,
	"/failSwapOn":                       `true|false`,
	"/makeIPTablesUtilChains":           `true|false`,
	"/enableProfilingHandler":           `true|false`,
	"/protectKernelDefaults":            `false`,
	"/serverTLSBootstrap":               `false`,
	"/evictionHard/nodefs.available":    `"(\d|10)%"`,
	"/evictionHard/nodefs.inodesFree":   `"[0-5]%"`,
	"/evictionHard/imagefs.available":   `"(\d|1[0-5])%"`,
	"/evictionHard/imagefs.inodesFree":  `"[0-5]%"`,
	"/readOnlyPort":                     `0`,
	"/logging/verbosity":                `\d`,
	"/tlsMinVersion":                    `"VersionTLS1[23]"`,
}
