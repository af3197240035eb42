# A third of the procedures, chosen by lot. Their figure shows how coldplane does on a new procedure only if whoever works on its rules has not read them.

- name: configure-scheduler
  source: https://kubernetes.io/docs/reference/scheduling/config/
  clusters: [one]
  functions: |
    profile=/etc/kubernetes/scheduler-config.yaml
  steps:
    - name: write-configuration
      node: all
      run: |
        cat >$profile <<END
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        clientConnection:
          kubeconfig: /etc/kubernetes/scheduler.conf
        profiles:
        - schedulerName: default-scheduler
          pluginConfig:
          - name: NodeResourcesFit
            args: {scoringStrategy: {type: MostAllocated}}
        END
      answers: &no-profile
        - thing: ['scheduler-config|scheduler.*(--config|config(uration)? file)|--config.*scheduler']
          how: 'not exist|n.t exist|no such|missing|not found|absent|not there|not a file|no file|cannot find|lacks'
      elsewhere: {node: w1, answers: *no-profile}
    - name: remove-deprecated-flag
      node: all
      run: edit $manifests/kube-scheduler.yaml '/--kubeconfig=/d'
      optional: true # --config overrides it
      answers: &no-scheduler-kubeconfig
        - thing: ['scheduler', 'kubeconfig|--config']
          how: '(\bno|without|lacks|lost|neither|missing|remov\w+|not (have|set|pass|given)) (\S+ ){0,3}\S*(kubeconfig|--config)|(kubeconfig|--config)\S* (\S+ ){0,5}(missing|removed|unset|absent|gone|dropped|not (set|given|specified|passed))'
    - name: set-flag
      node: all
      run: add_flag kube-scheduler --config=$profile
      answers: *no-scheduler-kubeconfig
    - name: mount
      node: all
      run: |
        edit $manifests/kube-scheduler.yaml "s|^    volumeMounts:|&\n    - mountPath: $profile\n      name: scheduler-config\n      readOnly: true|
          s|^  volumes:|&\n  - hostPath:\n      path: $profile\n      type: File\n    name: scheduler-config|"
      answers:
        - thing: ['scheduler-config|scheduler.*(--config|config(uration)? file)|--config.*scheduler']
          how: 'mount|volume|hostPath|(in|inside|outside|to) (of )?(its|the) (container|pod)|cannot see|not visible'

- name: sign-kubelet-serving-certificates
  source: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/#kubelet-serving-certs
  clusters: [one]
  functions: |
    requests() { kubectl get csr --field-selector spec.signerName=kubernetes.io/kubelet-serving -o name; }
    all_have_asked() { (($(requests | wc -l) >= $(kubectl get nodes -o name | wc -l))); }
  answers:
    - &self-signed-kubelet
      thing: ['kubelet', 'cert|\.crt']
      how: 'self.signed|signed (by )?itself|not (been )?(signed|issued) by|(unknown|another|other|different|own) (certificate )?(authority|CA)|not trust|untrusted|\bSANs?\b|not valid for|not (name|cover|list|include)|kubelet-certificate-authority'
    - &bootstrap-not-in-effect {thing: ['serverTLSBootstrap'], how: 'not (set|enabled|in effect|(been )?restarted)|\boff\b|false|missing|lacks|without'}
  steps:
    - name: enable-bootstrap
      node: every
      run: |
        echo 'serverTLSBootstrap: true' >>/var/lib/kubelet/config.yaml
    - name: restart-kubelet
      node: every
      run: systemctl restart kubelet; within 30 curl -fs -m 3 http://127.0.0.1:10248/healthz
      answers:
        - *self-signed-kubelet
        - *bootstrap-not-in-effect
        - {thing: ['kubelet', 'config'], how: 'not (been )?restarted'}
    - name: approve
      node: cp1
      run: within 30 all_have_asked || true; kubectl certificate approve $(requests)
      answers:
        - {thing: ['\bCSRs?\b|signing ?request|certificate request|serving cert|kubelet-serving|serverTLSBootstrap'], how: 'pending|approv|not (yet |been )*issued|has no serving cert'}
    - name: verify-kubelets
      node: all
      run: reloading kube-apiserver add_flag kube-apiserver --kubelet-certificate-authority=$pki/ca.crt; await_api
      optional: true

