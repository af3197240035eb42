package flagvalue

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/kubelet/config/v1beta1"
	"k8s.io/utils/ptr"
	sigsjson "sigs.k8s.io/json"

	"coldplane/analyze/kubelet"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/text/msg"
)

// KubeletRefusal returns the field for which the kubelet refuses its configuration, or "", and why.
// Only the types are the kubelet's own: its validator is not published.
func KubeletRefusal(config *kubelet.Config) (field string, why msg.Text) {
	var c v1beta1.KubeletConfiguration
	for _, doc := range config.Docs() {
		var fields map[string]json.RawMessage
		if doc.DecodeMasked(&fields) != nil {
			return "", ""
		}
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			one, _ := json.Marshal(map[string]json.RawMessage{name: fields[name]}) // it was read from JSON
			if !bytes.Contains(one, []byte(masked.Unknown)) && sigsjson.UnmarshalCaseSensitivePreserveInts(one, &c) != nil {
				return name, msg.Text("Its value is of the wrong type, or has a wrong unit.")
			}
		}
	}
	for _, d := range kubeletDemands(&c) {
		if !d.met {
			return d.field, d.why
		}
	}
	return "", ""
}

type demand struct {
	field string
	met   bool
	why   msg.Text
}

func kubeletDemands(c *v1beta1.KubeletConfiguration) []demand {
	high, low := ptr.Deref(c.ImageGCHighThresholdPercent, 85), ptr.Deref(c.ImageGCLowThresholdPercent, 80)
	ungraced := slices.ContainsFunc(slices.Collect(maps.Keys(c.EvictionSoft)), func(signal string) bool { return c.EvictionSoftGracePeriod[signal] == "" })
	return []demand{
		{"imageGCHighThresholdPercent", high <= 100, msg.Sprintf("It must be at most %s.", "100")},
		{"imageGCHighThresholdPercent", low < high, msg.Sprintf("It must be above imageGCLowThresholdPercent, which is %d.", low)},
		{"containerLogMaxFiles", ptr.Deref(c.ContainerLogMaxFiles, 5) > 1, msg.Sprintf("It must be at least %s.", "2")},
		{"maxParallelImagePulls", ptr.Deref(c.MaxParallelImagePulls, 1) <= 1 || !ptr.Deref(c.SerializeImagePulls, false), msg.Text("It needs serializeImagePulls: false.")},
		{"shutdownGracePeriodCriticalPods", c.ShutdownGracePeriodCriticalPods.Duration <= c.ShutdownGracePeriod.Duration, msg.Text("It must not be longer than shutdownGracePeriod.")},
		{"evictionSoft", !ungraced, msg.Text("Each signal needs its evictionSoftGracePeriod.")},
		quantities("containerLogMaxSize", map[string]string{"": cmp.Or(c.ContainerLogMaxSize, "10Mi")}),
		quantities("systemReserved", c.SystemReserved), quantities("kubeReserved", c.KubeReserved),
		quantities("evictionHard", c.EvictionHard), quantities("evictionSoft", c.EvictionSoft),
	}
}

func quantities(field string, values map[string]string) demand {
	invalid := slices.ContainsFunc(slices.Collect(maps.Values(values)), func(value string) bool {
		if strings.ContainsAny(value, "eE") { // a huge exponent would not end
			return false
		}
		_, err := resource.ParseQuantity(strings.TrimSuffix(value, "%"))
		return err != nil
	})
	return demand{field, !invalid, msg.Text("It takes quantities such as 500Mi or 1G.")}
}
