package e2e

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
)

// texts plants every shape and returns them by a name each. They end with a
// password, because the harmless end of one stands in kept texts too, and the
// scanner takes the end of a Secret's value in another entry for a leak.
func (g *garden) texts(place string) map[string]string {
	out := map[string]string{}
	g.each(place, func(i int, text string) string {
		out[fmt.Sprint("k", i)] = text + " " + g.one(place)
		return ""
	})
	return out
}

func (g *garden) bytes(place string) map[string][]byte {
	out := map[string][]byte{}
	for k, v := range g.texts(place) {
		out[k] = []byte(v)
	}
	return out
}

func (g *garden) meta(kind, ns, name string) metav1.ObjectMeta {
	a := g.texts("L9 annotation of " + kind)
	a["kubectl.kubernetes.io/last-applied-configuration"] = g.lines("L9 last-applied of "+kind, "")
	raw, _ := json.Marshal(map[string]any{"f:data": map[string]any{"v:" + g.lines("L10 fields of "+kind, ""): map[string]any{}}})
	return metav1.ObjectMeta{Namespace: ns, Name: name, Annotations: a, ManagedFields: []metav1.ManagedFieldsEntry{{Manager: "m", Operation: "Update", APIVersion: "v1", FieldsType: "FieldsV1", FieldsV1: &metav1.FieldsV1{Raw: raw}}}}
}

func (g *garden) podSpec(kind string) corev1.PodSpec {
	c := corev1.Container{Name: "c", Image: "registry.example/c:1", LivenessProbe: &corev1.Probe{ProbeHandler: corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: "/x?k=" + g.one("L8 path of a probe of "+kind)}}}}
	for k, v := range g.texts("L8 variables of " + kind) {
		c.Env = append(c.Env, corev1.EnvVar{Name: k, Value: v})
	}
	for _, v := range g.texts("L8 arguments of " + kind) {
		c.Args = append(c.Args, "--x="+v)
	}
	for k, v := range g.texts("L8 probe headers of " + kind) {
		c.LivenessProbe.HTTPGet.HTTPHeaders = append(c.LivenessProbe.HTTPGet.HTTPHeaders, corev1.HTTPHeader{Name: k, Value: v})
	}
	return corev1.PodSpec{Containers: []corev1.Container{c}}
}

