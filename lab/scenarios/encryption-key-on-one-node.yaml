about: A new encryption key was put first on one of three nodes, and a Secret was written with it.
cluster: three
notWith: [customized]
options:
  livedIn: true
break:
  - run: |
      make_ssh_key
      cat >$shared/encryption.yaml <<END
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources:
        - resources: [secrets]
          providers:
            - aescbc:
                keys:
                  - {name: key2, secret: "$(head -c 32 /dev/urandom | base64)"}
                  - {name: key1, secret: "$(head -c 32 /dev/urandom | base64)"}
            - identity: {}
      END
  - node: all
    run: |
      allow_ssh
      install -m 600 $shared/encryption.yaml $pki/
      [ $HOSTNAME = cp1 ] || edit $pki/encryption.yaml /key2/d
      replacing kube-apiserver add_flag kube-apiserver --encryption-provider-config=$pki/encryption.yaml
  - node: all
    until: api_ready
  - run: |
      kubectl --server https://10.77.0.12:6443 create secret generic old --from-literal a=b
      kubectl --server https://10.77.0.11:6443 create secret generic new --from-literal a=b
wait:
  - node: cp2
    until: logged kube-apiserver 'no matching (key|prefix)'
expect:
  reason: EncryptionKeyMissing
  mentions: [was not finished]
  plan: share-encryption
  remains: ManifestDrift # kubeadm-config lacks the flag
  afterwards:
    - node: all
      run: kubectl --server "https://$(hostname -I | cut -d' ' -f1):6443" get secret old new
