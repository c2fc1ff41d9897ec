using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.MessageIds;

/// <summary>
/// Where message ids stand, in a partition's captured state. Fields are appended at the end; a reader skips those that it does not know.
/// <code>
/// [from, end, clockMs, [markEnd, markClockMs ...]]      the marks by offset
/// </code>
/// </summary>
internal static class MessageIdSpanCodec
{
    private const int FieldCount = 4;
    private const int MarkFieldCount = 2;

    public static void Write(ref WireWriter writer, MessageIdSpan span)
    {
        writer.WriteArrayHeader(FieldCount);
        writer.Write(span.From);
        writer.Write(span.End);
        writer.Write(span.ClockMs);
        writer.WriteArrayHeader(span.Marks.Count * MarkFieldCount);
        foreach (var mark in span.Marks)
        {
            writer.Write(mark.End);
            writer.Write(mark.ClockMs);
        }
    }

    /// <summary>Reads a span of ids below an offset.</summary>
    public static MessageIdSpan Read(ref WireReader reader, long highWatermark)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, FieldCount, "the message ids of a partition");
        var (from, end, clock) = (reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64());
        if (reader.Ok && (from < 0 || from >= end || end > highWatermark || clock < 0))
        {
            reader.Fail($"message ids from an offset on, up to {highWatermark} at most, and a time", $"{from} to {end}, {clock} ms");
        }

        var marks = ReadMarks(ref reader, from, end, clock);
        StateFields.SkipRest(ref reader, count, FieldCount);
        return new MessageIdSpan(from, end, clock, marks);
    }

    private static List<MessageIdMark> ReadMarks(ref WireReader reader, long from, long end, long clock)
    {
        var (marks, last) = (new List<MessageIdMark>(), new MessageIdMark(from, 0));
        for (var left = reader.ReadArrayHeader(); left >= MarkFieldCount && reader.Ok; left -= MarkFieldCount)
        {
            var mark = new MessageIdMark(reader.ReadInt64(), reader.ReadInt64());
            if (reader.Ok && (mark.End <= last.End || mark.End > end || mark.ClockMs < last.ClockMs || mark.ClockMs > clock))
            {
                reader.Fail($"a mark behind {last}, up to {end} and {clock} ms", $"{mark}");
            }

            marks.Add(last = mark);
        }

        return marks;
    }
}
