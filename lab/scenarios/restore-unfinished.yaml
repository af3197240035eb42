about: A snapshot was restored while the control plane was stopped, and the operator got no further.
cluster: one
break:
  - run: |
      etcdctl snapshot save /tmp/snapshot.db
      mkdir /root/stopped
      mv $manifests/{etcd,kube-apiserver}.yaml /root/stopped/
  - until: stopped etcd && stopped kube-apiserver
  - run: |
      etcdutl snapshot restore /tmp/snapshot.db --data-dir /var/lib/etcd-restored --bump-revision 1000000 --mark-compacted \
        --name cp1 --initial-cluster cp1=https://10.77.0.11:2380 --initial-advertise-peer-urls https://10.77.0.11:2380
expect:
  reason: RestoreUnfinished
  mentions: [/var/lib/etcd-restored]
  plan: finish-restore
