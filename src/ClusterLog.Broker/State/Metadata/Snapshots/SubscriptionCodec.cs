using System.Collections.Immutable;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Filters;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Subscriptions and their settings in metadata commands and in captured metadata. Fields are appended at the end; a reader skips
/// those that it does not know.
/// <code>
/// subscription  [name, topic, id, creationId, producerIds, [start ...], settings, more?, tokenEpoch?]
///               more: of a pattern its <see cref="TopicStartsCodec"/>; of others hasTokensByGroup, absent for false
///               unless tokenEpoch follows, which is absent for 0
/// settings      [leaseMs, failuresMax, backoffMs, backoffMaxMs, jitterMs, deadLetterTopic, inFlightMax,
///                isByKey?, isWeighted?, routingKeys?, filter?, isParking?,     these five absent where all have their defaults,
///                                                                              unless more follows
///                depth?,                                                       a <see cref="DepthLimitsCodec"/>'s; absent for none
///                policy?]                                                      a <see cref="QueuePolicy"/>; absent for none
/// change        the same, with nil for what stays; what is optional is absent where it stays, unless more follows
/// </code>
/// </summary>
internal static class SubscriptionCodec
{
    private const int FieldCount = 7;
    private const int LongFieldCount = 8;
    private const int EpochFieldCount = 9;
    private const int SettingsFieldCount = 7;
    private const int WideSettingsFieldCount = 12;
    private const int DepthSettingsFieldCount = 13;
    private const int PolicySettingsFieldCount = 14;

    public static void Write(ref WireWriter writer, ImmutableSortedDictionary<string, SubscriptionInfo> subscriptions)
    {
        writer.WriteArrayHeader(subscriptions.Count);
        foreach (var subscription in subscriptions.Values)
        {
            var count = subscription.TokenEpoch > 0 ? EpochFieldCount
                : subscription.HasTokensByGroup ? LongFieldCount
                : FieldCount;
            writer.WriteArrayHeader(count);
            writer.Write(subscription.Name);
            writer.Write(subscription.Topic);
            writer.Write(subscription.Id.Value);
            writer.Write(subscription.CreationId);
            writer.Write(subscription.ProducerIds);
            WriteStarts(ref writer, subscription.Starts);
            Write(ref writer, subscription.Settings);
            if (subscription.Patterns is not null)
            {
                TopicStartsCodec.Write(ref writer, subscription.TopicStarts);
            }
            else if (count >= LongFieldCount)
            {
                writer.Write(subscription.HasTokensByGroup);
            }

            if (count >= EpochFieldCount)
            {
                writer.Write(subscription.TokenEpoch);
            }
        }
    }

    /// <summary>Reads the subscriptions of captured metadata, whose topics have been read before.</summary>
    public static ImmutableSortedDictionary<string, SubscriptionInfo> Read(ref WireReader reader, MetadataSnapshot snapshot)
    {
        var subscriptions = snapshot.Subscriptions.ToBuilder();
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            var count = reader.ReadArrayHeader();
            StateFields.Require(ref reader, count, FieldCount, "a subscription");
            var (name, topic, id) = (reader.ReadString(), reader.ReadString(), new LogIndex(reader.ReadUInt64()));
            var (creationId, producerIds, starts) = (reader.ReadInt64(), reader.ReadInt64(), ReadStarts(ref reader));
            var settings = ReadSettings(ref reader);
            var isPattern = TopicName.IsPattern(topic);
            var topicStarts = isPattern ? TopicStartsCodec.Read(ref reader) : SubscriptionInfo.NoStarts;
            var hasTokensByGroup = isPattern || (count > FieldCount && reader.ReadBoolean());
            var tokenEpoch = count >= EpochFieldCount ? reader.ReadInt32() : 0;
            StateFields.SkipRest(ref reader, count, EpochFieldCount);
            if (reader.Ok
                && (RecordFilter.Refuse(settings.RoutingKeys, settings.Filter) ?? (isPattern ? TopicPatterns.Refuse(topic) : null)) is { } problem)
            {
                reader.Fail("a filter that can be read", $"that of '{name}', where {problem}");
            }

            if (!reader.Ok)
            {
                break;
            }

            var subscription = new SubscriptionInfo(name, topic, id, creationId, producerIds, starts, settings)
            {
                TopicStarts = topicStarts,
                HasTokensByGroup = hasTokensByGroup,
                TokenEpoch = tokenEpoch,
            };
            if ((!isPattern && !snapshot.Topics.ContainsKey(topic)) || !subscriptions.TryAdd(name, subscription))
            {
                reader.Fail("each subscription once, to a topic that there is", $"'{name}' to '{topic}'");
            }
        }

