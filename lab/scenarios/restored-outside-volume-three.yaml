about: A snapshot was restored to a new directory on three nodes, and --data-dir was changed but not the volume.
cluster: three
break:
  - run: etcdctl snapshot save $shared/snapshot.db
  - node: all
    run: |
      etcdutl snapshot restore $shared/snapshot.db --data-dir /var/lib/etcd-restored --initial-cluster-token restored \
        --name $HOSTNAME --initial-advertise-peer-urls https://10.77.0.1${HOSTNAME#cp}:2380 \
        --initial-cluster cp1=https://10.77.0.11:2380,cp2=https://10.77.0.12:2380,cp3=https://10.77.0.13:2380
      edit $manifests/etcd.yaml 's|--data-dir=/var/lib/etcd|&-restored|'
wait:
  - node: all
    until: logged etcd etcd-restored
  - run: sleep 30
expect:
  reason: DataOutsideHostPath
  mentions: ["/var/lib/etcd-restored"]
  plan: use-data-dir
  afterwards:
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
