about: The kubeconfigs were pointed at a new name that neither the certificate nor kubeadm-config has.
cluster: one
break:
  - run: |
      echo '10.77.0.11 new.lab.test' >>/etc/hosts
      edit /etc/kubernetes/admin.conf 's/api.lab.test/new.lab.test/'
wait:
  - until: kubectl get nodes 2>&1 | grep 'not new.lab.test'
expect:
  reason: CertificateNameMismatch
  mentions: ["new.lab.test"]
  plan: reissue
  afterwards:
    - run: kubectl get -n kube-system configmap kubeadm-config -o yaml | grep new.lab.test
