using ClusterLog.Client.Metadata;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Managing;

/// <summary>
/// Computes offsets for a group, and holds them against what the partitions have. Each call asks once, and fails with a
/// transient error where another attempt may succeed.
/// </summary>
internal sealed class OffsetPlanner
{
    private const int NamedMax = 5;

    private readonly ClusterAccess _access;
    private readonly OffsetLookup _lookup;
    private readonly Dictionary<string, Guid> _topicIds = [];

    public OffsetPlanner(ClusterAccess access)
    {
        _access = access;
        _lookup = new OffsetLookup(access);
    }

    /// <summary>The offset of each position, by partition. One that its partition does not hold fails with OffsetOutOfRange.</summary>
    public async Task<OffsetToCommit[]> PlaceAsync(
        IReadOnlyCollection<GroupPosition> positions, CancellationToken cancellationToken)
    {
        foreach (var topic in positions.GroupBy(static one => one.Partition.Topic, StringComparer.Ordinal))
        {
            await SelectAsync(topic.Key, [.. topic.Select(static one => one.Partition.Partition)], cancellationToken)
                .ConfigureAwait(false);
        }

        foreach (var position in positions)
        {
            TopicIds.RequireSame(position.Partition.Topic, position.TopicId, _topicIds[position.Partition.Topic]);
            RequireSameCluster(position);
        }

        // The ends come first: a record that is produced while its time is looked for lies behind them, and is not skipped.
        var ranges = await OffsetRanges.FindAllAsync(_lookup, positions.Select(static one => one.Partition), cancellationToken)
            .ConfigureAwait(false);
        var times = await _lookup.FindAllAsync(
            positions.Where(static one => one.Position.Kind == StartPositionKind.Timestamp)
                .Select(static one => new ListOffsetsPartition(one.Partition.Topic, one.Partition.Partition, one.Position.Value)),
            cancellationToken).ConfigureAwait(false);
        var offsets = times.Where(static one => one.Offset >= 0).ToDictionary(static one => one.Id, static one => one.Offset);
        Check(positions, ranges);
        return
        [
            .. positions.OrderBy(static one => one.Partition).Select(one => ToOffset(
                one.Partition,
                one.Position.Kind switch
                {
                    StartPositionKind.Earliest => ranges[one.Partition].Earliest,
                    StartPositionKind.Offset => one.Position.Value,
                    _ => offsets.GetValueOrDefault(one.Partition, ranges[one.Partition].Latest),
                },
                one.Metadata)),
        ];
    }

    /// <summary>Where a group with these offsets is to go on, by partition.</summary>
    public async Task<OffsetToCommit[]> ResetAsync(
        IReadOnlyList<GroupOffset> committed, ResetGroupOptions options, CancellationToken cancellationToken)
    {
        var before = committed.ToDictionary(static one => new TopicPartition(one.Topic, one.Partition), static one => one.Offset);
        var partitions = options.Topic is { } topic
            ? await SelectAsync(topic, options.Partitions, cancellationToken).ConfigureAwait(false)
            : await SelectAllAsync(before.Keys, cancellationToken).ConfigureAwait(false);
        if (options.ShiftBy is not null)
        {
            if (options.Partitions is not null && partitions.Except(before.Keys).ToArray() is [var missing, ..])
            {
                throw new ClusterLogException(
                    ErrorCode.InvalidArgument,
                    $"The group has no committed offset to shift in {missing}.");
            }

            partitions = Array.FindAll(partitions, before.ContainsKey);
        }

        if (partitions.Length == 0)
        {
            var where = options.Topic is null ? "any topic that exists" : $"these partitions of topic '{options.Topic}'";
            throw new ClusterLogException(
                ErrorCode.InvalidArgument, $"The group has no committed offset to reset in {where}.");
        }

        if (options.ShiftBy is not { } shift)
        {
            return await PlaceAsync(Array.ConvertAll(partitions, one => new GroupPosition(one, options.To!.Value)), cancellationToken)
                .ConfigureAwait(false);
        }

        foreach (var offset in committed)
        {
            _topicIds[offset.Topic] = offset.TopicId;
        }

        var ranges = await OffsetRanges.FindAllAsync(_lookup, partitions, cancellationToken).ConfigureAwait(false);
        return Array.ConvertAll(partitions, one => ToOffset(one, ranges[one].Nearest(Add(before[one], shift))));
    }

