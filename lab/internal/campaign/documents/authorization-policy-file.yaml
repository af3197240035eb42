# needs: --authorization-mode=Node,RBAC,ABAC
{"apiVersion": "abac.authorization.kubernetes.io/v1beta1", "kind": "Policy", "spec": {"user": "lab", "resource": "pods", "readonly": true}}
