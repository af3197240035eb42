about: A variable in etcd.env has a value that etcd refuses.
cluster: service
break:
  - run: |
      echo ETCD_QUOTA_BACKEND_BYTES=8GB >>/etc/etcd.env
      systemctl restart --no-block etcd
wait:
  - until: logged etcd 'invalid value' && api_down
expect:
  reason: InvalidFlagValue
  mentions: ["8GB"]
  plan: fix-flag
