package redact

import (
	"bytes"
	"regexp"
	"strings"
	"sync"

	"coldplane/bundle/decode/kubevalue"
	"coldplane/internal/text/lazyregexp"
)

// eventMessages are what the kubelet, the scheduler and the built-in controllers say in Events.
// Each is a whole message, or with "…" the part before free text, such as the output of a probe.
var eventMessages = []string{
	`Successfully assigned <name>/<name> to <name>`,
	`<n>/<n> nodes are available: <unfit>…`,
	`no nodes available to schedule pods`,
	`skip schedule deleting pod: <name>/<name>`,
	`Preempted by pod <name> on node <name>`,

	`Pulling image "<image>"`,
	`Successfully pulled image "<image>"…`,
	`Successfully pulled image "<image>" in <duration> (<duration> including waiting)…`,
	`Successfully pulled image "<image>" in <duration> (<duration> including waiting). Image size: <n> bytes.`,
	`Container image "<image>" already present on machine`,
	`Container image "<image>" already present on machine and can be accessed by the pod`,
	`Container image "<image>" is not present with pull policy of Never`,
	`Failed to pull image "<image>": …`,
	`Back-off pulling image "<image>"`,
	`Error: ErrImagePull`, `Error: ImagePullBackOff`, `Error: ErrImageNeverPull`, `Error: InvalidImageName`,
	`Error: <kind> "<name>" not found`,
	`Created container <name>`, `Created container: <name>`, `Started container <name>`, `Stopping container <name>`,
	`Container created`, `Container started`,
	`Container <name> failed <probe> probe, will be restarted`,
	`Container <name> definition changed, will be restarted`,
	`Back-off restarting failed container`,
	`Back-off restarting failed container <name> in pod <name>_<name>(<name>)`,
	`<probe> probe failed: …`, `<probe> probe errored: …`, `<probe> probe warning: …`,
	`<probe> probe failed: HTTP probe failed with statuscode: <n>`,
	`Pod sandbox changed, it will be killed and re-created.`,
	`Failed to create pod sandbox: …`, `network is not ready: …`,
	`The node was low on resource: <resource>. …`,

	`MountVolume.SetUp failed for volume "<name>" : …`,
	`MountVolume.SetUp failed for volume "<name>" : <kind> "<name>" not found`,
	`MountVolume.MountDevice failed for volume "<name>" : …`,
	`AttachVolume.Attach failed for volume "<name>" : …`,
	`AttachVolume.Attach succeeded for volume "<name>" …`,
	`Multi-Attach error for volume "<name>" …`,
	`Unable to attach or mount volumes: …`,
	`waiting for first consumer to be created before binding`,
	`no persistent volumes available for this claim and no storage class is set`,
	`storageclass.storage.k8s.io "<name>" not found`,
	`External provisioner is provisioning volume for claim "<name>/<name>"`,
	`Successfully provisioned volume <name>`,
	`failed to provision volume with StorageClass "<name>": …`,

	`Starting kubelet.`, `Updated Node Allocatable limit across pods`, `invalid capacity 0 on image filesystem`,
	`Node <name> status is now: <state>`, `Node is not ready`,
	`Node <name> event: Registered Node <name> in Controller`,
	`Node <name> event: Removing Node <name> from Controller`,
	`Node <name> has been rebooted, boot id: <name>`,
	`Attempting to reclaim <resource>`,
	`Marking for deletion Pod <name>/<name>`, `Cancelling deletion of Pod <name>/<name>`,

	`Scaled <way> replica set <name> to <n>`, `Scaled <way> replica set <name> to <n> from <n>`, `Scaled <way> replica set <name> from <n> to <n>`,
	`Created pod: <name>`, `Deleted pod: <name>`,
	`<verb> Pod <name> in StatefulSet <name> successful`,
	`<verb> Claim <name> Pod <name> in StatefulSet <name> success`,
	`Error creating: …`,
	`Error creating: pods "<name>" is forbidden: …`,
	`Error creating: pods "<name>" is forbidden: exceeded quota: <name>, …`,
	`Error creating: pods "<name>" is forbidden: violates PodSecurity …`,
	`Error creating: pods "<name>" is forbidden: error looking up service account <name>/<name>: <kind> "<name>" not found`,
	`Error creating: Internal error occurred: failed calling webhook "<name>": …`,
	`Error creating: admission webhook "<name>" denied the request: …`,
	`Created job <name>`, `Deleted job <name>`, `Saw completed job: <name>, …`,
	`Job completed`, `Job suspended`, `Job resumed`, `Job has reached the specified backoff limit`, `Job was active longer than specified deadline`,
	`New size: <n>; reason: …`,
	`New size: <n>; reason: All metrics below target`,
	`New size: <n>; reason: <resource> resource utilization (percentage of request) above target`,
	`failed to get <resource> utilization: …`,
	`No matching pods found`,
	`Ensuring load balancer`, `Ensured load balancer`, `Deleting load balancer`, `Deleted load balancer`, `Error syncing load balancer: …`,
}

