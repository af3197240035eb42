# Events after which a cluster works as well as before. See the Event type for the keys.

- name: restart
  for: [etcd, kube-apiserver]
  do:
    - run: replacing $it kill_pod $it
- name: restart-client
  for: [kube-controller-manager, kube-scheduler]
  rolling: true
  do:
    - run: replacing $it kill_pod $it
- name: kill
  for: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler]
  do:
    - run: replacing $it pkill $on_host -KILL -x "${it:0:15}"
- name: move-manifest-out-and-back
  for: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler]
  do:
    - run: mv $manifests/$it.yaml /root/
    - until: stopped $it
    - run: mv /root/$it.yaml $manifests/
- name: restart-kubelet
  do:
    - run: systemctl restart kubelet
- name: restart-containerd
  do:
    - run: systemctl restart containerd
- name: reboot
  do:
    - run: shut_down
    - powerOff: true
    - powerOn: true
- name: power-cycle
  do:
    - powerOff: true
    - powerOn: true
- name: rolling-restart
  cluster: three
  rolling: true
  do:
    - run: kubectl drain $HOSTNAME --ignore-daemonsets --force --grace-period 0 --disable-eviction --skip-wait-for-delete-timeout 1
    - run: shut_down
    - powerOff: true
    - powerOn: true
    - until: kubectl uncordon $HOSTNAME
- name: renew-certificates
  rolling: true
  do:
    - run: |
        kubeadm certs renew all
        replacing kube-apiserver kill_pod etcd kube-apiserver kube-controller-manager kube-scheduler
- name: defragment
  rolling: true
  do:
    - run: |
        etcdctl compact "$(etcdctl endpoint status -w fields | awk '/"Revision"/ {print $3}')" || true
        etcdctl defrag
- name: drain
  do:
    - run: kubectl drain $HOSTNAME --ignore-daemonsets --force --grace-period 0 --disable-eviction --skip-wait-for-delete-timeout 1

- name: join
  cluster: three
  first: true
  do:
    - node: cp3
      run: |
        kubectl drain $HOSTNAME --ignore-daemonsets --force --grace-period 0 --disable-eviction --skip-wait-for-delete-timeout 1
        kubeadm reset --force
        echo $HOSTNAME >$shared/leaving
    - node: cp1
      run: |
        kubectl delete node "$(<$shared/leaving)"
        key=$(kubeadm certs certificate-key)
        kubeadm init phase upload-certs --upload-certs --certificate-key $key
        echo "$(kubeadm token create --print-join-command) --control-plane --certificate-key $key --ignore-preflight-errors=all" >$shared/join
    - node: cp3
      run: eval "$(<$shared/join) --apiserver-advertise-address $(getent hosts $HOSTNAME | cut -d' ' -f1)"
- name: upgrade
  first: true
  previousMinor: true
  rolling: true
  do:
    - run: |
        install /run/lab/next/{kubeadm,kubelet} /usr/local/bin/
        if [ ${HOSTNAME%%.*} = cp1 ]; then
          kubeadm upgrade apply --yes --ignore-preflight-errors=all "$(kubeadm version -o short)"
        else
          kubeadm upgrade node --ignore-preflight-errors=all
        fi
        edit /etc/systemd/system/kubelet.service.d/10-kubeadm.conf 's|/usr/bin/kubelet|/usr/local/bin/kubelet|'
        systemctl daemon-reload
        systemctl restart kubelet

# Hardening. STA206 is true of it: the next kubeadm upgrade undoes manual changes to a manifest.
- name: authorization-config
  rolling: true
  risks: [STA206]
  do:
    - run: |
        cat >$pki/authorization.yaml <<'END'
        apiVersion: apiserver.config.k8s.io/v1
        kind: AuthorizationConfiguration
        authorizers:
        - {type: Node, name: node}
        - {type: RBAC, name: rbac}
        END
        replacing kube-apiserver edit $manifests/kube-apiserver.yaml "s|--authorization-mode=.*|--authorization-config=$pki/authorization.yaml|"
- name: authentication-config
  rolling: true
  risks: [STA206]
  do:
    - run: |
        cat >$pki/authentication.yaml <<'END'
        apiVersion: apiserver.config.k8s.io/v1beta1
        kind: AuthenticationConfiguration
        anonymous:
          enabled: true
          conditions: [{path: /livez}, {path: /readyz}, {path: /healthz}]
        END
        replacing kube-apiserver add_flag kube-apiserver --authentication-config=$pki/authentication.yaml
- name: encryption
  for: [aescbc, secretbox]
  cluster: one
  risks: [STA206]
  do:
    - run: |
        cat >$pki/encryption.yaml <<END
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources:
        - resources: [secrets]
          providers:
          - $it: {keys: [{name: key1, secret: "$(head -c 32 /dev/urandom | base64)"}]}
          - identity: {}
        END
        chmod 600 $pki/encryption.yaml
        kubectl create secret generic before --from-literal=a=b
        replacing kube-apiserver add_flag kube-apiserver --encryption-provider-config=$pki/encryption.yaml
    - until: set -o pipefail; kubectl get secrets -A -o json | kubectl replace -f -
