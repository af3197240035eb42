about: etcd.yaml names a restored directory, but the kubelet runs etcd.yaml.bak. The old directory was moved away, so etcd started empty.
cluster: one
break:
  - run: |
      kubectl create configmap deleted-by-mistake
      etcdctl snapshot save /var/backups/etcd-snapshot.db
      kubectl delete configmap deleted-by-mistake
      etcdutl snapshot restore /var/backups/etcd-snapshot.db --data-dir /var/lib/etcd-restore \
        --name cp1 --initial-cluster cp1=$(peer_url cp1) --initial-advertise-peer-urls $(peer_url cp1)
      cp $manifests/etcd.yaml{,.bak}
      edit $manifests/etcd.yaml 's|path: /var/lib/etcd$|&-restore|'
      systemctl restart kubelet
      sleep 20
      mv /var/lib/etcd{,.old}
      shut_down
  - powerOff: true
  - powerOn: true
wait:
  - until: api_ready && kubectl --kubeconfig /etc/kubernetes/super-admin.conf get configmap marker 2>&1 | grep NotFound
  - run: sleep 30
expect:
  reason: DuplicateManifest|DataDirEmpty
  choose: /var/lib/etcd-restore
  plan: finish-restore
  afterwards:
    - run: kubectl get configmap deleted-by-mistake
    - run: test ! -e $manifests/etcd.yaml.bak
    - run: data_dir_configured
