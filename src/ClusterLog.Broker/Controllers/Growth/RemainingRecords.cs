using System.Collections.Concurrent;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>Finds out whether compaction has emptied a range, which only the log shows. Thread safe.</summary>
internal sealed class RemainingRecords(Func<LeaseReader> reader)
{
    private const int ReadBytesMin = 16 << 10;

    /// <summary>One call reads about twice this, and the next goes on from there.</summary>
    private const int ReadBytesMax = 4 << 20;

    /// <summary>Beyond this, all are forgotten, and their ranges are read again.</summary>
    private const int ScansMax = 10_000;

    private readonly ConcurrentDictionary<(GroupId Partition, long From), long> _emptyTo = new();

    /// <summary>False also if that is not known yet.</summary>
    public async Task<bool> AreGoneAsync(PartitionInfo partition, long from, long end)
    {
        var next = _emptyTo.GetValueOrDefault((partition.Group, from), from);
        for (var bytes = ReadBytesMin; next < end && bytes <= ReadBytesMax; bytes *= 2)
        {
            var reached = await SkipEmptyAsync(partition, next, bytes);
            if (reached == next)
            {
                break;
            }

            next = reached;
        }

        if (_emptyTo.Count >= ScansMax)
        {
            _emptyTo.Clear();
        }

        _emptyTo[(partition.Group, from)] = next;
        return next >= end;
    }

    /// <summary>The offset of the next record, or where one read ends.</summary>
    private async Task<long> SkipEmptyAsync(PartitionInfo partition, long offset, int bytes)
    {
        using var memory = reader().NewBuffers();
        try
        {
            var (start, entries) = await reader().ReadFromAsync(partition, offset, bytes, memory);
            await Task.Yield();
            return SkipEmpty(entries, Math.Max(offset, start));
        }
        catch (Exception error) when (error is BrokerException or IOException)
        {
            // The group goes on waiting, and asks again.
            return offset;
        }
    }

    internal static long SkipEmpty(IReadOnlyList<LogEntry> entries, long offset)
    {
        foreach (var entry in entries.Where(static entry => entry.Kind == EntryKind.Data))
        {
            using var memory = new RecordMemory();
            if (!RecordBatchReader.TryOpen(entry.Payload, memory, out var batch).IsValid)
            {
                break;
            }

            while (!batch.Header.Attributes.IsControl && batch.TryRead(out var record))
            {
                if (record.Offset >= offset)
                {
                    return record.Offset;
                }
            }

            if (batch.Error is not null)
            {
                break;
            }

            offset = Math.Max(offset, entry.NextOffset);
        }

        return offset;
    }
}
