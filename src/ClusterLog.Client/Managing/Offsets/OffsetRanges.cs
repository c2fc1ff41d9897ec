using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>Asks leaders what their partitions hold.</summary>
internal static class OffsetRanges
{
    // The second time with fresh metadata: a leader that has moved meanwhile is found, one that is missing is not waited for.
    private const int AttemptsMax = 2;

    /// <summary>Asks once about partitions whose topics the metadata knows. Fails if one of them has no answer.</summary>
    public static async Task<Dictionary<TopicPartition, OffsetRange>> FindAllAsync(
        OffsetLookup lookup, IEnumerable<TopicPartition> partitions, CancellationToken cancellationToken) =>
        ToRanges(await lookup.FindAllAsync(ToPositions(partitions), cancellationToken).ConfigureAwait(false));

    /// <summary>The offset in each partition that holds it, and null in the others. Fails if none holds it.</summary>
    public static async Task<PartitionOffset[]> LocateAsync(
        OffsetLookup lookup, string topic, int[] numbers, long offset, CancellationToken cancellationToken)
    {
        var partitions = Array.ConvertAll(numbers, number => new TopicPartition(topic, number));
        var ranges = await FindAllAsync(lookup, partitions, cancellationToken).ConfigureAwait(false);
        if (!ranges.Values.Any(range => range.Holds(offset)))
        {
            throw new ClusterLogException(
                ErrorCode.OffsetOutOfRange,
                $"No partition of '{topic}' holds offset {offset}. Its offsets are between "
                + $"{ranges.Values.Min(static one => one.Earliest)} and "
                + $"{ranges.Values.Max(static one => one.Latest)}.");
        }

        return Array.ConvertAll(
            partitions, id => new PartitionOffset(id, ranges[id].Holds(offset) ? new Offset(offset) : null, null));
    }

    /// <summary>Tells what can be found out now. What is missing has no leader, or does not exist.</summary>
    /// <param name="countFrom">The offset from which to count a partition's records; null for no count.</param>
    public static async Task<Dictionary<TopicPartition, OffsetRange>> FindKnownAsync(
        ClusterAccess access,
        IReadOnlyCollection<TopicPartition> partitions,
        Func<TopicPartition, long?> countFrom,
        CancellationToken cancellationToken)
    {
        var missing = await FindExistingAsync(access, partitions, cancellationToken).ConfigureAwait(false);
        var lookup = new OffsetLookup(access);
        var ranges = new Dictionary<TopicPartition, OffsetRange>();
        for (var attempt = 0; attempt < AttemptsMax && missing.Length > 0; attempt++)
        {
            var positions = ToPositions(missing, countFrom);
            var found = await lookup.FindEachAsync(positions, cancellationToken).ConfigureAwait(false);
            foreach (var (partition, range) in ToRanges(found))
            {
                ranges.Add(partition, range);
            }

            missing = Array.FindAll(missing, partition => !ranges.ContainsKey(partition));
        }

        return ranges;
    }

    /// <summary>
    /// How many offsets between the ends of each change hold no record. Partitions whose leader does not count are
    /// missing. Leaders count up to their latest offset, so a transaction that ends meanwhile can shift the result.
    /// </summary>
    public static async Task<Dictionary<TopicPartition, long>> FindUncountedAsync(
        ClusterAccess access, IEnumerable<GroupOffsetChange> changes, CancellationToken cancellationToken)
    {
        var moved = changes.Where(static one => one.From is { } from && from != one.To)
            .ToDictionary(static one => one.Partition);
        var ends = await Task.WhenAll(
            FindKnownAsync(access, moved.Keys, id => moved[id].From!.Value.Value, cancellationToken),
            FindKnownAsync(access, moved.Keys, id => moved[id].To.Value, cancellationToken)).ConfigureAwait(false);
        Dictionary<TopicPartition, long> uncounted = [];
        foreach (var (id, change) in moved)
        {
            if ((CountAfter(ends[0], id, change.From!.Value) - CountAfter(ends[1], id, change.To)) is { } count)
            {
                uncounted[id] = Math.Abs(count);
            }
        }

        return uncounted;

        static long? CountAfter(Dictionary<TopicPartition, OffsetRange> ranges, TopicPartition id, Offset first) =>
            ranges.TryGetValue(id, out var range)
                ? Math.Max(0, range.Latest - Math.Max(first.Value, range.Earliest)) - range.Records
                : null;
    }

    /// <summary>Those of the partitions that exist, in order: groups remember topics that were deleted.</summary>
    public static async Task<TopicPartition[]> FindExistingAsync(
        ClusterAccess access, IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellationToken)
    {
        var counts = await CountAsync(access, partitions, cancellationToken).ConfigureAwait(false);
        return [.. partitions.Where(partition => (uint)partition.Partition < (uint)counts[partition.Topic]).Order()];
    }

    /// <summary>These partitions and all others of their topics, in order.</summary>
    public static async Task<TopicPartition[]> WithOthersAsync(
        ClusterAccess access, IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellationToken)
    {
        var counts = await CountAsync(access, partitions, cancellationToken).ConfigureAwait(false);
        return
        [
            .. counts.SelectMany(static topic => Enumerable.Range(0, topic.Value).Select(partition => new TopicPartition(topic.Key, partition)))
                .Union(partitions).Order(),
        ];
    }

    private static IEnumerable<ListOffsetsPartition> ToPositions(
        IEnumerable<TopicPartition> partitions, Func<TopicPartition, long?>? countFrom = null) =>
        partitions.SelectMany(partition => (ListOffsetsPartition[])
        [
            new(partition.Topic, partition.Partition, OffsetLookup.Earliest),
            new(partition.Topic, partition.Partition, OffsetLookup.Latest) { CountFrom = countFrom?.Invoke(partition) },
        ]);

    private static Dictionary<TopicPartition, OffsetRange> ToRanges(IEnumerable<FoundOffset> found) => found
        .GroupBy(static one => one.Id)
        .Where(static both => both.All(static one => one.Error is null))
        .ToDictionary(
            static both => both.Key,
            static both => new OffsetRange(
                both.Single(static one => one.Asked.Timestamp == OffsetLookup.Earliest).Offset,
                both.Single(static one => one.Asked.Timestamp == OffsetLookup.Latest).Offset)
            {
                Records = both.Max(static one => one.Listed!.Records),
            });

    /// <summary>How many partitions each of the topics has; 0 where it does not exist.</summary>
    private static async Task<Dictionary<string, int>> CountAsync(
        ClusterAccess access, IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellationToken)
    {
        var topics = partitions.Select(static partition => partition.Topic).Distinct(StringComparer.Ordinal);
        var counts = await Task.WhenAll(topics.Select(topic => CountAsync(access, topic, cancellationToken))).ConfigureAwait(false);
        return counts.ToDictionary(StringComparer.Ordinal);
    }

    private static async Task<KeyValuePair<string, int>> CountAsync(
        ClusterAccess access, string topic, CancellationToken cancellationToken)
    {
        try
        {
            var known = await access.Metadata.GetTopicAsync(topic, cancellationToken).ConfigureAwait(false);
            return new(topic, known.Partitions.Count);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownTopic)
        {
            return new(topic, 0);
        }
    }
}
