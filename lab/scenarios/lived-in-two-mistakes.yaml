about: A misspelled flag of etcd has a comment behind it, and a directory has taken the place of a kubeconfig.
cluster: one
options:
  livedIn: true
  traits: [edited-manifests, no-crictl]
break:
  - run: |
      rm /etc/kubernetes/controller-manager.conf
      mkdir /etc/kubernetes/controller-manager.conf
      kill_pod kube-controller-manager
      edit $manifests/etcd.yaml '/--snapshot-count/{s/count/cuont/; s/( *#.*)?$/  # do not change/}'
wait:
  - until: crashed etcd && api_down
expect:
  reason: UnknownFlag
  plan: fix-flag
