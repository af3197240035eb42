about: kubeadm reset was run on the only control plane node, and only /etc/kubernetes was put back. There is a snapshot.
cluster: one
break:
  - run: |
      create_configmaps default saved
      etcdctl snapshot save /var/backups/etcd-snapshot.db
      tar -C /etc -czf /var/backups/kubernetes.tar.gz kubernetes
  - lateMarker: true
  - run: |
      kubeadm reset --force
      tar -C /etc -xzf /var/backups/kubernetes.tar.gz
      systemctl restart containerd kubelet
wait:
  - until: logged kubelet 'failed to load [Kk]ubelet config file' && api_down
  - run: test ! -e /var/lib/etcd/member && sleep 20
expect:
  reason: DataDirEmpty|FileUnreadable
  plan: restore-snapshot
  afterwards:
    - run: test $(kubectl get configmaps -o name | grep -c /saved-) = 100
    - run: within 150 working $EPOCHSECONDS
