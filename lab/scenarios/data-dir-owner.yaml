about: An etcd service runs as a user of its own, and root owns its data.
cluster: service
break:
  - run: |
      stop_etcd
      echo etcd:x:991:991::/:/usr/sbin/nologin >>/etc/passwd
      echo etcd:x:991: >>/etc/group
      chown -R etcd /etc/ssl/etcd
      mkdir -p /etc/systemd/system/etcd.service.d
      printf '[Service]\nUser=etcd\n' >/etc/systemd/system/etcd.service.d/user.conf
      systemctl daemon-reload
      start_etcd
wait:
  - until: |
      logged etcd 'permission denied'
  - until: |
      api_down
expect:
  reason: FileUnreadable
  mentions: ["/var/lib/etcd"]
  plan: restore-access
