using System.Diagnostics.Metrics;

namespace ClusterLog.Broker.Foundation.Telemetry;

/// <content>
/// What is told by topic, by partition or by group: of topics the largest and busiest, of partitions those that something is wrong
/// with, of groups those that are furthest behind. So a scrape has a bounded size, however much there is.
/// </content>
internal sealed partial class BrokerMetrics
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
            "Bytes of the topic's segments on this broker, as leader and as follower, by topic.");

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
            "For how long a partition with a replica here has had no leader that is known; only of such partitions.");
        _meter.CreateObservableGauge(
            Prefix + "partition.missing_replicas",
            () => gauges.Read().Lag.MissingReplicas.Select(static at => ByPartition(at, at.Value)),
            "{replica}",
            "Voters of a partition led here that are away, or not fed entry after entry; only of such partitions.");
    }

    private void ObserveGroupLags(GaugeCache gauges)
    {
        _meter.CreateObservableGauge(
            Prefix + "consumer_group.lag.records",
            () => gauges.Read().Survey.GroupLags.Select(static lag => new Measurement<long>(lag.Records, Tags(lag))),
            "{record}",
            "Records that a consumer group has not committed, by group and topic; of groups that this broker coordinates.");
        _meter.CreateObservableGauge(
            Prefix + "consumer_group.lag",
            () => gauges.Read().Survey.GroupLags.Select(static lag => new Measurement<double>(lag.Age.TotalSeconds, Tags(lag))),
            "s",
            "How old the oldest record is that a consumer group has not committed, by group and topic; 0 where there is none.");
        _meter.CreateObservableGauge(
            Prefix + "consumer_group.not_begun",
            () => gauges.Read().Survey.GroupLags.Where(static lag => lag.NotBegun > 0)
                .Select(static lag => new Measurement<long>(lag.NotBegun, Tags(lag))),
            "{partition}",
            "Partitions with records in which a consumer group has committed nothing, by group and topic; its lag leaves them out.");
        Gauge(
            "consumer_group.lag.hidden",
            "{group}",
            "Pairs of group and topic whose lag is not shown, since others are further behind, or there are too many.",
            () => gauges.Read().Survey.GroupLagsHidden);
    }

    private static KeyValuePair<string, object?>[] Tags(GroupLag lag) => [new("group", lag.Group), new("topic", lag.Topic)];

    private static Measurement<double> ByPartition(PartitionTrouble at, double value) => new(
        value, new KeyValuePair<string, object?>("topic", at.Topic), new KeyValuePair<string, object?>("partition", at.Partition));
}
