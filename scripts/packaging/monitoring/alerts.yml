# Alert rules for Prometheus. Each says what to do.
groups:
  - name: praetor
    rules:
      - alert: PraetorAgentDown
        expr: up{job="praetor"} < 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The agent {{ $labels.instance }} is not responding."
          action: "Check the service on that host: systemctl status praetor"
      - alert: PraetorNoLeader
        expr: (max(consul_raft_leader_known) or vector(0)) < 1
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "The cluster has no leader and cannot accept writes."
          action: >-
            Start enough servers to form a quorum, and run praetor doctor on
            each. If they are permanently lost, see recovery.md in the manual.
      - alert: PraetorServerUnhealthy
        expr: min(consul_autopilot_healthy) < 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A server is unhealthy."
          action: "To find the server, run: praetor operator autopilot state"
      - alert: PraetorNoServerMayFail
        expr: min(consul_autopilot_failure_tolerance) < 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "If one more server fails, the cluster loses quorum."
          action: "Restart the failed servers, or add new ones."
      - alert: PraetorDiskNearlyFull
        expr: consul_raft_disk_free_bytes / consul_raft_disk_total_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full."
          action: "Free up disk space: a full server cannot accept writes."
      - alert: PraetorStorageNearlyFull
        expr: consul_state_quota_used_bytes/consul_state_quota_limit_bytes > .75
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Stored data nears the quota of {{ $labels.instance }}."
          action: "Delete unused data, or give the server more memory."
      - alert: PraetorAuditLinesLost
        expr: increase(consul_audit_lost[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} failed to write audit log entries."
          action: "Check the agent's log for the cause, and free up disk space."
      - alert: PraetorSlowCommits
        expr: max(consul_raft_commitTime{quantile="0.99"}) > 500
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The 99th percentile of Raft commit time exceeds 500 ms."
          action: >-
            Compare consul_raft_leader_dispatchLog (the disk) with
            consul_raft_leader_lastContact (the network).
      - alert: PraetorManyElections
        expr: sum(increase(consul_raft_state_leader[10m])) > 3
        labels: {severity: warning}
        annotations:
          summary: "There were more than three Raft elections in 10 minutes."
          action: "Check for overloaded servers and network partitions."
      - alert: PraetorFewFilesLeft
        expr: process_open_fds{job="praetor"} / process_max_fds > 0.9
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is near its open file limit."
          action: >-
            Raise LimitNOFILE, or look for clients that leave connections open.
      - alert: PraetorBackupOld
        expr: max(consul_snapshot_backup_age_seconds) > 172800
        labels: {severity: warning}
        annotations:
          summary: "The last successful backup is more than two days old."
          action: "See GET /v1/snapshot/backups for the latest error."
      - alert: PraetorCertificateExpiring
        expr: consul_agent_tls_cert_expiry < 1209600
        labels: {severity: warning}
        annotations:
          summary: >-
            A TLS certificate of {{ $labels.instance }} expires within 14 days.
          action: >-
            Replace cert_file and key_file, then run: systemctl reload praetor
      - alert: PraetorCertificateLastDay
        expr: consul_agent_tls_cert_expiry < 86400
        labels: {severity: critical}
        annotations:
          summary: >-
            A TLS certificate of {{ $labels.instance }} has expired or expires
            within a day.
          action: >-
            Replace cert_file and key_file, then run: systemctl reload praetor
      - alert: PraetorCAExpiring
        expr: consul_agent_tls_ca_expiry < 2592000
        labels: {severity: warning}
        annotations:
          summary: >-
            The TLS CA of {{ $labels.instance }} expires within 30 days.
          action: >-
            Replace the CA (see reference/enrollment.md in the manual).
      - alert: PraetorMeshRootExpiring
        expr: min(consul_mesh_active_root_ca_expiry) < 2592000
        labels: {severity: warning}
        annotations:
          summary: >-
            The root certificate of the Connect CA expires within 30 days.
          action: >-
            Rotate it with: praetor connect ca set-config
      - alert: PraetorFloorHolding
        expr: consul_agent_job_problem{name="health-floor"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            A service is below its MinHealthyPercent, so failing instances
            still get traffic.
          action: >-
            For the services, run: praetor doctor
      - alert: PraetorJobFailing
        expr: consul_agent_job_problem{severity="warning"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.instance }} reports a warning for {{ $labels.name }}.
          action: >-
            For the cause and the remedy, run: praetor doctor
      - alert: PraetorJobError
        expr: consul_agent_job_problem{severity="error"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.instance }} reports an error for {{ $labels.name }}.
          action: >-
            For the cause and the remedy, run: praetor doctor
      - alert: PraetorAgentsWithProblems
        expr: max(consul_members_with_problems) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Agents report problems, or have stopped reporting.
          action: >-
            For the cause and the remedy, run: praetor doctor
      - alert: PraetorMigrationLag
        expr: max({__name__=~"consul_migration_lag_ms_.+"}) > 30000
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            The migration bridge lags by more than 30 seconds.
          action: >-
            For the cause, run: praetor migrate status
      - alert: PraetorMigrationErrors
        expr: sum(increase(consul_migration_forward_errors[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Requests that are forwarded to Consul keep failing.
          action: >-
            For the cause, run: praetor migrate status
      - alert: PraetorHostStillOnConsul
        expr: consul_migration_hosts_consul * consul_migration_cut_over > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            A host runs Consul after the cut-over.
          action: >-
            To find the host, run: praetor migrate status
