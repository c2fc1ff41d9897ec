# promtool test rules deploy/monitoring/alerts.test.yaml
# Each alert with what sets it off, and what must not.
rule_files: [alerts.yaml]
evaluation_interval: 1m

tests:
  - name: a broker that restarts is no alert, one that stays away is
    interval: 1m
    input_series:
      - {series: 'up{job="clusterlog", instance="a"}', values: "1 0 1x20"}
      - {series: 'up{job="clusterlog", instance="b"}', values: "1 0x20"}
      - {series: 'up{job="other", instance="c"}', values: "0x20"}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="ClusterLogBrokerDown", instance="b"}', value: 1}

  - name: partitions that no broker can reach, and a broker that is cut off
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_partitions_offline{job="down", instance="a"}', values: "0 2x10"}
      - {series: 'clusterlog_broker_partitions_offline{job="down", instance="b"}', values: "0 2x10"}
      - {series: 'clusterlog_broker_partitions_offline{job="cut", instance="a"}', values: "0 5x10"}
      - {series: 'clusterlog_broker_partitions_offline{job="cut", instance="b"}', values: "0x11"}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="ClusterLogPartitionsOffline", job="down"}', value: 1}

  - name: states of groups and directories
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_groups_without_leader_for_seconds{instance="short"}', values: "0 5 0x60"}
      - {series: 'clusterlog_broker_groups_without_leader_for_seconds{instance="long"}', values: "0+60x60"}
      - {series: 'clusterlog_broker_groups_under_replicated{instance="short"}', values: "0 4x5 0x60"}
      - {series: 'clusterlog_broker_groups_under_replicated{instance="long"}', values: "4x60"}
      - {series: 'clusterlog_broker_groups_failed{instance="long"}', values: "1x60"}
      - {series: 'clusterlog_broker_groups_lost{instance="long"}', values: "1x60"}
      - {series: 'clusterlog_broker_groups_damaged{instance="short"}', values: "0 2x20 0x60"}
      - {series: 'clusterlog_broker_groups_damaged{instance="long"}', values: "2x60"}
      - {series: 'clusterlog_broker_peer_connected{instance="short", peer="2"}', values: "1 0 0 1x60"}
      - {series: 'clusterlog_broker_peer_connected{instance="long", peer="2"}', values: "0x60"}
      - {series: 'clusterlog_broker_directory_state{instance="short", directory="/a"}', values: "0x60"}
      - {series: 'clusterlog_broker_directory_state{instance="full", directory="/a"}', values: "1x60"}
      - {series: 'clusterlog_broker_directory_state{instance="failed", directory="/a"}', values: "2x60"}
      - {series: 'clusterlog_broker_directory_state{instance="closed", directory="/a"}', values: "3x60"}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="ClusterLogNoLeader", instance="long"}', value: 1}
          - {labels: '{alertname="ClusterLogUnderReplicated", instance="long"}', value: 1}
          - {labels: '{alertname="ClusterLogReplicaFailed", instance="long"}', value: 1}
          - {labels: '{alertname="ClusterLogPartitionLost", instance="long"}', value: 1}
          - {labels: '{alertname="ClusterLogRepairStuck", instance="long"}', value: 1}
          - {labels: '{alertname="ClusterLogPeerDisconnected", instance="long"}', value: 1}
          - {labels: '{alertname="ClusterLogDiskFull", instance="full"}', value: 1}
          - {labels: '{alertname="ClusterLogDirectoryFailed", instance="failed"}', value: 1}
          - {labels: '{alertname="ClusterLogDirectoryFailed", instance="closed"}', value: 1}

  - name: a disk that will be full within a day, and one that will not
    interval: 5m
    input_series:
      # 100 GiB free, and 6 or 1 GiB less each hour.
      - {series: 'clusterlog_broker_disk_free_bytes{instance="fast"}', values: "107374182400-536870912x120"}
      - {series: 'clusterlog_broker_disk_free_bytes{instance="slow"}', values: "107374182400-89478485x120"}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 8h
        exp_samples:
          - {labels: '{alertname="ClusterLogDiskFillsUp", instance="fast"}', value: 1}

  - name: damage is told while it is new, also where it was found before the first scrape
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_damage_found_total{instance="old"}', values: "0x5 1x200"}
      - {series: 'clusterlog_broker_damage_found_total{instance="new"}', values: "0x130 1x70"}
      - {series: 'clusterlog_broker_damage_found_total{instance="started"}', values: "_x130 1x70"}
      - {series: 'clusterlog_broker_damage_found_total{instance="sound"}', values: "0x200"}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 150m
        exp_samples:
          - {labels: '{alertname="ClusterLogDamageFound", instance="new"}', value: 1}
          - {labels: '{alertname="ClusterLogDamageFound", instance="started"}', value: 1}

  - name: load, latency and slow disks
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_request_errors_total{instance="busy", api="Produce", error="TooManyRequests"}', values: "0+60x60"}
      - {series: 'clusterlog_broker_request_errors_total{instance="calm", api="Produce", error="UnknownTopic"}', values: "0+60x60"}
      - {series: 'clusterlog_broker_request_duration_seconds_bucket{api="Produce", instance="busy", le="1"}', values: "0+90x60"}
      - {series: 'clusterlog_broker_request_duration_seconds_bucket{api="Produce", instance="busy", le="5"}', values: "0+100x60"}
      - {series: 'clusterlog_broker_request_duration_seconds_bucket{api="Produce", instance="busy", le="+Inf"}', values: "0+100x60"}
      - {series: 'clusterlog_broker_request_duration_seconds_bucket{api="Produce", instance="calm", le="1"}', values: "0+100x60"}
      - {series: 'clusterlog_broker_request_duration_seconds_bucket{api="Produce", instance="calm", le="5"}', values: "0+100x60"}
      - {series: 'clusterlog_broker_request_duration_seconds_bucket{api="Produce", instance="calm", le="+Inf"}', values: "0+100x60"}
      # That fetches are slow is nobody's disk.
      - {series: 'clusterlog_broker_request_duration_seconds_bucket{api="Fetch", instance="calm", le="5"}', values: "0x60"}
      - {series: 'clusterlog_broker_request_duration_seconds_bucket{api="Fetch", instance="calm", le="+Inf"}', values: "0+900x60"}
      - {series: 'clusterlog_broker_wal_sync_duration_seconds_sum{instance="busy"}', values: "0+50x60"}
      - {series: 'clusterlog_broker_wal_sync_duration_seconds_count{instance="busy"}', values: "0+100x60"}
      - {series: 'clusterlog_broker_wal_sync_duration_seconds_sum{instance="calm"}', values: "0+1x60"}
      - {series: 'clusterlog_broker_wal_sync_duration_seconds_count{instance="calm"}', values: "0+100x60"}
      # Nothing is written, so nothing is slow.
      - {series: 'clusterlog_broker_wal_sync_duration_seconds_sum{instance="idle"}', values: "7x60"}
      - {series: 'clusterlog_broker_wal_sync_duration_seconds_count{instance="idle"}', values: "9x60"}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="ClusterLogOverloaded", instance="busy"}', value: 1}
          - {labels: '{alertname="ClusterLogProduceSlow", instance="busy"}', value: 1}
          - {labels: '{alertname="ClusterLogDiskSlow", instance="busy"}', value: 1}

  - name: a restart moves leaders and no more; brokers that lose each other go on to do so
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_leader_changes_total{job="calm", instance="a"}', values: "0x10 500x60"}
      - {series: 'clusterlog_broker_leader_changes_total{job="shaky", instance="a"}', values: "0+1x70"}
      - {series: 'clusterlog_broker_leader_changes_total{job="shaky", instance="b"}', values: "7x70"}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="ClusterLogLeadersUnstable", job="shaky"}', value: 1}

  - name: certificates with 13 and 15 days left, and a lasting and a brief reload failure
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_tls_expiry_timestamp_seconds{instance="a", certificate="broker"}', values: "1123200x20"}
      - {series: 'clusterlog_broker_tls_expiry_timestamp_seconds{instance="b", certificate="broker"}', values: "1296000x20"}
      - {series: 'clusterlog_broker_tls_reload_failed{instance="a"}', values: "1x20"}
      - {series: 'clusterlog_broker_tls_reload_failed{instance="b"}', values: "0x13 1 1 0x5"}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="ClusterLogCertificateExpiring", instance="a"}', value: 1}
          - {labels: '{alertname="ClusterLogCertificateReloadFailed", instance="a"}', value: 1}

  - name: a long outage of the object store, and a short one
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_tiered_overdue_bytes{instance="a"}', values: "0+1000x20"}
      - {series: 'clusterlog_broker_tiered_errors_total{instance="a", operation="Upload"}', values: "0+60x20"}
      - {series: 'clusterlog_broker_tiered_overdue_bytes{instance="b"}', values: "0x15 1000x5"}
      - {series: 'clusterlog_broker_tiered_errors_total{instance="b", operation="Upload"}', values: "0x15 60x5"}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="ClusterLogUploadsOverdue", instance="a"}', value: 1}
          - {labels: '{alertname="ClusterLogObjectStoreErrors", instance="a"}', value: 1}

  - name: a clock that is behind, one that is corrected, and no majority
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_clock_skew_seconds{instance="a"}', values: "-3600x20"}
      - {series: 'clusterlog_broker_clock_skew_seconds{instance="b"}', values: "3600x5 0x15"}
      - {series: 'clusterlog_broker_clock_majority{instance="a"}', values: "0x20"}
      - {series: 'clusterlog_broker_clock_majority{instance="b"}', values: "0x5 1x15"}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="ClusterLogClockSkew", instance="a"}', value: 1}
          - {labels: '{alertname="ClusterLogNoClockMajority", instance="a"}', value: 1}

  - name: backups that keep failing, and one that succeeds at its retry
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_backup_age_seconds{job="a"}', values: "7200+60x40"}
      - {series: 'clusterlog_broker_backup_interval_seconds{job="a"}', values: "3600x40"}
      - {series: 'clusterlog_broker_backup_failures{job="a"}', values: "3x40"}
      - {series: 'clusterlog_broker_backup_age_seconds{job="b"}', values: "1500+60x38 0 60"}
      - {series: 'clusterlog_broker_backup_interval_seconds{job="b"}', values: "3600x40"}
      - {series: 'clusterlog_broker_backup_failures{job="b"}', values: "0x36 1 1 0 0"}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="ClusterLogBackupOld", job="a"}', value: 1}
          - {labels: '{alertname="ClusterLogBackupFailing", job="a"}', value: 1}

  - name: a link that is cut off, one with a stopped topic, and one that recovers
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_link_lag_seconds{instance="a", link="cut", topic="t"}', values: "0+60x20"}
      - {series: 'clusterlog_broker_link_source_errors_total{instance="a", link="cut"}', values: "0+30x20"}
      - {series: 'clusterlog_broker_link_stopped_topics{instance="a", link="cut"}', values: "0x20"}
      - {series: 'clusterlog_broker_link_stopped_topics{instance="a", link="gap"}', values: "0x10 1x10"}
      - {series: 'clusterlog_broker_link_stopped_topics{instance="b", link="gap"}', values: "0x10 1x10"}
      - {series: 'clusterlog_broker_link_lag_seconds{instance="a", link="back", topic="t"}', values: "0x13 900x2 0x5"}
      - {series: 'clusterlog_broker_link_source_errors_total{instance="a", link="back"}', values: "0x13 9x7"}
    promql_expr_test:
      - expr: count by (alertname, link) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="ClusterLogLinkBehind", link="cut"}', value: 1}
          - {labels: '{alertname="ClusterLogLinkSourceFailing", link="cut"}', value: 1}
          - {labels: '{alertname="ClusterLogLinkStopped", link="gap"}', value: 1}

  - name: a transaction that stays open, and one that times out
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_transaction_oldest_seconds{instance="a"}', values: "0+60x6"}
      - {series: 'clusterlog_broker_transaction_oldest_seconds{instance="b"}', values: "0x3 60 0 0"}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="ClusterLogTransactionOpen", instance="a"}', value: 1}

  - name: a broker near its replica limit, and one with room
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_groups{instance="near"}', values: "95x20"}
      - {series: 'clusterlog_broker_groups_limit{instance="near"}', values: "100x20"}
      - {series: 'clusterlog_broker_groups{instance="roomy"}', values: "80x20"}
      - {series: 'clusterlog_broker_groups_limit{instance="roomy"}', values: "100x20"}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="ClusterLogReplicasNearLimit", instance="near"}', value: 1}

  - name: a tenant that is refused, one near its partition limit, and one without limits
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_tenant_stored_bytes{instance="a", tenant="full"}', values: "101x20"}
      - {series: 'clusterlog_broker_tenant_stored_limit_bytes{instance="a", tenant="full"}', values: "100x20"}
      - {series: 'clusterlog_broker_tenant_rejections_total{instance="a", tenant="full"}', values: "0+5x20"}
      - {series: 'clusterlog_broker_tenant_partitions{instance="a", tenant="wide"}', values: "95x20"}
      - {series: 'clusterlog_broker_tenant_partitions_limit{instance="a", tenant="wide"}', values: "100x20"}
      - {series: 'clusterlog_broker_tenant_stored_bytes{instance="a", tenant="free"}', values: "5000x20"}
      - {series: 'clusterlog_broker_tenant_rejections_total{instance="a", tenant="free"}', values: "7x20"}
    promql_expr_test:
      - expr: count by (alertname, tenant) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="ClusterLogTenantFull", tenant="full"}', value: 1}
          - {labels: '{alertname="ClusterLogTenantNearLimit", tenant="full"}', value: 1}
          - {labels: '{alertname="ClusterLogTenantNearLimit", tenant="wide"}', value: 1}

  - name: a group that is behind, one that catches up, and faults of a broker
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_consumer_group_lag_seconds{instance="a", group="stopped", topic="t"}', values: "0+60x120"}
      - {series: 'clusterlog_broker_consumer_group_lag_seconds{instance="a", group="quick", topic="t"}', values: "5000x2 0x120"}
      - {series: 'clusterlog_broker_request_errors_total{instance="a", api="Get", error="Internal"}', values: "0x100 1x20"}
      - {series: 'clusterlog_broker_queue_trimmed_total{instance="a"}', values: "0x100 7x20"}
    promql_expr_test:
      - expr: count by (alertname, group, api) (ALERTS{alertstate="firing"})
        eval_time: 105m
        exp_samples:
          - {labels: '{alertname="ClusterLogGroupBehind", group="stopped"}', value: 1}
          - {labels: '{alertname="ClusterLogFault", api="Get"}', value: 1}
          - {labels: '{alertname="ClusterLogWorkDeleted"}', value: 1}

  - name: a broken path, and diverged replicas
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_paths_broken{instance="short"}', values: "0x8 1 1"}
      - {series: 'clusterlog_broker_paths_broken{instance="long"}', values: "1x10"}
      - {series: 'clusterlog_broker_divergence_found_total{instance="rebuilt"}', values: "0x5 1x5"}
      - {series: 'clusterlog_broker_divergence_found_total{instance="equal"}', values: "0x10"}
      - {series: 'clusterlog_broker_groups_diverged{instance="kept"}', values: "1x10"}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="ClusterLogPathBroken", instance="long"}', value: 1}
          - {labels: '{alertname="ClusterLogReplicasDiverged", instance="rebuilt"}', value: 1}
          - {labels: '{alertname="ClusterLogReplicasDiverged", instance="kept"}', value: 1}

  - name: a move that stays stuck is an alert, also with a new controller
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_moves_stuck{job="short"}', values: "0x7 1x2"}
      - {series: 'clusterlog_broker_moves_stuck{job="long", instance="former"}', values: "1x7 0x2"}
      - {series: 'clusterlog_broker_moves_stuck{job="long", instance="current"}', values: "0x7 1x2"}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="ClusterLogMovesStuck", job="long"}', value: 1}

  - name: a hold of six days is no alert, one of a week is
    interval: 4m
    input_series:
      - {series: 'clusterlog_broker_upgrade_held{job="recent"}', values: "0x360 1x2200"}
      - {series: 'clusterlog_broker_upgrade_held{job="forgotten"}', values: "1x2560"}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 169h
        exp_samples:
          - {labels: '{alertname="ClusterLogUpgradeHeld", job="forgotten"}', value: 1}

  - name: a critical alert remains when the last broker dies, and resolves when one is back
    interval: 1m
    input_series:
      - {series: 'up{job="clusterlog", instance="a"}', values: "1x5 0x9 1x5"}
      - {series: 'up{job="clusterlog", instance="b"}', values: "1 0x20"}
      - {series: 'up{job="other", instance="c"}', values: "1x20"}
      - {series: 'clusterlog_broker_groups_without_leader_for_seconds{instance="a"}', values: "0+60x5 stale"}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="ClusterLogNoLeader"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="ClusterLogDown"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 17m
        exp_samples: []

  - name: brokers that vanish from service discovery are an outage too
    interval: 1m
    input_series:
      - {series: 'up{job="clusterlog", instance="a"}', values: "1x5 stale"}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="ClusterLogDown", severity="critical"}', value: 1}

  - name: queues that are stalled, overloaded, stuck on one record or paused, and healthy ones
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_subscription_ready_records{subscription="stalled"}', values: "5x90"}
      - {series: 'clusterlog_broker_subscription_delivered_last_minute{subscription="stalled"}', values: "0x90"}
      - {series: 'clusterlog_broker_subscription_oldest_seconds{subscription="stalled"}', values: "0+60x90"}
      - {series: 'clusterlog_broker_subscription_delayed_records{subscription="stalled"}', values: "0x90"}
      - {series: 'clusterlog_broker_subscription_uninspected_records{subscription="stalled"}', values: "0x90"}
      - {series: 'clusterlog_broker_subscription_paused{subscription="stalled"}', values: "0x90"}
      - {series: 'clusterlog_broker_subscription_ready_records{subscription="overloaded"}', values: "0+1000x90"}
      - {series: 'clusterlog_broker_subscription_delivered_last_minute{subscription="overloaded"}', values: "100x90"}
      - {series: 'clusterlog_broker_subscription_oldest_seconds{subscription="overloaded"}', values: "0+54x90"}
      - {series: 'clusterlog_broker_subscription_delayed_records{subscription="overloaded"}', values: "3x90"}
      - {series: 'clusterlog_broker_subscription_uninspected_records{subscription="overloaded"}', values: "0x90"}
      - {series: 'clusterlog_broker_subscription_ready_records{subscription="stuck"}', values: "0x90"}
      - {series: 'clusterlog_broker_subscription_delivered_last_minute{subscription="stuck"}', values: "100x90"}
      - {series: 'clusterlog_broker_subscription_oldest_seconds{subscription="stuck"}', values: "0+60x90"}
      - {series: 'clusterlog_broker_subscription_ready_records{subscription="paused"}', values: "5x90"}
      - {series: 'clusterlog_broker_subscription_delivered_last_minute{subscription="paused"}', values: "0x90"}
      - {series: 'clusterlog_broker_subscription_oldest_seconds{subscription="paused"}', values: "0+60x90"}
      - {series: 'clusterlog_broker_subscription_paused{subscription="paused"}', values: "1x90"}
      # A busy queue with delayed records, of which one partition has no deliveries.
      - {series: 'clusterlog_broker_subscription_ready_records{subscription="busy", instance="a"}', values: "500x90"}
      - series: 'clusterlog_broker_subscription_delivered_last_minute{subscription="busy", instance="a"}'
        values: "0x90"
      - series: 'clusterlog_broker_subscription_delivered_last_minute{subscription="busy", instance="b"}'
        values: "6000x90"
      - {series: 'clusterlog_broker_subscription_oldest_seconds{subscription="busy", instance="a"}', values: "0+60x90"}
      - {series: 'clusterlog_broker_subscription_delayed_records{subscription="busy", instance="b"}', values: "9x90"}
      - series: 'clusterlog_broker_subscription_uninspected_records{subscription="busy", instance="b"}'
        values: "0x90"
      - {series: 'clusterlog_broker_subscription_ready_records{subscription="mirror"}', values: "500x90"}
      - {series: 'clusterlog_broker_subscription_delivered_last_minute{subscription="mirror"}', values: "0x90"}
      - {series: 'clusterlog_broker_subscription_oldest_seconds{subscription="mirror"}', values: "0x90"}
    promql_expr_test:
      - expr: count by (alertname, subscription) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []
      - expr: count by (alertname, subscription) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="ClusterLogQueueBacklog", subscription="stalled"}', value: 1}
          - {labels: '{alertname="ClusterLogQueueBehind", subscription="stalled"}', value: 1}
          - {labels: '{alertname="ClusterLogQueueBacklog", subscription="overloaded"}', value: 1}
          - {labels: '{alertname="ClusterLogQueueBehind", subscription="stuck"}', value: 1}
          - {labels: '{alertname="ClusterLogQueueBehind", subscription="paused"}', value: 1}

  - name: a group that falls behind, one that catches up, a busy one and a paused one
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_consumer_group_lag_records{group="slow", topic="t"}', values: "0+100x50"}
      - {series: 'clusterlog_broker_consumer_group_lag_seconds{group="slow", topic="t"}', values: "0+60x50"}
      - {series: 'clusterlog_broker_consumer_group_paused{group="slow", topic="t"}', values: "0x50"}
      - {series: 'clusterlog_broker_consumer_group_lag_records{group="recovering", topic="t"}', values: "9000-100x50"}
      - {series: 'clusterlog_broker_consumer_group_lag_seconds{group="recovering", topic="t"}', values: "3000-30x50"}
      - {series: 'clusterlog_broker_consumer_group_lag_records{group="busy", topic="t"}', values: "0+100x50"}
      - {series: 'clusterlog_broker_consumer_group_lag_seconds{group="busy", topic="t"}', values: "2x50"}
      - {series: 'clusterlog_broker_consumer_group_lag_records{group="paused", topic="t"}', values: "0+100x50"}
      - {series: 'clusterlog_broker_consumer_group_lag_seconds{group="paused", topic="t"}', values: "0+60x50"}
      - {series: 'clusterlog_broker_consumer_group_paused{group="paused", topic="t"}', values: "1x50"}
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="ClusterLogGroupBacklog", group="slow"}', value: 1}

  - name: dead letters that wait, that are redriven, and that pass through a retry queue
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_subscription_dead_letters{subscription="waiting"}', values: "0 1+1x40"}
      - {series: 'clusterlog_broker_subscription_dead_letters{subscription="redriven"}', values: "4x10 0x30"}
      - {series: 'clusterlog_broker_subscription_dead_letters{subscription="retried"}', values: "5x9 4x9 6x4 2x9 1x9"}
      - {series: 'clusterlog_broker_group_dead_letters{group="waiting"}', values: "2x40"}
      - {series: 'clusterlog_broker_group_dead_letters{group="redriven"}', values: "2x10 0x30"}
    promql_expr_test:
      - expr: count by (alertname, subscription, group) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="ClusterLogDeadLetters", subscription="waiting"}', value: 1}
          - {labels: '{alertname="ClusterLogDeadLetters", group="waiting"}', value: 1}

  - name: the first loss of work is an alert for an hour
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_queue_trimmed_total{job="group"}', values: "0x80"}
      - {series: 'clusterlog_broker_consumer_groups_trimmed_total{job="group"}', values: "0x5 500x75"}
      - {series: 'clusterlog_broker_route_copies_dropped_total{job="full", reason="full"}', values: "0x5 1x75"}
      - {series: 'clusterlog_broker_route_copies_dropped_total{job="deleted", reason="missing"}', values: "0+1x80"}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="ClusterLogWorkDeleted", job="group"}', value: 1}
          - {labels: '{alertname="ClusterLogCopiesDropped", job="full"}', value: 1}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples: []

  - name: the first internal error of any API, and slow Kafka producers among many fast native ones
    interval: 1m
    input_series:
      - {series: 'clusterlog_broker_request_errors_total{api="KafkaFetch", error="Internal"}', values: "_x20 1x40"}
      - {series: 'clusterlog_broker_request_errors_total{api="Amqp", error="Internal"}', values: "0x20 1x40"}
      - {series: 'clusterlog_broker_request_errors_total{api="Redis", error="Internal"}', values: "0x60"}
      - {series: 'clusterlog_broker_request_duration_seconds_bucket{api="KafkaProduce", le="1"}', values: "0x60"}
      - {series: 'clusterlog_broker_request_duration_seconds_bucket{api="KafkaProduce", le="5"}', values: "0+1x60"}
      - {series: 'clusterlog_broker_request_duration_seconds_bucket{api="KafkaProduce", le="+Inf"}', values: "0+1x60"}
      - {series: 'clusterlog_broker_request_duration_seconds_bucket{api="Produce", le="1"}', values: "0+1000x60"}
      - {series: 'clusterlog_broker_request_duration_seconds_bucket{api="Produce", le="5"}', values: "0+1000x60"}
      - {series: 'clusterlog_broker_request_duration_seconds_bucket{api="Produce", le="+Inf"}', values: "0+1000x60"}
    promql_expr_test:
      - expr: count by (alertname, api) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="ClusterLogFault", api="KafkaFetch"}', value: 1}
          - {labels: '{alertname="ClusterLogFault", api="Amqp"}', value: 1}
          - {labels: '{alertname="ClusterLogProduceSlow", api="KafkaProduce"}', value: 1}
      - expr: count by (alertname, api) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{alertname="ClusterLogProduceSlow", api="KafkaProduce"}', value: 1}
