about: The Node of the only worker was deleted while its kubelet ran.
cluster: one
options:
  livedIn: true
break:
  - run: kubectl delete node w1
wait:
  - node: w1
    until: logged kubelet 'Error updating node status.*not found'
expect:
  reason: NodeDeleted
  plan: register-node
