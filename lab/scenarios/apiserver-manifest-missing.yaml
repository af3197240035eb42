about: The API server's manifest was deleted.
cluster: one
break:
  - run: rm $manifests/kube-apiserver.yaml
wait:
  - until: stopped kube-apiserver
expect:
  reason: ManifestInvalid|NotRunning
  mentions: ["kube-apiserver"]
  plan: write-manifest
