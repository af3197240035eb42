about: One member was forced into a new cluster and took writes. Then the other two came back, with a majority of the old one.
cluster: three
break:
  - {node: cp2, powerOff: true}
  - {node: cp3, powerOff: true}
  - until: api_down
  - run: replacing etcd add_flag etcd --force-new-cluster
  - until: api_ready && kubectl create configmap written-alone
  - {node: cp2, powerOn: true}
  - {node: cp3, powerOn: true}
  - run: make_ssh_key
  - {node: all, run: allow_ssh}
wait:
  - {node: cp2, until: crashed etcd || etcdctl endpoint health}
  - {node: cp3, until: crashed etcd || etcdctl endpoint health}
  - run: sleep 30
expect:
  reason: ClusterSplit|ForceNewCluster
  plan: finish-new-cluster
  afterwards:
    - run: kubectl create configmap written-together
    - node: all
      until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
    - node: all
      run: |
        kubectl --server https://$HOSTNAME:6443 get configmap written-alone written-together
        test -z "$(grep -r force-new-cluster $manifests)"