- name: audit
  rolling: true
  risks: [STA206]
  do:
    - run: |
        mkdir -p /var/log/kubernetes
        cat >$pki/audit.yaml <<'END'
        apiVersion: audit.k8s.io/v1
        kind: Policy
        omitStages: [RequestReceived]
        rules: [{level: Metadata}]
        END
        replacing kube-apiserver edit $manifests/kube-apiserver.yaml "
          s|^    - kube-apiserver\$|&\n    - --audit-policy-file=$pki/audit.yaml\n    - --audit-log-path=/var/log/kubernetes/audit.log\n    - --audit-log-maxsize=100\n    - --audit-log-maxbackup=3|
          s|^    volumeMounts:|&\n    - {name: audit-log, mountPath: /var/log/kubernetes}|
          s|^  volumes:|&\n  - {name: audit-log, hostPath: {path: /var/log/kubernetes}}|"
- name: proxy
  rolling: true
  risks: [STA206]
  do:
    - run: |
        echo localhost,127.0.0.1,10.77.0.0/24,10.96.0.0/12,10.244.0.0/16,fd00::/8,::1,.svc,.cluster.local,.lab.test,cp1,cp2,cp3 >/run/lab/direct
        mkdir -p /etc/systemd/system/containerd.service.d
        printf '[Service]\nEnvironment=HTTPS_PROXY=http://10.77.0.1:3128 NO_PROXY=%s\n' $(cat /run/lab/direct) >/etc/systemd/system/containerd.service.d/proxy.conf
        systemctl daemon-reload
        systemctl restart containerd
    - until: running kube-apiserver
    - run: |
        replacing kube-apiserver edit $manifests/kube-apiserver.yaml \
          "s|^    image: .*|&\n    env:\n    - {name: HTTPS_PROXY, value: 'http://10.77.0.1:3128'}\n    - {name: NO_PROXY, value: '$(cat /run/lab/direct)'}|"
- name: hardening-flags
  rolling: true
  risks: [STA206]
  do:
    - run: |
        for name in kube-scheduler kube-controller-manager kube-apiserver; do
          replacing $name add_flag $name '--profiling=false\n    - --tls-min-version=VersionTLS12'
        done

# Faults that were then repaired.
- name: repaired-flag
  for: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler]
  do:
    - run: cp -p $manifests/$it.yaml /root/good.yaml; add_flag $it --no-such-flag=1
    - until: crashed $it && logged $it no-such-flag
    - run: sleep 15; cat /root/good.yaml >$manifests/$it.yaml
- name: repaired-file
  for: [apiserver.crt, sa.pub, etcd/server.key, apiserver-etcd-client.crt]
  do:
    - run: |
        mv $pki/$it /root/away
        case $it in etcd/*) kill_pod etcd ;; *) kill_pod kube-apiserver ;; esac
        sleep 30
        mv /root/away $pki/$it
- name: repaired-service
  for: [kubelet, containerd]
  do:
    - run: systemctl stop $it; sleep 60; systemctl start $it
- name: repaired-kubelet-config
  do:
    - run: |
        mv /var/lib/kubelet/config.yaml /root/
        systemctl restart kubelet
        sleep 30
        mv /root/config.yaml /var/lib/kubelet/
- name: repaired-firewall
  for: ["6443", "2379"]
  do:
    - run: |
        nft add table inet lab
        nft add chain inet lab input '{ type filter hook input priority 0; }'
        nft add rule inet lab input tcp dport $it drop
        sleep 45
        nft delete table inet lab
- name: repaired-name
  do:
    - run: |
        cp /etc/hosts /root/hosts
        edit /etc/hosts /api.lab.test/d
        systemctl restart kubelet
        sleep 45
        cat /root/hosts >/etc/hosts
- name: repaired-webhook
  do:
    - run: |
        kubectl create -f - <<'END'
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: {name: gone}
        webhooks:
        - name: gone.lab.test
          admissionReviewVersions: [v1]
          sideEffects: None
          clientConfig: {service: {namespace: default, name: gone}}
          rules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: ["*"]}]
        END
        sleep 45
        kubectl delete validatingwebhookconfiguration gone
- name: repaired-quorum
  cluster: three
  do:
    - {node: cp2, powerOff: true}
    - {node: cp3, powerOff: true}
    - {node: cp1, run: sleep 45}
    - {node: cp2, powerOn: true}
    - {node: cp3, powerOn: true}
- name: repaired-node
  cluster: three
  do:
    - {node: cp2, powerOff: true}
    - {node: cp1, run: sleep 70}
    - {node: cp2, powerOn: true}
