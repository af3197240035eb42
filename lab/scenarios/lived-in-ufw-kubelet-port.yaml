about: ufw on the node that joined last lets no other node reach its kubelet.
cluster: three
options:
  livedIn: true
  traits: [ufw]
break:
  - node: cp3
    run: ufw prepend deny 10250/tcp
wait:
  - run: sleep 15
expect:
  reason: PacketsFiltered
  mentions: ["10250", ufw]
  outage: true
  advice:
    - node: cp3
      addresses: [10.77.0.11, 10.77.0.12]
  afterwards:
    - run: kubectl --server https://cp1:6443 get --raw /api/v1/nodes/cp3/proxy/healthz
    - node: w1
      run: '! curl -ks -m 3 https://10.77.0.13:10250/'
