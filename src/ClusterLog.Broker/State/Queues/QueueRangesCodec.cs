using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Queues;

/// <summary>
/// Ranges of offsets in a <see cref="QueueCommand"/>'s changes, as one flat array: most of them are small numbers.
/// <code>
/// kept        [gap, count ...]         of Sort, ascending
/// picks       [gap, count, key ...]    of Lease, in any order: a gap may be negative
/// priorities  [priority ...]           of Lease, one for each pick
/// </code>
/// </summary>
internal static class QueueRangesCodec
{
    /// <summary>Writes ranges.</summary>
    /// <param name="start">What the first gap is counted from.</param>
    public static void Write(ref WireWriter writer, IReadOnlyList<(long First, long End)> kept, long start = 0)
    {
        writer.WriteArrayHeader(2 * kept.Count);
        foreach (var (first, end) in kept)
        {
            writer.Write(first - start);
            writer.Write(end - first);
            start = end;
        }
    }

    /// <summary>Reads ranges within another one. The reader fails, with the reason, where they are none.</summary>
    public static IReadOnlyList<(long First, long End)> Read(
        ref WireReader reader, long start = 0, long end = long.MaxValue)
    {
        var kept = new List<(long First, long End)>();
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left -= 2)
        {
            var (gap, count) = (reader.ReadInt64(), left > 1 ? reader.ReadInt64() : 0);
            if (reader.Ok && (gap < 0 || count < 1 || gap > end - start || count > end - start - gap))
            {
                reader.Fail($"pairs of a gap and a count, up to offset {end}", $"{gap} and {count} behind {start}");
            }

            kept.Add((start + gap, start + gap + count));
            start += gap + count;
        }

        return kept;
    }

    /// <summary>Writes picks; nil for a lease that takes new records.</summary>
    public static void Write(ref WireWriter writer, IReadOnlyList<QueuePick>? picks)
    {
        if (picks is null)
        {
            writer.WriteNil();
            return;
        }

        writer.WriteArrayHeader(3 * picks.Count);
        var start = 0L;
        foreach (var pick in picks)
        {
            writer.Write(pick.First - start);
            writer.Write(pick.Count);
            writer.Write(pick.Key);
            start = pick.First + pick.Count;
        }
    }

    /// <summary>Reads picks. The reader fails, with the reason, where they are none.</summary>
    public static List<QueuePick> ReadPicks(ref WireReader reader)
    {
        var picks = new List<QueuePick>();
        var start = 0L;
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left -= 3)
        {
            var (gap, count, key) = left > 2 ? (reader.ReadInt64(), reader.ReadInt32(), reader.ReadUInt64()) : default;
            if (reader.Ok && (count < 1 || gap < -start || gap > long.MaxValue - start - count))
            {
                reader.Fail("a gap, a count and a key for each range of offsets", $"{gap} and {count} behind {start}");
            }

            picks.Add(new QueuePick(start + gap, count, key));
            start += gap + count;
        }

        return picks;
    }

    /// <summary>Writes the priorities of picks.</summary>
    public static void WritePriorities(ref WireWriter writer, IReadOnlyList<QueuePick> picks)
    {
        writer.WriteArrayHeader(picks.Count);
        foreach (var pick in picks)
        {
            writer.Write(pick.Priority);
        }
    }

    /// <summary>Gives picks their priorities. The reader fails, with the reason, where there is not one for each.</summary>
    public static void ReadPriorities(ref WireReader reader, List<QueuePick> picks)
    {
        var count = reader.ReadArrayHeader();
        if (reader.Ok && count != picks.Count)
        {
            reader.Fail($"a priority for each of {picks.Count} picks", $"{count}");
        }

        for (var i = 0; i < count && reader.Ok; i++)
        {
            picks[i] = picks[i] with { Priority = ReadPriority(ref reader) };
        }
    }

    /// <summary>Reads one priority. The reader fails, with the reason, where it is none.</summary>
    public static byte ReadPriority(ref WireReader reader)
    {
        var priority = reader.ReadByte();
        if (reader.Ok && priority > DeliveryAttributes.PriorityMax)
        {
            reader.Fail($"a priority of 0 to {DeliveryAttributes.PriorityMax}", $"{priority}");
        }

        return priority;
    }
}
