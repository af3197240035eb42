about: The certificates of three nodes expired. They were renewed on cp1, whose pki directory was then copied to cp2.
cluster: three
break:
  - run: fetch_kubeadm_config
  - node: all
    run: expire_certificates
  - run: |
      kubeadm certs renew all --config $kubeadm_config
      cp -a $pki $shared/
  - node: cp2
    run: cp -aT $shared/pki $pki
  - node: all
    run: kill_pod etcd kube-apiserver kube-controller-manager kube-scheduler
wait:
  - node: all
    until: crashed kube-apiserver && api_down
expect:
  reason: CertificateExpired|CertificateNameMismatch
  plan: renew-certificates
  afterwards:
    - node: cp2
      run: |
        for name in apiserver etcd/{server,peer}; do
          openssl x509 -in $pki/$name.crt -noout -checkip 10.77.0.12 | grep 'does match'
        done
    - run: test $(etcdctl member list | grep -c started) = 3
