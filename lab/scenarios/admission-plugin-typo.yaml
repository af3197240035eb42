about: The name of an admission plugin is misspelled.
cluster: one
break:
  - run: |
      edit $manifests/kube-apiserver.yaml 's/--enable-admission-plugins=.*/&,AlwaysPullImage/'
wait:
  - until: |
      crashed kube-apiserver
expect:
  reason: UnknownFlag|InvalidFlagValue
  mentions: ["AlwaysPullImage"]
  plan: fix-flag
  afterwards:
    - run: pgrep -f 'NodeRestriction,AlwaysPullImages'
