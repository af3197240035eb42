about: etcd's data is on a disk of its own, which is in fstab and is not mounted. etcd has started empty.
cluster: one
options:
  spareDisk: true
  etcdQuota: 134217728
break:
  - run: |
      stop_etcd
      mv /var/lib/etcd/member /run/lab/spare/
      chmod 700 /run/lab/spare
      mknod /dev/vdb b $(findmnt -no MAJ:MIN /run/lab/spare | tr : ' ')
      umount /run/lab/spare
      echo '/dev/vdb /var/lib/etcd ext4 noatime,nofail 0 2' >>/etc/fstab
      start_etcd
      kill_pod kube-apiserver
wait:
  - until: api_ready
onBoot:
  - run: |
      mknod /dev/vdb b $(findmnt -no MAJ:MIN /run/lab/spare | tr : ' ') && umount /run/lab/spare
expect:
  reason: DataDirEmpty
  mentions: [/dev/vdb, not mounted]
  plan: mount-data-disk
