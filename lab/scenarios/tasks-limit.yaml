about: A drop-in leaves the kubelet too few threads.
cluster: one
break:
  - run: |
      printf '[Service]\nTasksMax=3\n' >/etc/systemd/system/kubelet.service.d/tasks.conf
      systemctl daemon-reload
      systemctl restart --no-block kubelet
wait:
  - run: sleep 40
expect:
  reason: ProcessLimit
  mentions: ["TasksMax"]
  plan: lift-limit
