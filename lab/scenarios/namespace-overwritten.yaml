about: A namespace with 100 ConfigMaps was deleted, and later writes overwrite them. The transcript says how many can still be recovered.
cluster: one
break:
  - run: |
      create_configmaps default busy
      kubectl create namespace shop
      create_configmaps shop lost
      kubectl delete namespace shop --timeout 3m
  - lateMarker: true
expect:
  reason: NamespaceDeleted
  advice:
    - run: |
        compact
        recoverable "a compaction" | grep ': 100 of 100 with the log'
    - run: |
        churn 1
        recoverable "1,000 writes"
    - run: |
        churn 9
        recoverable "10,000 writes"
