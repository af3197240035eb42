about: Somebody let kubeadm write the API server's manifest without the cluster's configuration, which has its encryption.
cluster: one
options:
  traits: [customized]
break:
  - run: kubeadm init phase control-plane apiserver --apiserver-advertise-address 10.77.0.11 --kubernetes-version "$(kubeadm version -o short)"
wait:
  - until: logged kube-apiserver 'identity transformer tried to read encrypted data'
expect:
  reason: EncryptionKeyMissing
  plan: restore-encryption
