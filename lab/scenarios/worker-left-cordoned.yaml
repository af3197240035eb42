about: The only worker was cordoned, and new pods wait for it.
cluster: one
options:
  livedIn: true
break:
  - run: | # a drain would remove the pod from which the lab calls Services
      kubectl cordon w1
      kubectl create deployment new --image registry.example/app:1 -- app serve :8080
wait:
  - run: sleep 50
expect:
  reason: PodsNotScheduled
  plan: uncordon
  afterwards:
    - run: kubectl rollout status deployment/new --timeout 1m
