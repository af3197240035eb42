about: An operator restores a snapshot, makes and repairs two typos, renews the certificates and frees a full etcd.
cluster: one
stages:
  - name: 01-snapshot
    do:
      - run: |
          install -D -m 600 $KUBECONFIG /root/.kube/config
          create_shop
          shop_uids >$shared/uids
          etcdctl snapshot save /var/backups/etcd-snapshot.db
    control: up
    prints: [{has: ['^OK ']}]

  - name: 02-namespace-deleted
    do:
      - run: |
          for name in a b c d; do create_configmaps default $name; done
          kubectl delete namespace shop
    control: up
    prints: [{has: ['^OK ', shop, undelete]}]

  - name: 03-api-server-away
    do:
      - run: mv $manifests/kube-apiserver.yaml /root/
      - until: stopped kube-apiserver
      - run: sleep 15
    control: down
    begins: true
    plan: return-manifests

  - name: 04-restored
    do:
      - run: etcdutl snapshot restore /var/backups/etcd-snapshot.db --data-dir /var/lib/etcd-restore
    control: down
    prints:
      - {command: analyze -o checklist, has: [/var/lib/etcd-restore, 'hostPath|path:']}

  - name: 05-host-path-changed
    do:
      - run: "replacing etcd edit $manifests/etcd.yaml 's|path: /var/lib/etcd$|&-restore|'"
      - until: etcdctl endpoint health
    control: down
    prints:
      - lacks: ['Fix: Write the manifest']
      - {command: analyze -o checklist, has: ['\b(mv|cp|install) (\S+ ){0,4}/root/kube-apiserver\.yaml']}

  - name: 06-api-server-back
    do:
      - run: mv /root/kube-apiserver.yaml $manifests/
      - until: api_ready && shop_uids | cmp - $shared/uids
      - run: sleep 20
    prints:
      - &restore-is-finished
        command: analyze -o checklist
        has: [dataDir, 'systemctl (re)?start kubelet', member update]
      - &restore-is-kept
        command: analyze -o wide
        has: [DIR102]
        lacks: [The manifest is wrong, '(Next|Fix): Stop etcd']

  - name: 07-later
    do: [{run: sleep 60}]
    control: up
    prints:
      - *restore-is-finished
      - *restore-is-kept
      - command: analyze --target next -o checklist
        has: [DIR102]
        lacks: &wrong-snapshot-paths [snapshot save /var/lib/etcd-restore/, mv /var/lib/etcd/before-upgrade]

  - name: 08-kubeadm-config-corrected
    do: [{run: configure_data_dir /var/lib/etcd-restore && sleep 2}]
    control: up
    prints:
      - {has: [peer URL, '(?i)restart'], lacks: [DIR102]}
      - &gate {command: analyze --target next --gate, has: ['v1\.\d+'], lacks: [UPG305 was skipped]}
      - {command: analyze --target next -o checklist, has: [snapshot save /var/lib/etcd/], lacks: *wrong-snapshot-paths}
      - {command: timeline --summary, has: ['(?i)\brestored\b|snapshot']}

  - name: 09-wrong-port
    do:
      - run: replacing kube-apiserver edit $manifests/kube-apiserver.yaml '/--etcd-servers/s/2379/2380/' && sleep 12
    control: down
    plan: fix-flag
    prints: [{has: [--etcd-servers, '2380']}]

  - name: 10-later
    do: [{run: sleep 40}]
    control: down
    plan: fix-flag
    prints: [{has: [--etcd-servers, '2380']}]

  - name: 11-port-corrected
    do:
      - run: edit $manifests/kube-apiserver.yaml '/--etcd-servers/s/2380/2379/' && sleep 10
    prints: [{has: ['kube-apiserver\.yaml|2380|Earlier incident']}] # the API may be back already

  - name: 12-api-ready
    do: [{until: api_ready}, {run: sleep 20}]
    prints: [{lacks: [root cause not found, 'Control plane: down']}]

  - name: 13-scheduler-typo
    do:
      - run: edit $manifests/kube-scheduler.yaml s/--leader-elect=/--leader-elcet=/
      - until: logged kube-scheduler 'unknown flag' && crashed kube-scheduler
    control: degraded
    reason: UnknownFlag
    plan: fix-flag

  - name: 14-typo-corrected
    do:
      - run: edit $manifests/kube-scheduler.yaml s/--leader-elcet=/--leader-elect=/
      - &leaders-work
        run: for name in kube-scheduler kube-controller-manager; do within 150 renewed kube-system $name $EPOCHSECONDS; done
      - run: sleep 20
    control: up

  - name: 15-certificates-renewed
    do: [{run: kubeadm certs renew all}]
    control: up
    reason: StaleCredential
    plan: restart

  - name: 16-manifests-away
    do:
      - run: mkdir /root/held && mv $manifests/*.yaml /root/held/
      - until: test -z "$(components -q)"
    control: down
    begins: true
    plan: return-manifests
    prints:
      - command: analyze -o checklist
        has: ['held/(etcd|[*{])', 'held/(kube-apiserver|[*{])', 'held/(kube-controller-manager|[*{])', 'held/(kube-scheduler|[*{])']

  - name: 17-manifests-back
    do:
      - run: mv /root/held/*.yaml $manifests/
      - until: healthy
      - *leaders-work
    control: up
    prints:
      - has: ['\.kube/config']
      - command: analyze -o wide
        has: ['(?i)kubelet (was|has) not (been )?restarted|restart (the )?kubelet']
        lacks: [no sign of an etcd restore]

  - name: 18-full
    do:
      - run: replacing etcd add_flag etcd --quota-backend-bytes=10485760
      - until: healthy && kubectl create namespace junk
      - *leaders-work
      - run: |
          for i in {1..20}; do
            head -c 600000 /dev/urandom | base64 -w0 >/run/lab/filler
            kubectl -n junk create configmap large-$i --from-file /run/lab/filler || break
          done
          etcdctl alarm list | grep NOSPACE
    plan: free-space
    prints: &filled-by-configmaps
      - {has: ['NOSPACE.*ConfigMap.*junk.*Control plane:'], lacks: [has exceeded the quota since]}

  - name: 19-later
    do: [{run: sleep 70}]
    plan: free-space
    prints: *filled-by-configmaps

  - name: 20-compacted
    do: [{run: compact}]
    plan: free-space
    prints: *filled-by-configmaps

  - name: 21-defragmented
    do: [{run: etcdctl defrag}]
    prints:
      - {command: analyze -o checklist, has: [alarm disarm], lacks: [Compact the history and defragment]}

  - name: 22-disarmed
    do: [{run: etcdctl alarm disarm}, *leaders-work, {run: sleep 20}]
    control: up

  - name: 23-configmaps-deleted
    do: [{run: kubectl -n junk delete configmaps --all}]
    control: up
    prints:
      - {command: timeline --summary, has: [NOSPACE], lacks: ['Cause: not found']}
      - *gate