const (
	resourcePattern = `(?:cpu|memory|ephemeral-storage|pids|inodes|[a-z.]+/gpu)`
	// unfitPattern matches the scheduler's list of reasons, up to the first unknown one.
	unfitPattern = `(?:[,.] ?|\d{1,5} |preemption: |\d{1,5}/\d{1,5} nodes are available: |Insufficient ` + resourcePattern + `|Too many pods|` +
		`node\(s\) (?:were unschedulable|had untolerated taint(?:\(s\)| \{[a-z0-9./-]+: [a-z]*\})|had volume node affinity conflict|` +
		`didn't have free ports for the requested pod ports|didn't find available persistent volumes to bind|` +
		`didn't match (?:Pod's node affinity/selector|pod (?:anti-)?affinity rules|pod topology spread constraints))|` +
		`pod has unbound immediate PersistentVolumeClaims|no new claims to deallocate|Preemption is not helpful for scheduling|No preemption victims found for incoming pod)*`
)

// An eventForm is a compiled entry of eventMessages.
type eventForm struct {
	prefix  []byte
	pattern *lazyregexp.Regexp
}

var eventForms = sync.OnceValue(func() (forms []eventForm) {
	placeholders := strings.NewReplacer(
		"<name>", `[a-z0-9][a-z0-9.-]*`,
		"<n>", `\d{1,12}`,
		"<duration>", `(?:[\d.]+(?:h|m|s|ms|µs))+`,
		"<image>", `[a-z0-9.-]+(?::\d{1,5}/)?[a-z0-9._/-]*(?::[\w.-]+)?(?:@sha256:[0-9a-f]{64})?`,
		"<kind>", `(?:secret|configmap|serviceaccount)`,
		"<probe>", `(?i:liveness|readiness|startup)`,
		"<verb>", `(?i:create|delete)`,
		"<way>", `(?:up|down)`,
		"<state>", `Node(?:(?:Not)?(?:Ready|Schedulable)|Has(?:Sufficient|Insufficient)(?:Memory|PID)|Has(?:No)?DiskPressure)`,
		"<resource>", resourcePattern,
		"<unfit>", unfitPattern)
	for _, message := range eventMessages {
		message, open := strings.CutSuffix(message, "…")
		prefix, _, _ := strings.Cut(message, "<")
		pattern := "^" + placeholders.Replace(regexp.QuoteMeta(message))
		if !open {
			pattern += "$"
		}
		forms = append(forms, eventForm{[]byte(prefix), lazyregexp.New(pattern)})
	}
	return forms
})

// errorEnds are fixed words that stay at the end of a standard message's free text.
var errorEnds = []string{": connection refused", ": connection reset by peer", ": no route to host", ": no such host", ": i/o timeout", ": not found",
	": context deadline exceeded", " (Client.Timeout exceeded while awaiting headers)", ": timed out waiting for the condition",
	": permission denied", ": no such file or directory", ": no space left on device", ": 401 Unauthorized", ": 403 Forbidden"}

// maskEventMessage overwrites all of a message that is not among eventMessages.
func maskEventMessage(b []byte) {
	b = bytes.TrimPrefix(b, []byte("(combined from similar events): "))
	known := 0
	for _, form := range eventForms() {
		if !bytes.HasPrefix(b, form.prefix) {
			continue
		}
		if m := form.pattern.FindIndex(b); m != nil && m[1] < sectorBytes {
			known = max(known, m[1])
		}
	}
	free := b[known:]
	if known > 0 {
		for _, end := range errorEnds {
			free = bytes.TrimSuffix(free, []byte(end))
		}
	}
	kubevalue.FillText(free)
}
