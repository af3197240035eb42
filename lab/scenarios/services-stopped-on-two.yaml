about: The kubelet and containerd were stopped, with their containers, on two of three nodes.
cluster: three
break:
  - node: cp2
    run: shut_down
  - node: cp3
    run: shut_down
wait:
  - until: api_down
expect:
  reason: RuntimeDown|KubeletDown
  plan: start-service
  afterwards:
    - run: test $(etcdctl member list | grep -c started) = 3
