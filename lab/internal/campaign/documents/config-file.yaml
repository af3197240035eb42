name: cp1
data-dir: /var/lib/etcd
snapshot-count: 10000
heartbeat-interval: 100
election-timeout: 1000
listen-client-urls: https://127.0.0.1:2379
listen-peer-urls: https://10.77.0.11:2380
listen-metrics-urls: http://127.0.0.1:2381
advertise-client-urls: https://10.77.0.11:2379
initial-advertise-peer-urls: https://10.77.0.11:2380
initial-cluster: cp1=https://10.77.0.11:2380
log-level: info
client-transport-security:
  cert-file: /etc/kubernetes/pki/etcd/server.crt
  key-file: /etc/kubernetes/pki/etcd/server.key
  trusted-ca-file: /etc/kubernetes/pki/etcd/ca.crt
peer-transport-security:
  cert-file: /etc/kubernetes/pki/etcd/peer.crt
  key-file: /etc/kubernetes/pki/etcd/peer.key
  trusted-ca-file: /etc/kubernetes/pki/etcd/ca.crt
