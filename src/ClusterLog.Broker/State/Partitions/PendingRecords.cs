using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// What an open transaction has written to a partition, and the acks that it holds there. Replicated.
/// <code>[firstIndex, [gap, count ...], [[subscription, first, count, token], leasedUntil ...], trimTo if not 0]</code>
/// </summary>
internal sealed class PendingRecords : IPendingWork
{
    /// <summary>The entry of its first batch.</summary>
    public LogIndex FirstIndex { get; private set; }

    /// <summary>Whether this replica, as leader, has let one of its batches past the depth limits. Not replicated.</summary>
    public bool IsAdmitted { get; set; }

    /// <summary>Until when reads wait for it, on the monotonic clock; null before the first. Not replicated.</summary>
    public long? AwaitedUntilMs { get; set; }

    public List<(long First, long End)> Ranges { get; } = [];

    /// <summary>With the time at which each lease ends if the transaction aborts.</summary>
    public OrderedDictionary<HeldAck, long> Acks { get; } = [];

    /// <summary>The offset below which the commit deletes all records.</summary>
    public long TrimTo { get; set; }

    public bool IsEmpty => Ranges.Count == 0 && Acks.Count == 0 && TrimTo == 0;

    public bool Contains(long offset) => ~Ranges.BinarySearch((offset, long.MaxValue)) is > 0 and var next && offset < Ranges[next - 1].End;

    public void Add(LogEntry batch)
    {
        FirstIndex = Ranges.Count == 0 ? batch.Index : FirstIndex;
        if (Ranges is [.., var last] && last.End == batch.BaseOffset)
        {
            Ranges[^1] = (last.First, batch.NextOffset);
        }
        else
        {
            Ranges.Add((batch.BaseOffset, batch.NextOffset));
        }
    }

    public void Write(ref WireWriter writer)
    {
        writer.WriteArrayHeader(TrimTo == 0 ? 3 : 4);
        writer.Write(FirstIndex.Value);
        QueueRangesCodec.Write(ref writer, Ranges, start: 0);
        writer.WriteArrayHeader(2 * Acks.Count);
        foreach (var (ack, leasedUntil) in Acks)
        {
            HeldAck.Write(ref writer, ack);
            writer.Write(leasedUntil);
        }

        if (TrimTo != 0)
        {
            writer.Write(TrimTo);
        }
    }

    public void Read(ref WireReader reader)
    {
        var fields = reader.ReadArrayHeader();
        TransactionCodec.RequireFields(ref reader, fields, Math.Clamp(fields, 3, 4));
        FirstIndex = new(reader.ReadUInt64());
        Ranges.AddRange(QueueRangesCodec.Read(ref reader));
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left -= 2)
        {
            Acks[HeldAck.Read(ref reader)] = reader.ReadInt64();
        }

        TrimTo = fields > 3 ? reader.ReadInt64() : 0;
    }
}
