# A third of the procedures, chosen by lot. Their figure shows how coldplane does on a new procedure only if whoever works on its rules has not read them.

- name: use-authorization-file
  source: https://kubernetes.io/docs/reference/access-authn-authz/authorization/#using-configuration-file-for-authorization
  clusters: [one, one, three]
  functions: |
    authz=/etc/kubernetes/authz
    edit_api() { edit $manifests/kube-apiserver.yaml "$1"; }
    serves_with_file() { [ -e "/proc/$(pid_of kube-apiserver)/root$authz" ] && api_ready 2>/dev/null; }
  steps:
    - name: write-configuration
      node: all
      run: |
        mkdir -p $authz
        cat >$authz/authorizers.yaml <<END
        apiVersion: apiserver.config.k8s.io/v1beta1
        kind: AuthorizationConfiguration
        authorizers:
        - {type: Node, name: node}
        - {type: RBAC, name: rbac}
        END
      answers: &no-authorizers
        - {thing: ['authorizers\.yaml|authorization.config|/authz'], how: 'not exist|n.t exist|no such|missing|not found|absent|not there|no file|cannot find|lacks'}
      elsewhere: {node: w1, answers: *no-authorizers}
    - name: set-flag
      node: all
      run: add_flag kube-apiserver --authorization-config=$authz/authorizers.yaml
      answers: # With neither flag the mode is AlwaysAllow, which switches off the anonymous requests of the probes.
        - {thing: ['authorization.(mode|config)'], how: 'missing|removed|lacks|lost|without|neither|has no\b|not set|unset|absent|dropped'}
        - {thing: ['AlwaysAllow'], how: 'anonymous|authoriz|default'}
    - name: remove-mode
      node: all
      run: edit_api /--authorization-mode=/d
      answers:
        - {thing: ['authorization.(mode|config)'], how: 'both|together|conflict|exclu|combin|incompatible|contradict|alongside|beside|same time|(can ?not|must not|may not) be (specified|used|set)|not allowed with'}
    - name: add-mount
      node: all
      run: |
        edit_api "s|^    volumeMounts:|&\n    - mountPath: $authz\n      name: authz\n      readOnly: true|"
      answers:
        - {thing: ['authorizers\.yaml|authorization.config|\bauthz\b'], how: 'mount|volume|hostPath|(in|inside|outside|to) (of )?(its|the) (container|pod)|cannot see|not visible'}
    - name: add-volume
      node: all
      run: |
        edit_api "s|^  volumes:|&\n  - hostPath:\n      path: $authz\n      type: DirectoryOrCreate\n    name: authz|"
        within 75 serves_with_file
      answers:
        - thing: ['\bauthz\b|kube-apiserver|API server', 'volume|mount']
          how: 'not found|not (define|declare|exist|have|list|among|mounted)|undefined|undeclared|unknown|missing|lacks|without|no (\S+ )?volume'

- name: reclaim-etcd-space
  source: https://etcd.io/docs/v3.5/op-guide/maintenance/#space-quota
  clusters: [one, one, three]
  functions: |
    alarmed() { etcdctl alarm list | grep NOSPACE; }
  prepare:
    - node: cp1
      run: |
        kubectl create configmap report
        for i in {1..28}; do
          printf '{"data":{"report":"%s"}}' "$(head -c 700000 /dev/urandom | base64 -w0)" >/run/lab/patch
          kubectl patch configmap report --type merge --patch-file /run/lab/patch
        done
    - node: all
      run: reloading etcd add_flag etcd --quota-backend-bytes=25165824; within 60 etcdctl endpoint status
    - {node: cp1, run: within 90 alarmed}
  answers:
    - {thing: ['etcd|database'], how: 'NOSPACE|space (alarm|exceeded)|(exceed|reach|over|above|hit|fill|full|beyond|past|larger|\bat\b).*(quota|size limit)|quota.*(exceed|reach|full|exhaust|used up|too (low|small)|below|smaller)|database is full'}
  steps:
    - {name: compact, node: cp1, run: compact}
    - {name: defragment, node: all, run: sleep 3; etcdctl defrag}
    - {name: disarm, node: cp1, run: etcdctl alarm disarm}

