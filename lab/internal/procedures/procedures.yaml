# The procedures. See the Procedure type for the keys, and functions.sh for what the steps use.
# They are in an order in which they can follow each other on one cluster, as they do without a mistake.

- name: enable-encryption
  source: https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/
  clusters: [one, three]
  prepare:
    - {node: cp1, run: make_key key1}
  answers: &undecryptable
    - thing: ['secret|encrypt']
      how: '(cannot|can no longer|can''t|unable to|fails? to|not) (be )?(decrypt|read)|unreadable|undecryptable|(lacks?|missing|without|no longer (has|lists)|removed|has no|does not (have|list)).*(key|provider|identity|encryption)|(key|provider|identity).*(missing|removed|differs?|is not in)'
  steps:
    - name: write-configuration
      node: all
      run: write_encryption key1 identity
      answers: &no-configuration
        - {thing: ['enc\.yaml|encryption.provider.config|encryption config'], how: 'not exist|no such|missing|not found|not mounted|no volume|mount'}
        - {thing: ['secret|encrypt'], how: 'identity|unencrypted|plain ?text|not encrypted'}
    - name: mount
      node: all
      run: change_api "$mount_encryption"
      answers: *no-configuration
    - name: set-flag
      node: all
      run: change_api "$use_encryption"
      foreign:
        node: cp2
        files: $manifests/kube-apiserver.yaml
        answers:
          - {thing: ['kube-apiserver|API server|advertise-address'], how: 'another node|other node|\bcp1\b|10\.77\.0\.11'}
    - name: rewrite-secrets
      node: cp1
      run: rewrite_secrets
    - name: forbid-plain-text
      node: all
      run: write_encryption key1; restart_pods kube-apiserver

- name: rotate-encryption-key
  source: https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/#rotating-a-decryption-key
  clusters: [one, three]
  prepare:
    - {node: cp1, run: make_key key1; make_key key2}
    - node: all
      run: |
        [ ! -e $encryption ] || exit 0
        write_encryption key1 identity
        change_api "$mount_encryption; $use_encryption"
    - {node: cp1, run: rewrite_secrets}
  answers: *undecryptable
  steps:
    - {name: add-key, node: all, run: write_encryption key1 key2 identity; restart_pods kube-apiserver}
    - {name: put-key-first, node: all, run: write_encryption key2 key1 identity}
    - {name: restart, node: all, run: restart_pods kube-apiserver}
    - {name: rewrite-secrets, node: cp1, run: rewrite_secrets}
    - {name: remove-old-key, node: all, run: write_encryption key2 identity; restart_pods kube-apiserver}

- name: join-worker
  source: https://kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-join/
  clusters: [one]
  prepare:
    - {node: cp1, run: drain w1; choose_token}
    - {node: w1, run: kubeadm reset --force; systemctl stop containerd; mv /etc/cni/net.d/10-pods.conflist /root/}
    - {node: cp1, run: forget_node w1}
  steps:
    - name: start-runtime
      node: w1
      run: systemctl start containerd
      answers:
        - {thing: ['containerd|container runtime'], how: 'stopped|not running|inactive|no such file|not (listen|answer)'}
      foreign:
        node: w1
        files: /etc/kubernetes/kubelet.conf $pki/ca.crt
        answers:
          - &leftovers {thing: ['kubelet\.conf|ca\.crt|/etc/kubernetes|\b10250\b|/var/lib/etcd|\b6443\b'], how: 'already|exists|in use|left ?over|not empty|earlier|previous|not (been )?reset|another node'}
    - name: install-network
      node: w1
      run: cp /root/10-pods.conflist /etc/cni/net.d/ # containerd 1.6 does not notice a file that is moved there
      answers:
        - {thing: ['\bCNI\b|network plugin|pod network|/etc/cni'], how: '\bno\b|missing|not (initiali[sz]ed|ready|installed|configured)|empty|uninitiali[sz]ed'}
    - name: create-token
      node: cp1
      run: create_token
      answers: &no-token
        - {thing: ['token'], how: 'not exist|unknown|invalid|expired|missing|not found|no (such|JWS|signature)|never created|not (know|have)|has no'}
    - name: join
      node: w1
      run: join
      answers: &not-joined
        - {thing: ['\bw1\b|worker|kubelet'], how: 'not (yet |been )?(joined|registered)|never (joined|registered)|was reset|kubeadm reset|no Node|(config\.yaml|kubelet\.conf).*(missing|not exist|no such)|(missing|\bno\b|lacks).*(config\.yaml|kubelet\.conf)'}
      elsewhere: {node: cp1, answers: [*leftovers]}

