about: etcd ran on a copy of its directory, until kubeadm wrote its manifest again. It is back on the old data, without 300 objects.
cluster: one
break:
  - run: |
      systemctl stop kubelet
      kill_pod kube-scheduler kube-controller-manager kube-apiserver
      kill_pod etcd
      mkdir /data
      cp -a /var/lib/etcd /data/
      edit $manifests/etcd.yaml 's|path: /var/lib/etcd$|path: /data/etcd|'
      systemctl start kubelet
  - until: api_ready && kubectl create namespace orders
  - run: |
      for name in open paid sent; do create_configmaps orders $name; done
      fetch_kubeadm_config
      install -D -m 600 -t /etc/kubernetes/tmp/kubeadm-backup-manifests-$(date +%F-%H-%M-%S) $manifests/etcd.yaml
      write_manifests
      shut_down
  - powerOff: true
  - powerOn: true
wait:
  - run: within 150 working $EPOCHSECONDS
  - run: kubectl get namespace orders 2>&1 | grep NotFound
expect:
  reason: SeveralDataDirs
  mentions: [/data/etcd]
  choose: /data/etcd
  plan: use-data-dir
  afterwards:
    - run: test $(kubectl -n orders get configmaps -o name | grep -cE '/(open|paid|sent)-') = 300
    - run: data_dir_configured