// objects are one object of each kind that carries secrets.
func (g *garden) objects(round string) map[string]runtime.Object {
	url := func(place string) *string { s := "https://u:" + g.one(place) + "@hook.example/"; return &s }
	tmpl := func(kind string) corev1.PodTemplateSpec {
		return corev1.PodTemplateSpec{ObjectMeta: g.meta("template of "+kind, "", ""), Spec: g.podSpec("template of " + kind)}
	}
	return map[string]runtime.Object{
		"secrets/team/s":                      &corev1.Secret{ObjectMeta: g.meta("Secret"+round, "team", "s"), Type: "Opaque", Data: g.bytes("L1 data" + round), StringData: g.texts("L1 stringData" + round)},
		"secrets/kube-system/bootstrap-token": &corev1.Secret{ObjectMeta: g.meta("bootstrap token", "kube-system", "bootstrap-token-abcdef"), Type: "bootstrap.kubernetes.io/token", Data: map[string][]byte{"token-id": []byte("abcdef"), "token-secret": []byte(g.one("L14 bootstrap token")), "expiration": []byte(g.one("L14 expiration of a token")), "auth-extra-groups": []byte("system:bootstrappers:" + g.one("L14 groups of a token")), "description": []byte(g.lines("L14 description of a token", ""))}},
		"secrets/kube-system/kubeadm-certs":   &corev1.Secret{ObjectMeta: g.meta("kubeadm-certs", "kube-system", "kubeadm-certs"), Data: g.bytes("L14 kubeadm-certs")},
		"secrets/team/sa-token":               &corev1.Secret{ObjectMeta: g.meta("service account token", "team", "sa"), Type: "kubernetes.io/service-account-token", Data: g.bytes("L14 service account token")},
		"secrets/team/tls":                    &corev1.Secret{ObjectMeta: g.meta("TLS Secret", "team", "tls"), Type: "kubernetes.io/tls", Data: map[string][]byte{"tls.key": []byte(g.key("L1 tls.key", "RSA PRIVATE KEY")), "tls.crt": []byte(g.key("L1 key in tls.crt", "RSA PRIVATE KEY"))}},
		"secrets/team/sh.helm.release.v1.x":   &corev1.Secret{ObjectMeta: g.meta("Helm release", "team", "h"), Type: "helm.sh/release.v1", Data: map[string][]byte{"release": []byte(b64of(gzipped(g.lines("L11 release", ""))))}},
		"configmaps/team/c":                   &corev1.ConfigMap{ObjectMeta: g.meta("ConfigMap"+round, "team", "c"), Data: g.texts("L7 data" + round), BinaryData: g.bytes("L7 binaryData")},
		"configmaps/kube-system/kubeadm-config": &corev1.ConfigMap{ObjectMeta: g.meta("kubeadm-config", "kube-system", "kubeadm-config"), Data: map[string]string{
			"ClusterConfiguration": "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: v1.34.0\netcd:\n  external:\n    endpoints:\n    - https://e:2379?k=" + g.one("L7 endpoint of etcd") + "\napiServer:\n  extraArgs:\n" + g.quoted("L7 extra arguments of the stored kubeadm-config", "  - name: unknown-#\n    value: %s") + g.quoted("L7 unknown fields of the stored kubeadm-config", "field#: %s"), "Other": g.lines("L7 other text of kubeadm-config", "")}},
		"configmaps/kube-system/coredns":  &corev1.ConfigMap{ObjectMeta: g.meta("coredns", "kube-system", "coredns"), Data: map[string]string{"Corefile": g.lines("L7 Corefile", "  ")}},
		"configmaps/kube-public/info":     &corev1.ConfigMap{ObjectMeta: g.meta("cluster-info", "kube-public", "cluster-info"), Data: map[string]string{"kubeconfig": g.kubeconfig("cluster-info")}},
		"pods/team/p":                     &corev1.Pod{ObjectMeta: g.meta("Pod", "team", "p"), Spec: g.podSpec("Pod"), Status: corev1.PodStatus{Message: g.lines("L8 message of a Pod", "")}},
		"pods/kube-system/kube-apiserver": &corev1.Pod{ObjectMeta: g.meta("system Pod", "kube-system", "kube-apiserver-cp1"), Spec: g.podSpec("system Pod"), Status: corev1.PodStatus{Message: g.lines("L8 message of a system Pod", ""), ContainerStatuses: []corev1.ContainerStatus{{Name: "c", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: g.lines("L8 termination message", "")}}}}}},
		"deployments/team/d":              &appsv1.Deployment{ObjectMeta: g.meta("Deployment", "team", "d"), Spec: appsv1.DeploymentSpec{Template: tmpl("Deployment")}},
		"statefulsets/team/d":             &appsv1.StatefulSet{ObjectMeta: g.meta("StatefulSet", "team", "d"), Spec: appsv1.StatefulSetSpec{Template: tmpl("StatefulSet")}},
		"daemonsets/team/d":               &appsv1.DaemonSet{ObjectMeta: g.meta("DaemonSet", "team", "d"), Spec: appsv1.DaemonSetSpec{Template: tmpl("DaemonSet")}},
		"replicasets/team/d":              &appsv1.ReplicaSet{ObjectMeta: g.meta("ReplicaSet", "team", "d"), Spec: appsv1.ReplicaSetSpec{Template: tmpl("ReplicaSet")}},
		"controllerrevisions/team/d":      &appsv1.ControllerRevision{ObjectMeta: g.meta("ControllerRevision", "team", "d"), Data: runtime.RawExtension{Raw: []byte(g.lines("L8 ControllerRevision", ""))}},
		"jobs/team/j":                     &batchv1.Job{ObjectMeta: g.meta("Job", "team", "j"), Spec: batchv1.JobSpec{Template: tmpl("Job")}},
		"cronjobs/team/j":                 &batchv1.CronJob{ObjectMeta: g.meta("CronJob", "team", "j"), Spec: batchv1.CronJobSpec{JobTemplate: batchv1.JobTemplateSpec{Spec: batchv1.JobSpec{Template: tmpl("CronJob")}}}},
		"podtemplates/team/t":             &corev1.PodTemplate{ObjectMeta: g.meta("PodTemplate", "team", "t"), Template: tmpl("PodTemplate")},
		"events/team/e":                   &corev1.Event{ObjectMeta: g.meta("Event", "team", "e"), Message: g.lines("L13 message", "")},
		"events/kube-system/e":            &corev1.Event{ObjectMeta: g.meta("system Event", "kube-system", "e"), Message: g.lines("L13 message in kube-system", "")},
		"storageclasses/s":                &storagev1.StorageClass{ObjectMeta: g.meta("StorageClass", "", "s"), Parameters: g.texts("L15 StorageClass")},
		"persistentvolumes/v":             &corev1.PersistentVolume{ObjectMeta: g.meta("PersistentVolume", "", "v"), Spec: corev1.PersistentVolumeSpec{PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{VolumeAttributes: g.texts("L15 volume attributes")}}}},
		"ingress/team/i":                  &networkingv1.Ingress{ObjectMeta: g.meta("Ingress", "team", "i")},
		"mutatingwebhookconfigurations/w": &admissionv1.MutatingWebhookConfiguration{ObjectMeta: g.meta("webhook", "", "w"), Webhooks: []admissionv1.MutatingWebhook{{Name: "w.example", ClientConfig: admissionv1.WebhookClientConfig{URL: url("L15 URL of a webhook"), CABundle: []byte(g.key("L15 key in a caBundle", "RSA PRIVATE KEY"))}}}},
	}
}

