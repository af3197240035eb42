# promtool test rules coldplane-alerts.test.yaml
rule_files: [coldplane-alerts.yaml]
evaluation_interval: 1h
tests:
  - name: a healthy node raises nothing until its file is stale
    interval: 1h
    input_series:
      - {series: 'coldplane_evidence_timestamp_seconds{instance="cp1"}', values: 0x200}
      - {series: 'coldplane_checks{instance="cp1",outcome="pass"}', values: 90x200}
      - {series: 'coldplane_control_plane_state{instance="cp1",state="up"}', values: 1x200}
      - {series: 'coldplane_control_plane_state{instance="cp1",state="down"}', values: 0x200}
      - {series: 'coldplane_findings{instance="cp1",severity="high"}', values: 0x200}
      - {series: 'coldplane_findings{instance="cp1",severity="low"}', values: 3x200}
      - {series: 'coldplane_certificate_expiration_timestamp_seconds{instance="cp1",used="true"}', values: 31536000x200}
      - {series: 'coldplane_certificate_expiration_timestamp_seconds{instance="cp1",used="false"}', values: 0x200}
      - {series: 'coldplane_etcd_database_size_bytes{instance="cp1"}', values: 10x200}
      - {series: 'coldplane_etcd_database_quota_bytes{instance="cp1"}', values: 100x200}
      - {series: 'coldplane_etcd_backup_timestamp_seconds{instance="cp1"}', values: -3600x200}
      - {series: 'coldplane_upgrade_state{instance="cp1",state="blocked"}', values: 0x200}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 7d, exp_samples: []}
      - expr: count by (alertname) (ALERTS)
        eval_time: 8d1h
        exp_samples:
          - {labels: '{alertname="ColdplaneEvidenceStale"}', value: 1}

  - name: a broken node
    interval: 1h
    input_series:
      - {series: 'coldplane_evidence_timestamp_seconds{instance="cp1"}', values: 0x2}
      - {series: 'coldplane_control_plane_state{instance="cp1",state="down"}', values: 1x2}
      - {series: 'coldplane_findings{instance="cp1",severity="critical"}', values: 2x2}
      - {series: 'coldplane_certificate_expiration_timestamp_seconds{instance="cp1",used="true"}', values: 86400x2}
      - {series: 'coldplane_etcd_database_size_bytes{instance="cp1",node="cp1"}', values: 90x2}
      - {series: 'coldplane_etcd_database_quota_bytes{instance="cp1",node="cp1"}', values: 100x2}
      - {series: 'coldplane_etcd_backup_timestamp_seconds{instance="cp1"}', values: -259200x2}
      - {series: 'coldplane_upgrade_state{instance="cp1",state="blocked"}', values: 1x2}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="ColdplaneControlPlaneUnhealthy"}', value: 1}
          - {labels: '{alertname="ColdplaneFindings"}', value: 1}
          - {labels: '{alertname="ColdplaneCertificateExpiring"}', value: 1}
          - {labels: '{alertname="ColdplaneDatabaseNearQuota"}', value: 1}
          - {labels: '{alertname="ColdplaneBackupOld"}', value: 1}
          - {labels: '{alertname="ColdplaneUpgradeBlocked"}', value: 1}
    alert_rule_test:
      - alertname: ColdplaneDatabaseNearQuota
        eval_time: 1h
        exp_alerts:
          - exp_labels: {instance: cp1, node: cp1, severity: warning}
            exp_annotations: {summary: An etcd database on cp1 has 90% of its quota.}

  - name: what is not known does not pass for healthy
    interval: 1h
    input_series:
      - {series: 'coldplane_evidence_timestamp_seconds{instance="cp1"}', values: 0x2}
      - {series: 'coldplane_checks{instance="cp1",outcome="pass"}', values: 5x2}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="ColdplaneControlPlaneUnknown"}', value: 1}
          - {labels: '{alertname="ColdplaneBackupMissing"}', value: 1}

  - name: no file
    interval: 1h
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="ColdplaneMetricsMissing"}', value: 1}
