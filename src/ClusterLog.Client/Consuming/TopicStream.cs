using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Consuming;

/// <summary>Records of given partitions of one topic, from where to where the options say.</summary>
internal sealed class TopicStream(ClusterAccess access, ConsumeOptions options) : RecordStream(access)
{
    protected override async Task<FetchLoop> OpenAsync(CancellationToken cancellationToken)
    {
        var topic = await Access.Metadata.GetCurrentTopicAsync(options.Topic, cancellationToken).ConfigureAwait(false);
        TopicIds.RequireSame(options.Topic, options.TopicId, topic.TopicId);
        var partitions = FindPartitions(topic);
        var ends = options.UntilEnd ? await FindEndsAsync(partitions, cancellationToken).ConfigureAwait(false) : null;
        var loop = new FetchLoop(Access, options.ToSettings());
        foreach (var partition in partitions)
        {
            loop.Add(new PartitionCursor(
                new TopicPartition(options.Topic, partition),
                options.FromOffsets?.TryGetValue(partition, out var offset) == true ? StartPosition.AtOffset(offset) : options.From,
                ends?[partition].Offset ?? long.MaxValue)
            {
                TopicId = topic.TopicId,
            });
        }

        return loop;
    }

    private int[] FindPartitions(MetadataTopic topic)
    {
        int[] partitions = [.. (options.Partitions ?? Enumerable.Range(0, topic.Partitions.Count)).Distinct()];
        foreach (var partition in partitions)
        {
            if ((uint)partition >= (uint)topic.Partitions.Count)
            {
                throw new ClusterLogException(
                    ErrorCode.UnknownPartition,
                    $"Topic '{options.Topic}' has partitions 0 to {topic.Partitions.Count - 1}, and not {partition}.");
            }
        }

        return partitions;
    }

    private async Task<IReadOnlyDictionary<int, ListedOffset>> FindEndsAsync(int[] partitions, CancellationToken cancellationToken)
    {
        var lookup = new OffsetLookup(Access);
        for (var failures = 1; ; failures++)
        {
            try
            {
                return await lookup.FindAsync(options.Topic, partitions, OffsetLookup.Latest, cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (ClusterLogException error) when (error.IsTransient)
            {
                await Access.Backoff.DelayAsync(failures, error.RetryAfter, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
