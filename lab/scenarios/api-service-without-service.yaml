about: An APIService has lost its Service, so a namespace cannot be deleted.
cluster: one
break:
  - run: |
      kubectl create -f - <<END
      {apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1beta1.metrics.k8s.io},
       spec: {group: metrics.k8s.io, version: v1beta1, groupPriorityMinimum: 100, versionPriority: 100, insecureSkipTLSVerify: true, service: {namespace: kube-system, name: metrics-server}}}
      END
      kubectl create namespace shop
      kubectl delete namespace shop --wait=false
wait:
  - run: sleep 40
expect:
  reason: APIServiceUnavailable
  mentions: ["metrics.k8s.io"]
  plan: remove-api-service
  afterwards:
    - until: kubectl get namespace shop 2>&1 | grep NotFound
