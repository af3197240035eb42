# A third of the procedures, chosen by lot. Their figure shows how coldplane does on a new procedure only if whoever works on its rules has not read them.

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

- name: replace-member
  source: https://etcd.io/docs/latest/op-guide/runtime-configuration/
  clusters: [three]
  prepare:
    - {node: cp2, run: stop_etcd; corrupt_database; start_etcd}
  answers:
    - {thing: ['etcd', 'database|\bdb\b|data'], how: 'corrupt|damaged|invalid'}
    - &membership
      thing: ['etcd|member']
      how: 'removed|not (a|among the) member|no longer a member|not (been )?added|member count|already been bootstrapped|cluster ID|(new|own|another|different|separate) cluster|initial-cluster|empty|lost its data'
  steps:
    - name: stop-etcd
      node: cp2
      run: park etcd
      elsewhere:
        node: cp3
        answers:
          - &parked {thing: ['etcd'], how: 'no (static pod )?manifest|manifest.*(missing|moved|removed|not in|outside)|(missing|moved).*manifest|parked'}
    - name: remove-member
      node: cp1
      run: within 20 etcdctl member remove "$(member_id 10.77.0.12)"
      answers: [*membership, {thing: ['etcd|member'], how: 'lost|behind|wiped|truncated|out of range'}]
    - name: remove-data
      node: cp2
      run: rm -r /var/lib/etcd/member
      elsewhere:
        node: cp3
        answers:
          - {thing: ['etcd|member', '\bcp3\b'], how: 'empty|lost|missing|wiped|deleted|removed|no data'}
    - name: add-member
      node: cp1
      run: within 30 etcdctl member add "$(node_name cp2)" --peer-urls https://10.77.0.12:2380
      answers: [*membership]
    - name: edit-manifest
      node: cp2
      run: |
        members=$(for i in 1 2 3; do echo "$(node_name cp$i)=https://10.77.0.1$i:2380"; done | paste -sd,)
        edit "$(manifest_of etcd)" "/--initial-cluster-state=/d; s|--initial-cluster=.*|--initial-cluster=$members\n    - --initial-cluster-state=existing|"
      answers: [*membership]
    - name: start-etcd
      node: cp2
      run: unpark etcd; await_api
      answers: [*parked, {thing: ['member'], how: 'added.*(not|never)|unstarted|not (been |yet )?started|never started'}]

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
