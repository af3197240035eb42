about: A snapshot was restored beside the cluster, tried on other ports and left there. A learner was added and removed.
cluster: one
break:
  - run: |
      etcdctl snapshot save /var/backups/etcd-snapshot.db
      etcdutl snapshot restore /var/backups/etcd-snapshot.db --data-dir /var/lib/etcd-drill --bump-revision 1000000 --mark-compacted
      etcd --data-dir /var/lib/etcd-drill --{listen,advertise}-client-urls=http://127.0.0.1:12379 --listen-peer-urls http://127.0.0.1:12380 &>/dev/null &
      within 30 curl -fsS http://127.0.0.1:12379/health
      kill $!
      wait
  - lateMarker: true
  - run: |
      etcdctl member add cp2 --learner --peer-urls $(peer_url cp2)
      sleep 12
      etcdctl member remove $(member_id $(peer_url cp2))
      systemctl restart kubelet
wait:
  - run: within 150 working $((EPOCHSECONDS + 20))
expect:
  harmless: true
  afterwards:
    - run: healthy && kubectl get configmap marker late-marker
