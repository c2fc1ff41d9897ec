using ClusterLog.Client.Groups;
using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <content>Consumer groups.</content>
public sealed partial class Admin
{
    // So many notes of the longest kind fit into a frame.
    private const int OffsetsPerCommit = 1000;

    /// <summary>Lists all consumer groups, ordered by name.</summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.LeaderNotAvailable"/>: some coordinators have no leader that answers, so the list would not be whole.
    /// </exception>
    public Task<IReadOnlyList<ConsumerGroupSummary>> ListGroupsAsync(CancellationToken cancellationToken = default) =>
        _access.RetryAsync(new GroupCollector(_access).CollectAsync, cancellationToken);

    /// <summary>
    /// Tells a group's members, what each of them has, and how far the group has come: in offsets and, by reading the oldest
    /// record of each partition that it has not processed, in time. What the leader of a partition does not tell now is null.
    /// </summary>
    /// <exception cref="ClusterLogException"><see cref="ErrorCode.UnknownGroup"/>: there is no such group.</exception>
    public async Task<ConsumerGroupDescription> DescribeGroupAsync(string group, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        var response = await AskForGroupAsync(new CoordinatorLookup(_access, group), cancellationToken).ConfigureAwait(false);
        return await _access.RetryAsync(
            token => GroupDescriber.DescribeAsync(_access, group, response, token), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes a group and its offsets. What it consumed stays.</summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownGroup"/>: there is no such group. <see cref="ErrorCode.GroupNotEmpty"/>: it has members,
    /// which are to stop first.
    /// </exception>
    public Task DeleteGroupAsync(string group, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        var coordinator = new CoordinatorLookup(_access, group);
        var request = new DeleteGroupRequest(group, _access.BrokerTimeoutMs);
        return ChangeAsync(
            token => coordinator.CallOnceAsync<DeleteGroupRequest, DeleteGroupResponse>(
                request, _access.Options.RequestTimeout, token),
            ErrorCode.UnknownGroup,
            cancellationToken);
    }

    /// <summary>
    /// Has a group go on elsewhere in a topic, or in all of its topics. Computes each partition's offset, then sets them, or
    /// only tells them with <see cref="ResetGroupOptions.DryRun"/>.
    /// </summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownGroup"/>, <see cref="ErrorCode.UnknownTopic"/> or <see cref="ErrorCode.UnknownPartition"/>: there
    /// is no such. <see cref="ErrorCode.GroupNotEmpty"/>: the group has members, which are to stop first.
    /// <see cref="ErrorCode.OffsetOutOfRange"/>: a partition does not hold the offset. Nothing is set then.
    /// </exception>
    public async Task<GroupOffsetChanges> ResetGroupAsync(
        string group, ResetGroupOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        var coordinator = new CoordinatorLookup(_access, group);
        var before = await (options.Create
            ? AskForGroupOrNoneAsync(coordinator, cancellationToken)
            : AskForGroupAsync(coordinator, cancellationToken)).ConfigureAwait(false);
        ThrowIfInUse(group, before, options.DryRun);
        var offsets = await _access.RetryAsync(
            token => new OffsetPlanner(_access).ResetAsync(before.Offsets, options, token), cancellationToken).ConfigureAwait(false);
        return await SetAsync(coordinator, before, offsets, options.DryRun, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Has a group go on at a place of its own in each partition, such as where it was in another cluster; makes the group if need
    /// be. Its other offsets stay. Up to 1,000 are set at once.
    /// </summary>
    /// <param name="group">The group.</param>
    /// <param name="positions">The places, each partition once.</param>
    /// <param name="dryRun">Whether to only compute the offsets, and change nothing.</param>
    /// <param name="cancellationToken">Ends the waiting; the offsets may be set all the same.</param>
    /// <exception cref="ClusterLogException">As of <see cref="ResetGroupAsync"/>, without UnknownGroup.</exception>
    public async Task<GroupOffsetChanges> SetGroupOffsetsAsync(
        string group,
        IReadOnlyCollection<GroupPosition> positions,
        bool dryRun = false,
        CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        ArgumentNullException.ThrowIfNull(positions);
        if (positions.DistinctBy(static one => one.Partition).Count() < positions.Count)
        {
            throw new ArgumentException("A partition is named more than once.", nameof(positions));
        }

        var coordinator = new CoordinatorLookup(_access, group);
        var before = await AskForGroupOrNoneAsync(coordinator, cancellationToken).ConfigureAwait(false);
        ThrowIfInUse(group, before, dryRun);
        var offsets = await _access.RetryAsync(
            token => new OffsetPlanner(_access).PlaceAsync(positions, token), cancellationToken).ConfigureAwait(false);
        return await SetAsync(coordinator, before, offsets, dryRun, cancellationToken).ConfigureAwait(false);
    }

    private static void ThrowIfInUse(string group, DescribeGroupResponse response, bool dryRun)
    {
        if (!dryRun && response.Members.Count > 0)
        {
            throw new ClusterLogException(
                ErrorCode.GroupNotEmpty,
                $"Offsets of group '{group}' cannot be set while it has members, and it has {response.Members.Count}.");
        }
    }

    private Task<DescribeGroupResponse> AskForGroupAsync(CoordinatorLookup coordinator, CancellationToken cancellationToken) =>
        coordinator.CallAsync<DescribeGroupRequest, DescribeGroupResponse>(
            new DescribeGroupRequest(coordinator.Group, _access.BrokerTimeoutMs), cancellationToken);

    private async Task<DescribeGroupResponse> AskForGroupOrNoneAsync(
        CoordinatorLookup coordinator, CancellationToken cancellationToken)
    {
        try
        {
            return await AskForGroupAsync(coordinator, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownGroup)
        {
            return new DescribeGroupResponse(GroupState.Empty, 0, [], []);
        }
    }

    private async Task<GroupOffsetChanges> SetAsync(
        CoordinatorLookup coordinator,
        DescribeGroupResponse before,
        OffsetToCommit[] offsets,
        bool dryRun,
        CancellationToken cancellationToken)
    {
        var from = before.Offsets.ToDictionary(
            static one => new TopicPartition(one.Topic, one.Partition), static one => (Offset?)new Offset(one.Offset));
        GroupOffsetChange[] changes =
        [
            .. offsets.Select(static one => (Id: new TopicPartition(one.Topic, one.Partition), one.Offset))
                .Select(one => new GroupOffsetChange(one.Id, from.GetValueOrDefault(one.Id), new Offset(one.Offset))),
        ];
        var uncounted = await OffsetRanges.FindUncountedAsync(_access, changes, cancellationToken)
            .ConfigureAwait(false);
        foreach (var chunk in dryRun ? [] : offsets.Chunk(OffsetsPerCommit))
        {
            await CommitAsync(coordinator, chunk, cancellationToken).ConfigureAwait(false);
        }

        return new GroupOffsetChanges(changes, before.Members.Count, !dryRun) { Uncounted = uncounted };
    }

    private async Task CommitAsync(CoordinatorLookup coordinator, OffsetToCommit[] offsets, CancellationToken cancellationToken)
    {
        // Without a member's id: from outside.
        var response = await coordinator.CallAsync<CommitOffsetsRequest, CommitOffsetsResponse>(
            new(coordinator.Group, string.Empty, _access.BrokerTimeoutMs, offsets), cancellationToken).ConfigureAwait(false);
        if (response.Partitions.FirstOrDefault(static one => one.Error != ErrorCode.None) is { } refused)
        {
            throw new ClusterLogException(
                refused.Error,
                $"The offset of {refused.Topic}/{refused.Partition} was not set for group '{coordinator.Group}': "
                + $"{ErrorCodes.Describe(refused.Error)}.");
        }
    }
}
