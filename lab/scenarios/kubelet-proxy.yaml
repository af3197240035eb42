about: A drop-in sends the kubelet through a proxy that does not exist.
cluster: one
break:
  - run: |
      printf '[Service]\nEnvironment=HTTPS_PROXY=http://10.77.0.1:3128\n' >/etc/systemd/system/kubelet.service.d/proxy.conf
      systemctl daemon-reload
      systemctl restart kubelet
wait:
  - until: |
      logged kubelet proxyconnect
  - run: sleep 40
expect:
  reason: ProxyFails
  mentions: ["3128"]
  plan: bypass-proxy
