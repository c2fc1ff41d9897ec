using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;

namespace ClusterLog.Links.KafkaSources;

/// <summary>Asks a leader for offsets. Each partition names the leader's epoch, so a former leader refuses.</summary>
internal static class OffsetQueries
{
    private const int Consumer = -1;
    private const long Latest = -1;
    private const long Earliest = -2;
    private const sbyte ReadUncommitted = 0;
    private const sbyte ReadCommitted = 1;
    private const int TimeoutMs = 10_000;

    /// <summary>The result lacks the partitions that had an error.</summary>
    public static async Task<Dictionary<TopicPartition, SourceRange>> ReadRangesAsync(
        BrokerChannel channel,
        IReadOnlyList<(TopicPartition Partition, int Epoch)> partitions,
        CancellationToken cancellationToken)
    {
        // Offsets only grow. A stable offset that was read before the end would make any write in between look like
        // an open transaction.
        var starts = await ListAsync(Earliest, ReadUncommitted);
        var ends = await ListAsync(Latest, ReadUncommitted);
        var stables = await ListAsync(Latest, ReadCommitted);
        return partitions.Select(static one => one.Partition)
            .Where(one => starts.ContainsKey(one) && stables.ContainsKey(one) && ends.ContainsKey(one))
            .ToDictionary(static one => one, one => RangeOf(starts[one], stables[one], ends[one]));

        async Task<Dictionary<TopicPartition, long>> ListAsync(long query, sbyte isolation)
        {
            var topics = partitions.GroupBy(
                static one => one.Partition.Topic,
                one => new ListOffsetsRequest.Partition(one.Partition.Partition, one.Epoch, query),
                static (name, asked) => new ListOffsetsRequest.Topic(name, [.. asked]));
            var response = await channel.AskAsync<ListOffsetsResponse>(
                new ListOffsetsRequest(Consumer, isolation, [.. topics], TimeoutMs),
                static one => one.ThrottleMs,
                cancellationToken);
            var offsets = new Dictionary<TopicPartition, long>();
            foreach (var topic in response.Topics)
            {
                foreach (var found in topic.Partitions.Where(static one => one is { Error: 0, Offset: >= 0 }))
                {
                    offsets[new(topic.Name, found.Index)] = found.Offset;
                }
            }

            return offsets;
        }
    }

    /// <summary>Asks where the epochs of the last copied batches end in the leader's log.</summary>
    public static async Task<Dictionary<TopicPartition, OffsetForLeaderEpochResponse.Partition>> ReadEpochEndsAsync(
        BrokerChannel channel,
        IEnumerable<(SourcePosition Position, int Epoch)> positions,
        CancellationToken cancellationToken)
    {
        var topics = positions.GroupBy(
            static one => one.Position.Partition.Topic,
            static one => new OffsetForLeaderEpochRequest.Partition(
                one.Position.Partition.Partition, one.Epoch, int.CreateSaturating(one.Position.Mark)),
            static (name, asked) => new OffsetForLeaderEpochRequest.Topic(name, [.. asked]));
        var response = await channel.AskAsync<OffsetForLeaderEpochResponse>(
            new OffsetForLeaderEpochRequest(Consumer, [.. topics]), static one => one.ThrottleMs, cancellationToken);
        var ends = new Dictionary<TopicPartition, OffsetForLeaderEpochResponse.Partition>();
        foreach (var topic in response.Topics)
        {
            Array.ForEach(topic.Partitions, found => ends[new(topic.Name, found.Index)] = found);
        }

        return ends;
    }

    /// <summary>Establishes the range's invariant. A source without transactions has no stable offset.</summary>
    public static SourceRange RangeOf(long start, long stable, long end)
    {
        start = Math.Clamp(start, 0, end);
        return new(start, stable < 0 ? end : Math.Clamp(stable, start, end), end);
    }

    /// <summary>Explains a partition's error, for the operator.</summary>
    public static string Explain(BrokerChannel channel, TopicPartition partition, KafkaError error) =>
        error == KafkaError.TopicAuthorizationFailed
            ? $"The link's user may not read {partition} at the source. It needs Read on the topic."
            : $"{channel.Address} answered {KafkaErrorText.Of(error)} for {partition}.";
}
