# Alerts for Prometheus, over brokers that are scraped as the job "clusterlog" (prometheus.yaml). What each means and what to
# do is in docs/operations/alerts.md. critical: act now; warning: today.
groups:
  - name: clusterlog
    rules:
      # The brokers' own alerts resolve when the last one stops. The range covers targets that vanish with their pods.
      - alert: ClusterLogDown
        expr: |
          group by (job) (last_over_time(up{job="clusterlog"}[1d]))
            unless on (job) up{job="clusterlog"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No broker of the cluster is reachable.
          runbook: docs/operations/alerts.md#clusterlogdown

      - alert: ClusterLogBrokerDown
        expr: up{job="clusterlog"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Broker {{ $labels.instance }} is unreachable.
          runbook: docs/operations/alerts.md#clusterlogbrokerdown

      - alert: ClusterLogNoLeader
        expr: clusterlog_broker_groups_without_leader_for_seconds > 30
        labels: {severity: critical}
        annotations:
          summary: Partitions on {{ $labels.instance }} have had no leader for {{ $value | humanizeDuration }}.
          runbook: docs/operations/alerts.md#clusterlognoleader

      # The minimum leaves out a broker that is cut off from the others.
      - alert: ClusterLogPartitionsOffline
        expr: min by (job) (clusterlog_broker_partitions_offline) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: All replicas of {{ $value }} partitions are on brokers that are down.
          runbook: docs/operations/alerts.md#clusterlogpartitionsoffline

      - alert: ClusterLogUnderReplicated
        expr: clusterlog_broker_groups_under_replicated > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions led by {{ $labels.instance }} are under-replicated."
          runbook: docs/operations/alerts.md#clusterlogunderreplicated

      - alert: ClusterLogReplicaFailed
        expr: clusterlog_broker_groups_failed > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} have stopped."
          runbook: docs/operations/alerts.md#clusterlogreplicafailed

      - alert: ClusterLogPartitionLost
        expr: clusterlog_broker_groups_lost > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions had their only replica on {{ $labels.instance }}, and it is lost."
          runbook: docs/operations/alerts.md#clusterlogpartitionlost

      - alert: ClusterLogDirectoryFailed
        expr: clusterlog_broker_directory_state >= 2
        labels: {severity: warning}
        annotations:
          summary: The data directory {{ $labels.directory }} of {{ $labels.instance }} has failed.
          runbook: docs/operations/alerts.md#clusterlogdirectoryfailed

      - alert: ClusterLogDiskFull
        expr: clusterlog_broker_directory_state == 1
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.directory }} on {{ $labels.instance }} is full; new records are refused.
          runbook: docs/operations/alerts.md#clusterlogdiskfull

      - alert: ClusterLogDiskFillsUp
        expr: predict_linear(clusterlog_broker_disk_free_bytes[6h], 24 * 3600) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.directory }} on {{ $labels.instance }} will be full within a day.
          runbook: docs/operations/alerts.md#clusterlogdiskfillsup

      # The second half is for what a broker finds before its first scrape.
      - alert: ClusterLogDamageFound
        expr: |
          increase(clusterlog_broker_damage_found_total[1h]) > 0
            or (clusterlog_broker_damage_found_total > 0 unless clusterlog_broker_damage_found_total offset 1h)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} found corrupt data on its disk."
          runbook: docs/operations/alerts.md#clusterlogdamagefound

      - alert: ClusterLogRepairStuck
        expr: clusterlog_broker_groups_damaged > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} corrupt replicas on {{ $labels.instance }} have not been repaired."
          runbook: docs/operations/alerts.md#clusterlogrepairstuck

      - alert: ClusterLogPeerDisconnected
        expr: clusterlog_broker_peer_connected == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no connection to broker {{ $labels.peer }}."
          runbook: docs/operations/alerts.md#clusterlogpeerdisconnected

      - alert: ClusterLogPathBroken
        expr: clusterlog_broker_paths_broken > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach a broker that is running."
          runbook: docs/operations/alerts.md#clusterlogpathbroken

      - alert: ClusterLogReplicasDiverged
        expr: increase(clusterlog_broker_divergence_found_total[1h]) > 0 or clusterlog_broker_groups_diverged > 0
        labels: {severity: critical}
        annotations:
          summary: "A replica on {{ $labels.instance }} has other records than its peers."
          runbook: docs/operations/alerts.md#clusterlogreplicasdiverged

      - alert: ClusterLogMovesStuck
        expr: max by (job) (clusterlog_broker_moves_stuck) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Partition moves cannot begin or continue.
          runbook: docs/operations/alerts.md#clusterlogmovesstuck

      - alert: ClusterLogUpgradeHeld
        expr: max by (job) (clusterlog_broker_upgrade_held) > 0
        for: 7d
        labels: {severity: warning}
        annotations:
          summary: "An upgrade has been on hold for a week."
          runbook: docs/operations/alerts.md#clusterlogupgradeheld

      - alert: ClusterLogLeadersUnstable
        expr: sum by (job) (increase(clusterlog_broker_leader_changes_total[5m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Partitions have changed leaders repeatedly for half an hour.
          runbook: docs/operations/alerts.md#clusterlogleadersunstable

      - alert: ClusterLogGroupBehind
        expr: max by (job, group, topic) (clusterlog_broker_consumer_group_lag_seconds) > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}.
          runbook: docs/operations/alerts.md#clusterloggroupbehind

      - alert: ClusterLogGroupBacklog
        expr: |
          max by (job, group, topic) (clusterlog_broker_consumer_group_lag_records)
            > max by (job, group, topic) (clusterlog_broker_consumer_group_lag_records offset 15m)
            and on (job, group, topic) clusterlog_broker_consumer_group_lag_seconds > 900
            unless on (job, group, topic) clusterlog_broker_consumer_group_paused == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The lag of group {{ $labels.group }} in {{ $labels.topic }} has grown to {{ $value }} records.
          runbook: docs/operations/alerts.md#clusterloggroupbacklog

      # A delayed record ages while it waits as intended, so only ClusterLogQueueBacklog watches a queue that has some.
      - alert: ClusterLogQueueBehind
        expr: |
          max by (job, subscription) (clusterlog_broker_subscription_oldest_seconds) > 3600
            unless on (job, subscription)
              clusterlog_broker_subscription_delayed_records + clusterlog_broker_subscription_uninspected_records > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The oldest unfinished record of {{ $labels.subscription }} is {{ $value | humanizeDuration }} old.
          runbook: docs/operations/alerts.md#clusterlogqueuebehind

      # The age leaves out short bursts, and mirrors, whose age is always 0.
      - alert: ClusterLogQueueBacklog
        expr: |
          sum by (job, subscription) (clusterlog_broker_subscription_ready_records)
            > 60 * sum by (job, subscription) (avg_over_time(clusterlog_broker_subscription_delivered_last_minute[15m]))
            and on (job, subscription) clusterlog_broker_subscription_oldest_seconds > 900
            unless on (job, subscription) clusterlog_broker_subscription_paused == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The {{ $value }} ready records of {{ $labels.subscription }} would take over an hour to deliver.
          runbook: docs/operations/alerts.md#clusterlogqueuebacklog

      # resets() counts decreases: something takes these letters, such as a redrive or an AMQP retry queue.
      - alert: ClusterLogDeadLetters
        expr: |
          sum by (job, subscription) (clusterlog_broker_subscription_dead_letters) > 0
            unless on (job, subscription) resets(clusterlog_broker_subscription_dead_letters[15m]) > 0
          or sum by (job, group) (clusterlog_broker_group_dead_letters) > 0
            unless on (job, group) resets(clusterlog_broker_group_dead_letters[15m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} dead letters of {{ or $labels.subscription $labels.group }} are waiting."
          runbook: docs/operations/alerts.md#clusterlogdeadletters

      - alert: ClusterLogWorkDeleted
        expr: |
          sum by (job) (increase(clusterlog_broker_queue_trimmed_total[1h])) > 0
            or sum by (job) (increase(clusterlog_broker_consumer_groups_trimmed_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: Retention deleted records that a subscription or a group had not processed yet.
          runbook: docs/operations/alerts.md#clusterlogworkdeleted

      # A queue is "missing" whenever it is deleted while messages are on their way to it.
      - alert: ClusterLogCopiesDropped
        expr: sum by (job, reason) (increase(clusterlog_broker_route_copies_dropped_total{reason!="missing"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: Routed messages did not reach a queue, for the reason "{{ $labels.reason }}".
          runbook: docs/operations/alerts.md#clusterlogcopiesdropped

      # There are too many APIs to export each at zero. The second half is for a series that starts at 1.
      - alert: ClusterLogFault
        expr: |
          sum by (job, instance, api) (
            increase(clusterlog_broker_request_errors_total{error="Internal"}[15m]) > 0
              or (clusterlog_broker_request_errors_total{error="Internal"} > 0
                unless last_over_time(clusterlog_broker_request_errors_total{error="Internal"}[5m] offset 15m))
          )
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} had an internal error while serving {{ $labels.api }}."
          runbook: docs/operations/alerts.md#clusterlogfault

      - alert: ClusterLogOverloaded
        expr: sum by (job, instance) (rate(clusterlog_broker_request_errors_total{error="TooManyRequests"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has refused requests for ten minutes, because it is overloaded."
          runbook: docs/operations/alerts.md#clusterlogoverloaded

      # All protocols but Kafka write through Produce.
      - alert: ClusterLogProduceSlow
        expr: |
          histogram_quantile(0.99, sum by (job, instance, api, le) (
            rate(clusterlog_broker_request_duration_seconds_bucket{api=~"Produce|KafkaProduce"}[5m]))) > 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The p99 latency of {{ $labels.api }} is {{ $value | humanizeDuration }} on {{ $labels.instance }}.
          runbook: docs/operations/alerts.md#clusterlogproduceslow

      - alert: ClusterLogDiskSlow
        expr: |
          rate(clusterlog_broker_wal_sync_duration_seconds_sum[5m])
            / rate(clusterlog_broker_wal_sync_duration_seconds_count[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} to write and fsync.
          runbook: docs/operations/alerts.md#clusterlogdiskslow

      - alert: ClusterLogCertificateExpiring
        expr: clusterlog_broker_tls_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          runbook: docs/operations/alerts.md#clusterlogcertificateexpiring

      - alert: ClusterLogCertificateReloadFailed
        expr: clusterlog_broker_tls_reload_failed > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The TLS files of {{ $labels.instance }} cannot be used, so it would fail to restart.
          runbook: docs/operations/alerts.md#clusterlogcertificatereloadfailed

      - alert: ClusterLogClockSkew
        expr: abs(clusterlog_broker_clock_skew_seconds) > 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The clock of {{ $labels.instance }} differs from the other brokers' by {{ $value | humanizeDuration }}.
          runbook: docs/operations/alerts.md#clusterlogclockskew

      - alert: ClusterLogNoClockMajority
        expr: clusterlog_broker_clock_majority == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Broker {{ $labels.instance }} finds no majority of clocks that agree, so retention and expiry may be late.
          runbook: docs/operations/alerts.md#clusterlognoclockmajority

      - alert: ClusterLogTransactionOpen
        expr: clusterlog_broker_transaction_oldest_seconds > 120
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A transaction on {{ $labels.instance }} has held back readers for {{ $value | humanizeDuration }}.
          runbook: docs/operations/alerts.md#clusterlogtransactionopen

      - alert: ClusterLogUploadsOverdue
        expr: clusterlog_broker_tiered_overdue_bytes > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Broker {{ $labels.instance }} has {{ $value | humanize1024 }}B past local retention that are not uploaded.
          runbook: docs/operations/alerts.md#clusterloguploadsoverdue

      - alert: ClusterLogObjectStoreErrors
        expr: increase(clusterlog_broker_tiered_errors_total[10m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Object store operation {{ $labels.operation }} keeps failing on {{ $labels.instance }}.
          runbook: docs/operations/alerts.md#clusterlogobjectstoreerrors

      - alert: ClusterLogReplicasNearLimit
        expr: clusterlog_broker_groups / clusterlog_broker_groups_limit > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Broker {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its replica limit.
          runbook: docs/operations/alerts.md#clusterlogreplicasnearlimit

      - alert: ClusterLogTenantNearLimit
        expr: |
          max by (job, tenant) (
            clusterlog_broker_tenant_stored_bytes / clusterlog_broker_tenant_stored_limit_bytes > 0.9
              or clusterlog_broker_tenant_partitions / clusterlog_broker_tenant_partitions_limit > 0.9
              or clusterlog_broker_tenant_definitions / clusterlog_broker_tenant_definitions_limit > 0.9
          )
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Tenant {{ $labels.tenant }} uses {{ $value | humanizePercentage }} of a limit.
          runbook: docs/operations/alerts.md#clusterlogtenantnearlimit

      - alert: ClusterLogTenantFull
        expr: sum by (job, tenant) (increase(clusterlog_broker_tenant_rejections_total[5m])) > 0
        labels: {severity: critical}
        annotations:
          summary: Tenant {{ $labels.tenant }} is at its limit on stored bytes, and its writes are refused.
          runbook: docs/operations/alerts.md#clusterlogtenantfull

      - alert: ClusterLogBackupOld
        expr: >-
          min by (job) (clusterlog_broker_backup_age_seconds)
          > 2 * max by (job) (clusterlog_broker_backup_interval_seconds)
        for: 30m
        labels: {severity: critical}
        annotations:
          summary: The cluster has no successful scheduled backup from the last two intervals.
          runbook: docs/operations/alerts.md#clusterlogbackupold

      - alert: ClusterLogBackupFailing
        expr: max by (job) (clusterlog_broker_backup_failures) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The last {{ $value }} runs of the backup schedule failed.
          runbook: docs/operations/alerts.md#clusterlogbackupfailing

      - alert: ClusterLogLinkBehind
        expr: max by (job, link, topic) (clusterlog_broker_link_lag_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Link {{ $labels.link }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}.
          runbook: docs/operations/alerts.md#clusterloglinkbehind

      - alert: ClusterLogLinkStopped
        expr: max by (job, link) (clusterlog_broker_link_stopped_topics) > 0
        labels: {severity: critical}
        annotations:
          summary: Link {{ $labels.link }} has stopped copying {{ $value }} of its topics.
          runbook: docs/operations/alerts.md#clusterloglinkstopped

      - alert: ClusterLogLinkSourceFailing
        expr: sum by (job, link) (increase(clusterlog_broker_link_source_errors_total[3m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Link {{ $labels.link }} cannot read its source.
          runbook: docs/operations/alerts.md#clusterloglinksourcefailing
