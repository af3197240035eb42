about: The etcd service was stopped.
cluster: service
break:
  - run: systemctl stop etcd
wait:
  - until: api_down && logged kube-apiserver '2379. connect. connection refused'
expect:
  reason: Stopped|NotRunning
  mentions: ["etcd"]
  plan: start-service
