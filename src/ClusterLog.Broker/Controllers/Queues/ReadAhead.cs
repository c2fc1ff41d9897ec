using System.Collections.Concurrent;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// Cuts delayed records out of their batches before they are due. Those of one second may lie all over the log, and would be late by
/// the time that it takes to read all of it. Nothing depends on this but how soon they come. Safe to use from any thread.
/// </summary>
internal sealed class ReadAhead : IAsyncDisposable
{
    /// <summary>How long after their time they are kept, where there is room: workers may be behind.</summary>
    public static readonly TimeSpan Linger = TimeSpan.FromSeconds(20);

    /// <summary>Between two looks at a queue. All that a batch has of so long a time is cut out at once.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<(GroupId Group, LogIndex Subscription), BatchExcerpts> _byQueue = new();
    private readonly IShards _shards;
    private readonly LeaseReader _reader;
    private readonly TimeProvider _time;
    private readonly long _bytesMax;
    private readonly QueueLoops _loops;

    /// <param name="bytesMax">What all queues have together, in equal shares as of each one's last look; more while they read.</param>
    public ReadAhead(IShards shards, LeaseReader reader, TimeProvider time, long bytesMax = 16 << 20)
    {
        (_shards, _reader, _time, _bytesMax) = (shards, reader, time, bytesMax);
        _loops = new QueueLoops((group, subscription, _, stopping) => LookAsync(group, subscription, stopping), time);
    }

    /// <summary>A queue of a partition that is led here has records that are due soon. To say so again does no harm.</summary>
    public void OnDueSoon(GroupId group, LogIndex subscription) => _loops.Call(group, subscription);

    /// <summary>What was read for a queue.</summary>
    public BatchExcerpts Of(GroupId group, LogIndex subscription) => _byQueue.GetValueOrDefault((group, subscription), BatchExcerpts.Empty);

    /// <summary>Ends what is under way. The shards have to be closed before, so that nothing waits for them.</summary>
    public ValueTask DisposeAsync() => _loops.DisposeAsync();

    private async Task<QueueStep> LookAsync(GroupId group, LogIndex subscription, CancellationToken stopping)
    {
        var soon = await _shards.AskAsync(group, shard => PartitionQueues.LedOn(shard, group)?.FindDueSoon(subscription));
        await Task.Yield();
        var before = _byQueue.GetOrAdd((group, subscription), BatchExcerpts.Empty);
        var room = _bytesMax / Math.Max(1, _byQueue.Count);
        Dictionary<long, BatchExcerpt> kept = [];
        if (soon is not null)
        {
            // A spilled record is cheap to read when it is due.
            soon.Records.RemoveAll(record => _reader.Spill?.FindHolder(group, record.Offset) is not null);
            room = await ReadAsync(soon.Partition, soon.Earliest(room), before, room, kept);
        }

        var oldest = (_time.GetUtcNow() - Linger).ToUnixTimeMilliseconds();
        foreach (var excerpt in before.All.Where(excerpt => excerpt.LastDue > oldest))
        {
            room -= excerpt.SizeBytes <= room && kept.TryAdd(excerpt.Entry.BaseOffset, excerpt) ? excerpt.SizeBytes : 0;
        }

        _byQueue[(group, subscription)] = new BatchExcerpts(kept.Values);
        await Task.Delay(Pause, _time, stopping);
        if (soon is not null || kept.Count > 0)
        {
            return QueueStep.Done;
        }

        _byQueue.TryRemove((group, subscription), out _);
        return QueueStep.None;
    }

    /// <summary>Finds or makes an excerpt for each batch of these records, by offset, while there is room; tells the bytes that are left.</summary>
    private async Task<long> ReadAsync(
        PartitionInfo partition, List<SortedRecord> records, BatchExcerpts before, long room, Dictionary<long, BatchExcerpt> kept)
    {
        for (var next = 0; next < records.Count;)
        {
            var excerpt = before.Find(records[next].Offset);
            if (excerpt is null || !Below(records, next, excerpt.Entry.NextOffset).TrueForAll(record => excerpt.Covers(record.Offset, record.Offset + 1)))
            {
                excerpt = await TryCutAsync(partition, records, next);
            }

            if (excerpt is null || excerpt.SizeBytes > room)
            {
                break;
            }

            room -= excerpt.SizeBytes;
            kept[excerpt.Entry.BaseOffset] = excerpt;
            next += Below(records, next, excerpt.Entry.NextOffset).Count;
        }

        return room;
    }

    /// <summary>The excerpt of the batch of one of the records; null where that is deleted, or cannot be read here.</summary>
    private async Task<BatchExcerpt?> TryCutAsync(PartitionInfo partition, List<SortedRecord> records, int next)
    {
        using var memory = _reader.NewBuffers();
        var offset = records[next].Offset;
        try
        {
            var (_, entries) = await _reader.ReadFromAsync(partition, offset, bytesMax: 1, memory, isUncommitted: true);
            await Task.Yield();
            return entries.FirstOrDefault(entry => entry.Kind == EntryKind.Data && entry.BaseOffset <= offset && offset < entry.NextOffset) is { } found
                ? BatchExcerpt.Of(found, Below(records, next, found.NextOffset))
                : null;
        }
        catch (Exception)
        {
            // Whatever it was: who reads the record when it is due meets it again, and tells.
            return null;
        }
    }

    private static List<SortedRecord> Below(List<SortedRecord> records, int first, long end)
    {
        var beyond = records.FindIndex(first, record => record.Offset >= end);
        return records[first..(beyond < 0 ? records.Count : beyond)];
    }
}