- name: replace-etcd-ca
  source: https://kubernetes.io/docs/setup/best-practices/certificates/
  clusters: [one, one, three]
  functions: |
    reissue() { local name && for name; do kubeadm certs renew $name --config $shared/kubeadm.yaml; done; }
  prepare:
    - {node: cp1, run: 'kubeadm init phase certs etcd-ca --cert-dir $shared/next-pki --kubernetes-version "$(kubeadm version -o short)"'}
  answers:
    - &other-etcd-ca
      thing: ['etcd', '\bCAs?\b|ca\.crt|authority|cafile']
      how: 'not (been |be )?(sign|issue|trust|match|verif|chain)|no longer (trust|match|verif)|(other|old|previous|earlier|former|different|new|unknown) (etcd.)?(CA|authority|certificate authority)|untrusted|distrust|rotat|replaced|changed|differ|mismatch'
  steps:
    - name: install-authority
      node: all
      run: cp $shared/next-pki/etcd/ca.{crt,key} $pki/etcd/
      optional: true # the certificates are then renewed by the old one
    - name: reissue-etcd
      node: all
      run: reissue etcd-{server,peer,healthcheck-client}
      foreign:
        node: cp2
        files: $pki/etcd/{server,peer}.{crt,key}
        answers:
          - {thing: ['cert|\.crt'], how: 'other node|(of|for|from|to|names) (node )?(cp1|10\.77\.0\.11)|cp1\S*.s\b|not valid for|\bSANs?\b|not (name|cover|list|include)|lacks'}
    - name: reissue-client
      node: all
      run: reissue apiserver-etcd-client
    - name: restart-etcd
      node: all
      run: replacing etcd kill_pod etcd
      answers: &etcd-ca-not-loaded
        - *other-etcd-ca
        - {thing: ['etcd', 'cert|\.crt|\bCA\b'], how: 'not (been )?(restarted|reloaded)|still (uses|trusts|runs|holds)|started before|(after|since) (it|\S+) started'}
    - name: restart-api
      node: all
      run: restart_pods kube-apiserver
      answers: *etcd-ca-not-loaded

