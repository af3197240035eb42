about: An older, broken copy of a manifest lies beside it, and the kubelet runs the copy.
cluster: one
break:
  - run: |
      sed 's/--allow-privileged=true/--insecure-port=0/' $manifests/kube-apiserver.yaml >/root/copy
      touch -d '3 days ago' /root/copy
      mv /root/copy $manifests/kube-apiserver.yaml.bak
      systemctl restart kubelet
wait:
  - until: logged kube-apiserver 'unknown flag' && crashed kube-apiserver
expect:
  reason: DuplicateManifest
  mentions: ["kube-apiserver.yaml.bak"]
  plan: remove-duplicate
