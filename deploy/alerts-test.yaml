# promtool test rules deploy/alerts-test.yaml
#
# Each case says which alerts fire, and so which do not.
rule_files: [alerts.yaml]
evaluation_interval: 15s

tests:
  - name: three nodes, and all is well
    interval: 15s
    input_series:
      - {series: 'up{job="firn", instance="n1"}', values: 1x480}
      - {series: 'up{job="firn", instance="n2"}', values: 1x480}
      - {series: 'up{job="firn", instance="n3"}', values: 1x480}
      - {series: 'firn_leader{job="firn", instance="n1"}', values: 1x240 0x240}
      - {series: 'firn_leader{job="firn", instance="n2"}', values: 0x240 1x240}
      - {series: 'firn_leader{job="firn", instance="n3"}', values: 0x480}
      - {series: 'firn_schedules_late_seconds{job="firn", instance="n1"}', values: 0x100 86400 0x379}
      - {series: 'firn_schedules_failed{job="firn", instance="n1"}', values: 3x480}
      - {series: 'firn_raft_term{job="firn", instance="n1"}', values: 2x240 3x240}
      - {series: 'firn_raft_term{job="firn", instance="n2"}', values: 2x240 3x240}
      - {series: 'firn_raft_term{job="firn", instance="n3"}', values: 2x240 3x240}
      - {series: 'firn_raft_applied_index{job="firn", instance="n1"}', values: 0+20000x480}
      - {series: 'firn_raft_applied_index{job="firn", instance="n2"}', values: 0+20000x480}
      - {series: 'firn_raft_applied_index{job="firn", instance="n3"}', values: 0+20000x480}
      - {series: 'firn_append_seconds_count{job="firn", instance="n1", result="ok"}', values: 0+1000x480}
      - {series: 'firn_append_seconds_count{job="firn", instance="n1", result="conflict"}', values: 0+1000x480}
      - {series: 'firn_append_seconds_count{job="firn", instance="n1", result="unavailable"}', values: 0+1x480}
      - {series: 'firn_sync_seconds_bucket{job="firn", instance="n1", le="0.01"}', values: 0+1000x480}
      - {series: 'firn_sync_seconds_bucket{job="firn", instance="n1", le="+Inf"}', values: 0+1001x480}
      - {series: 'firn_disk_free_bytes{job="firn", instance="n1"}', values: 100000000000-1000000x480}
      - {series: 'firn_disk_reserve_bytes{job="firn", instance="n1"}', values: 20000000000x480}
      - {series: 'firn_damaged{job="firn", instance="n1"}', values: 0x480}
      - {series: 'firn_scrub_age_seconds{job="firn", instance="n1"}', values: 700000+15x480}
      - {series: 'firn_group_lag_seconds{job="firn", instance="n1", group="billing"}', values: 200x480}
      - {series: 'firn_group_parked_events{job="firn", instance="n1", group="billing"}', values: 0x480}
      - {series: 'firn_group_stopped{job="firn", instance="n1", group="billing"}', values: 0x480}
      - {series: 'firn_hold_age_seconds{job="firn", instance="n1", kind="group", name="billing"}', values: 0+15x480}
      - {series: 'firn_hold_left_seconds{job="firn", instance="n1", kind="group", name="billing"}', values: 604800-15x480}
      - {series: 'firn_bucket_lag_seconds{job="firn", instance="n1"}', values: 1x100 0+15x6 0x372}
      - {series: 'firn_bucket_lag_seconds{job="firn", instance="n2"}', values: 0+15x480}
      - {series: 'firn_bucket_trouble{job="firn", instance="n1"}', values: 0x100 1x6 0x372}
      - {series: 'firn_bucket_check_age_seconds{job="firn", instance="n1"}', values: _x4 45x476}
      - {series: 'firn_backup_age_seconds{job="firn", instance="n1"}', values: 80000+15x480}
      - {series: 'firn_backup_age_seconds{job="firn", instance="n2"}', values: 900000+15x480}
      - {series: 'firn_certificate_days_left{job="firn", instance="n1", certificate="node"}', values: 300x480}
      - {series: 'firn_certificates_refused{job="firn", instance="n1"}', values: 0x480}
      - {series: 'firn_issuers_refused{job="firn", instance="n1"}', values: 0x480}
    promql_expr_test:
      - {expr: 'max_over_time(ALERTS{alertstate="firing"}[2h])', eval_time: 2h, exp_samples: []}

  - name: every node is down
    interval: 15s
    input_series:
      - {series: 'up{job="firn", instance="n1"}', values: 1x20 0x60}
      - {series: 'up{job="firn", instance="n2"}', values: 1x20 0x60}
      - {series: 'up{job="firn", instance="n3"}', values: 1x20 0x60}
      - {series: 'firn_leader{job="firn", instance="n1"}', values: 1x20 stale}
      - {series: 'firn_leader{job="firn", instance="n2"}', values: 0x20 stale}
      - {series: 'firn_leader{job="firn", instance="n3"}', values: 0x20 stale}
      - {series: 'firn_raft_term{job="firn", instance="n1"}', values: 2x20 stale}
      - {series: 'firn_raft_term{job="firn", instance="n2"}', values: 2x20 stale}
      - {series: 'firn_raft_term{job="firn", instance="n3"}', values: 2x20 stale}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 5m, exp_samples: []}
      - expr: count by (alertname, severity, instance) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="FirnNoLeader", severity="critical"}', value: 1}
          - {labels: '{alertname="FirnNodeDown", severity="warning", instance="n1"}', value: 1}
          - {labels: '{alertname="FirnNodeDown", severity="warning", instance="n2"}', value: 1}
          - {labels: '{alertname="FirnNodeDown", severity="warning", instance="n3"}', value: 1}

  - name: nobody asks the nodes
    interval: 15s
    input_series: []
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: [{labels: '{alertname="FirnNoLeader"}', value: 1}]}

  - name: one node answers and has no data, and the others have no majority
    interval: 15s
    input_series:
      - {series: 'up{job="firn", instance="n1"}', values: 1x20}
      - {series: 'up{job="firn", instance="n2"}', values: 1x20}
      - {series: 'firn_leader{job="firn", instance="n2"}', values: 0x20}
      - {series: 'firn_raft_term{job="firn", instance="n2"}', values: 2x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="FirnNoLeader"}', value: 1}
          - {labels: '{alertname="FirnNodeDown", instance="n1"}', value: 1}

  # A disk of 1 TB, of which a node keeps 2 % in reserve.
  - name: a large disk is nearly full
    interval: 15s
    input_series:
      - {series: 'up{job="firn", instance="n1"}', values: 1x160}
      - {series: 'firn_leader{job="firn", instance="n1"}', values: 1x160}
      - {series: 'firn_raft_term{job="firn", instance="n1"}', values: 2x160}
      - {series: 'firn_disk_free_bytes{job="firn", instance="n1"}', values: 19000000000x160}
      - {series: 'firn_disk_reserve_bytes{job="firn", instance="n1"}', values: 20000000000x160}
    promql_expr_test:
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing", severity="critical"})', eval_time: 2m, exp_samples: [{labels: '{alertname="FirnDiskFull"}', value: 1}]}

  - name: a disk fills up within hours
    interval: 15s
    input_series:
      - {series: 'up{job="firn", instance="n1"}', values: 1x480}
      - {series: 'firn_leader{job="firn", instance="n1"}', values: 1x480}
      - {series: 'firn_raft_term{job="firn", instance="n1"}', values: 2x480}
      - {series: 'firn_disk_free_bytes{job="firn", instance="n1"}', values: 500000000000x240 500000000000-500000000x240}
      - {series: 'firn_disk_reserve_bytes{job="firn", instance="n1"}', values: 20000000000x480}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 1h, exp_samples: []}
      - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1h40m, exp_samples: [{labels: '{alertname="FirnDiskFullSoon"}', value: 1}]}

  - name: a node is cut off and applies nothing
    interval: 15s
    input_series:
      - {series: 'up{job="firn", instance="n1"}', values: 1x80}
      - {series: 'up{job="firn", instance="n2"}', values: 1x80}
      - {series: 'firn_leader{job="firn", instance="n1"}', values: 1x80}
      - {series: 'firn_leader{job="firn", instance="n2"}', values: 0x80}
      - {series: 'firn_raft_term{job="firn", instance="n1"}', values: 2x80}
      - {series: 'firn_raft_term{job="firn", instance="n2"}', values: 2x80}
      - {series: 'firn_raft_applied_index{job="firn", instance="n1"}', values: 1000+10x80}
      - {series: 'firn_raft_applied_index{job="firn", instance="n2"}', values: 1000x80}
      - {series: 'firn_raft_applied_lag{job="firn", instance="n2"}', values: 0x80}
    promql_expr_test:
      - {expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})', eval_time: 15m, exp_samples: [{labels: '{alertname="FirnBehind", instance="n2"}', value: 1}]}

  # Leadership changes every four minutes, and the groups' metrics with it.
  - name: a group is behind while leaders change
    interval: 15s
    input_series:
      - {series: 'up{job="firn", instance="n1"}', values: 1x48}
      - {series: 'up{job="firn", instance="n2"}', values: 1x48}
      - {series: 'firn_leader{job="firn", instance="n1"}', values: 1x15 0x15 1x15}
      - {series: 'firn_leader{job="firn", instance="n2"}', values: 0x15 1x15 0x15}
      - {series: 'firn_raft_term{job="firn", instance="n1"}', values: 2x15 3x15 4x15}
      - {series: 'firn_raft_term{job="firn", instance="n2"}', values: 2x15 3x15 4x15}
      - {series: 'firn_group_lag_seconds{job="firn", instance="n1", group="billing"}', values: 900x15 stale _x15 900x15}
      - {series: 'firn_group_lag_seconds{job="firn", instance="n2", group="billing"}', values: _x16 900x15 stale}
      - {series: 'firn_group_parked_events{job="firn", instance="n1", group="billing"}', values: 1x15 stale _x15 1x15}
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples: [{labels: '{alertname="FirnGroupBehind", group="billing"}', value: 1}]
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="FirnGroupBehind", group="billing"}', value: 1}
          - {labels: '{alertname="FirnParked", group="billing"}', value: 1}

  - name: everything else
    interval: 15s
    input_series:
      - {series: 'up{job="firn", instance="n1"}', values: 1x80}
      - {series: 'firn_leader{job="firn", instance="n1"}', values: 1x80}
      - {series: 'firn_raft_term{job="firn", instance="n1"}', values: 2+1x80}
      - {series: 'firn_append_seconds_count{job="firn", instance="n1", result="ok"}', values: 0+80x80}
      - {series: 'firn_append_seconds_count{job="firn", instance="n1", result="no-space"}', values: 0+20x80}
      - {series: 'firn_sync_seconds_bucket{job="firn", instance="n1", le="0.1"}', values: 0+90x80}
      - {series: 'firn_sync_seconds_bucket{job="firn", instance="n1", le="0.5"}', values: 0+100x80}
      - {series: 'firn_sync_seconds_bucket{job="firn", instance="n1", le="+Inf"}', values: 0+100x80}
      - {series: 'firn_damaged{job="firn", instance="n1"}', values: 1x80}
      - {series: 'firn_scrub_age_seconds{job="firn", instance="n1"}', values: 1300000+15x80}
      - {series: 'firn_group_stopped{job="firn", instance="n1", group="billing"}', values: 1x80}
      - {series: 'firn_hold_age_seconds{job="firn", instance="n1", kind="group", name="billing"}', values: 90000+15x80}
      - {series: 'firn_hold_age_seconds{job="firn", instance="n1", kind="group", name="mail"}', values: 1800+15x80}
      - {series: 'firn_hold_left_seconds{job="firn", instance="n1", kind="group", name="mail"}', values: 1800-15x80}
      - {series: 'firn_schedules_late_seconds{job="firn", instance="n1"}', values: 0+15x80}
      - {series: 'firn_schedules_failed{job="firn", instance="n1"}', values: 3x40 4x40}
      - {series: 'firn_view_lag_positions{job="firn", instance="n1", view="loans"}', values: 0+10000x80}
      - {series: 'firn_view_stuck{job="firn", instance="n1", view="members"}', values: 1x80}
      - {series: 'firn_view_failed_rows{job="firn", instance="n1", view="loans"}', values: 2x80}
      - {series: 'firn_certificate_days_left{job="firn", instance="n1", certificate="node"}', values: 13x80}
      - {series: 'firn_certificates_refused{job="firn", instance="n1"}', values: 1x80}
      - {series: 'firn_issuers_refused{job="firn", instance="n1"}', values: 1x80}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="FirnUnstableLeader"}', value: 1}
          - {labels: '{alertname="FirnAppendsFail"}', value: 1}
          - {labels: '{alertname="FirnSlowSync"}', value: 1}
          - {labels: '{alertname="FirnDamaged"}', value: 1}
          - {labels: '{alertname="FirnScrubOld"}', value: 1}
          - {labels: '{alertname="FirnHoldOld"}', value: 2}
          - {labels: '{alertname="FirnGroupStopped"}', value: 1}
          - {labels: '{alertname="FirnSchedulesLate"}', value: 1}
          - {labels: '{alertname="FirnSchedulesFail"}', value: 1}
          - {labels: '{alertname="FirnViewLags"}', value: 2}
          - {labels: '{alertname="FirnViewFails"}', value: 1}
          - {labels: '{alertname="FirnCertificateExpires"}', value: 1}
          - {labels: '{alertname="FirnCertificatesRefused"}', value: 1}
          - {labels: '{alertname="FirnIssuersRefused"}', value: 1}

  - name: the bucket is away for more than a day
    interval: 1m
    input_series:
      - {series: 'firn_bucket_lag_seconds{job="firn", instance="n1"}', values: 0+60x1620}
      - {series: 'firn_bucket_trouble{job="firn", instance="n1"}', values: 1x1620}
      - {series: 'firn_backup_age_seconds{job="firn", instance="n1"}', values: 0+60x1620}
      - {series: 'up{job="firn", instance="n1"}', values: 1x1620}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~".*(Bucket|Backup).*"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="FirnBucketLags"}', value: 1}
          - {labels: '{alertname="FirnBucketTrouble"}', value: 1}
          - {labels: '{alertname="FirnBucketUnchecked"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~".*Backup.*"})
        eval_time: 27h
        exp_samples:
          - {labels: '{alertname="FirnBackupOld"}', value: 1}

  - name: a loss is repaired at once, and later the checks stop
    interval: 1m
    input_series:
      - {series: 'firn_bucket_trouble{job="firn", instance="n1"}', values: 0x120}
      - {series: 'firn_bucket_loss_age_seconds{job="firn", instance="n1"}', values: 0+60x120}
      - {series: 'firn_bucket_check_age_seconds{job="firn", instance="n1"}', values: 30x90 90+60x30}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~".*Bucket.*"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="FirnBucketLoss"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~".*Bucket.*"})
        eval_time: 110m
        exp_samples:
          - {labels: '{alertname="FirnBucketUnchecked"}', value: 1}

  - name: a read meets a missing object, and later the archive is away
    interval: 1m
    input_series:
      - {series: 'firn_archive_losses_total{job="firn", instance="n1"}', values: 0x10 1x200}
      - {series: 'firn_archive_failures_total{job="firn", instance="n1"}', values: 0x10 1x100 1+5x100}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing", alertname=~".*Archive.*"}', eval_time: 5m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~".*Archive.*"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="FirnArchiveLoss"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~".*Archive.*"})
        eval_time: 140m
        exp_samples:
          - {labels: '{alertname="FirnArchiveTrouble"}', value: 1}

  - name: nobody takes backups
    interval: 1m
    input_series:
      - {series: 'up{job="firn", instance="n1"}', values: 1x1620}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing", alertname=~".*Backup.*"}', eval_time: 25h, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~".*Backup.*"})
        eval_time: 27h
        exp_samples:
          - {labels: '{alertname="FirnNoBackup"}', value: 1}
