about: A Deployment has filled etcd with ConfigMaps and goes on writing, so compacting, defragmenting and disarming did not help.
cluster: one
options:
  etcdQuota: 33554432
break:
  - run: |
      mkdir -p /opt/reports
      cat >/opt/reports/write <<'END'
      cd /var/run/secrets/kubernetes.io/serviceaccount
      while sleep "$(</opt/reports/interval)"; do
        echo "{\"metadata\": {\"generateName\": \"scan-report-\"}, \"data\": {\"report\": \"$(head -c 225000 /dev/urandom | base64 -w0)\"}}" |
          curl -fsS -m 10 -o /dev/null --user-agent report-operator/v1 --cacert ca.crt --oauth2-bearer "$(<token)" --json @- \
            https://10.77.0.11:6443/api/v1/namespaces/scans/configmaps
      done
      END
      echo 0.1 >/opt/reports/interval
      kubectl create namespace scans
      kubectl -n scans create serviceaccount report-operator
      kubectl -n scans create role report-operator --verb create --resource configmaps
      kubectl -n scans create rolebinding report-operator --role report-operator --serviceaccount scans:report-operator
      # No image has a shell, so the pod uses the node's programs.
      kubectl -n scans create -f - <<END
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: report-operator}
      spec:
        selector: {matchLabels: {app: report-operator}}
        template:
          metadata: {labels: {app: report-operator}}
          spec:
            serviceAccountName: report-operator
            hostNetwork: true
            tolerations: [{operator: Exists}]
            terminationGracePeriodSeconds: 1
            containers:
              - name: operator
                image: $(crictl images | awk '/pause/ {print $1 ":" $2; exit}')
                command: [/usr/bin/bash, /opt/reports/write]
                env: [{name: PATH, value: /usr/bin}]
                volumeMounts:
                  - {name: usr, mountPath: /usr, readOnly: true}
                  - {name: lib, mountPath: /lib, readOnly: true}
                  - {name: lib64, mountPath: /lib64, readOnly: true}
                  - {name: reports, mountPath: /opt/reports, readOnly: true}
            volumes:
              - {name: usr, hostPath: {path: /usr}}
              - {name: lib, hostPath: {path: /usr/lib}}
              - {name: lib64, hostPath: {path: /usr/lib64}}
              - {name: reports, hostPath: {path: /opt/reports}}
      END
  - until: etcdctl alarm list | grep NOSPACE
  - run: |
      sed -i s/0.1/1/ /opt/reports/interval
      compact
      etcdctl defrag
      etcdctl alarm disarm
      systemctl restart kubelet
wait:
  - until: etcdctl alarm list | grep NOSPACE
  - run: sleep 20
expect:
  reason: NoSpaceAlarm
  mentions: [scans, report-operator]
  plan: free-space
  afterwards:
    - run: |
        reports() { etcdctl get --prefix --keys-only /registry/configmaps/scans/scan-report- | grep -c .; }
        before=$(reports)
        sleep 15
        test $(reports) = $before
        test -z "$(etcdctl alarm list)"
