about: Expired certificates and a hidden manifest are kept as copies, on a node that was renewed and rebooted.
cluster: one
break:
  - run: |
      cp -a $pki{,.bak}
      install -D -m 600 -t $pki/old $pki/apiserver*
      for file in /etc/kubernetes/{admin,controller-manager,scheduler}.conf; do cp -a $file{,.old}; done
      lab expire $pki/old/*.crt $pki.bak/{apiserver*,etcd/server}.crt /etc/kubernetes/*.old
      kubeadm certs renew all
      cp $manifests/{etcd.yaml,.etcd.yaml.bak}
      replacing etcd add_flag etcd --quota-backend-bytes=4294967296
  - until: api_ready
  - run: shut_down
  - powerOff: true
  - powerOn: true
wait:
  - run: within 150 working $EPOCHSECONDS
expect:
  harmless: true
  afterwards:
    - run: healthy && kubectl get configmap marker
