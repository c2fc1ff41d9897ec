# Values for the prometheus-adapter chart: serves each subscription's depth to autoscalers.
# See docs/operations/kubernetes.md#autoscaling-workers.
rules:
  external:
    - name: {as: clusterlog_queue_depth}
      seriesQuery: clusterlog_broker_subscription_ready_records{namespace!=""}
      resources:
        overrides:
          namespace: {resource: namespace}
      # Each broker reports the partitions that it leads. Leased records count, so that busy workers are not removed.
      # The ready records of a paused subscription do not, because no worker can receive them.
      metricsQuery: >-
        sum by (subscription) (
        ((0 * clusterlog_broker_subscription_ready_records{<<.LabelMatchers>>}
        and clusterlog_broker_subscription_paused == 1)
        or clusterlog_broker_subscription_ready_records{<<.LabelMatchers>>})
        + clusterlog_broker_subscription_leased_records{<<.LabelMatchers>>})
