# Analyzes every cluster under an S3 prefix, in three shards (see docs/reference/fleet.md).
# Put the S3 settings in a Secret, change the two locations in args, and apply:
#
#   kubectl create secret generic coldplane-s3 \
#     --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=... \
#     --from-literal=AWS_REGION=us-east-1 --from-literal=AWS_ENDPOINT_URL=https://s3.example
#   kubectl delete job coldplane-fleet --ignore-not-found --cascade=foreground
#   kubectl apply -f fleet-job.yaml
#   kubectl wait --for=jsonpath='{.status.conditions[0].status}'=True job/coldplane-fleet --timeout=2h
#   kubectl logs -l app=coldplane-fleet --tail=2 --prefix --ignore-errors
#
# The wait ends when the Job completes or fails, and the logs say which.
# Leave out AWS_ENDPOINT_URL for AWS. A pod that is replaced skips the clusters
# that are done. Findings and bad bundles are in the reports and do not fail the Job.
# It needs Kubernetes 1.29 or later.
apiVersion: batch/v1
kind: Job
metadata:
  name: coldplane-fleet
spec:
  completionMode: Indexed
  completions: 3 # the same number as --shard
  parallelism: 3
  backoffLimitPerIndex: 4
  podReplacementPolicy: Failed # never two pods for one shard
  podFailurePolicy:
    rules:
      - action: Ignore # an eviction is not a failure
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
      - action: FailJob # wrong flags, bucket or credentials
        onExitCodes: {containerName: coldplane, operator: In, values: [2]}
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels: {app: coldplane-fleet}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: coldplane
          image: registry.example/coldplane:latest # see README.md
          imagePullPolicy: IfNotPresent
          args:
            - fleet
            - analyze
            - s3://fleet/bundles
            - --out=s3://fleet/reports
            - --shard=3 # the index is JOB_COMPLETION_INDEX
            - --jobs=2
            - --exit-zero
          envFrom:
            - secretRef: {name: coldplane-s3}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 500m, memory: 512Mi}
            limits: {memory: 4Gi}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp # the inputs of --jobs clusters, and their databases unpacked
          emptyDir: {}
