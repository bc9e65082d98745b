# For "promtool test rules". In each test the job gramme has the problem, and gramme-healthy must raise no alert.
rule_files: [../../../../deploy/helm/gramme/files/alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="gramme",instance="a"}', values: 0+0x120}
      - {series: 'up{job="gramme-healthy",instance="a"}', values: 1+0x120}
    alert_rule_test:
      - {alertname: GrammeScrapeFailing, eval_time: 4m}
      - alertname: GrammeScrapeFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: Prometheus can't scrape a
              runbook_url: docs/alerts.md#scrape-failing

  - interval: 1m
    input_series:
      - {series: 'gramme_member_available{job="gramme",instance="a",member="n3"}', values: 0+0x120}
      - {series: 'gramme_member_available{job="gramme",member="n3",instance="b"}', values: 0+0x120}
      - {series: 'gramme_member_available{job="gramme",member="n3",instance="c"}', values: 1+0x120}
      - {series: 'gramme_member_available{job="gramme",instance="a",member="left"}', values: 0 0 stale}
      - {series: 'gramme_member_available{job="gramme-healthy",instance="a",member="n3"}', values: 1+0x120}
      - {series: 'gramme_member_available{job="gramme-healthy",member="n3",instance="b"}', values: 1+0x120}
      - {series: 'gramme_member_available{job="gramme-healthy",member="n3",instance="c"}', values: 0+0x120}
      - {series: 'gramme_member_available{job="gramme-healthy",instance="a",member="left"}', values: 0 0 stale}
    alert_rule_test:
      - {alertname: GrammeMemberDown, eval_time: 4m}
      - alertname: GrammeMemberDown
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, job: gramme, member: n3}
            exp_annotations:
              summary: Member n3 is down
              runbook_url: docs/alerts.md#member-down

  - interval: 1m
    input_series:
      - {series: 'gramme_member_available{job="gramme",instance="a",member="n3"}', values: 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0}
      - {series: 'gramme_member_available{job="gramme-healthy",instance="a",member="n3"}', values: 1+0x15 0 0 1+0x15}
    alert_rule_test:
      - {alertname: GrammeMemberNotResponding, eval_time: 4m}
      - alertname: GrammeMemberNotResponding
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, member: n3}
            exp_annotations:
              summary: Member n3 keeps going down and coming back
              runbook_url: docs/alerts.md#member-not-responding

  - interval: 1m
    input_series:
      - {series: 'gramme_partitions_under_replicated{job="gramme",instance="a"}', values: 12+0x120}
      - {series: 'gramme_partitions_under_replicated{job="gramme-healthy",instance="a"}', values: 0+0x120}
    alert_rule_test:
      - {alertname: GrammeUnderReplicated, eval_time: 29m}
      - alertname: GrammeUnderReplicated
        eval_time: 50m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme}
            exp_annotations:
              summary: Partitions have fewer than N working owners
              runbook_url: docs/alerts.md#under-replicated

  - interval: 1m
    input_series:
      - {series: 'gramme_foreign_nodes{job="gramme",instance="a"}', values: 1+0x120}
      - {series: 'gramme_foreign_nodes{job="gramme-healthy",instance="a"}', values: 0+0x120}
    alert_rule_test:
      - {alertname: GrammeForeignVolume, eval_time: 4m}
      - alertname: GrammeForeignVolume
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, job: gramme}
            exp_annotations:
              summary: A node runs on a volume that does not belong to the cluster
              runbook_url: docs/alerts.md#foreign-volume

  - interval: 1m
    input_series:
      - {series: 'gramme_request_endings_total{job="gramme",instance="a",ending="ok"}', values: 0+6000x120}
      - {series: 'gramme_request_endings_total{job="gramme",instance="a",ending="rejected"}', values: 0+0x120}
      - {series: 'gramme_request_endings_total{job="gramme",instance="a",ending="failed"}', values: 0+42x120}
      - {series: 'gramme_request_endings_total{job="gramme",instance="a",ending="indeterminate"}', values: 0+42x120}
      - {series: 'gramme_request_endings_total{job="gramme-healthy",instance="a",ending="ok"}', values: 0+6000x120}
      - {series: 'gramme_request_endings_total{job="gramme-healthy",instance="a",ending="rejected"}', values: 0+3000x120}
      - {series: 'gramme_request_endings_total{job="gramme-healthy",instance="a",ending="failed"}', values: 0+30x120}
      - {series: 'gramme_request_endings_total{job="gramme-healthy",instance="a",ending="indeterminate"}', values: 0+0x120}
      - {series: 'gramme_operations_total{job="gramme-batches",instance="a"}', values: 0+6000x120}
      - {series: 'gramme_operations_failed_total{job="gramme-batches",instance="a"}', values: 0+84x120}
    alert_rule_test:
      - {alertname: GrammeRequestsFailing, eval_time: 4m}
      - alertname: GrammeRequestsFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, job: gramme}
            exp_annotations:
              summary: More than 1% of requests fail
              runbook_url: docs/alerts.md#requests-failing
          - exp_labels: {severity: critical, job: gramme-batches}
            exp_annotations:
              summary: More than 1% of requests fail
              runbook_url: docs/alerts.md#requests-failing

  - interval: 1m
    input_series:
      - {series: 'gramme_request_seconds_bucket{job="gramme",instance="a",operation="get",le="1.0"}', values: 0+5700x120}
      - {series: 'gramme_request_seconds_bucket{job="gramme",instance="a",operation="get",le="2.0"}', values: 0+6000x120}
      - {series: 'gramme_request_seconds_bucket{job="gramme",instance="a",operation="get",le="+Inf"}', values: 0+6000x120}
      - {series: 'gramme_request_seconds_bucket{job="gramme",instance="a",operation="changes",le="1.0"}', values: 0+0x120}
      - {series: 'gramme_request_seconds_bucket{job="gramme",instance="a",operation="changes",le="2.0"}', values: 0+0x120}
      - {series: 'gramme_request_seconds_bucket{job="gramme",instance="a",operation="changes",le="+Inf"}', values: 0+0x120}
      - {series: 'gramme_request_seconds_bucket{job="gramme-healthy",instance="a",operation="get",le="1.0"}', values: 0+6000x120}
      - {series: 'gramme_request_seconds_bucket{job="gramme-healthy",instance="a",operation="get",le="2.0"}', values: 0+6000x120}
      - {series: 'gramme_request_seconds_bucket{job="gramme-healthy",instance="a",operation="get",le="+Inf"}', values: 0+6000x120}
      - {series: 'gramme_request_seconds_bucket{job="gramme-healthy",instance="a",operation="changes",le="1.0"}', values: 0+0x120}
      - {series: 'gramme_request_seconds_bucket{job="gramme-healthy",instance="a",operation="changes",le="2.0"}', values: 0+0x120}
      - {series: 'gramme_request_seconds_bucket{job="gramme-healthy",instance="a",operation="changes",le="+Inf"}', values: 0+3000x120}
    alert_rule_test:
      - {alertname: GrammeSlowRequests, eval_time: 9m}
      - alertname: GrammeSlowRequests
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme}
            exp_annotations:
              summary: More than 1% of requests take over a second
              runbook_url: docs/alerts.md#slow-requests

  - interval: 1m
    input_series:
      - {series: 'gramme_disk_full{job="gramme",instance="a"}', values: 1+0x120}
      - {series: 'gramme_disk_full{job="gramme-healthy",instance="a"}', values: 0+0x120}
    alert_rule_test:
      - {alertname: GrammeDiskFull, eval_time: 0m}
      - alertname: GrammeDiskFull
        eval_time: 21m
        exp_alerts:
          - exp_labels: {severity: critical, job: gramme, instance: a}
            exp_annotations:
              summary: The disk of a is full
              runbook_url: docs/alerts.md#disk-full

  - interval: 1m
    input_series:
      - {series: 'gramme_disk_free_bytes{job="gramme",instance="a"}', values: 8+0x120}
      - {series: 'gramme_disk_size_bytes{job="gramme",instance="a"}', values: 100+0x120}
      - {series: 'gramme_disk_free_bytes{job="gramme-healthy",instance="a"}', values: 12+0x120}
      - {series: 'gramme_disk_size_bytes{job="gramme-healthy",instance="a"}', values: 100+0x120}
    alert_rule_test:
      - {alertname: GrammeDiskFilling, eval_time: 4m}
      - alertname: GrammeDiskFilling
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: The disk of a is over 90% full
              runbook_url: docs/alerts.md#disk-filling

  - interval: 1m
    input_series:
      - {series: 'gramme_disk_free_bytes{job="gramme",instance="a"}', values: 3000-3x120}
      - {series: 'gramme_disk_size_bytes{job="gramme",instance="a"}', values: 10000+0x120}
      - {series: 'gramme_disk_free_bytes{job="gramme-healthy",instance="a"}', values: 3000-1x120}
      - {series: 'gramme_disk_size_bytes{job="gramme-healthy",instance="a"}', values: 10000+0x120}
    alert_rule_test:
      - {alertname: GrammeDiskFillingFast, eval_time: 29m}
      - alertname: GrammeDiskFillingFast
        eval_time: 50m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: The disk of a will be full within a day
              runbook_url: docs/alerts.md#disk-filling

  - interval: 1m
    input_series:
      - {series: 'gramme_fsync_seconds_bucket{job="gramme",instance="a",le="0.1"}', values: 0+0x120}
      - {series: 'gramme_fsync_seconds_bucket{job="gramme",instance="a",le="0.25"}', values: 0+300x120}
      - {series: 'gramme_fsync_seconds_bucket{job="gramme",instance="a",le="+Inf"}', values: 0+300x120}
      - {series: 'gramme_fsync_seconds_bucket{job="gramme-healthy",instance="a",le="0.1"}', values: 0+540x120}
      - {series: 'gramme_fsync_seconds_bucket{job="gramme-healthy",instance="a",le="0.25"}', values: 0+540x120}
      - {series: 'gramme_fsync_seconds_bucket{job="gramme-healthy",instance="a",le="+Inf"}', values: 0+600x120}
    alert_rule_test:
      - {alertname: GrammeSlowDisk, eval_time: 9m}
      - alertname: GrammeSlowDisk
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: The disk of a takes over 100 ms for an fsync
              runbook_url: docs/alerts.md#slow-disk

  - interval: 1m
    input_series:
      - {series: 'gramme_fsync_pending_seconds{job="gramme",instance="a"}', values: 0+60x120}
      - {series: 'gramme_fsync_pending_seconds{job="gramme-healthy",instance="a"}', values: 0.5+0x120}
    alert_rule_test:
      - {alertname: GrammeSlowDisk, eval_time: 9m}
      - alertname: GrammeSlowDisk
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: The disk of a takes over 100 ms for an fsync
              runbook_url: docs/alerts.md#slow-disk

  - interval: 1m
    input_series:
      - {series: 'gramme_disk_rolled_back{job="gramme",instance="a"}', values: 1+0x60}
      - {series: 'gramme_disk_rolled_back{job="gramme-healthy",instance="a"}', values: 0+0x60}
    alert_rule_test:
      - {alertname: GrammeDiskRolledBack, eval_time: 0m}
      - alertname: GrammeDiskRolledBack
        eval_time: 21m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: a was started on an older state of its disk
              runbook_url: docs/alerts.md#disk-rolled-back

  - interval: 1m
    input_series:
      - {series: 'gramme_damage{job="gramme",instance="a"}', values: 1+0x120}
      - {series: 'gramme_damage{job="gramme-healthy",instance="a"}', values: 0+0x120}
    alert_rule_test:
      - {alertname: GrammeDiskDamage, eval_time: 0m}
      - alertname: GrammeDiskDamage
        eval_time: 21m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: a has damaged or unreadable files
              runbook_url: docs/alerts.md#disk-damage

  - interval: 1m
    input_series:
      - {series: 'gramme_files_unavailable{job="gramme",instance="a"}', values: 1+0x120}
      - {series: 'gramme_files_unavailable{job="gramme-healthy",instance="a"}', values: 0+0x120}
    alert_rule_test:
      - {alertname: GrammeDiskDamage, eval_time: 0m}
      - alertname: GrammeDiskDamage
        eval_time: 21m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: a has damaged or unreadable files
              runbook_url: docs/alerts.md#disk-damage

  - interval: 1m
    input_series:
      - {series: 'gramme_merge_throttle_ratio{job="gramme",instance="a"}', values: 0.5+0x120}
      - {series: 'gramme_merge_throttle_ratio{job="gramme-healthy",instance="a"}', values: 0.1+0x120}
    alert_rule_test:
      - {alertname: GrammeMergesBehind, eval_time: 14m}
      - alertname: GrammeMergesBehind
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: a holds back writes because its merges are behind
              runbook_url: docs/alerts.md#merges-behind

  - interval: 1m
    input_series:
      - {series: 'gramme_partitions_lacking{job="gramme",instance="a"}', values: 200+0x120}
      - {series: 'gramme_partition_mended_total{job="gramme",instance="a"}', values: 3+0x120}
      - {series: 'gramme_partitions_lacking{job="gramme-healthy",instance="a"}', values: 200-1x120}
      - {series: 'gramme_partition_mended_total{job="gramme-healthy",instance="a"}', values: 0+1x120}
    alert_rule_test:
      - {alertname: GrammeRebuildStalled, eval_time: 29m}
      - alertname: GrammeRebuildStalled
        eval_time: 50m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: The rebuild of a makes no progress
              runbook_url: docs/alerts.md#rebuilding

  - interval: 1m
    input_series:
      - {series: 'gramme_partitions_lost{job="gramme",instance="a"}', values: 0+0x4 2+0x10}
      - {series: 'gramme_partitions_lost{job="gramme-healthy",instance="a"}', values: 0+0x15}
    alert_rule_test:
      - {alertname: GrammeDataLost, eval_time: 5m}
      - alertname: GrammeDataLost
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, job: gramme, instance: a}
            exp_annotations:
              summary: All owners of some partitions of a have lost data; restore it, and run gramme accept-loss
              runbook_url: docs/alerts.md#data-lost

  - interval: 1m
    input_series:
      - {series: 'gramme_ring_changing{job="gramme",instance="a"}', values: 1+0x120}
      - {series: 'gramme_transfer_bytes_received{job="gramme",instance="a"}', values: 500+0x120}
      - {series: 'gramme_ring_changing{job="gramme-healthy",instance="a"}', values: 1+0x120}
      - {series: 'gramme_transfer_bytes_received{job="gramme-healthy",instance="a"}', values: 0+30000x120}
    alert_rule_test:
      - {alertname: GrammeRingChangeBlocked, eval_time: 14m}
      - alertname: GrammeRingChangeBlocked
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme}
            exp_annotations:
              summary: A ring change makes no progress
              runbook_url: docs/alerts.md#ring-change-blocked

  - interval: 1m
    input_series:
      - {series: 'gramme_members_evicted{job="gramme",instance="a"}', values: 1+0x120}
      - {series: 'gramme_members_evicted{job="gramme-healthy",instance="a"}', values: 0+0x120}
    alert_rule_test:
      - {alertname: GrammeMemberEvicted, eval_time: 4m}
      - alertname: GrammeMemberEvicted
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme}
            exp_annotations:
              summary: A member is evicted; purges wait until it rejoins or is removed
              runbook_url: docs/alerts.md#member-evicted

  - interval: 1m
    input_series:
      - {series: 'gramme_follow_stalled_leaves{job="gramme",instance="a"}', values: 1+0x120}
      - {series: 'gramme_follow_stalled_leaves{job="gramme-healthy",instance="a"}', values: 0+0x120}
    alert_rule_test:
      - {alertname: GrammeLeaveStalled, eval_time: 4m}
      - alertname: GrammeLeaveStalled
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, job: gramme}
            exp_annotations:
              summary: A pod was removed before it had handed off its data
              runbook_url: docs/alerts.md#leave-stalled

  - interval: 1m
    input_series:
      - {series: 'gramme_follow_blocked{job="gramme",instance="a"}', values: 1+0x120}
      - {series: 'gramme_follow_blocked{job="gramme-healthy",instance="a"}', values: 0+0x120}
    alert_rule_test:
      - {alertname: GrammeScalingBlocked, eval_time: 14m}
      - alertname: GrammeScalingBlocked
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme}
            exp_annotations:
              summary: The ring can't follow the wanted number of pods
              runbook_url: docs/alerts.md#scaling-blocked

  - interval: 1m
    input_series:
      - {series: 'gramme_collection_held_up{job="gramme",instance="a"}', values: 3+0x120}
      - {series: 'gramme_collection_held_up{job="gramme-healthy",instance="a"}', values: 0+0x120}
    alert_rule_test:
      - {alertname: GrammePurgeBlocked, eval_time: 59m}
      - alertname: GrammePurgeBlocked
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: a can't purge tombstones
              runbook_url: docs/alerts.md#purge-blocked

  - interval: 1m
    input_series:
      - {series: 'gramme_erasure_late{job="gramme",instance="a"}', values: 1+0x120}
      - {series: 'gramme_erasure_late{job="gramme-healthy",instance="a"}', values: 0+0x120}
    alert_rule_test:
      - {alertname: GrammeErasureLate, eval_time: 14m}
      - alertname: GrammeErasureLate
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme}
            exp_annotations:
              summary: Deleted data may not be erased in time
              runbook_url: docs/alerts.md#erasure-late

  - interval: 1m
    input_series:
      - {series: 'gramme_changes_lag_seconds{job="gramme",instance="a"}', values: 20+0x120}
      - {series: 'gramme_changes_lag_seconds{job="gramme-healthy",instance="a"}', values: 3+0x120}
    alert_rule_test:
      - {alertname: GrammeStreamLag, eval_time: 4m}
      - alertname: GrammeStreamLag
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme}
            exp_annotations:
              summary: A change stream is more than 15 s behind
              runbook_url: docs/alerts.md#stream-lag

  - interval: 1m
    input_series:
      - {series: 'gramme_zone_lag_seconds{job="gramme",instance="a",zone="west"}', values: 90+0x120}
      - {series: 'gramme_zone_lag_seconds{job="gramme-healthy",instance="a",zone="west"}', values: 30+0x120}
    alert_rule_test:
      - {alertname: GrammeSiteLag, eval_time: 4m}
      - alertname: GrammeSiteLag
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, zone: west}
            exp_annotations:
              summary: Site west is more than a minute behind
              runbook_url: docs/alerts.md#site-lag

  - interval: 1m
    input_series:
      - {series: 'gramme_clock_seconds{job="gramme",instance="a"}', values: -5+60x120}
      - {series: 'scrape_duration_seconds{job="gramme",instance="a"}', values: 0.1+0x120}
      - {series: 'gramme_clock_seconds{job="gramme-healthy",instance="a"}', values: 4+60x120}
      - {series: 'scrape_duration_seconds{job="gramme-healthy",instance="a"}', values: 4+0x120}
    alert_rule_test:
      - {alertname: GrammeClockSkew, eval_time: 9m}
      - alertname: GrammeClockSkew
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: The clock of a differs from that of Prometheus
              runbook_url: docs/alerts.md#clock-skew

  - interval: 1m
    input_series:
      - {series: 'gramme_clock_wrong{job="gramme",instance="a"}', values: 1+0x120}
      - {series: 'gramme_clock_wrong{job="gramme-healthy",instance="a"}', values: 0+0x120}
    alert_rule_test:
      - {alertname: GrammeWrongClock, eval_time: 1m}
      - alertname: GrammeWrongClock
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: "a does not trust its clock: synchronise the machines with NTP"
              runbook_url: docs/alerts.md#wrong-clock

  - interval: 1m
    input_series:
      - {series: 'gramme_tls_certificate_seconds{job="gramme",instance="a"}', values: 1123200+0x120}
      - {series: 'gramme_tls_certificate_seconds{job="gramme-healthy",instance="a"}', values: 1296000+0x120}
    alert_rule_test:
      - {alertname: GrammeCertificateExpiring, eval_time: 4m}
      - alertname: GrammeCertificateExpiring
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: A certificate of a expires within 14 days
              runbook_url: docs/alerts.md#certificate-expiring

  - interval: 1m
    input_series:
      - {series: 'gramme_access_open{job="gramme",instance="a"}', values: 0+0x120}
      - {series: 'gramme_plain_traffic{job="gramme",instance="a"}', values: 1+0x120}
      - {series: 'gramme_access_open{job="gramme-healthy",instance="a"}', values: 0+0x120}
      - {series: 'gramme_plain_traffic{job="gramme-healthy",instance="a"}', values: 0+0x120}
    alert_rule_test:
      - {alertname: GrammeUnsecured, eval_time: 14m}
      - alertname: GrammeUnsecured
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme}
            exp_annotations:
              summary: The cluster runs without access keys or without TLS
              runbook_url: docs/alerts.md#unsecured

  - interval: 1m
    input_series:
      - {series: 'gramme_access_refused_total{job="gramme",instance="a",reason="credentials"}', values: 0+120x120}
      - {series: 'gramme_access_refused_total{job="gramme-healthy",instance="a",reason="credentials"}', values: 0+6x120}
    alert_rule_test:
      - {alertname: GrammeRefusedCredentials, eval_time: 9m}
      - alertname: GrammeRefusedCredentials
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme}
            exp_annotations:
              summary: Clients keep sending requests without valid credentials
              runbook_url: docs/alerts.md#refused-credentials

  - interval: 1m
    input_series:
      - {series: 'gramme_gc_pause_seconds_total{job="gramme",instance="a",collector="young"}', values: 0+9x120}
      - {series: 'gramme_gc_pause_seconds_total{job="gramme",instance="a",collector="full"}', values: 0+9x120}
      - {series: 'gramme_gc_pause_seconds_total{job="gramme-healthy",instance="a",collector="young"}', values: 0+9x120}
      - {series: 'gramme_gc_pause_seconds_total{job="gramme-healthy",instance="a",collector="full"}', values: 0+0x120}
    alert_rule_test:
      - {alertname: GrammeMemoryPressure, eval_time: 9m}
      - alertname: GrammeMemoryPressure
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme, instance: a}
            exp_annotations:
              summary: a spends over 25% of its time in garbage collection
              runbook_url: docs/alerts.md#memory-pressure

  - interval: 1m
    input_series:
      - {series: 'gramme_backup_age_seconds{job="gramme",instance="a"}', values: 0+60x120}
      - {series: 'gramme_backup_overdue_after_seconds{job="gramme",instance="a"}', values: 900+0x120}
      - {series: 'gramme_backup_age_seconds{job="gramme",instance="new"}', values: -1+0x120}
      - {series: 'gramme_backup_overdue_after_seconds{job="gramme",instance="new"}', values: 0+0x120}
      - {series: 'gramme_backup_age_seconds{job="gramme-healthy",instance="a"}', values: 300+0x120}
      - {series: 'gramme_backup_overdue_after_seconds{job="gramme-healthy",instance="a"}', values: 900+0x120}
    alert_rule_test:
      - {alertname: GrammeBackupOverdue, eval_time: 15m}
      - alertname: GrammeBackupOverdue
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: gramme}
            exp_annotations:
              summary: The next backup is overdue
              runbook_url: docs/alerts.md#backup-overdue
