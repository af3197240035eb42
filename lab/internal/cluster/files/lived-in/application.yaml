apiVersion: v1
kind: Namespace
metadata: {name: store}
---
apiVersion: v1
kind: Service
metadata: {namespace: store, name: web}
spec:
  selector: {app: web}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {namespace: store, name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: web
        image: registry.example/app:1
        command: [app, serve, ":8080"]
        readinessProbe: {httpGet: {port: 8080}, timeoutSeconds: 5}
---
apiVersion: apps/v1
kind: Deployment
metadata: {namespace: store, name: caller}
spec:
  selector: {matchLabels: {app: caller}}
  template:
    metadata: {labels: {app: caller}}
    spec:
      containers:
      - name: caller
        image: registry.example/app:1
        command: [app, call, "http://web.store.svc.cluster.local./"]
