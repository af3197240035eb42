about: kube-scheduler runs as a user who cannot read its kubeconfig.
cluster: one
break:
  - run: |
      edit $manifests/kube-scheduler.yaml 's|^    image: .*|&\n    securityContext:\n      runAsNonRoot: true\n      runAsUser: 1000|'
wait:
  - until: |
      crashed kube-scheduler
expect:
  reason: FileUnreadable
  mentions: ["runAsUser"]
  plan: restore-access
