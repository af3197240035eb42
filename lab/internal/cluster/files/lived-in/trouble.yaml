# Trouble that is nobody's outage.
apiVersion: v1
kind: Namespace
metadata: {name: staging}
---
# Its database refuses the connection.
apiVersion: apps/v1
kind: Deployment
metadata: {namespace: staging, name: crashing}
spec:
  selector: {matchLabels: {app: crashing}}
  template:
    metadata: {labels: {app: crashing}}
    spec:
      containers:
      - {name: crashing, image: "registry.example/app:1", command: [app, get, "http://127.0.0.1:5432/"]}
---
# No registry can be reached.
apiVersion: apps/v1
kind: Deployment
metadata: {namespace: staging, name: unpullable}
spec:
  selector: {matchLabels: {app: unpullable}}
  template:
    metadata: {labels: {app: unpullable}}
    spec:
      containers:
      - {name: unpullable, image: "registry.example/reports:2"}
---
# No node is large enough.
apiVersion: apps/v1
kind: Deployment
metadata: {namespace: staging, name: unschedulable}
spec:
  selector: {matchLabels: {app: unschedulable}}
  template:
    metadata: {labels: {app: unschedulable}}
    spec:
      containers:
      - {name: unschedulable, image: "registry.example/app:1", resources: {requests: {memory: 64Ti}}}
---
# It calls the API with a token that is not valid.
apiVersion: apps/v1
kind: Deployment
metadata: {namespace: staging, name: unauthorized}
spec:
  selector: {matchLabels: {app: unauthorized}}
  template:
    metadata: {labels: {app: unauthorized}}
    spec:
      containers:
      - name: unauthorized
        image: registry.example/app:1
        command: [app, call, "https://kubernetes.default.svc.cluster.local./api/v1/pods"]
        env:
        - {name: TOKEN, value: revoked}
        - {name: SSL_CERT_FILE, value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt}
---
# An application's own etcd, on the first control plane node.
apiVersion: apps/v1
kind: StatefulSet
metadata: {namespace: staging, name: etcd}
spec:
  serviceName: etcd
  selector: {matchLabels: {app: etcd}}
  template:
    metadata: {labels: {app: etcd}}
    spec:
      nodeSelector: {kubernetes.io/hostname: cp1{{with .Domain}}.{{.}}{{end -}} }
      tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]
      containers:
      - name: etcd
        image: {{.Images.etcd}}
        command: [etcd, --name=staging, --data-dir=/data]
