{{- $api := "kubeadm.k8s.io/v1beta3"}}{{if ge .Minor 31}}{{$api = "kubeadm.k8s.io/v1beta4"}}{{end -}}
apiVersion: {{$api}}
kind: InitConfiguration
localAPIEndpoint:
  advertiseAddress: {{.First .Node}}
skipPhases: [preflight, addon]
{{- if .Customized}}
patches: {directory: /etc/kubernetes/patches}
{{- end}}
---
apiVersion: {{$api}}
kind: ClusterConfiguration
kubernetesVersion: v{{.Version}}
controlPlaneEndpoint: {{.Endpoint}}:{{.EndpointPort}}
{{- if .LivedIn}}
networking:
  podSubnet: {{.PodSubnets}}
  serviceSubnet: {{.ServiceSubnets}}
{{- end}}
etcd:
{{- if .Service}}
  external:
    endpoints:
    {{- range .EtcdMembers}}
    - https://{{.Address}}:2379
    {{- end}}
    caFile: /etc/ssl/etcd/ssl/ca.pem
    certFile: /etc/ssl/etcd/ssl/node-cp1.pem
    keyFile: /etc/ssl/etcd/ssl/node-cp1-key.pem
{{- else}}
  local:
    dataDir: {{.DataDir}}
    extraArgs:
      {{.Arg "heartbeat-interval" "250"}}
      {{.Arg "election-timeout" "2500"}}
      {{- if .Customized}}
      {{.Arg "auto-compaction-retention" "8"}}
      {{- end}}
      {{- with .EtcdQuota}}
      {{$.Arg "quota-backend-bytes" .}}
      {{- end}}
{{- end}}
apiServer:
{{- if .Customized}}
  certSANs: [console.lab.test]
{{- end}}
  extraArgs:
      {{- /* Without it, open watches keep an API server that is told to stop for 30 seconds. */}}
      {{.Arg "shutdown-send-retry-after" "true"}}
{{- range $name, $value := .APIServerFlags}}
      {{$.Arg $name $value}}
{{- end}}
{{- if .Customized}}
      {{.Arg "encryption-provider-config" "/etc/kubernetes/encryption/config.yaml"}}
{{- end}}
{{- if .AuditPolicy}}
      {{.Arg "audit-policy-file" "/etc/kubernetes/audit/policy.yaml"}}
      {{.Arg "audit-log-path" "/var/log/kubernetes/audit.log"}}
  extraVolumes:
  - {name: audit-policy, hostPath: /etc/kubernetes/audit, mountPath: /etc/kubernetes/audit, readOnly: true, pathType: DirectoryOrCreate}
  - {name: audit-log, hostPath: /var/log/kubernetes, mountPath: /var/log/kubernetes, pathType: DirectoryOrCreate}
{{- end}}
{{- if .Customized}}
  - {name: encryption, hostPath: /etc/kubernetes/encryption, mountPath: /etc/kubernetes/encryption, readOnly: true, pathType: Directory}
{{- end}}
controllerManager:
  extraArgs:
{{- if .Customized}}
      {{.Arg "node-monitor-period" "6s"}}
{{- end}}
      {{.Arg "leader-elect-lease-duration" "30s"}}
      {{.Arg "leader-elect-renew-deadline" "25s"}}
scheduler:
  extraArgs:
{{- if .Customized}}
      {{.Arg "leader-elect-retry-period" "3s"}}
{{- end}}
      {{.Arg "leader-elect-lease-duration" "30s"}}
      {{.Arg "leader-elect-renew-deadline" "25s"}}
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: cgroupfs
failSwapOn: false
{{- if ge .Minor 31}}
failCgroupV1: false
{{- end}}
oomScoreAdj: 0
makeIPTablesUtilChains: false
fileCheckFrequency: 1s
syncFrequency: 5s
{{- if ge .Minor 32}}
featureGates:
  KubeletCrashLoopBackOffMax: true
crashLoopBackOff:
  maxContainerRestartPeriod: 10s
{{- end}}
{{- if .LivedIn}}
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
{{- /* The size of the connection tracking table is the host's. */}}
conntrack: {maxPerCore: 0}
oomScoreAdj: 0
{{- end}}
