package redact

import (
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
)

// kinds are the lists, by apiVersion and kind. Kinds that are not here keep their
// metadata and the numbers and booleans at the top of their message.
func kinds() map[string]kindPolicy {
	all := baseKinds()
	for name, more := range structure() {
		if base, ok := all[name]; ok {
			more = kindPolicy{base.typ, join(base.paths, more.paths)}
		}
		all[name] = more
	}
	return all
}

// structure is what no rule needs and people do: references to other objects, numbers and
// fixed words. It has nothing that is handed to a driver or a program as it was typed.
func structure() map[string]kindPolicy {
	template := podStructure("spec.template.spec")
	autoscaler := under("status", "lastScaleTime", "currentReplicas")
	event := []string{"message|event", "note|event"}
	return map[string]kindPolicy{
		"v1/Pod": {paths: join(podStructure("spec"), under("status", "resources", "allocatedResources"),
			containerStatusStructure("status.containerStatuses"), containerStatusStructure("status.initContainerStatuses"))},
		"v1/PersistentVolume": {paths: join(under("spec", storagePaths...), []string{"status.lastPhaseTransitionTime"},
			under("spec", "nodeAffinity", "local.path|text", "local.fsType", "csi.nodeStageSecretRef", "csi.nodeExpandSecretRef", "csi.controllerPublishSecretRef", "csi.controllerExpandSecretRef"))},
		"v1/PersistentVolumeClaim": {paths: join(under("spec", claimPaths...), conditions("status.conditions"))},
		"v1/ReplicationController": {typ[corev1.ReplicationController](), workload(template, nil)},
		"v1/Event":                 {paths: event},
		"events.k8s.io/v1/Event":   {paths: event},

		"apps/v1/Deployment": {paths: template},
		"apps/v1/ReplicaSet": {paths: template},
		"apps/v1/DaemonSet":  {paths: template},
		"apps/v1/StatefulSet": {paths: join(template, under("spec.volumeClaimTemplates.spec", claimPaths...),
			under("spec", "volumeClaimTemplates.metadata.name", "volumeClaimTemplates.status.phase", "persistentVolumeClaimRetentionPolicy", "ordinals"))},
		"batch/v1/Job":     {paths: join(template, []string{"spec.podReplacementPolicy"})},
		"batch/v1/CronJob": {paths: under("spec.jobTemplate", join(podSpec("spec.template.spec"), template, []string{"metadata.labels", "spec.template.metadata.labels"})...)},

		"autoscaling/v1/HorizontalPodAutoscaler": {typ[autoscalingv1.HorizontalPodAutoscaler](), join(autoscaler, []string{"spec.scaleTargetRef"})},
		"autoscaling/v2/HorizontalPodAutoscaler": {typ[autoscalingv2.HorizontalPodAutoscaler](), join(autoscaler, under("spec", "scaleTargetRef", "behavior"),
			metrics("spec.metrics", "target"), metrics("status.currentMetrics", "current"), conditions("status.conditions"))},

		"networking.k8s.io/v1/Ingress": {typ[networkingv1.Ingress](), join(under("status.loadBalancer.ingress", "ip", "hostname"),
			under("spec", "ingressClassName", "defaultBackend", "tls.hosts", "tls.secretName", "rules.host"), under("spec.rules.http.paths", "path|route", "pathType", "backend"))},
		"networking.k8s.io/v1/IngressClass":  {typ[networkingv1.IngressClass](), under("spec", "controller", "parameters")},
		"networking.k8s.io/v1/NetworkPolicy": {typ[networkingv1.NetworkPolicy](), under("spec", "podSelector", "policyTypes", "ingress", "egress")},

		"apiextensions.k8s.io/v1/CustomResourceDefinition":      {paths: printerColumns("spec.versions")},
		"apiextensions.k8s.io/v1beta1/CustomResourceDefinition": {paths: join(printerColumns("spec"), printerColumns("spec.versions"))},
	}
}

func podStructure(prefix string) []string {
	container := join(
		[]string{"terminationMessagePath|text", "terminationMessagePolicy", "volumeMounts.subPath|text", "volumeMounts.mountPropagation"},
		under("env.valueFrom", "fieldRef", "resourceFieldRef", "configMapKeyRef.name", "configMapKeyRef.key", "secretKeyRef.name", "secretKeyRef.key"),
		under("envFrom", "prefix", "configMapRef.name", "secretRef.name"),
		under("securityContext", "capabilities", "procMount", "seccompProfile.type", "appArmorProfile.type"),
		under("livenessProbe", probePaths...), under("readinessProbe", probePaths...), under("startupProbe", probePaths...))
	return under(prefix, join(
		[]string{"affinity", "imagePullSecrets.name", "schedulingGates.name"},
		under("securityContext", "fsGroupChangePolicy", "seccompProfile.type", "appArmorProfile.type"),
		under("volumes", volumePaths...), under("containers", container...), under("initContainers", container...))...)
}

func containerStatusStructure(prefix string) []string {
	return under(prefix, "resources", "allocatedResources", "user", "volumeMounts.name", "volumeMounts.mountPath", "volumeMounts.recursiveReadOnly")
}

// probePaths leave out commands and headers.
var probePaths = []string{"httpGet.path|route", "httpGet.port", "httpGet.scheme", "tcpSocket.port", "grpc.port"}

// storagePaths are the sources that pods and PersistentVolumes share. Of others only the type stays.
var storagePaths = []string{"hostPath.path|text", "hostPath.type", "nfs.server|text", "nfs.path|text",
	"csi.driver", "csi.fsType", "csi.nodePublishSecretRef", "csi.volumeAttributes{}",
	"flexVolume.driver", "flexVolume.fsType", "flexVolume.secretRef", "flexVolume.options{}"}

var volumePaths = join(storagePaths,
	[]string{"emptyDir", "persistentVolumeClaim.claimName", "configMap.name", "configMap.items", "secret.secretName", "secret.items", "downwardAPI.items", "image.reference", "image.pullPolicy"},
	under("projected.sources", "configMap.name", "configMap.items", "secret.name", "secret.items", "downwardAPI.items", "serviceAccountToken.path"),
	under("ephemeral.volumeClaimTemplate.spec", claimPaths...))

var claimPaths = []string{"accessModes", "resources", "volumeName", "storageClassName", "volumeMode", "selector", "dataSource", "dataSourceRef"}

// metrics of an autoscaler, without their selectors, which some adapters read as queries.
func metrics(prefix, value string) []string {
	named := []string{"metric.name|text", value}
	return under(prefix, join([]string{"type", "resource", "containerResource", "object.describedObject"},
		under("pods", named...), under("object", named...), under("external", named...))...)
}

// printerColumns leaves out their descriptions.
func printerColumns(prefix string) []string {
	return append(under(prefix+".additionalPrinterColumns", "name", "type", "format", "priority", "jsonPath|text", "JSONPath|text"), prefix+".selectableFields.jsonPath")
}