- name: rename-node
  source: https://kubernetes.io/docs/concepts/architecture/nodes/#node-name-uniqueness
  clusters: [one]
  prepare:
    - {node: cp1, run: choose_token}
  steps:
    - name: drain
      node: cp1
      run: drain w1
      answers:
        - &cordoned {thing: ['\bw1\b|node'], how: 'cordon|unschedulable|SchedulingDisabled|drained'}
    - name: reset
      node: w1
      run: kubeadm reset --force
      answers:
        - *leftovers
        - &renamed {thing: ['\bw1\b|kubelet|node'], how: 'host ?name|renamed|another name|name (has )?changed|old name|registered as'}
      elsewhere:
        node: cp1
        answers:
          - &was-reset {thing: ['\bcp\d\b|control.plane|manifests|etcd'], how: '\breset\b|wiped|no (static pod )?manifests?|manifests?.*(missing|removed|empty|gone)'}
    - name: delete-node
      node: cp1
      run: forget_node w1
      answers:
        - &stale-node {thing: ['\b(w1|cp3)\b'], how: 'stale|left ?over|no longer exists|renamed|old name|not (been )?(deleted|removed)|still (registered|listed)|was reset|stopped (posting|reporting)'}
    - name: rename
      node: w1
      run: hostname w1.rack2.lab.test; echo "$address w1.rack2.lab.test" >>/etc/hosts
      answers: [*renamed]
      elsewhere: {node: cp1, answers: [*renamed]}
    - {name: create-token, node: cp1, run: create_token, answers: *no-token}
    - {name: join, node: w1, run: join, answers: *not-joined}

- name: init
  source: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/create-cluster-kubeadm/
  clusters: [one]
  rewinds: true
  prepare:
    - {node: cp1, run: choose_token}
  steps:
    - name: reset-worker
      node: w1
      run: kubeadm reset --force
      answers:
        - *leftovers
        - {thing: ['\bw1\b|kubelet'], how: '(another|old|previous|different|earlier) (cluster|CA)|unknown authority|not trust'}
    - name: reset-control-plane
      node: cp1
      run: kubeadm reset --force
      answers: [*leftovers, *was-reset]
    - name: init
      node: cp1
      run: |
        kubeadm init --config $shared/kubeadm.yaml --skip-phases addon $tolerated
        note_cluster; note_cluster_ca; hand_out_kubeconfig
      answers: [*was-reset]
    - {name: create-token, node: cp1, run: create_token, answers: *no-token}
    - {name: join, node: w1, run: join, answers: *not-joined}
    - name: install-add-ons
      node: cp1
      run: . $shared/move-in.sh
      optional: true # an add-on that was never installed is no failure
      answers:
        - {thing: ['kube-proxy|CoreDNS|kube-dns|cluster DNS|add-?ons?'], how: 'missing|not (installed|deployed|exist)|\bno\b|absent'}

