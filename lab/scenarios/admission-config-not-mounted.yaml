about: kube-apiserver is given an admission configuration that no volume mounts.
cluster: one
break:
  - run: |
      printf 'apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\n' >/etc/kubernetes/admission.yaml
      set_flag kube-apiserver --admission-control-config-file=/etc/kubernetes/admission.yaml
wait:
  - until: crashed kube-apiserver
expect:
  reason: FileUnreadable
  mentions: ["admission.yaml"]
  plan: fix-mount
  afterwards:
    - run: pgrep -f admission-control-config-file
