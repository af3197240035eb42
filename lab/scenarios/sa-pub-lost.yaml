about: The public service account key is gone.
cluster: one
break:
  - run: |
      rm $pki/sa.pub
      kill_pod kube-apiserver
wait:
  - until: |
      crashed kube-apiserver
expect:
  reason: FileUnreadable
  mentions: ["sa.pub"]
  plan: restore-file
