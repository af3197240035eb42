about: The API server's --etcd-cafile names a file that does not exist.
cluster: one
break:
  - run: edit $manifests/kube-apiserver.yaml '/--etcd-cafile/s|etcd/ca.crt|etcd-ca.crt|'
wait:
  - until: logged kube-apiserver 'etcd-ca.crt.*no such file' && crashed kube-apiserver
expect:
  reason: FileUnreadable
  mentions: ["etcd-ca.crt"]
  plan: fix-flag
