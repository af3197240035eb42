about: The kubelet's staticPodPath has a typo. Somebody then let kubeadm write the API server's manifest without the cluster's configuration.
cluster: one
options:
  traits: [customized]
break:
  - run: |
      sed -i 's|^staticPodPath: .*|staticPodPath: /etc/kubernetes/manifest|' /var/lib/kubelet/config.yaml
      systemctl restart kubelet
  - until: api_down
  - run: kubeadm init phase control-plane apiserver --apiserver-advertise-address 10.77.0.11 --kubernetes-version "$(kubeadm version -o short)"
wait:
  - run: sleep 30
expect:
  reason: ManifestInvalid
  plan: fix-static-pod-path
