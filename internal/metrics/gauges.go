package metrics

// The metrics. docs/reference/reports.md lists them, and alert rules depend on their names and labels.
var (
	evidenceTime = gauge{"coldplane_evidence_timestamp_seconds", "Unix time that the evidence is from. Of several nodes, the one collected first.", nil}
	controlPlane = gauge{"coldplane_control_plane_state", "1 for the state of the control plane. Absent if it is unknown.", []string{"state"}}
	incident     = gauge{"coldplane_incident_state", "1 for whether an incident is ongoing, has ended or there is none. Absent if that is unknown.", []string{"state"}}
	upgrade      = gauge{"coldplane_upgrade_state", "1 for the result of the upgrade audit.", []string{"target", "state"}}
	headline     = gauge{"coldplane_headline_info", "The finding that the report begins with.", []string{"rule", "severity"}}
	findings     = gauge{"coldplane_findings", "Number of findings that are not waived.", []string{"severity"}}
	checks       = gauge{"coldplane_checks", "Number of checks by outcome.", []string{"outcome"}}

	certificateExpiry   = gauge{"coldplane_certificate_expiration_timestamp_seconds", "Unix time at which a certificate expires.", []string{"node", "path", "role", "used"}}
	certificatesRead    = gauge{"coldplane_certificates", "Number of certificates that could be read.", nil}
	certificateFindings = gauge{"coldplane_certificate_findings", "Number of findings about certificates.", []string{"severity"}}

	databaseSize  = gauge{"coldplane_etcd_database_size_bytes", "Size of an etcd database file.", []string{"node", "path"}}
	databaseQuota = gauge{"coldplane_etcd_database_quota_bytes", "Quota of an etcd database. Absent if it is unknown or disabled.", []string{"node", "path"}}
	backupTime    = gauge{"coldplane_etcd_backup_timestamp_seconds", "Unix time of the last write in the newest restorable etcd backup.", nil}

	fleetStatus = gauge{"coldplane_fleet_status", "1 for the status of a cluster in the summary of its fleet.", []string{"status"}}
)
