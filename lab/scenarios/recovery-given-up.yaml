about: A plan stopped a control plane whose data is sound, and went no further.
cluster: one
break:
  - run: |
      work=/root/recovery-$(date -u +%Y%m%d-%H%M)
      mkdir -m 700 $work && mv $manifests/* $work
wait:
  - until: stopped etcd && api_down
expect:
  reason: RecoveryUnfinished
  plan: undo-recovery
