about: A misspelled flag stopped the API server. The operator blamed etcd, set its sound data aside and restored an older snapshot.
cluster: one
break:
  - run: |
      etcdctl snapshot save /var/backups/etcd-snapshot.db
      create_configmaps default invoice
  - lateMarker: true
  - run: edit $manifests/kube-apiserver.yaml 's/--authorization-mode=/--authorisation-mode=/'
  - until: crashed kube-apiserver
  - run: |
      stop_etcd
      mv /var/lib/etcd{,.old}
      etcdutl snapshot restore /var/backups/etcd-snapshot.db --data-dir /var/lib/etcd \
        --name cp1 --initial-cluster cp1=$(peer_url cp1) --initial-advertise-peer-urls $(peer_url cp1)
      start_etcd
wait:
  - until: etcdctl endpoint health && api_down
expect:
  reason: UnknownFlag
  mentions: [authorisation-mode]
  choose: /var/lib/etcd.old
  plan: use-data-dir
  afterwards:
    - run: kubectl get configmap late-marker invoice-{1,100}
    - run: data_dir_configured
