using System.Buffers;
using ClusterLog.Broker.Services.Producing;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Links.Native;

/// <summary>Reduces the settings of a native source's topic to those that this cluster can honor.</summary>
internal static class NativeSettings
{
    /// <summary>Null, with a finding, if they cannot be read.</summary>
    public static TopicConfig? Reduce(DescribedSourceTopic topic, SourceContext context, List<LinkFinding> findings)
    {
        var reader = new WireReader(topic.Settings);
        var config = TopicConfigCodec.Read(ref reader);
        if (!reader.Ok || config.Refuse() is not null)
        {
            Warn("Its settings are not copied, because this version cannot read them. Upgrade this cluster.");
            return null;
        }

        if (!TopicConfigCodec.Encode(config).Span.SequenceEqual(topic.Settings.ToArray()))
        {
            Warn("Some of its settings are not copied, because this version lacks them. Upgrade this cluster.");
        }

        config = WithStorage(config with { MirrorLink = "", IsRestoring = false, LeaderRacks = "" }, context, Warn);
        config = WithRecordLimit(config, topic.RecordBytesMax, context, Warn);
        if (config.ValidatesSchemas && !context.Definition.CopiesSchemas)
        {
            Warn("It validates records, but the link copies no schemas. Register them here before the promotion.");
        }

        var (link, services) = (context.Definition, context.Services);
        if (config.Splits is not null && services.Metadata.Snapshot.FeatureLevel < FeatureLevel.KeyedGrowth)
        {
            Warn("It has grown, and its copy keeps key order only after this cluster's upgrade is finished.");
            config = config with { Splits = null };
        }

        var older = config with { CompactionScope = CompactionScope.Auto, OrderedGrowth = false };
        if (config != older && services.Metadata.Snapshot.FeatureLevel < FeatureLevel.ExactGrowth)
        {
            Warn("compaction.scope and ordered.growth are copied only after this cluster's upgrade is finished.");
            config = older;
        }

        var replicas = link.Replicas > 0
            ? link.Replicas
            : Math.Min(services.Options.Topics.ReplicasDefault, services.Metadata.Snapshot.Brokers.Count);
        if (MinInSyncRule.Refuse(config, replicas) is { } reason)
        {
            Warn($"Not copied: {reason}.");
            config = config with { KafkaValues = config.KafkaValues.Without([KafkaTopicSettings.MinInSyncReplicas]) };
        }

        return config;

        void Warn(string message) => findings.Add(new(FindingSeverity.Warning, "setting", topic.Name, message));
    }

    /// <summary>Makes the mirror derive the same message ids as the source's topic.</summary>
    public static TopicConfig? WithLineage(
        TopicConfig? config, DescribeSourceResponse source, DescribedSourceTopic topic, SourceContext context)
    {
        if (config is null || context.Services.Metadata.Snapshot.FeatureLevel < FeatureLevel.Failover)
        {
            return config;
        }

        var wasRecovered = source.ClusterId != source.FirstClusterId;
        return config with { Lineage = topic.Lineage ?? TopicLineage.StartingAt(topic.Id, wasRecovered) };
    }

    private static TopicConfig WithStorage(TopicConfig config, SourceContext context, Action<string> warn)
    {
        if (config.IsTieringOff)
        {
            warn("remote.log.copy.disable=true is not copied, because the source's history may not fit the disks.");
            config = config with { KafkaValues = config.KafkaValues.Without([KafkaTopicSettings.RemoteCopyDisable]) };
        }

        if (!config.RemoteStorage || context.Services.Options.TieredStorage.Location.Length > 0)
        {
            return config;
        }

        warn("It uses tiered storage, but this cluster has no object store, so its whole history is copied to the "
            + "brokers' disks. Set TieredStorage.Location first, or make sure that it fits.");
        return config with
        {
            RemoteStorage = false,
            LocalRetentionBytes = TopicConfig.Unlimited,
            LocalRetentionMs = TopicConfig.Unlimited,
            KafkaValues = config.KafkaValues.Without(
            [
                TopicDescriptors.RemoteStorage.Kafka!.Name,
                KafkaTopicSettings.LocalRetentionBytes,
                KafkaTopicSettings.LocalRetentionMs,
            ]),
        };
    }

    // The source's limit may be its brokers' default. Producers need the same one after the promotion.
    private static TopicConfig WithRecordLimit(
        TopicConfig config, int sourceBytes, SourceContext context, Action<string> warn)
    {
        var limits = context.Services.Options.Limits;
        var bytesMax = RecordLimit.Expanded(limits);
        if (sourceBytes > ProtocolLimits.LargeRecordBytesMax)
        {
            warn($"The source accepts records of {sourceBytes} bytes. A link copies records of up to "
                + $"{ProtocolLimits.LargeRecordBytesMax} bytes, and a larger one stops the topic's copy.");
        }

        var isHonored = config.MaxRecordBytes <= bytesMax && config.RecordBytesMax(limits) >= sourceBytes;
        return isHonored ? config : config with
        {
            MaxRecordBytes = Math.Clamp(sourceBytes, 1, bytesMax),
            KafkaValues = config.KafkaValues.Without([KafkaTopicSettings.MaxMessageBytes]),
        };
    }
}
