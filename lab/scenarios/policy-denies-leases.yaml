about: A ValidatingAdmissionPolicy denies the Leases of the control plane.
cluster: one
break:
  - run: |
      kubectl create -f - <<END
      {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: owners},
       spec: {matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [UPDATE], resources: [leases]}]},
         validations: [{expression: "has(object.metadata.annotations)"}]}}
      ---
      {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: everywhere}, spec: {policyName: owners, validationActions: [Deny]}}
      END
wait:
  - until: |
      logged kube-scheduler 'denied request'
  - run: sleep 40
expect:
  reason: RequestDenied
  mentions: ["owners"]
  plan: admit-requests
