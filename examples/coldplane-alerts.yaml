# Prometheus alert rules for the metrics of coldplane-collect.service, which writes them every week.
# Add this file to rule_files. If you change the timer, change the 8 days of ColdplaneEvidenceStale.
groups:
  - name: coldplane
    rules:
      - alert: ColdplaneEvidenceStale
        expr: time() - coldplane_evidence_timestamp_seconds > 8 * 86400
        labels: {severity: warning}
        annotations:
          summary: The evidence is more than 8 days old. Check coldplane-collect.service.

      - alert: ColdplaneMetricsMissing
        expr: absent(coldplane_evidence_timestamp_seconds)
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: No node exports coldplane's metrics. Check node_exporter's textfile directory.

      - alert: ColdplaneControlPlaneUnhealthy
        expr: coldplane_control_plane_state{state!="up"} == 1
        labels: {severity: critical}
        annotations:
          summary: The control plane was {{ $labels.state }} at the last collection.

      - alert: ColdplaneControlPlaneUnknown
        expr: coldplane_checks{outcome="pass"} unless ignoring (outcome, state) coldplane_control_plane_state
        labels: {severity: warning}
        annotations:
          summary: The evidence does not show whether the control plane runs.

      - alert: ColdplaneFindings
        expr: coldplane_findings{severity=~"critical|high"} > 0
        annotations:
          summary: "Findings at {{ $labels.severity }}: {{ $value }}. Run coldplane analyze on the newest bundle."

      - alert: ColdplaneCertificateExpiring
        expr: coldplane_certificate_expiration_timestamp_seconds{used="true"} - time() < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.path }} on {{ $labels.node }} expires within 30 days, or has expired."

      - alert: ColdplaneDatabaseNearQuota
        expr: coldplane_etcd_database_size_bytes / coldplane_etcd_database_quota_bytes > 0.8
        labels: {severity: warning}
        annotations:
          summary: An etcd database on {{ $labels.node }} has {{ $value | humanizePercentage }} of its quota.

      # The age at the collection: backups that were made since are not in the evidence.
      - alert: ColdplaneBackupOld
        expr: coldplane_evidence_timestamp_seconds - coldplane_etcd_backup_timestamp_seconds > 2 * 86400
        labels: {severity: warning}
        annotations:
          summary: The newest restorable etcd backup was more than 2 days old at the last collection.

      # Remove this rule if the backups are kept only off the nodes.
      - alert: ColdplaneBackupMissing
        expr: coldplane_evidence_timestamp_seconds unless ignoring (instance) coldplane_etcd_backup_timestamp_seconds
        labels: {severity: info}
        annotations:
          summary: No restorable etcd backup was found on the nodes.

      # Needs --target.
      - alert: ColdplaneUpgradeBlocked
        expr: coldplane_upgrade_state{state="blocked"} == 1
        labels: {severity: info}
        annotations:
          summary: The upgrade to {{ $labels.target }} is blocked.
