# What to be woken for. firn docs generated/metrics says what each metric means, and
# firn docs guides/troubleshooting what to do. alerts-test.yaml has a test for each
# rule. A node that is down has no metrics, and a rule that compares one with a limit is silent then: so ask for what is there
# when all is well, and give the alert unless it is.
groups:
  - name: firn
    rules:
      - alert: FirnNodeDown
        expr: up{job="firn"} unless on (job, instance) firn_raft_term
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} does not answer, or has no data to answer with; a second one less, and a cluster of three takes no appends"}

      - alert: FirnNoLeader
        expr: count by (job) (up{job="firn"}) unless on (job) sum by (job) (firn_leader) > 0 or absent(up{job="firn"})
        for: 30s
        labels: {severity: critical}
        annotations: {summary: "no node leads, or none can be asked: no appends and no linearizable reads"}

      - alert: FirnUnstableLeader
        expr: max by (job) (changes(firn_raft_term[10m])) > 3
        labels: {severity: warning}
        annotations: {summary: "more than three elections in ten minutes; look at firn_sync_seconds and at the network, or start the nodes with a longer --heartbeat"}

      - alert: FirnAppendsFail
        expr: sum by (job) (rate(firn_append_seconds_count{result=~"unavailable|unknown|no-space|internal|busy|damaged|timeout"}[5m])) > 0.1 * sum by (job) (rate(firn_append_seconds_count[5m]))
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "more than a tenth of all appends fail, and not for what they ask"}

      - alert: FirnSlowSync
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(firn_sync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "one in a hundred syncs on {{ $labels.instance }} takes more than 100 ms, and every append waits for them"}

      # A node that is cut off does not know what the others have committed, so its own lag is 0.
      - alert: FirnBehind
        expr: firn_raft_applied_index < on (job) group_left () max by (job) (firn_raft_applied_index offset 5m)
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has not applied yet what another node had applied five minutes ago; firn status"}

      - alert: FirnDamaged
        expr: firn_damaged > 0
        labels: {severity: critical}
        annotations: {summary: "corruption was found in the data of {{ $labels.instance }}; its log says in which file"}

      # A scrub begins every week. A node with --scrub off has no such metric.
      - alert: FirnScrubOld
        expr: firn_scrub_age_seconds > 14 * 24 * 3600
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} has completed no scrub for {{ $value | humanizeDuration }}, so corruption may go unnoticed; firn status --tasks, or raise --scrub"}

      - alert: FirnDiskFull
        expr: firn_disk_free_bytes < 3 * firn_disk_reserve_bytes
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of disk left, less than three times its reserve; below the reserve it takes no part any more"}

      - alert: FirnDiskFullSoon
        expr: predict_linear(firn_disk_free_bytes[6h], 24 * 3600) < firn_disk_reserve_bytes or predict_linear(firn_disk_free_bytes[30m], 4 * 3600) < firn_disk_reserve_bytes
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "at this rate the disk of {{ $labels.instance }} is down to its reserve within a day, or within hours"}

      # Only the leader has the metrics of groups. Without max, each change of leaders would begin the time anew.
      - alert: FirnGroupBehind
        expr: max by (job, group) (max_over_time(firn_group_lag_seconds[2m])) > 300
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "the group {{ $labels.group }} has an event of five minutes ago yet to settle; firn group show {{ $labels.group }}"}

      - alert: FirnParked
        expr: max by (job, group) (max_over_time(firn_group_parked_events[2m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "the group {{ $labels.group }} has set events aside; firn group parked {{ $labels.group }}"}

      # Long before the hold ends, also if the group has a short one.
      - alert: FirnHoldOld
        expr: max by (job, kind, name) (firn_hold_age_seconds > 86400 or firn_hold_age_seconds > firn_hold_left_seconds)
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "the {{ $labels.kind }} {{ $labels.name }} holds deleted or expired events, and will lose them unless it handles them; firn status says how many, and until when"}

      - alert: FirnGroupStopped
        expr: max by (job, group) (max_over_time(firn_group_stopped[2m])) > 0
        labels: {severity: critical}
        annotations: {summary: "the group {{ $labels.group }} has lost events, and delivers nothing; firn group show {{ $labels.group }}"}

      # min, because a node that lags has not seen them fire.
      - alert: FirnSchedulesLate
        expr: min by (job) (firn_schedules_late_seconds) > 60
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "a schedule has been due for minutes; if they are paused, as after a restore: firn schedule resume"}

      - alert: FirnSchedulesFail
        expr: max by (job) (firn_schedules_failed - min_over_time(firn_schedules_failed[1h])) > 0
        labels: {severity: warning}
        annotations: {summary: "schedules could not be appended within the last hour; firn schedule list --state failed"}

      - alert: FirnViewLags
        expr: firn_view_lag_positions > 100000 or firn_view_stuck == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "the view {{ $labels.view }} does not keep up on {{ $labels.instance }}, and its queries wait; firn view list"}

      - alert: FirnViewFails
        expr: max by (job, view) (firn_view_failed_rows) > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "rows are missing from the view {{ $labels.view }}; firn view failures {{ $labels.view }}"}

      # min, because a node that is cut off hears of no uploads.
      - alert: FirnBucketLags
        expr: min by (job) (firn_bucket_lag_seconds) > 60
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "appends of the last {{ $value | humanizeDuration }} are not in the bucket, and would be lost with the nodes; firn bucket status"}

      - alert: FirnBucketTrouble
        expr: max by (job) (firn_bucket_trouble) == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "the continuous backup needs attention; firn bucket status"}

      - alert: FirnBucketUnchecked
        expr: count by (job) (firn_bucket_trouble) unless on (job) firn_bucket_check_age_seconds < 180
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "no check of the bucket finishes, so its backups may be incomplete; firn bucket status"}

      - alert: FirnBucketLoss
        expr: min by (job) (firn_bucket_loss_age_seconds) < 3600
        labels: {severity: warning}
        annotations: {summary: "objects in the bucket were missing or unreadable, and earlier points may be lost; firn bucket status"}

      - alert: FirnArchiveLoss
        expr: sum by (job) (increase(firn_archive_losses_total[1h])) > 0
        labels: {severity: critical}
        annotations: {summary: "an archived layer is corrupt or missing, and no node has a copy; firn verify --archive, and firn docs guides/archive"}

      - alert: FirnArchiveTrouble
        expr: max by (job) (firn_archive_trouble) == 1 or sum by (job) (increase(firn_archive_failures_total[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "layers do not move, or reads of archived events keep failing; firn bucket status"}

      - alert: FirnBackupOld
        expr: min by (job) (firn_backup_age_seconds) > 26 * 3600
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "the last backup is {{ $value | humanizeDuration }} old; firn docs guides/backups"}

      - alert: FirnNoBackup
        expr: count by (job) (up{job="firn"}) unless on (job) firn_backup_age_seconds
        for: 26h
        labels: {severity: critical}
        annotations: {summary: "for more than a day, no node has known of any backup; firn docs guides/backups"}

      - alert: FirnCertificateExpires
        expr: min by (job, instance, certificate) (firn_certificate_days_left) < 14
        labels: {severity: warning}
        annotations: {summary: "the certificate ({{ $labels.certificate }}) of {{ $labels.instance }} expires in {{ $value }} days; firn cert create node ID --renew"}

      - alert: FirnCertificatesRefused
        expr: firn_certificates_refused == 1
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} was given certificates that it cannot use, and goes on with the old ones; its log says why"}

      - alert: FirnIssuersRefused
        expr: firn_issuers_refused == 1
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} could not reload its issuers file, and still admits the previous callers; firn status says why"}
