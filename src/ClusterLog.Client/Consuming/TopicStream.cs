using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Consuming;

/// <summary>Records of given partitions of one topic, from where to where the options say.</summary>
internal sealed class TopicStream(ClusterAccess access, ConsumeOptions options) : RecordStream(access)
{
    // How often the metadata's age is checked, for clients that have no metadata watch.
    private static readonly TimeSpan FreshnessInterval = TimeSpan.FromSeconds(10);

    protected override async Task<FetchLoop> OpenAsync(CancellationToken cancellationToken)
    {
        var topic = await Access.Metadata.GetCurrentTopicAsync(options.Topic, cancellationToken).ConfigureAwait(false);
        TopicIds.RequireSame(options.Topic, options.TopicId, topic.TopicId);
        var partitions = FindPartitions(topic);
        var startedAt = Access.Time.GetTimestamp();
        var ends = options.UntilEnd
            ? await new OffsetLookup(Access).FindAvailableAsync(options.Topic, partitions, OffsetLookup.Latest, cancellationToken).ConfigureAwait(false)
            : null;

        // An offset for all partitions is valid if one of them reaches it.
        var isPastAll = options.From.Kind == StartPositionKind.Offset
            && ends?.Values.All(end => end.Offset < options.From.Value) == true;
        var loop = new FetchLoop(Access, options.ToSettings());
        foreach (var partition in partitions)
        {
            var end = ends is null ? long.MaxValue : ends.GetValueOrDefault(partition)?.Offset ?? PartitionCursor.UnknownEnd;
            loop.Add(new PartitionCursor(new TopicPartition(options.Topic, partition), StartOf(partition, options.From), end)
            {
                TopicId = topic.TopicId,
                FailingSince = startedAt,
                ChecksStart = isPastAll || options.FromOffsets?.ContainsKey(partition) == true,
            });
        }

        if (options is { UntilEnd: false, Partitions: null })
        {
            loop.RunBeside(stopping => FollowNewPartitionsAsync(loop, topic.TopicId, partitions.Length, stopping));
        }

        return loop;
    }

    private StartPosition StartOf(int partition, StartPosition fallback) =>
        options.FromOffsets?.TryGetValue(partition, out var offset) == true ? StartPosition.AtOffset(offset) : fallback;

    private int[] FindPartitions(MetadataTopic topic)
    {
        int[] partitions = [.. (options.Partitions ?? Enumerable.Range(0, topic.Partitions.Count)).Distinct()];

        // Without an end, FromOffsets may name partitions that are added later.
        var started = options is { UntilEnd: true, Partitions: null } ? options.FromOffsets?.Keys : null;
        foreach (var partition in partitions.Concat(started ?? []))
        {
            if ((uint)partition >= (uint)topic.Partitions.Count)
            {
                throw new ClusterLogException(
                    ErrorCode.UnknownPartition,
                    PartitionText.NotFound(options.Topic, partition, topic.Partitions.Count));
            }
        }

        return partitions;
    }

    /// <summary>Reads partitions that are added later from their start: all their records are newer than this enumeration.</summary>
    private async Task FollowNewPartitionsAsync(FetchLoop loop, Guid topicId, int count, CancellationToken cancellationToken)
    {
        var changed = new AsyncSignal();
        Access.Metadata.Changed += changed.Set;
        try
        {
            while (true)
            {
                for (; count < Access.Metadata.Current.FindTopic(options.Topic)?.Partitions.Count; count++)
                {
                    loop.Add(new PartitionCursor(new TopicPartition(options.Topic, count), StartOf(count, StartPosition.Earliest)) { TopicId = topicId });
                }

                await changed.WaitAsync(FreshnessInterval, Access.Time, cancellationToken).ConfigureAwait(false);
                Access.Metadata.KeepFresh();
            }
        }
        finally
        {
            Access.Metadata.Changed -= changed.Set;
        }
    }
}