var kindOf = map[string]schema.GroupVersionKind{
	"deployments": {Group: "apps", Version: "v1", Kind: "Deployment"}, "statefulsets": {Group: "apps", Version: "v1", Kind: "StatefulSet"}, "daemonsets": {Group: "apps", Version: "v1", Kind: "DaemonSet"},
	"replicasets": {Group: "apps", Version: "v1", Kind: "ReplicaSet"}, "controllerrevisions": {Group: "apps", Version: "v1", Kind: "ControllerRevision"}, "jobs": {Group: "batch", Version: "v1", Kind: "Job"},
	"cronjobs": {Group: "batch", Version: "v1", Kind: "CronJob"}, "storageclasses": {Group: "storage.k8s.io", Version: "v1", Kind: "StorageClass"}, "ingress": {Group: "networking.k8s.io", Version: "v1", Kind: "Ingress"},
	"mutatingwebhookconfigurations": {Group: "admissionregistration.k8s.io", Version: "v1", Kind: "MutatingWebhookConfiguration"}, "secrets": {Version: "v1", Kind: "Secret"}, "configmaps": {Version: "v1", Kind: "ConfigMap"},
	"pods": {Version: "v1", Kind: "Pod"}, "podtemplates": {Version: "v1", Kind: "PodTemplate"}, "events": {Version: "v1", Kind: "Event"}, "persistentvolumes": {Version: "v1", Kind: "PersistentVolume"},
	"horizontalpodautoscalers": {Group: "autoscaling", Version: "v2", Kind: "HorizontalPodAutoscaler"},
}

// store fills a running etcd: two revisions of every object, of which a
// compaction takes one away, objects that are deleted, and values of others.
func (g *garden) store(c *clientv3.Client) {
	put := func(key, value string) {
		g.t.Helper()
		if _, err := c.Put(g.t.Context(), key, value); err != nil {
			g.t.Fatal(err)
		}
	}
	beside := &garden{t: g.t, r: rand.New(rand.NewPCG(2026, 2)), buried: g.buried} // leaves the secrets of other places as they are
	for _, round := range []string{", compacted", ", old revision", ""} {
		objects := g.objects(round)
		maps.Copy(objects, beside.besideStructure())
		put("/registry/apiextensions.k8s.io/customresourcedefinitions/things.x.example", string(beside.planted(crdBesideStructure)))
		for key, o := range objects {
			kind, _, _ := strings.Cut(key, "/")
			o.GetObjectKind().SetGroupVersionKind(kindOf[kind])
			var b strings.Builder
			if err := protobuf.NewSerializer(nil, nil).Encode(o, &b); err != nil {
				g.t.Fatal(err)
			}
			put("/registry/"+key, b.String())
		}
		g.each("L12 custom resource"+round, func(i int, text string) string {
			b, _ := json.Marshal(map[string]any{"apiVersion": "x.example/v1", "kind": "Thing", "metadata": map[string]any{"name": fmt.Sprint("t", i), "namespace": "team", "annotations": map[string]string{"a": text},
				"managedFields": []any{map[string]any{"manager": "m", "fieldsV1": map[string]any{"v:" + g.one("L10 fields of a custom resource"+round): map[string]any{}}}}},
				"spec": map[string]any{"password": text, "list": []string{text}}})
			put(fmt.Sprintf("/registry/x.example/things/team/t%d", i), string(b))
			return ""
		})
		put("/registry/secrets/team/encrypted", "k8s:enc:aescbc:v1:key1:"+g.lines("L16 ciphertext"+round, ""))
		put("/registry/secrets/team/torn", "k8s\x00"+g.lines("L1 value that does not decode"+round, ""))
		put("/calico/x", `{"a":`+fmt.Sprintf("%q", g.lines("L18 JSON of others"+round, ""))+`}`)
		put("/patroni/x", g.lines("L18 text of others"+round, ""))
		if round == ", compacted" {
			if _, err := c.Delete(g.t.Context(), "/registry/secrets/team/s"); err != nil {
				g.t.Fatal(err)
			}
			r, err := c.Put(g.t.Context(), "/registry/x", "")
			if err != nil {
				g.t.Fatal(err)
			}
			if _, err := c.Compact(g.t.Context(), r.Header.Revision, clientv3.WithCompactPhysical()); err != nil {
				g.t.Fatal(err)
			}
		}
	}
	if _, err := c.UserAdd(g.t.Context(), "root", g.one("L17 password of a user")); err != nil {
		g.t.Fatal(err)
	}
}
