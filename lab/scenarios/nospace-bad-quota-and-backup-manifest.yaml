about: etcd is full. Its manifest got a quota of 8GB, which is no number, and the kubelet runs the backup copy beside it.
cluster: one
options:
  etcdQuota: 33554432
break:
  - run: fill_quota live
  - run: |
      cp $manifests/etcd.yaml{,.bak}
      edit $manifests/etcd.yaml 's/(--quota-backend-bytes)=.*/\1=8GB/'
      shut_down
  - powerOff: true
  - powerOn: true
wait:
  - until: etcdctl alarm list | grep NOSPACE && pgrep $on_host -f 'quota-backend-byte[s]=33554432'
  - until: kubectl get configmap marker
expect:
  reason: NoSpaceAlarm|QuotaExceeded|DuplicateManifest|InvalidFlagValue
  plan: free-space
  afterwards:
    - run: test -z "$(etcdctl alarm list)"
    - run: test ! -e $manifests/etcd.yaml.bak
    - run: ps -wwo args= -C etcd | grep -E -- '--quota-backend-bytes=[0-9]+( |$)'
    - run: kubectl get configmap filler-0 filler-9
