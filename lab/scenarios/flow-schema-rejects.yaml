about: A FlowSchema sends kube-scheduler to a priority level that a batch client fills.
cluster: one
break:
  - run: |
      kubectl create -f - <<END
      {apiVersion: flowcontrol.apiserver.k8s.io/v1, kind: PriorityLevelConfiguration, metadata: {name: none},
       spec: {type: Limited, limited: {nominalConcurrencyShares: 0, lendablePercent: 0, borrowingLimitPercent: 0, limitResponse: {type: Reject}}}}
      ---
      {apiVersion: flowcontrol.apiserver.k8s.io/v1, kind: FlowSchema, metadata: {name: batch},
       spec: {priorityLevelConfiguration: {name: none}, matchingPrecedence: 50, rules: [{subjects: [{kind: User, user: {name: "system:kube-scheduler"}}, {kind: User, user: {name: batch}}],
         resourceRules: [{verbs: ["*"], apiGroups: ["*"], resources: ["*"], namespaces: ["*"], clusterScope: true}]}]}}
      END
      for i in 1 2 3; do # uploads that never end take the one seat that every level has
        systemd-run -E KUBECONFIG -p Restart=always -p StartLimitIntervalSec=0 bash -c 'kubectl --as batch --as-group kubeadm:cluster-admins create --raw /api/v1/namespaces/default/configmaps -f - < <(sleep 50)'
      done
wait:
  - until: |
      logged kube-scheduler 'too many requests'
  - run: sleep 40
expect:
  reason: Throttled
  mentions: ["batch"]
  plan: admit-requests