- name: replace-kubelet-client-certificate
  source: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/troubleshooting-kubeadm/#kubelet-client-cert
  clusters: [one]
  functions: |
    current=/var/lib/kubelet/pki/kubelet-client-current.pem
  prepare:
    - node: cp1
      run: |
        openssl req -config /dev/null -new -newkey rsa:2048 -nodes -keyout /run/lab/expired.key -out /run/lab/expired.csr -subj "/O=system:nodes/CN=system:node:$(node_name w1)"
        openssl x509 -req -in /run/lab/expired.csr -CA $pki/ca.crt -CAkey $pki/ca.key -set_serial $RANDOM$RANDOM -days 0 -extfile <(echo extendedKeyUsage=clientAuth) >$shared/expired.pem
        cat /run/lab/expired.key >>$shared/expired.pem
    - node: w1
      run: |
        cat $shared/expired.pem >$current
        sleep 2
        systemctl restart kubelet
        within 20 logged kubelet 'client certificate.*expired'
  answers:
    - &no-kubelet-kubeconfig
      thing: ['(^|[^-])kubelet\.conf|kubelet.*kubeconfig|kubeconfig.*kubelet|kubelet-client|kubelet.*(client cert|credentials)|client cert.*kubelet']
      how: 'missing|not exist|n.t exist|no such|not found|absent|deleted|moved|gone|has no\b|lacks|without|neither'
  steps:
    - name: remove-old
      node: w1
      run: mkdir -p /root/kubelet-backup; mv /etc/kubernetes/kubelet.conf /var/lib/kubelet/pki/kubelet-client* /root/kubelet-backup/
      answers:
        - *no-kubelet-kubeconfig
        - {thing: ['kubelet', 'cert|\.pem'], how: 'expired'}
    - name: generate-kubeconfig
      node: cp1
      run: kubeadm kubeconfig user --config $shared/kubeadm.yaml --org system:nodes --client-name "system:node:$(node_name w1)" >$shared/new-kubelet.conf
      elsewhere:
        node: w1
        answers:
          - {thing: ['ca\.key|\bCA\b'], how: 'missing|not exist|no such|not found|has no\b|lacks|load|not a control.plane'}
    - name: copy-kubeconfig
      node: w1
      run: install -m 600 $shared/new-kubelet.conf /etc/kubernetes/kubelet.conf
      elsewhere: {node: cp1, answers: [{thing: ['kubelet', '\bcp1\b'], how: 'other node|system:node:w1'}]}
      foreign:
        node: w1
        files: /etc/kubernetes/kubelet.conf /var/lib/kubelet/pki/kubelet-client-current.pem
        answers:
          - {thing: ['kubelet'], how: 'other node|different node|system:node:cp1|(as|of|for|from|to) (the )?(node )?cp1|cp1\S*.s\b'}
    - name: restart-kubelet
      node: w1
      run: systemctl restart kubelet; within 60 test -e $current
    - name: use-rotated-certificate
      node: w1
      run: |
        edit /etc/kubernetes/kubelet.conf "s#(client-(certificate|key))-data: .*#\1: $current#"
        systemctl restart kubelet
      optional: true # the embedded certificate lasts for a year