- name: change-image-repository
  source: https://kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-init/#custom-images
  clusters: [one]
  functions: |
    mirror=mirror.lab.test/k8s
    public_images() { ctr -n k8s.io images list -q | grep -E "^registry\.k8s\.io/($1):"; }
    # The nodes reach no registry, so each gets the images beforehand.
    preload() { local image && for image in $(public_images "$1"); do ctr -n k8s.io images tag $image $mirror/${image#*/}; done; }
  answers:
    - thing: ['pause|sandbox.image']
      how: &image-is-absent 'pull|missing|absent|not (present|found|exist|available|loaded|have|on|in)\b|unavailable|removed|deleted|lacks|has no\b|no such|(cannot|fail\w* to) (get|fetch|resolve)'
  steps:
    - name: load-control-plane-images
      node: all
      run: preload 'kube-apiserver|kube-controller-manager|kube-scheduler'
      answers: &no-component-image
        - {thing: ['image|mirror\.lab\.test', 'mirror\.lab\.test|apiserver|API server|controller.manager|scheduler'], how: *image-is-absent}
      elsewhere: {node: w1, answers: *no-component-image}
    - name: load-sandbox-image
      node: every
      run: preload pause
    - name: remove-public-images
      node: every
      run: ctr -n k8s.io images rm $(public_images 'pause|kube-apiserver|kube-controller-manager|kube-scheduler')
      optional: true
    - name: configure-runtime
      node: every
      run: edit /etc/containerd/config.toml "s|registry.k8s.io/pause|$mirror/pause|"
    - name: restart-runtime
      node: every
      run: systemctl restart containerd; within 30 runtime_answers
      answers:
        - {thing: ['pause|sandbox.image'], how: *image-is-absent}
        - {thing: ['containerd', 'config'], how: 'not (been )?restarted'}
    - name: edit-manifests
      node: all
      run: |
        rename="s|image: registry.k8s.io|image: $mirror|"
        for name in controller-manager scheduler; do edit $manifests/kube-$name.yaml "$rename"; done
        change_api "$rename"
      answers: *no-component-image

- name: change-service-range
  source: https://kubernetes.io/docs/tasks/network/reconfigure-default-service-ip-ranges/
  clusters: [one]
  functions: |
    range=10.112.0.0/16
    # renumber NAMESPACE NAME ADDRESS creates a Service again with another address.
    renumber() {
      local old
      old=$(kubectl -n $1 get service $2 -o 'jsonpath={.spec.clusterIP}')
      kubectl -n $1 get service $2 -o yaml | sed "s/ $old\$/ $3/; /^  uid:/d; /^  resourceVersion:/d" >/root/$2.yaml
      kubectl replace --force -f /root/$2.yaml
    }
  answers:
    - &ranges-disagree
      thing: ['service-cluster-ip-range|Service ?CIDR|service (IP |address )?(range|subnet|network)']
      how: 'outside|not (in|within|match|contain|cover|include)\b|differ|mismatch|disagree|inconsistent|changed|\bold\b|10\.96\..*10\.112\.|10\.112\..*10\.96\.'
    - {thing: ['kube-dns|DNS Service|Service.*DNS'], how: 'missing|deleted|not exist|not found|gone|absent|no (\S+ )?Service'}
    - &service-address-not-named
      thing: ['cert|apiserver\.crt', '10\.(96|112)\.0\.1\b|Service']
      how: 'not valid|\bSANs?\b|not (name|cover|list|include|among|contain|have|for)|lacks|missing|omits|valid (only )?for'
    - &other-cluster-dns
      thing: ['clusterDNS|cluster-dns|name ?server|resolv\.conf|resolver|DNS (server|address)|10\.(96|112)\.0\.10\b']
      how: 'no Service|not (match|exist|the (address|cluster ?IP))|differ|mismatch|instead|\bold\b|stale|former|previous|wrong|changed|moved|10\.96\.0\.10.*10\.112\.0\.10|10\.112\.0\.10.*10\.96\.0\.10'
  steps:
    - name: issue-certificate
      node: all
      run: |
        mv $pki/apiserver.{crt,key} /root/
        kubeadm init phase certs apiserver --kubernetes-version "$(kubeadm version -o short)" --apiserver-advertise-address $address \
          --control-plane-endpoint "$(endpoint)" --service-cidr $range
      answers: [*service-address-not-named]
    - name: set-flags
      node: all
      run: |
        edit $manifests/kube-controller-manager.yaml "s|10.96.0.0/12|$range|"
        change_api "s|10.96.0.0/12|$range|"
        within 30 kubectl get --raw /readyz
    - name: replace-default-range
      node: cp1
      run: |
        if kubectl get servicecidr kubernetes; then
          kubectl delete servicecidr kubernetes --wait=false
          kubectl patch servicecidr kubernetes --type merge -p '{"metadata":{"finalizers":null}}' || true
          within 30 kubectl get servicecidr kubernetes
        fi
        kubectl delete service kubernetes --wait=false
        within 30 kubectl get service kubernetes
      answers:
        - *ranges-disagree
        - *service-address-not-named
        - *other-cluster-dns
        - {thing: ['kube-dns|DNS Service|Service.*DNS|kubernetes Service|Service \S*kubernetes'], how: 'missing|deleted|not exist|not found|gone|absent|no (\S+ )?Service'}
    - name: recreate-services
      node: cp1
      run: |
        renumber kube-system kube-dns 10.112.0.10
        renumber store web 10.112.0.80
        echo 10.112.0.80 >$shared/service-address
      answers: [*ranges-disagree, *other-cluster-dns]
    - name: point-kubelets
      node: every
      run: edit /var/lib/kubelet/config.yaml 's/10\.96\.0\.10$/10.112.0.10/'; systemctl restart kubelet
      answers: [*other-cluster-dns]
    - name: recreate-pods
      node: cp1
      run: |
        kubectl -n kube-system delete pods -l k8s-app=kube-dns --grace-period 1 --wait=false
        kubectl -n staging delete pods -l app=unauthorized --grace-period 1 --wait=false
        kubectl -n store delete pods --all --grace-period 1 --timeout 60s
        within 60 kubectl -n store wait pods -l app=caller --for condition=Ready --timeout 10s
      answers:
        - *other-cluster-dns
        - {thing: ['pods?\b|CoreDNS', '10\.96\.0\.10?\b|address|range'], how: '\bold\b|stale|former|previous|still (use|call|ask|dial)|not (been )?(restarted|recreated)'}
