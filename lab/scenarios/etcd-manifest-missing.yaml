about: etcd's manifest was deleted.
cluster: one
break:
  - run: rm $manifests/etcd.yaml
wait:
  - until: stopped etcd && api_down
expect:
  reason: ManifestInvalid|NotRunning
  mentions: ["etcd"]
  plan: write-manifest
