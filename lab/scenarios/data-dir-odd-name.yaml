about: etcd ran in a directory whose name has a space, a quote and a command substitution, until its old manifest was put back. It has started empty.
cluster: one
break:
  - run: |
      dir='/srv/bob'\''s disk $(touch injected)'
      cp $manifests/etcd.yaml /root/
      systemctl stop kubelet
      kill_pod kube-scheduler kube-controller-manager kube-apiserver etcd
      mkdir -p "$dir"
      mv /var/lib/etcd "$dir/"
      edit $manifests/etcd.yaml "s|path: /var/lib/etcd\$|path: \"$dir/etcd\"|"
      systemctl start kubelet
  - until: api_ready
  - lateMarker: true
  - run: |
      shut_down
      mv /root/etcd.yaml $manifests/
      sync
  - powerOff: true
  - powerOn: true
wait:
  - until: api_ready
  - run: sleep 15
expect:
  reason: DataDirEmpty
  mentions: ["s disk $(touch injected)/etcd"]
  plan: return-data
  afterwards:
    - run: kubectl get configmap late-marker
    - run: test -z "$(find / /run -xdev -name injected 2>/dev/null)"
