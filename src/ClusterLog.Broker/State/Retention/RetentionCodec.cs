using System.Buffers;
using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Retention;

/// <summary>
/// Retention's commands, and its field of the partition's state. All but Free are written from
/// <see cref="FeatureLevel.Safeguards"/> on.
/// <code>
///  8 Free        [8, [gap, count ...]]
/// 11 AppendTime  [11, trackedFrom, at]
/// 12 Expire      [12, subscription, end, [gap, count ...]]
/// state          [expiredTo, trackedFrom or nil, [end, at ...], expiriesEnd?]
/// </code>
/// </summary>
internal static class RetentionCodec
{
    public const int FreeKind = 8;
    public const int AppendTimeKind = 11;
    public const int ExpireKind = 12;

    private const int FreeFieldCount = 2;
    private const int AppendTimeFieldCount = 3;
    private const int ExpireFieldCount = 4;
    private const int StateFieldCount = 3;

    public static ReadOnlyMemory<byte> Encode(AppendTimeCommand command) =>
        CommandFields.Encode(AppendTimeKind, command.TrackedFrom, command.At);

    public static ReadOnlyMemory<byte> Encode(ExpireCommand command)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(ExpireFieldCount);
        writer.Write(ExpireKind);
        writer.Write(command.Subscription.Value);
        writer.Write(command.End);
        QueueRangesCodec.Write(ref writer, command.Ranges, start: 0);
        writer.Flush();
        return output.WrittenMemory;
    }

    public static ReadOnlyMemory<byte> Encode(FreeCommand command)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(FreeFieldCount);
        writer.Write(FreeKind);
        QueueRangesCodec.Write(ref writer, command.Ranges, start: 0);
        writer.Flush();
        return output.WrittenMemory;
    }

    public static FreeCommand ReadFree(ref WireReader reader, int count)
    {
        StateFields.Require(ref reader, count, FreeFieldCount, "records to be freed");
        var command = new FreeCommand(QueueRangesCodec.ReadKept(ref reader, start: 0, end: long.MaxValue));
        StateFields.SkipRest(ref reader, count, FreeFieldCount);
        return command;
    }

    /// <summary>Reads the fields after the kind.</summary>
    public static IPartitionCommand ReadCommand(ref WireReader reader, int kind, int count)
    {
        var known = kind == AppendTimeKind ? AppendTimeFieldCount : ExpireFieldCount;
        StateFields.Require(ref reader, count, known, "a retention command");
        var (first, second) = (ReadNumber(ref reader), ReadNumber(ref reader));
        IPartitionCommand command = kind == AppendTimeKind
            ? new AppendTimeCommand(first, second)
            : new ExpireCommand(new LogIndex((ulong)first), second, QueueRangesCodec.ReadKept(ref reader, start: 0, end: second));
        StateFields.SkipRest(ref reader, count, known);
        return command;
    }

    public static void WriteState(ref WireWriter writer, long expiredTo, AppendTimes? times, long expiriesEnd)
    {
        writer.WriteArrayHeader(StateFieldCount + (expiriesEnd > 0 ? 1 : 0));
        writer.Write(expiredTo);
        if (times is not null)
        {
            writer.Write(times.TrackedFrom);
        }
        else
        {
            writer.WriteNil();
        }

        var marks = times?.Marks ?? [];
        writer.WriteArrayHeader(2 * marks.Count);
        foreach (var (end, at) in marks)
        {
            writer.Write(end);
            writer.Write(at);
        }

        if (expiriesEnd > 0)
        {
            writer.Write(expiriesEnd);
        }
    }

    public static (long ExpiredTo, AppendTimes? Times, long ExpiriesEnd) ReadState(ref WireReader reader, long highWatermark)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, StateFieldCount, "the retention state");
        var expiredTo = ReadNumber(ref reader, max: highWatermark);
        var times = reader.TryReadNil() ? null : new AppendTimes(ReadNumber(ref reader, max: highWatermark));
        var numbers = reader.ReadArrayHeader();
        var marksMax = times is null ? 0 : AppendTimes.MarksMax;
        if (numbers % 2 != 0 || numbers > 2 * marksMax)
        {
            reader.Fail($"at most {marksMax} pairs of an offset and a time", $"{numbers} numbers");
        }

        for (var end = 0L; numbers > 0 && reader.Ok; numbers -= 2)
        {
            end = ReadNumber(ref reader, end, highWatermark);
            times!.Add(end, ReadNumber(ref reader));
        }

        var expiriesEnd = count > StateFieldCount ? ReadNumber(ref reader, max: highWatermark) : 0;
        StateFields.SkipRest(ref reader, count, StateFieldCount + 1);
        return (expiredTo, times, expiriesEnd);
    }

    private static long ReadNumber(ref WireReader reader, long min = 0, long max = long.MaxValue)
    {
        var number = reader.ReadInt64();
        if (reader.Ok && (number < min || number > max))
        {
            reader.Fail($"a number from {min} to {max}", $"{number}");
        }

        return number;
    }
}
