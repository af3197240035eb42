# needs: --authorization-mode=Node,RBAC,Webhook
apiVersion: v1
kind: Config
clusters:
- name: webhook
  cluster:
    server: https://127.0.0.1:8443
    certificate-authority: /etc/kubernetes/pki/ca.crt
users:
- name: apiserver
  user:
    client-certificate: /etc/kubernetes/pki/front-proxy-client.crt
    client-key: /etc/kubernetes/pki/front-proxy-client.key
contexts:
- name: webhook
  context:
    cluster: webhook
    user: apiserver
current-context: webhook
