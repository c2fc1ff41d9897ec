using System.Collections.Immutable;
using static ClusterLog.Broker.State.Metadata.KafkaValueType;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// The broker settings that Kafka clients may change at run time: the throttles, and hints that have no effect here.
/// Kafka's other dynamic settings change what is kept or who may connect, so they cannot be ignored.
/// </summary>
internal static class DynamicBrokerSettings
{
    // The defaults of those topic hints that suit every topic.
    private static readonly string[] TopicHints =
    [
        "compression.type", "compression.gzip.level", "compression.lz4.level", "compression.zstd.level",
        "segment.jitter.ms", "segment.index.bytes", "index.interval.bytes", "preallocate", "file.delete.delay.ms",
        "unclean.leader.election.enable",
    ];

    public static ImmutableSortedDictionary<string, KafkaValueType> All { get; } = Own()
        .SelectMany(static kind => kind.Names.Select(name => KeyValuePair.Create(name, kind.Values)))
        .Concat(TopicHints.Select(KafkaTopicSettings.Find)
            .Select(static hint => KeyValuePair.Create(hint!.BrokerName!, hint.Values)))
        .ToImmutableSortedDictionary(StringComparer.Ordinal);

    private static (KafkaValueType Values, string[] Names)[] Own() =>
    [
        (Long(min: 0), [.. BrokerThrottles.Names, "log.cleaner.backoff.ms", "log.cleaner.dedupe.buffer.size"]),

        // Kerberos is not offered, so the timing of its logins protects nothing.
        (Long(min: 0), ["sasl.kerberos.min.time.before.relogin"]),

        // On Kafka, log.cleaner.threads=0 stops compaction.
        (Int(min: 1),
        [
            "background.threads", "log.cleaner.threads", "num.io.threads", "num.network.threads",
            "num.recovery.threads.per.data.dir", "num.replica.fetchers", "remote.fetch.max.wait.ms",
            "remote.log.manager.copier.thread.pool.size", "remote.log.manager.expiration.thread.pool.size",
            "remote.log.manager.follower.thread.pool.size", "remote.log.reader.threads",
            "group.coordinator.cached.buffer.max.bytes", "share.coordinator.cached.buffer.max.bytes",
        ]),
        (Int(min: 0),
        [
            "log.cleaner.io.buffer.size", "group.consumer.assignment.interval.ms",
            "group.share.assignment.interval.ms", "group.streams.assignment.interval.ms",
        ]),
        (Long(min: 1),
        [
            "remote.list.offsets.request.timeout.ms", "remote.log.index.file.cache.total.size.bytes",
            "remote.log.manager.copy.max.bytes.per.second", "remote.log.manager.fetch.max.bytes.per.second",
        ]),
        (Positive, ["log.cleaner.io.buffer.load.factor", "log.cleaner.io.max.bytes.per.second"]),
        (KafkaValueType.Boolean, ["follower.fetch.last.tiered.offset.enable"]),

        // A majority meets these values at every replica count.
        (Int(min: 1, max: 2), [KafkaTopicSettings.MinInSyncReplicas]),
    ];
}
