using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Filters;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Subscriptions and their settings in metadata commands and in captured metadata. Fields are appended at the end; a reader skips
/// those that it does not know.
/// <code>
/// subscription  [name, topic, id, creationId, producerIds, [start ...], settings, more?, tokenEpoch?]
///               more: of a pattern its <see cref="TopicStartsCodec"/>; of others hasTokensByGroup, absent for false
///               unless tokenEpoch follows, which is absent for 0
/// settings      <see cref="SubscriptionDescriptors.Table"/>
/// </code>
/// </summary>
internal static class SubscriptionCodec
{
    private const int FieldCount = 7;
    private const int LongFieldCount = 8;
    private const int EpochFieldCount = 9;

    public static void Write(ref WireWriter writer, TrackedDictionary<string, SubscriptionInfo> subscriptions)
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
    public static TrackedDictionary<string, SubscriptionInfo> Read(ref WireReader reader, MetadataSnapshot snapshot)
    {
        var subscriptions = ImmutableSortedDictionary.CreateBuilder<string, SubscriptionInfo>(StringComparer.Ordinal);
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

        return new(subscriptions.ToImmutable());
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

    public static void Write(ref WireWriter writer, SubscriptionSettings settings) =>
        SubscriptionDescriptors.Table.Codec.Write(ref writer, settings);

    public static SubscriptionSettings ReadSettings(ref WireReader reader) =>
        SubscriptionDescriptors.Table.Codec.Read(ref reader);

    public static void Write(ref WireWriter writer, SubscriptionSettingsChange change) =>
        SubscriptionDescriptors.Table.Codec.Write(ref writer, change);

    public static SubscriptionSettingsChange ReadChange(ref WireReader reader) =>
        SubscriptionDescriptors.Table.Codec.ReadChange<SubscriptionSettingsChange>(ref reader);
}
