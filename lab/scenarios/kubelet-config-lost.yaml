about: The kubelet's config.yaml was deleted.
cluster: one
break:
  - run: |
      rm /var/lib/kubelet/config.yaml
      systemctl restart kubelet
wait:
  - until: logged kubelet 'failed to load [Kk]ubelet config file'
expect:
  reason: KubeletDown|FileUnreadable|InvalidConfigFile
  mentions: ["config.yaml"]
  plan: kubelet-config
