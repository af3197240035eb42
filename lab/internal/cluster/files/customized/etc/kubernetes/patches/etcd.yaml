spec:
  containers:
    - name: etcd
      env:
        - {name: GOGC, value: "120"}
      resources:
        requests: {cpu: 150m}
