using ClusterLog.Client.Administration;
using ClusterLog.Client.Groups;
using ClusterLog.Client.Managing;
using ClusterLog.Client.Metadata;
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
    /// <see cref="ErrorCode.LeaderNotAvailable"/>: some coordinators have no reachable leader, so the list would be
    /// incomplete.
    /// </exception>
    public Task<IReadOnlyList<ConsumerGroupSummary>> ListGroupsAsync(CancellationToken cancellationToken = default) =>
        _access.RetryAsync(new GroupCollector(_access).CollectAsync, cancellationToken);

    /// <summary>
    /// Returns the groups with their <see cref="ConsumerGroupSummary.Lag"/>, which can be slightly stale. It reads no
    /// records, so it suits thousands of groups. A lag stays null if a broker does not answer within 10 seconds.
    /// </summary>
    /// <param name="groups">Some or all of the result of <see cref="ListGroupsAsync"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<IReadOnlyList<ConsumerGroupSummary>> MeasureGroupsAsync(
        IReadOnlyList<ConsumerGroupSummary> groups, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(groups);
        return GroupMeter.MeasureAsync(_access, groups, cancellationToken);
    }

    /// <summary>
    /// Gets a group's members, their assignments, and its lag in offsets and in time. The time lag is found by reading
    /// each partition's oldest unprocessed record. Values that a partition's leader does not report are null.
    /// </summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownGroup"/>: the group does not exist.
    /// </exception>
    public async Task<ConsumerGroupDescription> DescribeGroupAsync(string group, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        var response = await AskForGroupAsync(new CoordinatorLookup(_access, group), cancellationToken).ConfigureAwait(false);
        return await _access.RetryAsync(
            token => GroupDescriber.DescribeAsync(_access, group, response, token), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes a group and its committed offsets. No records are deleted.</summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownGroup"/>: the group does not exist. <see cref="ErrorCode.GroupNotEmpty"/>: the group
    /// has members; stop them first.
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
    /// Resets a group's offsets for one topic or for all of its topics. With <see cref="ResetGroupOptions.DryRun"/>,
    /// returns the new offsets without committing them.
    /// </summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownGroup"/>, <see cref="ErrorCode.UnknownTopic"/> or
    /// <see cref="ErrorCode.UnknownPartition"/>: the group, topic or partition does not exist.
    /// <see cref="ErrorCode.GroupNotEmpty"/>: the group has members and is not paused.
    /// <see cref="ErrorCode.OffsetOutOfRange"/>: the offset is outside a partition's range. No offsets are changed in
    /// these cases.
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
        before = options.DryRun
            ? before
            : await RequireUnusedAsync(coordinator, before, cancellationToken).ConfigureAwait(false);
        var offsets = await _access.RetryAsync(
            token => new OffsetPlanner(_access).ResetAsync(before.Offsets, options, token), cancellationToken).ConfigureAwait(false);
        return await SetAsync(coordinator, before, offsets, options.DryRun, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Sets a group's offset separately for each partition, for example to migrate it from another cluster. Creates the
    /// group if necessary and leaves its other offsets unchanged. Commits up to 1,000 offsets per request.
    /// </summary>
    /// <param name="group">The group.</param>
    /// <param name="positions">The new positions, at most one per partition.</param>
    /// <param name="dryRun">True to compute the offsets without committing them.</param>
    /// <param name="cancellationToken">Cancels the wait; the offsets may still be set.</param>
    /// <exception cref="ClusterLogException">
    /// See <see cref="ResetGroupAsync"/>, except for <c>UnknownGroup</c>.
    /// </exception>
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
        before = dryRun
            ? before
            : await RequireUnusedAsync(coordinator, before, cancellationToken).ConfigureAwait(false);
        var offsets = await _access.RetryAsync(
            token => new OffsetPlanner(_access).PlaceAsync(positions, token), cancellationToken).ConfigureAwait(false);
        return await SetAsync(coordinator, before, offsets, dryRun, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the group once no member can commit any more.</summary>
    private async Task<DescribeGroupResponse> RequireUnusedAsync(
        CoordinatorLookup coordinator, DescribeGroupResponse group, CancellationToken cancellationToken)
    {
        group = await AwaitReleaseAsync(coordinator, group, cancellationToken).ConfigureAwait(false);
        var problem = IsReleasing(group) ? "its members are still releasing their partitions. Try again."
            : group is { IsPaused: false, Members.Count: > 0 and var count }
                ? $"it has active members ({count}). Stop its consumers first, or pause the group."
            : null;
        return problem is null
            ? group
            : throw new ClusterLogException(
                ErrorCode.GroupNotEmpty, $"Offsets of group '{coordinator.Group}' cannot be set while {problem}");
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
        if (!dryRun && offsets.Length > OffsetsPerCommit)
        {
            var topics = offsets.Select(static offset => offset.Topic);
            await StepPreview.RequireReadAsync(_access, topics, cancellationToken).ConfigureAwait(false);
        }

        foreach (var chunk in dryRun ? [] : offsets.Chunk(OffsetsPerCommit))
        {
            await CommitAsync(coordinator, chunk, cancellationToken).ConfigureAwait(false);
        }

        return new GroupOffsetChanges(changes, before.Members.Count, !dryRun)
        {
            Uncounted = uncounted,
            IsPaused = before.IsPaused,
        };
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
