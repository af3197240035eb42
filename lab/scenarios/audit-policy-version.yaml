about: The audit policy has an apiVersion that was removed.
cluster: one
options:
  auditPolicy: true
break:
  - run: |
      edit /etc/kubernetes/audit/policy.yaml 's|audit.k8s.io/v1|audit.k8s.io/v1beta1|'
      kill_pod kube-apiserver
wait:
  - until: crashed kube-apiserver && api_down
expect:
  reason: InvalidConfigFile
  mentions: ["policy.yaml"]
  plan: fix-file
