about: The manifest of kube-controller-manager names an image that no registry has.
cluster: one
break:
  - run: |
      edit $manifests/kube-controller-manager.yaml '/^    image:/s/$/-fips/'
wait:
  - until: |
      logged kubelet 'ErrImagePull|ImagePullBackOff'
expect:
  reason: ImagePullFailed
  mentions: ["fips"]
  plan: use-local-image
