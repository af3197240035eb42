about: The manifest gives kube-apiserver too little memory.
cluster: one
break:
  - run: |
      edit $manifests/kube-apiserver.yaml 's|^    resources:|&\n      limits:\n        memory: 20Mi|'
wait:
  - until: |
      api_down
  - run: sleep 40
expect:
  reason: MemoryLimit|OutOfMemory
  mentions: ["20Mi"]
  plan: lift-limit
