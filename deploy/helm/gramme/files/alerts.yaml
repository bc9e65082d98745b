# Alert rules for Prometheus. Scrape each cluster as one job whose name contains "gramme".
# Each runbook_url leads to the remedy. Replace "docs/" with the address of your copy of the manual.
groups:
  - name: gramme
    rules:
      - alert: GrammeScrapeFailing
        expr: up{job=~".*gramme.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus can't scrape {{ $labels.instance }}"
          runbook_url: docs/alerts.md#scrape-failing

      - alert: GrammeMemberDown
        expr: avg by (job, member) (gramme_member_available) <= 0.5
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Member {{ $labels.member }} is down"
          runbook_url: docs/alerts.md#member-down

      - alert: GrammeMemberNotResponding
        expr: max by (job, member) (changes(gramme_member_available[15m])) >= 6
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.member }} keeps going down and coming back"
          runbook_url: docs/alerts.md#member-not-responding

      - alert: GrammeForeignVolume
        expr: max by (job) (max_over_time(gramme_foreign_nodes[2m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A node runs on a volume that does not belong to the cluster"
          runbook_url: docs/alerts.md#foreign-volume

      - alert: GrammeUnderReplicated
        expr: min by (job) (gramme_partitions_under_replicated) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Partitions have fewer than N working owners"
          runbook_url: docs/alerts.md#under-replicated

      - alert: GrammeRequestsFailing
        expr: |
          sum by (job) (rate(gramme_request_endings_total{ending=~"failed|indeterminate"}[5m]))
          / sum by (job) (rate(gramme_request_endings_total[5m])) > 0.01
          or sum by (job) (rate(gramme_operations_failed_total[5m])) / sum by (job) (rate(gramme_operations_total[5m])) > 0.01
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "More than 1% of requests fail"
          runbook_url: docs/alerts.md#requests-failing

      - alert: GrammeSlowRequests
        expr: histogram_quantile(0.99, sum by (job, le) (rate(gramme_request_seconds_bucket{operation=~"get|put|patch|delete|dynamodb"}[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 1% of requests take over a second"
          runbook_url: docs/alerts.md#slow-requests

      - alert: GrammeDiskFull
        expr: gramme_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full"
          runbook_url: docs/alerts.md#disk-full

      - alert: GrammeDiskFilling
        expr: gramme_disk_free_bytes / gramme_disk_size_bytes <= 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is over 90% full"
          runbook_url: docs/alerts.md#disk-filling

      - alert: GrammeDiskFillingFast
        expr: |
          gramme_disk_free_bytes / gramme_disk_size_bytes < 0.4
          and predict_linear(gramme_disk_free_bytes[6h], 24 * 3600) < 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within a day"
          runbook_url: docs/alerts.md#disk-filling

      - alert: GrammeSlowDisk
        expr: |
          histogram_quantile(0.5, rate(gramme_fsync_seconds_bucket[5m])) > 0.1
          or gramme_fsync_pending_seconds > 10
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} takes over 100 ms for an fsync"
          runbook_url: docs/alerts.md#slow-disk

      - alert: GrammeDiskRolledBack
        expr: gramme_disk_rolled_back > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} was started on an older state of its disk"
          runbook_url: docs/alerts.md#disk-rolled-back

      - alert: GrammeDiskDamage
        expr: gramme_damage > 0 or gramme_files_unavailable > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has damaged or unreadable files"
          runbook_url: docs/alerts.md#disk-damage

      - alert: GrammeMergesBehind
        expr: avg_over_time(gramme_merge_throttle_ratio[5m]) > 0.25
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} holds back writes because its merges are behind"
          runbook_url: docs/alerts.md#merges-behind

      - alert: GrammeDataLost
        expr: gramme_partitions_lost > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "All owners of some partitions of {{ $labels.instance }} have lost data; restore it, and run gramme accept-loss"
          runbook_url: docs/alerts.md#data-lost

      - alert: GrammeRebuildStalled
        expr: gramme_partitions_lacking > 0 and increase(gramme_partition_mended_total[30m]) == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The rebuild of {{ $labels.instance }} makes no progress"
          runbook_url: docs/alerts.md#rebuilding

      - alert: GrammeMemberEvicted
        expr: max by (job) (gramme_members_evicted) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A member is evicted; purges wait until it rejoins or is removed"
          runbook_url: docs/alerts.md#member-evicted

      - alert: GrammeRingChangeBlocked
        expr: |
          max by (job) (gramme_ring_changing) == 1
          and sum by (job) (changes(gramme_transfer_bytes_received[15m])) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A ring change makes no progress"
          runbook_url: docs/alerts.md#ring-change-blocked

      - alert: GrammeLeaveStalled
        expr: max by (job) (gramme_follow_stalled_leaves) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A pod was removed before it had handed off its data"
          runbook_url: docs/alerts.md#leave-stalled

      - alert: GrammeScalingBlocked
        expr: max by (job) (gramme_follow_blocked) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The ring can't follow the wanted number of pods"
          runbook_url: docs/alerts.md#scaling-blocked

      - alert: GrammePurgeBlocked
        expr: gramme_collection_held_up > 0
        for: 60m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} can't purge tombstones"
          runbook_url: docs/alerts.md#purge-blocked

      - alert: GrammeErasureLate
        expr: max by (job) (gramme_erasure_late) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Deleted data may not be erased in time
          runbook_url: docs/alerts.md#erasure-late

      - alert: GrammeStreamLag
        expr: max by (job) (gramme_changes_lag_seconds) > 15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A change stream is more than 15 s behind"
          runbook_url: docs/alerts.md#stream-lag

      - alert: GrammeSiteLag
        expr: max by (job, zone) (gramme_zone_lag_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Site {{ $labels.zone }} is more than a minute behind"
          runbook_url: docs/alerts.md#site-lag

      - alert: GrammeWrongClock
        expr: gramme_clock_wrong == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not trust its clock: synchronise the machines with NTP"
          runbook_url: docs/alerts.md#wrong-clock

      - alert: GrammeClockSkew
        expr: abs(gramme_clock_seconds - timestamp(gramme_clock_seconds)) - scrape_duration_seconds > 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from that of Prometheus"
          runbook_url: docs/alerts.md#clock-skew

      - alert: GrammeBackupOverdue
        expr: min by (job) ((gramme_backup_age_seconds >= 0) - gramme_backup_overdue_after_seconds) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The next backup is overdue
          runbook_url: docs/alerts.md#backup-overdue

      - alert: GrammeCertificateExpiring
        expr: gramme_tls_certificate_seconds < 14 * 24 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires within 14 days"
          runbook_url: docs/alerts.md#certificate-expiring

      - alert: GrammeUnsecured
        expr: max by (job) (gramme_access_open + gramme_plain_traffic) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The cluster runs without access keys or without TLS"
          runbook_url: docs/alerts.md#unsecured

      - alert: GrammeRefusedCredentials
        expr: sum by (job) (rate(gramme_access_refused_total{reason="credentials"}[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Clients keep sending requests without valid credentials"
          runbook_url: docs/alerts.md#refused-credentials

      - alert: GrammeMemoryPressure
        expr: sum without (collector) (rate(gramme_gc_pause_seconds_total[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} spends over 25% of its time in garbage collection"
          runbook_url: docs/alerts.md#memory-pressure
