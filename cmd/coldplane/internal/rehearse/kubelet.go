//go:build linux

package rehearse

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/prometheus/procfs"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/evidence/configcheck"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/text/gist"
)

// mountVolumes makes the mount points, and fails where the kubelet would. It returns which are read-only.
func (c *container) mountVolumes() (readOnly map[string]bool, err error) {
	readOnly = map[string]bool{}
	for _, m := range c.pod.Spec.Containers[c.pod.Main()].VolumeMounts {
		at := c.pod.Resolve(c.pod.Main(), m.MountPath)
		f, unseen := c.Stat(at.HostPath)
		kind := string(at.HostType)
		isFile, mustExist := strings.HasPrefix(kind, "File"), kind != "" && !strings.HasSuffix(kind, "OrCreate")
		switch {
		case at.Kind == staticpod.Other:
			c.alter("The volume %s of %s is no hostPath, so it was left empty.", at.Volume, c.name)
		case at.Kind != staticpod.Host:
		case unseen == nil && (m.SubPath != "" || kind == ""):
			isFile = !f.Mode.IsDir()
		case m.SubPath == "" && (mustExist && bundle.IsAbsent(unseen) || unseen == nil && f.Mode.IsDir() != strings.HasPrefix(kind, "Directory")):
			c.step.fail(at.VolumeRef, "The kubelet cannot start %s, because %s is no %s.", c.name, at.HostPath, strings.ToLower(strings.TrimSuffix(kind, "OrCreate")))
			return nil, errStopped
		case unseen != nil && !bundle.IsAbsent(unseen):
			if mustExist {
				c.step.doubt("%s needs %s, which is not in the input.", c.name, at.HostPath)
			}
			isFile = isFile || kind == "" && path.Ext(at.HostPath) != ""
		}
		if readOnly[at.MountPath] = m.ReadOnly; isFile {
			err = cmp.Or(err, c.root.write(at.MountPath, nil))
		} else {
			err = cmp.Or(err, c.root.mkdir(at.MountPath))
		}
	}
	return readOnly, err
}

// checkPod judges what the kubelet and the runtime would do with the rest of the manifest.
func (c *container) checkPod() {
	spec := c.pod.Spec.Containers[c.pod.Main()]
	now, before := c.kubeletFields(&c.pod.Pod), c.kubeletFields(c.before())
	for _, field := range slices.Sorted(maps.Keys(now)) {
		if field != "image" && now[field] != before[field] {
			c.step.doubt("%s has a setting that only a kubelet can try, and that is not known to have run: %s.", c.name, field)
		}
	}
	c.checkImage()
	if limit, used := spec.Resources.Limits.Memory(), memoryOf(c.name); !limit.IsZero() && limit.Value() < used/2 {
		c.step.fail(c.at("resources"), "%s takes %d MiB at its start, but its memory limit is %s.", c.name, used>>20, limit)
	} else if !limit.IsZero() && limit.Value() < 2*used {
		c.step.doubt("%s takes %d MiB at its start, which is close to its memory limit of %s.", c.name, used>>20, limit)
	}
	c.checkUser()
	c.validatePod()
}

// before returns the pod as it has run, or nil.
func (c *container) before() *corev1.Pod {
	if c.upgrading() {
		return &c.manifests.Component(c.name).Pod
	}
	return c.ran(c.name)
}