- name: change-endpoint
  source: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-reconfigure/
  clusters: [one, one, three]
  functions: |
    rename_in() { kubectl -n $1 get configmap $2 -o yaml | sed s/api.lab.test/k8s.lab.test/ | kubectl replace -f -; }
  answers:
    - {thing: ['api\.lab\.test'], how: 'resolv|no such host|\bold\b|still|no longer'}
  steps:
    - name: publish-name
      node: every
      run: echo 10.77.0.10 k8s.lab.test >>/etc/hosts
      answers:
        - {thing: ['k8s\.lab\.test'], how: 'resolv|no such host'}
    - name: issue-certificate
      node: all
      run: |
        mv $pki/apiserver.{crt,key} /root/
        kubeadm init phase certs apiserver --kubernetes-version "$(kubeadm version -o short)" --apiserver-advertise-address $address \
          --control-plane-endpoint k8s.lab.test:8443 --apiserver-cert-extra-sans api.lab.test
        restart_pods kube-apiserver
      answers:
        - {thing: ['k8s\.lab\.test', 'cert|\.crt'], how: 'not valid|\bSANs?\b|not (name|cover|list|include|among)|lacks|missing'}
      foreign:
        node: cp2
        files: $pki/apiserver.{crt,key}
        answers:
          - {thing: ['cert|\.crt'], how: 'another node|other node|\bcp1\b|10\.77\.0\.11|not valid for|\bSANs?\b|does not (name|cover|list|include)|lacks'}
    - name: edit-kubeconfigs
      node: every
      run: sed -i s/api.lab.test/k8s.lab.test/ /etc/kubernetes/*.conf; systemctl restart kubelet
      foreign:
        node: w1
        files: /etc/kubernetes/kubelet.conf /var/lib/kubelet/pki/kubelet-client-current.pem
        answers:
          - {thing: ['kubelet'], how: 'another node|other node|system:node:cp1|(as|of|for|from) cp1'}
    - name: edit-configmaps
      node: cp1
      run: rename_in kube-system kubeadm-config; rename_in kube-system kube-proxy; rename_in kube-public cluster-info
    - name: retire-name
      node: every
      run: edit /etc/hosts '/ api.lab.test$/d'
    - name: restart-add-ons
      node: cp1
      run: restart_addons

- name: remove-control-plane-node
  source: https://kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-reset/
  clusters: [three]
  retires: cp3
  steps:
    - {name: drain, node: cp1, run: drain cp3, answers: [*cordoned]}
    - name: reset
      node: cp3
      run: kubeadm reset --force
      answers:
        - {thing: ['\bcp3\b|10\.77\.0\.13', 'etcd|member'], how: 'down|unreachable|gone|still|not (been )?removed|stale|not (answer|respond)|lost'}
      elsewhere: {node: cp2, answers: [*was-reset]}
    - {name: delete-node, node: cp1, run: forget_node cp3, answers: [*stale-node]}

- name: rotate-service-account-key
  source: https://azure.github.io/azure-workload-identity/docs/topics/self-managed-clusters/service-account-key-rotation.html
  clusters: [one, three]
  prepare:
    - {node: cp1, run: openssl genrsa -out $shared/sa.key 2048; openssl rsa -in $shared/sa.key -pubout -out $shared/sa.pub}
  answers:
    - thing: ['service.?account|\bsa\.(key|pub)\b']
      how: 'not (match|belong|verif|the (same|pair))|mismatch|differ|(another|other|old|previous|new) (signing )?key|rotated|replaced|cannot (be )?verif|signature|key.*changed'
  steps:
    - name: trust-both
      node: all
      run: cat $shared/sa.pub >>$pki/sa.pub; restart_pods kube-apiserver
    - name: sign-with-new
      node: all
      run: install -m 600 $shared/sa.key $pki/sa.key
    - name: restart-signers
      node: all
      run: restart_pods kube-apiserver kube-controller-manager
    - name: renew-tokens
      node: cp1
      run: within 20 kubectl get --raw /readyz; restart_addons
    - name: retire-old
      node: all
      run: cp $shared/sa.pub $pki/sa.pub; restart_pods kube-apiserver

- name: rotate-ca
  source: https://kubernetes.io/docs/tasks/tls/manual-rotation-of-ca-certificates/
  clusters: [one, one, three]
  functions: |
    trust() {
      cp $1 $pki/ca.crt
      sed -i "s|certificate-authority-data: .*|certificate-authority-data: $(base64 -w0 $1)|" /etc/kubernetes/*.conf
      [ $short = w1 ] || restart_pods kube-apiserver kube-controller-manager kube-scheduler
      systemctl restart kubelet
    }
  prepare:
    - node: cp1
      run: |
        kubeadm init phase certs ca --cert-dir $shared/new --kubernetes-version "$(kubeadm version -o short)"
        cat $shared/new/ca.crt $pki/ca.crt >$shared/both.crt
  answers:
    - &untrusted
      thing: ['\bCA\b|ca\.crt|authority']
      how: 'not (signed|issued|trust|match|verif)|(another|other|old|previous|different|new|unknown) (cluster )?(CA|authority|certificate authority)|untrusted|distrust|rotat|replaced|differ|mismatch'
  steps:
    - name: install-signer
      node: all
      run: |
        install -m 600 $shared/new/ca.key $pki/ca.key
        cp $shared/new/ca.crt $pki/ca-signer.crt
        edit $manifests/kube-controller-manager.yaml 's|(cluster-signing-cert-file=.*/)ca.crt|\1ca-signer.crt|'
      answers:
        - *untrusted
        - {thing: ['ca\.(crt|key)|cluster-signing|\bCA\b'], how: 'more than one|two cert|several|bundle|expected 1|not (match|belong)|mismatch'}
    - name: trust-both
      node: every
      run: trust $shared/both.crt
    - name: restart-add-ons
      node: cp1
      run: |
        published() { [ "$(kubectl -n kube-system get configmap kube-root-ca.crt -o yaml | grep -c BEGIN)" = 2 ]; }
        within 70 published || true
        restart_addons
    - name: reissue-control-plane
      node: all
      run: |
        for name in apiserver apiserver-kubelet-client {admin,controller-manager,scheduler}.conf; do kubeadm certs renew $name; done
        restart_pods kube-apiserver kube-controller-manager kube-scheduler
      foreign:
        node: cp2
        files: $pki/apiserver.{crt,key}
        answers:
          - {thing: ['cert|\.crt'], how: 'another node|other node|\bcp1\b|10\.77\.0\.11|not valid for|\bSANs?\b|does not (name|cover|list|include)|lacks'}
    - name: reissue-kubelets
      node: every
      run: |
        cd /var/lib/kubelet/pki
        openssl req -config /dev/null -new -newkey rsa:2048 -nodes -keyout /run/lab/kubelet.key -subj /O=system:nodes/CN=system:node:$HOSTNAME |
          openssl x509 -req -CA $shared/new/ca.crt -CAkey $shared/new/ca.key -set_serial $RANDOM$RANDOM -days 365 -extfile <(echo extendedKeyUsage=clientAuth) |
          cat - /run/lab/kubelet.key | install -m 600 /dev/stdin kubelet-client-new.pem
        ln -sf $PWD/kubelet-client-new.pem kubelet-client-current.pem
        systemctl restart kubelet
      foreign:
        node: w1
        files: /var/lib/kubelet/pki/kubelet-client-current.pem
        answers:
          - {thing: ['kubelet'], how: 'another node|other node|system:node:cp1|(as|of|for|from) cp1'}
    - name: retire-old
      node: every
      run: trust $shared/new/ca.crt

