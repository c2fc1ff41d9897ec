using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Queues.Rescheduling;

/// <summary>
/// <see cref="ChangedDelays"/> in a partition's state, a backup or a link's progress.
/// <code>[cancelled, [gap, dueAt, changedAt ...]]     a gap counts from the end of the previous record</code>
/// </summary>
internal static class ChangedDelaysCodec
{
    private const int FieldCount = 2;
    private const int NumbersPerTime = 3;

    public static void Write(ref WireWriter writer, ChangedDelays delays)
    {
        writer.WriteArrayHeader(FieldCount);
        OffsetSetCodec.Write(ref writer, delays.Cancelled);
        writer.WriteArrayHeader(NumbersPerTime * delays.DueTimes.Count);
        var next = 0L;
        foreach (var time in delays.DueTimes)
        {
            writer.Write(time.Offset - next);
            writer.Write(time.DueAt);
            writer.Write(time.ChangedAt);
            next = time.Offset + 1;
        }
    }

    /// <summary>The reader fails if an offset is at or above <paramref name="highWatermark"/>.</summary>
    public static ChangedDelays Read(ref WireReader reader, long highWatermark = long.MaxValue / 2)
    {
        var delays = new ChangedDelays();
        var count = reader.ReadArrayHeader();
        WireArray.Require(ref reader, count, FieldCount);
        OffsetSetCodec.Read(ref reader, delays.Cancelled, 0, highWatermark);
        var next = 0L;
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left -= NumbersPerTime)
        {
            if (left < NumbersPerTime)
            {
                reader.Fail($"{NumbersPerTime} numbers for each due time", $"{left} for the last one");
                break;
            }

            var gap = reader.ReadInt64();
            var time = new NewDueTime(next + gap, reader.ReadInt64(), reader.ReadInt64());
            WireCheck.InRange(ref reader, gap, 0, highWatermark - next - 1, "the gap before a rescheduled record");
            WireCheck.InRange(ref reader, time.DueAt, 1, DeliveryAttributes.NotBeforeMax, "a new due time");
            delays.DueTimes.Add(time);
            next = time.Offset + 1;
        }

        WireArray.SkipFields(ref reader, count - FieldCount);
        return delays;
    }
}
