using ClusterLog.Client.Managing;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Filters;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Redrives;

/// <summary>A topic that gets copies, and the subscription that has to deliver them, as they are now.</summary>
/// <param name="reader">Null if the caller may write to a queue but not describe its subscription.</param>
internal sealed class CopyTarget(TopicDescription topic, SubscriptionDescription? reader, MetadataSplits? splits)
{
    private readonly RecordFilter? _filter = RecordFilter.Parse(
        Find(reader?.Settings, SubscriptionSetting.RoutingKeys), Find(reader?.Settings, SubscriptionSetting.Filter));

    public string Topic => topic.Name;

    public bool DeletesAcked => Find(topic.Config, TopicSetting.Cleanup) == "acked";

    /// <summary>The topic's own limit; <see cref="long.MaxValue"/> if it has none.</summary>
    public long RecordBytesMax => Limit(topic.Config, TopicSetting.MaxRecordBytes);

    /// <summary>Null if the topic or the subscription is deleted, or the subscription reads other topics.</summary>
    public static async Task<CopyTarget?> FindAsync(
        ClusterAccess access, string subscription, string topic, CancellationToken cancellationToken)
    {
        try
        {
            var described = await new TopicDescriber(access).DescribeAsync(topic, cancellationToken)
                .ConfigureAwait(false);
            var reader = await FindReaderAsync(access, subscription, cancellationToken).ConfigureAwait(false);
            var known = await access.Metadata.GetCurrentTopicAsync(topic, cancellationToken).ConfigureAwait(false);
            return reader is null || Reads(reader, topic) ? new(described, reader, known.Splits) : null;
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownTopic or ErrorCode.UnknownSubscription)
        {
            return null;
        }
    }

    /// <summary>The original's partition; null if that is gone, or a growth may have moved the key.</summary>
    public int? PartitionFor(ReadOnlyMemory<byte>? key, int original)
    {
        var followsKey = key is { } bytes
            && splits?.Growths.Any(growth => KeyHash.PartitionOf(bytes.Span, growth.Offsets.Count) == original) == true;
        return followsKey || original >= topic.Partitions.Count ? null : original;
    }

    public static bool Reads(SubscriptionDescription subscription, string topic) => subscription.Topic == topic
        || subscription.Partitions.Any(partition => partition.Topic == topic)
        || subscription.Unanswered.Any(partition => partition.Topic == topic);

    /// <summary>Whether the subscription's filter and routing keys let the copy through.</summary>
    public bool Accepts(ProducerRecord copy) => _filter is null || _filter.Matches(
        new BatchRecord(0, 0, copy.Key, copy.Value, [.. (copy.Headers ?? []).Select(ToStored)])
        {
            Delivery = copy.Delivery,
        });

    /// <summary>
    /// How many letters fit within the depth limits of the fullest partition. With <c>drop-oldest</c>, more would push
    /// out the copies before them. Waiting records are assumed to be as large as these letters.
    /// </summary>
    public int CountRoom(IReadOnlyList<LeasedRecord> letters)
    {
        var partitions = reader?.Partitions.Where(one => reader.Topic == Topic || one.Topic == Topic).ToList() ?? [];
        var waiting = partitions.Select(static one => one.Ready + one.Delayed + one.Waiting).DefaultIfEmpty().Max();
        var inFlight = partitions.Select(static one => one.InFlight).DefaultIfEmpty().Max();
        var bytes = Math.Max(1, letters.Max(static letter => letter.Record.PayloadBytes));
        var room = Math.Min(Capacity(reader?.Settings) - waiting, Capacity(topic.Config) - waiting - inFlight);
        return (int)Math.Clamp(room, 0, letters.Count);

        long Capacity(IEnumerable<KeyValuePair<string, string>>? settings) => Math.Min(
            Limit(settings, SubscriptionSetting.DepthRecords),
            Math.Max(1, Limit(settings, SubscriptionSetting.DepthBytes) / bytes));
    }

    private static async Task<SubscriptionDescription?> FindReaderAsync(
        ClusterAccess access, string subscription, CancellationToken cancellationToken)
    {
        try
        {
            return await SubscriptionCollector.DescribeAsync(access, subscription, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.AccessDenied)
        {
            // A move task needs only Write on its destination.
            return null;
        }
    }

    private static Protocol.Batches.RecordHeader ToStored(RecordHeader header) => new(header.Name, header.Value);

    private static long Limit(IEnumerable<KeyValuePair<string, string>>? settings, string name) =>
        SizeParser.TryParse(Find(settings, name), out var limit) && limit > 0 ? limit : long.MaxValue;

    /// <summary>Empty if the setting is off.</summary>
    private static string Find(IEnumerable<KeyValuePair<string, string>>? settings, string name) =>
        settings?.FirstOrDefault(setting => setting.Key == name).Value is { } value and not "none" ? value : "";
}
