using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// The queues in a partition's state (<see cref="Partitions.PartitionStateCodec"/>). Equal tables have equal bytes. Fields are
/// appended at the end; a reader skips those that it does not know.
/// <code>
/// [[subscription, next, nextLetter, [run ...], aside?, pending?] ...]                         by subscription
/// </code>
/// Each run is a <see cref="StoredRun"/>, by offset. Aside is an <see cref="OffsetSetCodec"/>'s, and pending a
/// <see cref="PendingSetCodec"/>'s. The optional fields are left out from the end on, as long as they are 0 or empty.
/// </summary>
internal static class QueueTableCodec
{
    private const int QueueFieldCount = 4;

    /// <summary>Writes a table as one MessagePack value.</summary>
    public static void Write(ref WireWriter writer, QueueTable table)
    {
        writer.WriteArrayHeader(table.Count);
        foreach (var queue in table.Queues)
        {
            var optional = queue.Pending is not null ? 2 : queue.Aside.Count > 0 ? 1 : 0;
            writer.WriteArrayHeader(QueueFieldCount + optional);
            writer.Write(queue.Subscription.Value);
            writer.Write(queue.Next);
            writer.Write(queue.NextLetter);
            writer.WriteArrayHeader(queue.Runs.Count);
            var end = 0L;
            foreach (var run in queue.Runs.InOrder)
            {
                StoredRun.Write(ref writer, StoredRun.Of(run, end));
                end = run.End;
            }

            if (optional > 0)
            {
                OffsetSetCodec.Write(ref writer, queue.Aside);
            }

            if (queue.Pending is { } pending)
            {
                PendingSetCodec.Write(ref writer, pending);
            }
        }
    }

    /// <summary>Reads a table. The reader fails, with the reason, where that breaks a rule of queues.</summary>
    /// <param name="reader">Stands before the table.</param>
    /// <param name="startOffset">The partition's: nothing is outstanding below it.</param>
    public static QueueTable Read(ref WireReader reader, long startOffset)
    {
        var table = new QueueTable();
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            var count = reader.ReadArrayHeader();
            WireArray.Require(ref reader, count, QueueFieldCount);
            var queue = new PartitionQueue(new LogIndex(reader.ReadUInt64()), reader.ReadInt64(), reader.ReadInt64());
            if (reader.Ok
                && (table.Find(queue.Subscription) is not null
                    || queue.Next < startOffset
                    || queue.NextLetter is < 0 or > PartitionQueue.LetterNumberMax))
            {
                reader.Fail(
                    $"a queue that has not come before, which goes on at {startOffset} or later, with 0 to "
                    + $"{PartitionQueue.LetterNumberMax} letters",
                    $"queue {queue.Subscription}, which goes on at {queue.Next}, with {queue.NextLetter}");
            }

            ReadRuns(ref reader, queue, startOffset);
            if (count > QueueFieldCount)
            {
                ReadAside(ref reader, queue, startOffset);
            }

            queue.Pending = count > QueueFieldCount + 1 ? PendingSetCodec.Read(ref reader, startOffset) : null;
            WireArray.SkipFields(ref reader, count - QueueFieldCount - 2);
            if (reader.Ok)
            {
                table.Add(queue);
            }
        }

        return table;
    }

    private static void ReadRuns(ref WireReader reader, PartitionQueue queue, long startOffset)
    {
        var end = 0L;
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            var stored = StoredRun.Read(ref reader);
            var gap = stored.Gap;
            var count = stored.Count;
            if (reader.Ok && (gap < 0 || count < 1 || gap > queue.Next - end - count || end + gap < startOffset))
            {
                reader.Fail(
                    $"one or more records of offsets {Math.Max(startOffset, end)} to {queue.Next - 1}",
                    $"{count} at {gap} behind {end}");
                return;
            }

            var run = stored.ToRun(end);
            if (reader.Ok && Refuse(run, queue) is { } found)
            {
                reader.Fail("leased, waiting, dead or parked records, the dead with letters of their own", found);
            }

            if (reader.Ok)
            {
                queue.Runs.Add(run);
                end = run.End;
            }
        }
    }

    private static void ReadAside(ref WireReader reader, PartitionQueue queue, long startOffset)
    {
        OffsetSetCodec.Read(ref reader, queue.Aside, startOffset, queue.Next);
        if (reader.Ok && queue.Runs.InOrder.FirstOrDefault(run => queue.Aside.CountIn(run.First, run.End) > 0) is { } run)
        {
            reader.Fail("records aside that are in no run", $"some in {run}");
        }
    }

    private static string? Refuse(QueueRun run, PartitionQueue queue)
    {
        var isRefused = run.State switch
        {
            RunState.Leased or RunState.Waiting => run.At < 0,
            RunState.Dead => run.At < 0
                || run.At > queue.NextLetter - run.Count
                || queue.Runs.FindDead(run.At, run.Count) is not null,
            RunState.Parked => run.At != 0 || run.Key == 0,
            _ => true,
        };
        return isRefused ? $"{run}" : null;
    }
}
