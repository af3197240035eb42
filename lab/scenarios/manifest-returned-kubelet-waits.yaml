about: etcd's manifest comes back edited, while the kubelet still tries to delete its mirror pod through the hanging API server.
cluster: one
break:
  - run: mv /etc/kubernetes/manifests/etcd.yaml /root/
  - until: logged kubelet 'Failed deleting a mirror pod'
  - run: |
      sed -i 's/--snapshot-count=10000/--snapshot-count=9000/' /root/etcd.yaml
      mv /root/etcd.yaml /etc/kubernetes/manifests/
expect:
  reason: StartFailed
  mentions: ["mirror pod"]
  plan: restart