    private void RequireSameCluster(GroupPosition position)
    {
        var current = _access.Metadata.ClusterUniqueId;
        if (position.ClusterId != 0 && current != 0 && position.ClusterId != current)
        {
            throw new ClusterLogException(
                ErrorCode.InvalidArgument,
                $"The offset of {position.Partition} was exported from cluster {position.ClusterId:x16}, and this is "
                + $"{current:x16}. After a recovery it may name another record. Import with --by-time, or with "
                + "--ignore-topic-ids if the partition lost nothing before that offset.");
        }
    }

    /// <summary>From outside the group, which is the epoch 0.</summary>
    private OffsetToCommit ToOffset(TopicPartition partition, long offset, string metadata = "") =>
        new(partition.Topic, partition.Partition, 0, offset, metadata) { TopicId = _topicIds[partition.Topic] };

    private static long Add(long offset, long shift) =>
        shift > long.MaxValue - offset ? long.MaxValue : offset + shift;

    private static void Check(IReadOnlyCollection<GroupPosition> positions, Dictionary<TopicPartition, OffsetRange> ranges)
    {
        var wrong = positions
            .Where(one => one.Position.Kind == StartPositionKind.Offset && !ranges[one.Partition].Holds(one.Position.Value))
            .OrderBy(static one => one.Partition).ToArray();
        if (wrong.Length > 0)
        {
            var named = wrong.Take(NamedMax).Select(one => (one.Partition, Range: ranges[one.Partition], one.Position.Value))
                .Select(static one => one.Range.Earliest == one.Range.Latest
                    ? $"{one.Partition} is empty, so its only valid offset is {one.Range.Latest}, not {one.Value}"
                    : $"{one.Partition} has offsets {one.Range.Earliest} to {one.Range.Latest}, not {one.Value}");
            var more = wrong.Length > NamedMax ? $"; and {wrong.Length - NamedMax} more" : string.Empty;
            throw new ClusterLogException(ErrorCode.OffsetOutOfRange, string.Join("; ", named) + more + ".");
        }
    }

    /// <summary>
    /// Every partition of the committed topics that still exist, also those without a committed offset.
    /// </summary>
    private async Task<TopicPartition[]> SelectAllAsync(
        IReadOnlyCollection<TopicPartition> committed, CancellationToken cancellationToken)
    {
        var existing = await OffsetRanges.FindExistingAsync(_access, committed, cancellationToken)
            .ConfigureAwait(false);
        return await OffsetRanges.WithOthersAsync(_access, existing, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The partitions of a topic, in order: all, or those named, which must exist.</summary>
    private async Task<TopicPartition[]> SelectAsync(
        string topic, IReadOnlyList<int>? numbers, CancellationToken cancellationToken)
    {
        var found = await _access.Metadata.GetCurrentTopicAsync(topic, cancellationToken).ConfigureAwait(false);
        _topicIds[topic] = found.TopicId;
        var count = found.Partitions.Count;
        int[] selected = [.. (numbers ?? [.. Enumerable.Range(0, count)]).Distinct().Order()];
        foreach (var number in selected)
        {
            if ((uint)number >= (uint)count)
            {
                throw new ClusterLogException(
                    ErrorCode.UnknownPartition,
                    PartitionText.NotFound(topic, number, count));
            }
        }

        return Array.ConvertAll(selected, number => new TopicPartition(topic, number));
    }
}
