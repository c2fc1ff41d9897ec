using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>Puts together what the coordinator knows of a group and what leaders know of its partitions.</summary>
internal static class GroupDescriber
{
    /// <summary>Asks the leaders; what they do not tell now is missing from the description.</summary>
    public static async Task<ConsumerGroupDescription> DescribeAsync(
        ClusterAccess access, string name, DescribeGroupResponse group, CancellationToken cancellationToken)
    {
        var members = group.Members.Select(ToMember).ToArray();
        var holders = new Dictionary<TopicPartition, string>();
        foreach (var member in members)
        {
            foreach (var partition in member.Assigned.Concat(member.Revoked))
            {
                holders[partition] = member.MemberId;
            }
        }

        var offsets = group.Offsets.ToDictionary(static one => new TopicPartition(one.Topic, one.Partition));

        // Where the group has committed nothing there may be records too, and nobody at them.
        var partitions = await OffsetRanges.WithOthersAsync(access, [.. holders.Keys.Union(offsets.Keys)], cancellationToken)
            .ConfigureAwait(false);
        var ranges = await OffsetRanges.FindKnownAsync(
            access, partitions, one => offsets.GetValueOrDefault(one)?.Offset, cancellationToken).ConfigureAwait(false);
        var waits = (group.Waits ?? []).ToDictionary(
            static wait => new TopicPartition(wait.Topic, wait.Partition),
            static wait => ParentWait.Of(wait.Parent, wait.Offset));
        var behind = Array.ConvertAll(
            partitions, one => ToPartition(one, holders, offsets, ranges) with { Wait = waits.GetValueOrDefault(one) });
        var times = await RecordTimes.FindAsync(
            access,
            behind.Where(static one => one.Lag > 0).Select(static one => KeyValuePair.Create(
                one.Partition, Math.Max(one.CommittedOffset!.Value.Value, one.EarliestOffset!.Value.Value))),
            cancellationToken).ConfigureAwait(false);
        var existing = await OffsetRanges.FindExistingAsync(access, partitions, cancellationToken)
            .ConfigureAwait(false);
        var now = access.Time.GetUtcNow();
        return new ConsumerGroupDescription(
            name, group.State, group.Epoch, members, Array.ConvertAll(behind, one => WithTime(one, times, now)))
        {
            IsPaused = group.IsPaused,
            ClusterId = access.Metadata.ClusterUniqueId,
            Unanswered = Array.FindAll(existing, partition => !ranges.ContainsKey(partition)),
        };
    }

    private static ConsumerGroupMember ToMember(GroupMember member) => new(
        member.MemberId,
        member.InstanceId,
        member.ClientName,
        member.Host,
        member.Rack,
        TimeSpan.FromMilliseconds(member.SessionMs),
        member.Topics,
        member.Pattern,
        ToPartitions(member.Assigned),
        ToPartitions(member.Revoked));

    private static TopicPartition[] ToPartitions(IReadOnlyList<TopicPartitions> topics) =>
    [
        .. topics.SelectMany(static topic => topic.Partitions.Select(partition => new TopicPartition(topic.Topic, partition)))
            .Order(),
    ];

    private static ConsumerGroupPartition ToPartition(
        TopicPartition partition,
        Dictionary<TopicPartition, string> holders,
        Dictionary<TopicPartition, GroupOffset> offsets,
        Dictionary<TopicPartition, OffsetRange> ranges)
    {
        var committed = offsets.GetValueOrDefault(partition);
        var isKnown = ranges.TryGetValue(partition, out var range);
        return new ConsumerGroupPartition(
            partition,
            holders.GetValueOrDefault(partition),
            committed is null ? null : new Offset(committed.Offset),
            isKnown ? new Offset(range.Earliest) : null,
            isKnown ? new Offset(range.Latest) : null)
        {
            CountedLag = range.Records,
            TopicId = committed?.TopicId ?? Guid.Empty,
            Metadata = committed?.Metadata ?? string.Empty,
            CommittedAt = committed is null ? null : DateTimeOffset.FromUnixTimeMilliseconds(committed.CommittedAtMs),
        };
    }

    private static ConsumerGroupPartition WithTime(
        ConsumerGroupPartition partition, Dictionary<TopicPartition, DateTimeOffset> times, DateTimeOffset now)
    {
        if (!times.TryGetValue(partition.Partition, out var oldest))
        {
            return partition with { TimeLag = partition.Lag == 0 ? TimeSpan.Zero : null };
        }

        // A producer's clock may be ahead of ours.
        return partition with { OldestTimestamp = oldest, TimeLag = now > oldest ? now - oldest : TimeSpan.Zero };
    }
}
