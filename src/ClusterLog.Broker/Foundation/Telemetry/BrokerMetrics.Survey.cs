using System.Diagnostics.Metrics;

namespace ClusterLog.Broker.Foundation.Telemetry;

/// <content>
/// What is told by topic, by partition or by group: of topics the largest and busiest, of partitions those that something is wrong
/// with, of groups those that are furthest behind. So a scrape has a bounded size, however much there is.
/// </content>
internal partial class BrokerMetrics
{
    /// <summary>The most topics, partitions, or pairs of group and topic, that one instrument shows.</summary>
    public const int ShownMax = 100;

    private void ObserveTopics(GaugeCache gauges)
    {
        Traffic("topic.produce.records", "{record}", "Records acknowledged, by topic.", static topic => topic.RecordsIn);
        Traffic("topic.produce.bytes", "By", "Bytes of record batches acknowledged, by topic.", static topic => topic.BytesIn);
        Traffic("topic.fetch.records", "{record}", "Records sent to consumers, by topic.", static topic => topic.RecordsOut);
        Traffic("topic.fetch.bytes", "By", "Bytes of record batches sent to consumers, by topic.", static topic => topic.BytesOut);
        _meter.CreateObservableGauge(
            Prefix + "topic.size",
            () => gauges.Read().Survey.TopicSizes.Select(static size =>
                new Measurement<long>(size.Bytes, new KeyValuePair<string, object?>("topic", size.Topic))),
            "By",
            "Segment bytes of all local replicas, by topic.");

        void Traffic(string name, string unit, string description, Func<TopicTraffic, long> value) =>
            _meter.CreateObservableCounter(
                Prefix + name,
                () => gauges.Read().Traffic.Select(topic =>
                    new Measurement<long>(value(topic), new KeyValuePair<string, object?>("topic", topic.Topic))),
                unit,
                description);
    }

    private void ObserveTroubles(GaugeCache gauges)
    {
        _meter.CreateObservableGauge(
            Prefix + "partition.without_leader",
            () => gauges.Read().Survey.WithoutLeader.Select(static at => ByPartition(at, at.Value)),
            "s",
            "Time without a known leader, by leaderless partition with a local replica.");
        _meter.CreateObservableGauge(
            Prefix + "partition.missing_replicas",
            () => gauges.Read().Lag.MissingReplicas.Select(static at => ByPartition(at, at.Value)),
            "{replica}",
            "Replicas that are not in sync, by under-replicated partition led here.");
        _meter.CreateObservableGauge(
            Prefix + "transaction.oldest",
            () => gauges.Read().Survey.OldestTransaction.TotalSeconds,
            "s",
            "Age of the oldest open or ending transaction coordinated here, or 0.");
    }

    private void ObserveGroupLags(GaugeCache gauges)
    {
        _meter.CreateObservableGauge(
            Prefix + "consumer_group.lag.records",
            () => gauges.Read().Survey.GroupLags.Select(static lag => new Measurement<long>(lag.Records, Tags(lag))),
            "{record}",
            "Consumer lag, by group and topic, for groups coordinated here.");
        _meter.CreateObservableGauge(
            Prefix + "consumer_group.lag",
            () => gauges.Read().Survey.GroupLags.Select(static lag => new Measurement<double>(lag.Age.TotalSeconds, Tags(lag))),
            "s",
            "Age of the oldest uncommitted record, or 0, by group and topic.");
        _meter.CreateObservableGauge(
            Prefix + "consumer_group.not_begun",
            () => gauges.Read().Survey.GroupLags.Where(static lag => lag.NotBegun > 0)
                .Select(static lag => new Measurement<long>(lag.NotBegun, Tags(lag))),
            "{partition}",
            "Non-empty partitions without a committed offset, by group and topic. Excluded from lag.");
        _meter.CreateObservableGauge(
            Prefix + "consumer_group.paused",
            () => gauges.Read().Survey.GroupLags.Select(static lag =>
                new Measurement<long>(lag.IsPaused ? 1 : 0, Tags(lag))),
            "{group}",
            "1 if delivery is paused, otherwise 0, by group and topic, for groups coordinated here.");
        Gauge(
            "consumer_group.lag.hidden",
            "{group}",
            "Group and topic pairs omitted because of the series limit.",
            () => gauges.Read().Survey.GroupLagsHidden);
    }

    private static KeyValuePair<string, object?>[] Tags(GroupLag lag) => [new("group", lag.Group), new("topic", lag.Topic)];

    private static Measurement<double> ByPartition(PartitionTrouble at, double value) => new(
        value, new KeyValuePair<string, object?>("topic", at.Topic), new KeyValuePair<string, object?>("partition", at.Partition));
}
