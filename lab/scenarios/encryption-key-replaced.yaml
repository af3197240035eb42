about: The encryption key got a new secret under its old name, and a Secret was written with that.
cluster: one
options:
  traits: [customized]
break:
  - run: |
      cp /etc/kubernetes/encryption/config.yaml /root/earlier.yaml
      sed -i "s|secret: .*|secret: $(head -c 32 /dev/urandom | base64)|" /etc/kubernetes/encryption/config.yaml
      kill_pod kube-apiserver
  - until: logged kube-apiserver 'invalid padding on input' && kubectl create secret generic newer --from-literal a=b
wait:
  - run: sleep 30
expect:
  reason: EncryptionKeyMissing
  outage: true
  advice:
    - run: |
        file=/etc/kubernetes/encryption/config.yaml
        grep -B1 'secret:' /root/earlier.yaml >/root/key.yaml
        sed -i '/secret:/r /root/key.yaml' $file
        kill_pod kube-apiserver
  afterwards:
    - run: kubectl get secret newer