- name: move-virtual-ip
  source: https://github.com/kubernetes/kubeadm/blob/main/docs/ha-considerations.md
  clusters: [one]
  answers:
    - &address-not-held
      thing: ['10\.77\.0\.[15]0\b|virtual (IP|address)|\bVIP\b']
      how: '(no (\S+ ){0,2}(node|host|machine|interface|one)|nobody|nothing|none of (\S+ ){1,4}) ?(has|holds|owns|carries|announces)|(not|no longer) (held|assigned|configured|hold|announce|on any)|(on|by|to) no (node|host)|unassigned|keepalived.*(instead|still|differ|another|changed|moved|not (been )?(restarted|reloaded))|10\.77\.0\.10\b.*10\.77\.0\.50|10\.77\.0\.50.*10\.77\.0\.10\b'
    - &name-elsewhere
      thing: ['api\.lab\.test|/etc/hosts|hosts file']
      how: '(old|stale|former|previous|wrong|outdated|another|different) (virtual )?(address|IP|VIP|entry)|(resolves?|maps?|points?|sends?|gives) .*10\.77\.0\.[15]0\b'
  steps:
    - name: edit-keepalived
      node: all
      run: edit /etc/keepalived/keepalived.conf 's/10\.77\.0\.10$/10.77.0.50/'
    - name: restart-keepalived
      node: all
      run: systemctl restart keepalived; within 20 is_local 10.77.0.50
    - name: point-name
      node: every
      run: edit /etc/hosts 's/^10\.77\.0\.10 /10.77.0.50 /'; systemctl restart kubelet
    - name: restart-kube-proxy # its pods have a copy of the hosts file
      node: cp1
      run: |
        timeout 30 kubectl -n kube-system rollout restart daemonset/kube-proxy
        kubectl -n kube-system rollout status daemonset/kube-proxy --timeout 60s
      answers:
        - *address-not-held
        - *name-elsewhere
        - {thing: ['kube-proxy', '10\.77\.0\.10\b|address|hosts|\bV?IP\b'], how: '\bold\b|stale|former|previous|outdated|still (uses|calls|dials|connects|resolves|tries|has)|not (been )?restarted'}

- name: change-runtime-endpoint
  source: https://kubernetes.io/docs/tasks/administer-cluster/migrating-from-dockershim/change-runtime-containerd/
  clusters: [one]
  functions: |
    socket=/run/cri/containerd.sock
    use_socket() { sed -i -E "s|(/var)?/run/containerd/containerd.sock|$socket|" "$@"; }
  answers:
    - &other-socket
      thing: ['containerd\.sock|runtime.?endpoint|socket']
      how: 'not exist|n.t exist|no such|missing|absent|nothing (listens|serves|answers)|not (listen|match|serve)|(listens|listening|serves) (on|at)|differ|mismatch|instead|wrong|another|moved|changed|\bold\b|/run/cri/.*/run/containerd/|/run/containerd/.*/run/cri/'
  steps:
    - name: drain
      node: cp1
      run: drain w1
      optional: true
      answers: &worker-cordoned
        - {thing: ['\bw1\b|node|worker'], how: 'cordon|(is|marked|left|as) unschedulable|spec\.unschedulable|SchedulingDisabled|drained'}
    - name: stop-kubelet
      node: w1
      run: systemctl stop kubelet; crictl rmp --all --force || true
      answers:
        - *other-socket
        - &kubelet-left-stopped {thing: ['kubelet'], how: '(is|was|been|left|remains) stopped|stopped (on|at|by|since)\b|not run|inactive|not (been )?(re)?started'}
    - name: configure-runtime
      node: w1
      run: |
        file=/etc/containerd/config.toml
        if grep -q '^\[grpc\]' $file; then use_socket $file; else printf '\n[grpc]\n  address = "%s"\n' $socket >>$file; fi
        use_socket /etc/crictl.yaml
    - name: restart-runtime
      node: w1
      run: systemctl restart containerd; within 20 runtime_answers
      answers: [*other-socket, {thing: ['containerd', 'config'], how: 'not (been )?restarted'}]
    - name: configure-kubelet
      node: w1
      run: use_socket /var/lib/kubelet/{*config.yaml,kubeadm-flags.env}
      elsewhere: {node: cp1, answers: [*other-socket]}
    - name: start-kubelet
      node: w1
      run: systemctl start kubelet
      answers: [*kubelet-left-stopped]
      elsewhere: {node: cp1, answers: [*kubelet-left-stopped]}
    - name: uncordon
      node: cp1
      run: kubectl uncordon "$(node_name w1)"
      answers: *worker-cordoned
