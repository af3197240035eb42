about: The only control plane node has a new address. etcd is on another node.
cluster: external
break:
  - run: change_address 11 31
wait:
  - until: api_ready && logged kubelet '10.77.0.11:6443.*no route to host'
expect:
  reason: AddressChanged
  plan: move-address
