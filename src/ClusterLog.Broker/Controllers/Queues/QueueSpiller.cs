using System.Runtime.InteropServices;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Broker.State.Queues.Spilling;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// Spills records while the sorter has their batches in memory, and deletes the files that are no longer needed.
/// Thread safe; one <see cref="Spill"/> at a time for each queue.
/// </summary>
internal sealed class QueueSpiller : IAsyncDisposable
{
    /// <summary>Between two looks for files to delete.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    /// <summary>Plain records this close behind one with a priority or a delay are taken to lie among such.</summary>
    private const int UnorderedReach = 4_096;

    private readonly IShards _shards;
    private readonly RecordSpill _spill;
    private readonly TimeProvider _time;
    private readonly QueueLoops _loops;

    public QueueSpiller(IShards shards, RecordSpill spill, TimeProvider time)
    {
        _shards = shards;
        _spill = spill;
        _time = time;
        _loops = new QueueLoops((group, subscription, _, stopping) => SweepAsync(group, subscription, stopping), time);
    }

    /// <summary>Spills the sorted records that are worth it, as far as there is room. Waits for the disk.</summary>
    /// <param name="entries">The entries that they were found in.</param>
    public void Spill(SortTask task, SortRead read, IReadOnlyList<LogEntry> entries)
    {
        if (task.Spill is not { } rule || FindSpill(task, read, rule) is not { } queue)
        {
            return;
        }

        var (first, end) = queue.FindFree(task.Gap.First, read.End);
        using var writer = new SpillWriter(rule.Now, _spill.Cipher, chunk => TryWrite(task, chunk));
        List<long> offsets = [];
        var next = 0;
        foreach (var entry in entries.Where(static entry => entry.Kind == EntryKind.Data))
        {
            offsets.Clear();
            for (; next < read.Records.Count && read.Records[next].Offset < entry.NextOffset; next++)
            {
                var record = read.Records[next];
                if (record.Offset >= first && record.Offset < end && record.NotBefore >= rule.DueFrom)
                {
                    offsets.Add(record.Offset);
                }
            }

            if (offsets.Count > 0 && !writer.TryAdd(entry, CollectionsMarshal.AsSpan(offsets)))
            {
                return;
            }
        }

        writer.TryFlush();
    }

    /// <summary>Ends what is under way. The shards have to be closed before, so that nothing waits for them.</summary>
    public ValueTask DisposeAsync() => _loops.DisposeAsync();

    private bool TryWrite(SortTask task, SpillChunk chunk)
    {
        // The sweep closes a spill without files, also one that is about to get its first.
        var queue = Open(task);
        return _spill.TryWrite(queue, chunk) || (queue.IsClosed && _spill.TryWrite(Open(task), chunk));
    }

    private QueueSpill? Find(SortTask task)
    {
        var queue = _spill.Find(task.Partition.Group, task.Subscription.Id);
        return queue?.Backlog == task.Backlog && !queue.IsClosed ? queue : null;
    }

    private QueueSpill Open(SortTask task)
    {
        if (Find(task) is not { } queue)
        {
            queue = _spill.Open(task.Partition.Group, task.Subscription.Id, task.Backlog);
            _loops.Call(task.Partition.Group, task.Subscription.Id);
        }

        return queue;
    }

    /// <summary>Where the records are to go; null if they are delivered in offset order, or there is no room.</summary>
    private QueueSpill? FindSpill(SortTask task, SortRead read, SpillRule rule)
    {
        var lastUnordered = FindLastUnordered(task, read, rule);
        var isAmongUnordered = lastUnordered is not null
            || task.Gap.First - Find(task)?.LastUnordered < UnorderedReach;
        if (!isAmongUnordered || !_spill.HasRoom)
        {
            return null;
        }

        var queue = Open(task);
        queue.LastUnordered = lastUnordered ?? queue.LastUnordered;
        return queue;
    }

    private static long? FindLastUnordered(SortTask task, SortRead read, SpillRule rule)
    {
        var usesPriorities = task.Backlog.Order != QueueOrder.Key;
        for (var i = read.Records.Count - 1; i >= 0; i--)
        {
            var record = read.Records[i];
            if (record.NotBefore >= rule.DueFrom && (record.NotBefore > 0 || (usesPriorities && record.Priority > 0)))
            {
                return record.Offset;
            }
        }

        return null;
    }

    private async Task<QueueStep> SweepAsync(GroupId group, LogIndex subscription, CancellationToken stopping)
    {
        if (_spill.Find(group, subscription) is null)
        {
            return QueueStep.None;
        }

        await Task.Delay(Pause, _time, stopping);
        if (_spill.Find(group, subscription) is not { } queue)
        {
            return QueueStep.None;
        }

        // The sorter may append meanwhile, so each file is judged by the end that it has now.
        var files = queue.Files.Select(static file => (File: file, file.End)).ToList();
        var finished = await _shards.AskAsync(group, shard =>
        {
            var owner = PartitionQueues.LedOn(shard, group)?.QueueOf(queue);
            return owner is null ? null : files.FindAll(held => !owner.HasUnfinished(held.File.First, held.End));
        });
        await Task.Yield();
        if (finished is null)
        {
            _spill.Close(queue);
            return QueueStep.Done;
        }

        finished.ForEach(held => _spill.Delete(queue, held.File, held.End));
        while (_spill.IsDiskShort && queue.Files is [.., var last])
        {
            _spill.Delete(queue, last, long.MaxValue);
        }

        _spill.CloseIfEmpty(queue);
        return QueueStep.Done;
    }
}
