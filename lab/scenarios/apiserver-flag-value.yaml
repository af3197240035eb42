about: A flag of the API server has a value that it refuses.
cluster: one
break:
  - run: edit $manifests/kube-apiserver.yaml 's/--authorization-mode=Node,RBAC/--authorization-mode=Node,RBCA/'
wait:
  - until: crashed kube-apiserver && api_down
expect:
  reason: InvalidFlagValue
  mentions: ["authorization-mode"]
  plan: fix-flag
