spec:
  containers:
    - name: kube-apiserver
      env:
        - {name: GOGC, value: "120"}
      resources:
        requests: {cpu: 300m}
