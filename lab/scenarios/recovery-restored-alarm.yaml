about: A restore of three members stopped at the first one, because its snapshot held a NOSPACE alarm.
cluster: three
options:
  etcdQuota: 33554432
break:
  - run: fill_quota history
  - until: etcdctl alarm list | grep NOSPACE
  - run: etcdctl snapshot save /var/backups/etcd-snapshot.db && date -u +recovery-%Y%m%d-%H%M > $shared/stamp
  - node: all
    run: |
      stamp=$(cat $shared/stamp)
      mkdir -m 700 /root/$stamp && mv $manifests/* /root/$stamp
      until stopped etcd && stopped kube-apiserver; do sleep 1; done
  - run: |
      stamp=$(cat $shared/stamp) peer=https://10.77.0.11:2380
      etcdutl snapshot restore /var/backups/etcd-snapshot.db --data-dir /var/lib/etcd/$stamp --name cp1 --initial-cluster-token $stamp \
        --initial-cluster cp1=$peer --initial-advertise-peer-urls $peer --bump-revision 1000000000 --mark-compacted
      mv /var/lib/etcd/member /var/lib/etcd/member.before-$stamp
      mv /var/lib/etcd/$stamp/member /var/lib/etcd/ && rmdir /var/lib/etcd/$stamp
      cp /root/$stamp/etcd.yaml $manifests
wait:
  - until: etcdctl alarm list | grep NOSPACE
expect:
  reason: RecoveryUnfinished
  plan: finish-recovery
  afterwards:
    - run: test -z "$(etcdctl alarm list)"
