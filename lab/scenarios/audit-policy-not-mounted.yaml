about: kube-apiserver is given an audit policy that no volume mounts.
cluster: one
notWith: [customized] # kubeadm-config has the flag there, and the plan goes back to that
break:
  - run: |
      printf 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None}]\n' >/etc/kubernetes/audit.yaml
      set_flag kube-apiserver --audit-policy-file=/etc/kubernetes/audit.yaml
wait:
  - until: |
      crashed kube-apiserver
expect:
  reason: FileUnreadable
  mentions: ["audit.yaml"]
  plan: fix-mount
  afterwards:
    - run: pgrep -f audit-policy-file