- name: upgrade
  source: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-upgrade/
  clusters: [one, one, three]
  previousMinor: true
  answers:
    - &skew {thing: ['kubelet|kubeadm|API server|kube-apiserver|control plane'], how: 'skew|newer|older|higher|not (been |yet )?upgraded|version.*(differ|mismatch|not support)'}
  steps:
    - name: install-kubeadm
      node: every
      run: install /run/lab/next/kubeadm /usr/local/bin/
    - name: apply
      node: cp1
      run: kubeadm upgrade apply --yes $tolerated,CreateJob "$(/run/lab/next/kubeadm version -o short)"
      elsewhere:
        node: w1
        answers:
          - {thing: ['admin\.conf|kubeconfig|\bw1\b|worker'], how: 'not exist|no such|missing|not a control.plane'}
    - name: upgrade-nodes
      node: rest
      run: kubeadm upgrade node $tolerated
    - name: drain
      node: cp1
      run: drain w1
      answers:
        - &cordoned {thing: ['\bw1\b|node'], how: 'cordon|unschedulable|SchedulingDisabled|drained'}
    - name: install-kubelet
      node: every
      run: |
        systemctl stop kubelet
        install /run/lab/next/kubelet /usr/local/bin/
        edit /etc/systemd/system/kubelet.service.d/10-kubeadm.conf 's|/usr/bin/kubelet|/usr/local/bin/kubelet|'
      answers:
        - *skew
        - &kubelet-stopped {thing: ['kubelet'], how: 'stopped|not running|inactive|not (been )?(re)?started'}
    - name: restart-kubelet
      node: every
      run: systemctl daemon-reload; systemctl restart kubelet
      answers: [*kubelet-stopped]
    - name: uncordon
      node: cp1
      run: within 60 kubectl uncordon "$(node_name w1)"
      answers: [*cordoned]

- name: join-control-plane-node
  source: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/high-availability/#manual-certs
  clusters: [three]
  functions: |
    fetch() { mkdir -p $pki/etcd; for file; do cp -p $shared/pki/$file $pki/$file; done; }
  prepare:
    - {node: cp1, run: drain cp3; choose_token; cp -a $pki $shared/}
    - {node: cp3, run: kubeadm reset --force}
    - {node: cp1, run: forget_node cp3}
  answers:
    - {thing: ['\bca\.(crt|key)|sa\.(key|pub)|certificate|\bCA\b|service.?account key'], how: 'missing|not exist|no such|not (been )?copied|lacks|fail\w* (to )?load|(cannot|couldn.t) load'}
  steps:
    - name: copy-authorities
      node: cp3
      run: fetch {ca,front-proxy-ca,etcd/ca}.{crt,key}
      foreign:
        node: cp3
        files: $pki/apiserver.{crt,key} $pki/etcd/{server,peer}.{crt,key}
        answers:
          - {thing: ['cert|\.crt'], how: 'another node|other node|\bcp1\b|10\.77\.0\.11|not valid for|is invalid|\bSANs?\b|does not (name|cover|list|include)|lacks'}
    - name: copy-signing-key
      node: cp3
      run: fetch sa.{key,pub}
    - name: create-token
      node: cp1
      run: create_token
      answers:
        - {thing: ['token'], how: 'not exist|unknown|invalid|expired|missing|not found|no (such|JWS|signature)|never created|not (know|have)|has no'}
    - name: join
      node: cp3
      run: join --control-plane --apiserver-advertise-address $address
      answers:
        - {thing: ['\bcp3\b'], how: 'not (yet |been )?(joined|registered)|never (joined|registered)|\breset\b|no Node|no (static pod )?manifests|(config\.yaml|kubelet\.conf).*(missing|not exist|no such)'}
      elsewhere:
        node: cp2
        answers:
          - {thing: ['kubelet\.conf|/etc/kubernetes|\b10250\b|/var/lib/etcd|\b6443\b|\bcp2\b'], how: 'already|exists|in use|not empty'}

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
