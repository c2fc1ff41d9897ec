using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Groups;

/// <summary>Has the coordinator keep how far the group has come, one request after the other. Thread safe.</summary>
internal sealed class OffsetCommitter : IDisposable
{
    // Well below the entries that a broker takes in one list.
    private const int OffsetsPerRequestMax = 5_000;

    private readonly SemaphoreSlim _turn = new(1);
    private readonly ClusterAccess _access;
    private readonly GroupConsumerOptions _options;
    private readonly CoordinatorLookup _coordinator;
    private readonly GroupAssignment _assignment;

    public OffsetCommitter(
        ClusterAccess access, GroupConsumerOptions options, CoordinatorLookup coordinator, GroupAssignment assignment)
    {
        (_access, _options, _coordinator, _assignment) = (access, options, coordinator, assignment);
    }

    /// <summary>Commits what has been processed of these partitions, and is not committed.</summary>
    /// <returns>Those that were lost: nothing of them is kept.</returns>
    public Task<IReadOnlyCollection<GroupPartition>> CommitProcessedAsync(
        IReadOnlyCollection<GroupPartition> partitions, CancellationToken cancellationToken) => CommitAsync(
            () => partitions.Where(static partition => !partition.IsInTransaction)
                .Select(static partition => new OffsetToKeep(partition, partition.Processed))
                .Where(static keep => keep.Partition.IsNews(keep.Offset)),
            cancellationToken);

    /// <summary>Commits offsets.</summary>
    /// <param name="find">Tells which, when it is their turn: so none that is later is overwritten by an earlier one.</param>
    /// <param name="cancellationToken">Ends the waiting; they may be kept all the same.</param>
    /// <returns>The partitions that were lost: nothing of them is kept.</returns>
    /// <exception cref="ClusterLogException">No coordinator has taken them in time, or it refuses them all.</exception>
    public async Task<IReadOnlyCollection<GroupPartition>> CommitAsync(
        Func<IEnumerable<OffsetToKeep>> find, CancellationToken cancellationToken)
    {
        var lost = new List<GroupPartition>();
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            foreach (var offsets in find().Chunk(OffsetsPerRequestMax))
            {
                lost.AddRange(await KeepAsync(offsets, cancellationToken).ConfigureAwait(false));
            }
        }
        finally
        {
            _turn.Release();
        }

        // Not in turn: what the application is told of it may make it commit.
        await _assignment.LoseAsync(lost, "The coordinator rejected an offset commit.").ConfigureAwait(false);
        return lost;
    }

    /// <summary>Completes when the commit that is under way, if any, has ended.</summary>
    public async Task WaitForCommitAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        _turn.Release();
    }

    /// <summary>Commits what has been processed at intervals, until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(_options.CommitInterval, _access.Time);
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false))
            {
                await TryCommitProcessedAsync(_assignment.GetAll(), cancellationToken).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The consumer ends, and commits what is left itself.
        }
    }

    /// <summary>The same as <see cref="CommitProcessedAsync"/>, but where it fails that is logged: a later attempt makes up for it.</summary>
    public async Task TryCommitProcessedAsync(IReadOnlyCollection<GroupPartition> partitions, CancellationToken cancellationToken)
    {
        try
        {
            await CommitProcessedAsync(partitions, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error)
        {
            GroupsLog.NotCommitted(_access.Logger, _options.Group, error.Message);
        }
    }

    /// <summary>Nobody commits any more.</summary>
    public void Dispose() => _turn.Dispose();

    private async Task<IReadOnlyCollection<GroupPartition>> KeepAsync(OffsetToKeep[] offsets, CancellationToken cancellationToken)
    {
        if (_options.ProcessedIds is { } ids)
        {
            // Of what has not been started there are no results yet: only where it begins is kept.
            foreach (var (partition, offset) in offsets.Where(static keep => keep.Partition.IsStarted))
            {
                await ids.FlushAsync(partition.Id, new Offset(offset), cancellationToken).ConfigureAwait(false);
            }
        }

        Array.ForEach(offsets, static keep => keep.Partition.BeginCommit());

        // All that are here at one time are with the same member.
        var memberId = offsets[^1].Partition.MemberId;
        var request = new CommitOffsetsRequest(_options.Group, memberId, _access.BrokerTimeoutMs, [.. offsets.Select(static keep =>
            new OffsetToCommit(keep.Partition.Id.Topic, keep.Partition.Id.Partition, keep.Partition.Epoch, keep.Offset, string.Empty))]);
        try
        {
            var response = await _coordinator.CallAsync<CommitOffsetsRequest, CommitOffsetsResponse>(request, cancellationToken)
                .ConfigureAwait(false);
            var lost = new List<GroupPartition>();
            foreach (var (keep, outcome) in offsets.Zip(response.Partitions))
            {
                if (outcome.Error == ErrorCode.None)
                {
                    keep.Partition.EndCommit(keep.Offset);
                }
                else
                {
                    lost.Add(keep.Partition);
                }
            }

            return lost;
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownMember)
        {
            // The member may have heard of it already, and have none of them any more: nothing was kept all the same.
            return [.. _assignment.GetAll().Where(partition => partition.MemberId == memberId).Union(offsets.Select(static keep => keep.Partition))];
        }
    }
}
