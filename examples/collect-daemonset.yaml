# Collects a bundle on every control plane node each week and keeps the last four.
# After an outage, compare with the newest one to see what changed.
#
# This is a DaemonSet because, unlike a CronJob, it keeps running when the API
# server is down. collect-job.yaml defines the namespace.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: coldplane-weekly
  namespace: coldplane
spec:
  selector:
    matchLabels: {app: coldplane-weekly}
  template:
    metadata:
      labels: {app: coldplane-weekly}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      hostNetwork: true
      hostPID: true
      nodeSelector:
        node-role.kubernetes.io/control-plane: ""
      tolerations:
        - operator: Exists
      containers:
        - name: coldplane
          image: registry.example/coldplane:latest # see README.md
          command: [/bin/sh, -c]
          args:
            - |
              cp /coldplane /host/var/tmp/coldplane/coldplane || exit 1
              while :; do
                chroot /host /bin/sh -c 'cd /var/tmp/coldplane && ./coldplane collect --node "$NODE_NAME"' || echo "collect exited with $?"
                ls -1t /host/var/tmp/coldplane/coldplane-*.tar.zst 2>/dev/null | tail -n +5 | xargs -r rm --
                sleep 604800
              done
          env:
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          securityContext:
            runAsUser: 0
            privileged: true
            readOnlyRootFilesystem: true
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 512Mi}
          volumeMounts:
            - {name: host, mountPath: /host, readOnly: true}
            - {name: out, mountPath: /host/var/tmp/coldplane}
      volumes:
        - name: host
          hostPath: {path: /}
        - name: out
          hostPath: {path: /var/tmp/coldplane, type: DirectoryOrCreate}
