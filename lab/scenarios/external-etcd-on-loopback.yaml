about: The external etcd was set to listen only on loopback.
cluster: external
break:
  - node: etcd1
    run: |
      sed -i 's|^ETCD_LISTEN_CLIENT_URLS=.*|ETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379|' /etc/etcd.env
      systemctl restart etcd
wait:
  - until: api_down && logged kube-apiserver '10.77.0.41:2379.*connection refused'
  - run: sleep 30
expect:
  reason: WrongEndpoint
  plan: fix-address
