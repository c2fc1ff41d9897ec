using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Queues.Pending;

/// <summary>
/// A <see cref="PendingSet"/> in checkpoints, snapshots and backups. Equal sets have equal bytes.
/// <code>
/// [recordsRead, [consumer ...], [receipt ...]]          consumers by name, the oldest receipt first
/// consumer = [name, seenAt, [block ...]]
/// block    = [gap, count, later, deliveries ...]        four numbers for each run, by offset
/// </code>
/// The gap and the time are differences from the consumer's previous run, or from 0, so most take one byte.
/// </summary>
internal static class PendingSetCodec
{
    private const int FieldCount = 3;
    private const int NumbersPerRun = 4;

    /// <summary>Keeps each array below the length that readers of commands accept.</summary>
    private const int RunsPerBlockMax = 1 << 12;

    private const long TimeMax = DeliveryAttributes.NotBeforeMax;

    public static void Write(ref WireWriter writer, PendingSet pending)
    {
        writer.WriteArrayHeader(FieldCount);
        writer.Write(pending.RecordsRead);
        WireList.Write(ref writer, pending.Holders, WriteHolder);
        WireList.Write(ref writer, pending.Receipts.OldestFirst, static (ref into, receipt) =>
        {
            into.WriteArrayHeader(receipt.CountFields());
            receipt.WriteFields(ref into);
        });
    }

    /// <summary>Reads a set. The reader fails, with the reason, if it is invalid.</summary>
    public static PendingSet Read(ref WireReader reader, long startOffset)
    {
        var count = reader.ReadArrayHeader();
        WireArray.Require(ref reader, count, FieldCount);
        var recordsRead = WireCheck.InRange(ref reader, reader.ReadInt64(), -1, long.MaxValue, "recordsRead");
        var pending = new PendingSet { Start = startOffset, RecordsRead = recordsRead };
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            ReadHolder(ref reader, pending);
        }

        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            var receipt = PendingReceipt.ReadFields(ref reader, reader.ReadArrayHeader());
            if (reader.Ok)
            {
                pending.Receipts.Restore(receipt);
            }
        }

        WireArray.SkipFields(ref reader, count - FieldCount);
        return pending;
    }

    private static void WriteHolder(ref WireWriter writer, PendingHolder holder)
    {
        writer.WriteArrayHeader(FieldCount);
        writer.Write(holder.Name);
        writer.Write(holder.SeenAt);
        writer.WriteArrayHeader((holder.Runs.Count + RunsPerBlockMax - 1) / RunsPerBlockMax);
        var (end, at) = (0L, 0L);
        foreach (var block in holder.Runs.Chunk(RunsPerBlockMax))
        {
            writer.WriteArrayHeader(NumbersPerRun * block.Length);
            foreach (var run in block)
            {
                writer.Write(run.First - end);
                writer.Write(run.Count);
                writer.Write(run.At - at);
                writer.Write(run.Deliveries);
                (end, at) = (run.End, run.At);
            }
        }
    }

    private static void ReadHolder(ref WireReader reader, PendingSet pending)
    {
        var fields = reader.ReadArrayHeader();
        WireArray.Require(ref reader, fields, FieldCount);
        var name = reader.ReadString();
        var seenAt = WireCheck.InRange(ref reader, reader.ReadInt64(), 0, TimeMax, "seenAt");
        if (!reader.Ok)
        {
            return;
        }

        var last = new PendingRun(0, 0, pending.Touch(name, seenAt, int.MaxValue), 0, 0);
        for (var blocks = reader.ReadArrayHeader(); blocks > 0 && reader.Ok; blocks--)
        {
            for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left -= NumbersPerRun)
            {
                last = ReadRun(ref reader, last, left, pending);
            }
        }

        WireArray.SkipFields(ref reader, fields - FieldCount);
    }

    private static PendingRun ReadRun(ref WireReader reader, PendingRun last, int numbersLeft, PendingSet pending)
    {
        var (gap, count, later, deliveries) = numbersLeft >= NumbersPerRun
            ? (reader.ReadInt64(), reader.ReadInt32(), reader.ReadInt64(), reader.ReadInt32())
            : default;
        var run = new PendingRun(last.End + gap, last.End + gap + count, last.Holder, last.At + later, deliveries);
        if (gap < 0 || count < 1 || gap >= long.MaxValue - last.End - count || deliveries < 0
            || run.At is < 0 or > TimeMax || pending.Remove(run.First, run.End) > 0)
        {
            reader.Fail("runs of pending records that do not overlap", $"{count} records at {gap} after {last.End}");
            return last;
        }

        pending.Put(run);
        return run;
    }
}
