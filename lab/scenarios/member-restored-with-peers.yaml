about: One of three members was restored into another directory, with all peers listed and a new token.
cluster: three
break:
  - run: etcdctl snapshot save /var/backups/etcd-snapshot.db
  - lateMarker: true
  - run: |
      etcdutl snapshot restore /var/backups/etcd-snapshot.db --data-dir /var/lib/etcd-restored --initial-cluster-token restored \
        --name cp1 --initial-advertise-peer-urls https://10.77.0.11:2380 \
        --initial-cluster cp1=https://10.77.0.11:2380,cp2=https://10.77.0.12:2380,cp3=https://10.77.0.13:2380
      edit $manifests/etcd.yaml 's|/var/lib/etcd$|&-restored|'
wait:
  - until: logged etcd 'cluster ID mismatch' && api_down
expect:
  reason: ClusterSplit
  plan: replace-member
  afterwards:
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
