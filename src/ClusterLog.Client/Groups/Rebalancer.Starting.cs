using System.Collections.Concurrent;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Groups;

/// <content>Partitions that have come.</content>
internal sealed partial class Rebalancer
{
    private readonly ConcurrentQueue<GroupPartition> _prepared = new();
    private readonly HashSet<Task> _preparing = [];

    private async Task StartNewAsync(CancellationToken cancellationToken)
    {
        _preparing.RemoveWhere(static task => task.IsCompleted);
        foreach (var partition in _assignment.TakeNew())
        {
            _preparing.Add(PrepareAsync(partition));
        }

        var ready = new List<GroupPartition>();
        while (_prepared.TryDequeue(out var partition))
        {
            if (!partition.IsEnding)
            {
                ready.Add(partition);
            }
        }

        await _calls.AssignedAsync(ready, cancellationToken).ConfigureAwait(false);
        foreach (var partition in ready)
        {
            partition.Start();
            GroupsLog.Assigned(_access.Logger, _options.Group, partition.Id, partition.Epoch, partition.Committed);
        }
    }

    /// <summary>Waits for those who keep what has been processed: somebody who had the partition before may still be at it.</summary>
    private async Task PrepareAsync(GroupPartition partition)
    {
        try
        {
            if (_options.ProcessedIds is { } ids)
            {
                var clusterId = ids is ResultFiles
                    ? await FindClusterIdAsync(partition.Ending).ConfigureAwait(false)
                    : 0;
                var assigned = partition.Describe() with { ClusterId = clusterId };
                await ids.OpenAsync(assigned, partition.Ending).ConfigureAwait(false);
                partition.Opened.SetResult(true);
            }

            if (_options.ProcessedIds is not null || _options.CommitsStart)
            {
                await KeepStartAsync(partition, partition.Ending).ConfigureAwait(false);
            }

            _prepared.Enqueue(partition);
        }
        catch (OperationCanceledException) when (partition.IsEnding)
        {
            // It goes before it has begun.
        }
        catch (Exception error)
        {
            // Without that nothing may be processed.
            _fail(error);
        }

        partition.Opened.TrySetResult(false);
        _assignment.HasWork.Set();
    }

    /// <summary>Asks the brokers, because the cached id may be from before a recovery.</summary>
    private async Task<long> FindClusterIdAsync(CancellationToken cancellationToken)
    {
        for (var failures = 1; ; failures++)
        {
            try
            {
                await _access.Metadata.RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
                return _access.Metadata.ClusterUniqueId;
            }
            catch (ClusterLogException error) when (error.IsTransient)
            {
                await _access.Backoff.DelayAsync(failures, error.RetryAfter, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Where nothing was ever committed, commits where the group begins, before there are results of it: so results without a committed
    /// offset are known to be somebody else's.
    /// </summary>
    private async Task KeepStartAsync(GroupPartition partition, CancellationToken cancellationToken)
    {
        while (partition.Committed == GroupPartition.NoOffset)
        {
            try
            {
                var timestamp = OffsetLookup.ToTimestamp(partition.GrantedStart);
                var found = await new OffsetLookup(_access)
                    .FindAsync(partition.Id.Topic, [partition.Id.Partition], timestamp, cancellationToken).ConfigureAwait(false);
                var start = found[partition.Id.Partition].Offset;
                partition.Seek(StartPosition.AtOffset(start));
                await _committer.CommitAsync(() => [new OffsetToKeep(partition, start)], cancellationToken).ConfigureAwait(false);
            }
            catch (ClusterLogException error) when (error.IsTransient || error.Code is ErrorCode.UnknownTopic or ErrorCode.UnknownPartition)
            {
                // A topic that is gone is about to be taken away.
                GroupsLog.NotCommitted(_access.Logger, _options.Group, error.Message);
                await _access.Backoff.DelayAsync(failures: 1, error.RetryAfter, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