        return subscriptions.ToImmutable();
    }

    public static void WriteStarts(ref WireWriter writer, ImmutableArray<long> starts)
    {
        writer.WriteArrayHeader(starts.Length);
        foreach (var start in starts)
        {
            writer.Write(start);
        }
    }

    public static ImmutableArray<long> ReadStarts(ref WireReader reader)
    {
        // A header that announces more elements than bytes are left has failed the reader: the count is safe to size by.
        var starts = ImmutableArray.CreateBuilder<long>(reader.ReadArrayHeader());
        while (starts.Count < starts.Capacity && reader.Ok)
        {
            starts.Add(reader.ReadInt64());
        }

        return starts.ToImmutable();
    }

    public static void Write(ref WireWriter writer, SubscriptionSettings settings)
    {
        var hasDepth = settings.Depth.IsSet || settings.Policy.IsSet;
        writer.WriteArrayHeader(FieldCountOf(settings.IsWide, hasDepth, settings.Policy));
        writer.Write(settings.LeaseMs);
        writer.Write(settings.FailuresMax);
        writer.Write(settings.BackoffMs);
        writer.Write(settings.BackoffMaxMs);
        writer.Write(settings.JitterMs);
        writer.Write(settings.DeadLetterTopic);
        writer.Write(settings.InFlightMax);
        if (settings.IsWide || hasDepth)
        {
            writer.Write(settings.IsByKey);
            writer.Write(settings.IsWeighted);
            writer.Write(settings.RoutingKeys);
            writer.Write(settings.Filter);
            writer.Write(settings.IsParking);
        }

        if (hasDepth)
        {
            DepthLimitsCodec.Write(ref writer, settings.Depth);
        }

        if (settings.Policy.IsSet)
        {
            settings.Policy.Write(ref writer);
        }
    }

    public static SubscriptionSettings ReadSettings(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, SettingsFieldCount, "a subscription's settings");
        var settings = new SubscriptionSettings
        {
            LeaseMs = reader.ReadInt64(),
            FailuresMax = reader.ReadInt32(),
            BackoffMs = reader.ReadInt64(),
            BackoffMaxMs = reader.ReadInt64(),
            JitterMs = reader.ReadInt64(),
            DeadLetterTopic = reader.ReadString(),
            InFlightMax = reader.ReadInt32(),
        };
        if (count < WideSettingsFieldCount)
        {
            StateFields.SkipRest(ref reader, count, SettingsFieldCount);
            return settings;
        }

        settings = settings with
        {
            IsByKey = reader.ReadBoolean(),
            IsWeighted = reader.ReadBoolean(),
            RoutingKeys = reader.ReadString(),
            Filter = reader.ReadString(),
            IsParking = reader.ReadBoolean(),
            Depth = count >= DepthSettingsFieldCount ? DepthLimitsCodec.Read(ref reader) : DepthLimits.None,
            Policy = count >= PolicySettingsFieldCount ? QueuePolicy.Read(ref reader) : QueuePolicy.None,
        };
        StateFields.SkipRest(ref reader, count, Math.Min(count, PolicySettingsFieldCount));
        return settings;
    }

    public static void Write(ref WireWriter writer, SubscriptionSettingsChange change)
    {
        change = change.Policy.IsSet ? change with { Depth = change.Depth ?? new() } : change;
        writer.WriteArrayHeader(FieldCountOf(change.IsWide, change.Depth is not null, change.Policy));
        OptionalField.Write(ref writer, change.LeaseMs);
        OptionalField.Write(ref writer, change.FailuresMax);
        OptionalField.Write(ref writer, change.BackoffMs);
        OptionalField.Write(ref writer, change.BackoffMaxMs);
        OptionalField.Write(ref writer, change.JitterMs);
        writer.Write(change.DeadLetterTopic);
        OptionalField.Write(ref writer, change.InFlightMax);
        if (change.IsWide || change.Depth is not null)
        {
            OptionalField.Write(ref writer, change.IsByKey);
            OptionalField.Write(ref writer, change.IsWeighted);
            writer.Write(change.RoutingKeys);
            writer.Write(change.Filter);
            OptionalField.Write(ref writer, change.IsParking);
        }

        if (change.Depth is { } depth)
        {
            DepthLimitsCodec.Write(ref writer, depth);
        }

        if (change.Policy.IsSet)
        {
            change.Policy.Write(ref writer);
        }
    }

    public static SubscriptionSettingsChange ReadChange(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, SettingsFieldCount, "a change of a subscription's settings");
        var change = new SubscriptionSettingsChange
        {
            LeaseMs = OptionalField.ReadInt64(ref reader),
            FailuresMax = OptionalField.ReadInt32(ref reader),
            BackoffMs = OptionalField.ReadInt64(ref reader),
            BackoffMaxMs = OptionalField.ReadInt64(ref reader),
            JitterMs = OptionalField.ReadInt64(ref reader),
            DeadLetterTopic = reader.ReadStringOrNil(),
            InFlightMax = OptionalField.ReadInt32(ref reader),
        };
        if (count < WideSettingsFieldCount)
        {
            StateFields.SkipRest(ref reader, count, SettingsFieldCount);
            return change;
        }

        change = change with
        {
            IsByKey = OptionalField.ReadBoolean(ref reader),
            IsWeighted = OptionalField.ReadBoolean(ref reader),
            RoutingKeys = reader.ReadStringOrNil(),
            Filter = reader.ReadStringOrNil(),
            IsParking = OptionalField.ReadBoolean(ref reader),
            Depth = count >= DepthSettingsFieldCount ? DepthLimitsCodec.ReadChange(ref reader) : null,
            Policy = count >= PolicySettingsFieldCount ? QueuePolicy.Read(ref reader) : QueuePolicy.None,
        };
        StateFields.SkipRest(ref reader, count, Math.Min(count, PolicySettingsFieldCount));
        return change;
    }

    private static int FieldCountOf(bool isWide, bool hasDepth, QueuePolicy policy) =>
        policy.IsSet ? PolicySettingsFieldCount : hasDepth ? DepthSettingsFieldCount : isWide ? WideSettingsFieldCount : SettingsFieldCount;
}
