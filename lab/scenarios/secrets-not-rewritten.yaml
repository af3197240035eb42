about: Encryption at rest was turned on without the identity provider, before the Secrets were rewritten.
cluster: one
notWith: [customized]
break:
  - run: |
      kubectl create secret generic old --from-literal a=b
      cat >$pki/encryption.yaml <<END
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources:
        - resources:
            - secrets
          providers:
            - aescbc:
                keys:
                  - name: key1
                    secret: $(head -c 32 /dev/urandom | base64)
      END
      add_flag kube-apiserver --encryption-provider-config=$pki/encryption.yaml
wait:
  - until: logged kube-apiserver 'no matching prefix found'
expect:
  reason: EncryptionKeyMissing
  plan: read-unencrypted
  remains: ManifestDrift # kubeadm-config lacks the flag
  afterwards:
    - run: kubectl get secret old
