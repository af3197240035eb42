about: kubelet.conf is empty, on a node whose name has a domain.
cluster: one
options:
  livedIn: true
  traits: [host-domain]
break:
  - run: |
      truncate -s 0 /etc/kubernetes/kubelet.conf
      systemctl restart kubelet
wait:
  - until: logged kubelet 'bootstrap-kubelet.conf. no such file'
expect:
  reason: KubeconfigInvalid
  mentions: [the file is empty]
  plan: kubelet-credentials
