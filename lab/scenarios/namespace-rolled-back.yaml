about: A namespace was deleted, which the database shows until it is compacted. The whole cluster is rolled back.
cluster: three
break:
  - run: |
      create_shop
      shop_uids >$shared/uids
      test "$(grep -c . $shared/uids)" = 6
      kubectl delete namespace shop --timeout 3m
  - lateMarker: true
expect:
  reason: NamespaceDeleted
  advice:
    - run: compact
    - printed: cp -a
    - printed: coldplane rescue
    - node: all
      run: TMPDIR=/run coldplane collect --quiet --low-priority=false -o $shared/rollback-$HOSTNAME.tar.zst
    - follow: coldplane verify /root/deleted-shop/rollback.db --cluster $shared/rollback-cp1.tar.zst,$shared/rollback-cp2.tar.zst,$shared/rollback-cp3.tar.zst
  afterwards:
    - run: sleep 20 # for the namespace controller, which must not resume the deletion
    - run: |
        shop_is_back
        shop_uids | diff - $shared/uids
        kubectl get namespace shop -o 'jsonpath={.status.phase}' | grep -x Active
        kubectl get pv web -o 'jsonpath={.status.phase}' | grep -x Bound
        test -z "$(kubectl get configmap late-marker --ignore-not-found -o name)"
