using ClusterLog.Client.Groups;
using ClusterLog.Client.Managing;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Administration;

/// <summary>
/// Finds the lag of many groups. It reads no records, and asks each leader once for 1,000 distinct positions, however
/// many groups share them.
/// </summary>
internal static class GroupMeter
{
    private const int ConcurrentGroupsMax = 64;

    /// <summary>For more topics, the metadata of all is requested.</summary>
    private const int NamedTopicsMax = 100;

    /// <summary>A broker that hangs must not hold up a listing until the request timeout.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    public static async Task<IReadOnlyList<ConsumerGroupSummary>> MeasureAsync(
        ClusterAccess access, IReadOnlyList<ConsumerGroupSummary> groups, CancellationToken cancellationToken)
    {
        var offsets = await ReadOffsetsAsync(access, groups, cancellationToken).ConfigureAwait(false);
        var positions = offsets.SelectMany(static committed => committed ?? []).ToHashSet();
        var counts = await CountAsync(access, positions, cancellationToken).ConfigureAwait(false);
        return [.. groups.Zip(offsets, (group, committed) => WithLag(group, committed, counts))];
    }

    /// <summary>Each group's committed offsets, or null where its coordinator did not answer.</summary>
    private static async Task<ListOffsetsPartition[]?[]> ReadOffsetsAsync(
        ClusterAccess access, IReadOnlyList<ConsumerGroupSummary> groups, CancellationToken cancellationToken)
    {
        // One lookup serves all groups of a coordinator.
        var coordinators = groups.DistinctBy(static group => group.Coordinator)
            .ToDictionary(static group => group.Coordinator, group => new CoordinatorLookup(access, group.Name));
        var offsets = new ListOffsetsPartition[]?[groups.Count];
        using var timeout = new CancellationTokenSource(WaitMax, access.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = ConcurrentGroupsMax,
            CancellationToken = either.Token,
        };
        try
        {
            await Parallel.ForAsync(0, groups.Count, options, async (index, token) =>
            {
                var group = groups[index];
                offsets[index] = await ReadGroupAsync(access, coordinators[group.Coordinator], group.Name, token)
                    .ConfigureAwait(false);
            }).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The groups that were read in time still get their lag.
        }

        return offsets;
    }

    private static async Task<ListOffsetsPartition[]?> ReadGroupAsync(
        ClusterAccess access, CoordinatorLookup coordinator, string group, CancellationToken cancellationToken)
    {
        try
        {
            var described = await coordinator.CallAsync<DescribeGroupRequest, DescribeGroupResponse>(
                new(group, access.BrokerTimeoutMs), cancellationToken).ConfigureAwait(false);
            return [.. described.Offsets.Select(ToPosition)];
        }
        catch (ClusterLogException)
        {
            // One group that is unavailable, or was deleted meanwhile, must not fail the listing.
            return null;
        }
    }

    // A stale answer leaves idle partitions asleep.
    private static ListOffsetsPartition ToPosition(GroupOffset committed) =>
        new(committed.Topic, committed.Partition, OffsetLookup.Latest)
        {
            CountFrom = committed.Offset,
            AllowsStale = true,
        };

    /// <summary>The records from each position on. Positions without an answer are missing.</summary>
    private static async Task<Dictionary<ListOffsetsPartition, long?>> CountAsync(
        ClusterAccess access, HashSet<ListOffsetsPartition> positions, CancellationToken cancellationToken)
    {
        if (positions.Count == 0)
        {
            return [];
        }

        using var timeout = new CancellationTokenSource(WaitMax, access.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            // A snapshot of its own, so that the client does not start to follow every topic.
            var topics = positions.Select(static position => position.Topic).Distinct().ToArray();
            var leaders = await access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(
                new(topics.Length > NamedTopicsMax ? null : topics), either.Token).ConfigureAwait(false);
            var found = await new OffsetLookup(access)
                .FindEachAsync(ClusterSnapshot.Empty.With(leaders), positions, either.Token).ConfigureAwait(false);
            return found.ToDictionary(static answer => answer.Asked, static answer => answer.Listed?.Records);
        }
        catch (Exception error) when (error is OperationCanceledException or ClusterLogException { IsTransient: true })
        {
            cancellationToken.ThrowIfCancellationRequested();
            return [];
        }
    }

    private static ConsumerGroupSummary WithLag(
        ConsumerGroupSummary group, ListOffsetsPartition[]? committed, Dictionary<ListOffsetsPartition, long?> counts)
    {
        if (committed is [])
        {
            return group;
        }

        var lag = committed is null ? null : TopicMeter.Total(committed, counts.GetValueOrDefault);
        return group with { Lag = lag, IsLagUnknown = lag is null };
    }
}
