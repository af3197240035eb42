about: A snapshot was restored to a new directory, and --data-dir was changed but not the volume.
cluster: one
break:
  - run: etcdctl snapshot save /var/backups/etcd-snapshot.db
  - run: |
      etcdutl snapshot restore /var/backups/etcd-snapshot.db --data-dir /var/lib/etcd-restored \
        --name cp1 --initial-cluster cp1=https://10.77.0.11:2380 --initial-advertise-peer-urls https://10.77.0.11:2380
      edit $manifests/etcd.yaml 's|--data-dir=/var/lib/etcd|&-restored|'
wait:
  - until: logged etcd etcd-restored && etcdctl endpoint health
  - run: sleep 15
expect:
  reason: DataOutsideHostPath
  mentions: ["/var/lib/etcd-restored"]
  plan: use-data-dir
  afterwards:
    - run: |
        dir=$(sed -n 's/.*--data-dir=//p' $manifests/etcd.yaml)
        kubectl get -n kube-system configmap kubeadm-config -o yaml | grep -x " *dataDir: $dir"
