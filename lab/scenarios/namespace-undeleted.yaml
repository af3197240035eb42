about: A namespace was deleted and etcd has been compacted since, so only the audit log shows it. Its objects are exported and created again.
cluster: one
options:
  auditPolicy: true
break:
  - run: |
      create_shop
      kubectl delete namespace shop --timeout 3m
  - lateMarker: true
  - run: compact
expect:
  reason: NamespaceDeleted
  advice:
    - printed: cp -a
    - printed: coldplane undelete
    - run: kubectl create -f /root/deleted-shop/objects.yaml
  afterwards:
    - run: sleep 20 # for the garbage collector, which must find nothing to delete
    - run: shop_is_back
