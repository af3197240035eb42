about: The manifests of etcd and kube-apiserver were moved away and forgotten.
cluster: one
break:
  - run: mv $manifests/{etcd,kube-apiserver}.yaml /tmp/
wait:
  - until: stopped etcd && stopped kube-apiserver
expect:
  reason: ManifestInvalid
  mentions: [There is a copy at /tmp/]
  plan: return-manifests
