about: An admission webhook that fails closed has no endpoints, so writes are refused.
cluster: one
break:
  - run: |
      kubectl create namespace policy
      kubectl create -n policy service clusterip gate --tcp 443:8443
      kubectl create -f - <<END
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata: {name: gate}
      webhooks:
      - name: gate.policy.test
        admissionReviewVersions: [v1]
        sideEffects: None
        failurePolicy: Fail
        timeoutSeconds: 2
        clientConfig: {service: {namespace: policy, name: gate}}
        rules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: ["*"]}]
      END
wait:
  - until: kubectl create configmap probe-$RANDOM 2>&1 | grep 'failed calling webhook'
  - run: sleep 10
expect:
  reason: WebhookUnavailable|WebhookFailed
  mentions: ["gate"]
  plan: disable-webhook