// kubeletFields are the settings that can keep a pod from running and that the sandbox does not apply. For kubeadm's own, only the image is not "".
func (c *container) kubeletFields(pod *corev1.Pod) map[string]string {
	fields := map[string]string{}
	if pod == nil {
		return fields
	}
	note := func(field string, set bool, values ...any) {
		if text, _ := json.Marshal(values); set { // they are parts of a Pod
			fields[field] += string(text)
		}
	}
	note("serviceAccountName", pod.Spec.ServiceAccountName != "")
	note("hostNetwork", !pod.Spec.HostNetwork)
	note("placement", len(pod.Spec.NodeSelector) > 0 || pod.Spec.Affinity != nil || pod.Spec.RuntimeClassName != nil, pod.Spec.NodeSelector, pod.Spec.Affinity, pod.Spec.RuntimeClassName)
	untried := c.securityOf(pod).untried
	note("securityContext", untried != nil, untried)
	for _, spec := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if spec.Name != c.pod.Spec.Containers[c.pod.Main()].Name {
			note("other containers", true, spec.Name, spec.Image)
			continue
		}
		if c.upgrading() && !c.pinned() { // the tag is new by design
			spec.Image = path.Dir(spec.Image)
		}
		note("image", true, spec.Image)
		note("imagePullPolicy", spec.ImagePullPolicy == corev1.PullAlways)
		note("lifecycle", spec.Lifecycle != nil)
		note("envFrom", spec.EnvFrom != nil || slices.ContainsFunc(spec.Env, func(e corev1.EnvVar) bool {
			return e.ValueFrom != nil && e.ValueFrom.FieldRef == nil && e.ValueFrom.ResourceFieldRef == nil
		}))
		requests, cpu := spec.Resources.Requests, spec.Resources.Limits.Cpu().MilliValue()
		note("resources", requests.Cpu().MilliValue() > 1000 || requests.Memory().Value() > 1<<30 || 0 < cpu && cpu < 100, spec.Resources) // kubeadm demands 2 CPUs and 1,700 MB
		if p := cmp.Or(spec.StartupProbe, spec.LivenessProbe); p != nil {
			allowed := p.InitialDelaySeconds + cmp.Or(p.PeriodSeconds, 10)*(cmp.Or(p.FailureThreshold, 3)-1)
			note("a probe that allows little time for the start", allowed < 20, allowed)
		}
	}
	return fields
}

// memoryOf returns the bytes that a running program cannot give back. The stage sees only its own processes.
func memoryOf(program string) (used int64) {
	all, _ := procfs.AllProcs() // 0 decides nothing
	for _, p := range all {
		if s, err := p.NewStatus(); err == nil && strings.HasPrefix(program, s.Name) {
			used += int64(s.RssAnon)
		}
	}
	return used
}

// validatePod asks the API server, which validates a mirror pod with the kubelet's code.
func (c *container) validatePod() {
	if c.api.http == nil {
		return // the rehearsal has not passed
	}
	pod := c.pod.Pod.DeepCopy()
	pod.Name, pod.Namespace, pod.ResourceVersion, pod.Spec.NodeName = pod.Name+"-rehearsal", "kube-system", "", "rehearsal"
	pod.Spec.Priority, pod.Spec.PriorityClassName = nil, "" // admission would compare them
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, corev1.MirrorPodAnnotationKey, "rehearsal")
	err := c.api.create("/api/v1/namespaces/kube-system/pods?dryRun=All", pod)
	if status, ok := errors.AsType[*statusError](err); ok && status.code == http.StatusUnprocessableEntity && !strings.Contains(status.Message, masked.Unknown) {
		if _, why, invalid := strings.Cut(status.Message, " is invalid: "); invalid {
			field, _, _ := strings.Cut(strings.TrimPrefix(why, "["), ":")
			c.step.fail(c.pod.Ref(configcheck.Pointer(field)), "The kubelet refuses the pod of %s: %s.", c.name, gist.Elide(why, 300))
			return
		}
	}
	// Admission refuses a pod before or after its validation, and the kubelet asks no admission.
	if status, ok := errors.AsType[*statusError](err); ok && (status.code == http.StatusUnprocessableEntity || c.unchanged()) {
		c.omit("Whether the kubelet accepts the pod of %s.", c.name)
	} else if err != nil {
		c.step.doubt("The API server did not say whether the pod of %s is valid: %s.", c.name, gist.Elide(err.Error(), 200))
	}
}

// unchanged reports that a kubelet has accepted all that the pod sets, apart from the programs and their flags.
func (c *container) unchanged() bool {
	now, before := c.pod.Spec.DeepCopy(), c.before()
	for i := range now.Containers {
		now.Containers[i].Image, now.Containers[i].Command, now.Containers[i].Args = "", nil, nil
	}
	return before != nil && equality.Semantic.DeepDerivative(*now, before.Spec)
}
