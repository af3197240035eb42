about: A restore was cut off between setting the old data aside and putting the restored data in its place.
cluster: one
break:
  - run: |
      stamp=recovery-$(date -u +%Y%m%d-%H%M) peer=https://10.77.0.11:2380
      etcdctl snapshot save /var/backups/etcd-snapshot.db
      etcdutl snapshot restore /var/backups/etcd-snapshot.db --data-dir /var/lib/etcd/$stamp --name cp1 \
        --initial-cluster cp1=$peer --initial-advertise-peer-urls $peer --bump-revision 1000000000 --mark-compacted
      mkdir -m 700 /root/$stamp && mv $manifests/* /root/$stamp
      until stopped etcd; do sleep 1; done
      mv /var/lib/etcd/member /var/lib/etcd/member.before-$stamp
wait:
  - until: api_down
expect:
  reason: RecoveryUnfinished
  plan: finish-recovery
  afterwards:
    - run: ls /var/lib/etcd/member.before-*/snap/db
