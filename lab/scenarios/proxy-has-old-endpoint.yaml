about: The ConfigMap of kube-proxy names an endpoint that no longer exists, and its pods were restarted.
cluster: one
options:
  livedIn: true
break:
  - run: |
      kubectl -n kube-system get configmap kube-proxy -o yaml | sed s/api.lab.test:8443/api.lab.test:9443/ | kubectl replace -f -
      kubectl -n kube-system delete pods -l k8s-app=kube-proxy
wait:
  - run: sleep 90
expect:
  reason: ServicesStale
  mentions: [ConfigMap, '9443']
  plan: update-proxy-endpoint
