using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Transactions;

/// <summary>
/// Consecutive ranges of <see cref="AbortedOffsets"/>, kept as they are in a checkpoint. That is 2 to 4 bytes for most
/// ranges, and writing a checkpoint only copies them. Immutable.
/// </summary>
internal sealed class AbortedBlock
{
    /// <summary>A lookup decodes up to this many ranges.</summary>
    public const int RangesMax = 128;

    // MessagePack numbers: count, gap, count, gap, ... count. The first gap depends on the block before.
    private readonly byte[] _encoded;
    private readonly long _offsetCount;

    /// <param name="ranges">At least one, ascending and disjoint.</param>
    public AbortedBlock(ReadOnlySpan<(long First, long End)> ranges)
    {
        (First, End, RangeCount) = (ranges[0].First, ranges[^1].End, ranges.Length);
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        for (var i = 0; i < ranges.Length; i++)
        {
            if (i > 0)
            {
                writer.Write(ranges[i].First - ranges[i - 1].End);
            }

            writer.Write(ranges[i].End - ranges[i].First);
            _offsetCount += ranges[i].End - ranges[i].First;
        }

        writer.Flush();
        _encoded = output.WrittenSpan.ToArray();
    }

    public long First { get; }

    public long End { get; }

    public int RangeCount { get; }

    public bool Overlaps(long first, long end)
    {
        var reader = new WireReader(_encoded);
        for (var start = First; start < end;)
        {
            var rangeEnd = start + reader.ReadInt64();
            if (first < rangeEnd || rangeEnd == End)
            {
                return first < rangeEnd;
            }

            start = rangeEnd + reader.ReadInt64();
        }

        return false;
    }

    public long CountIn(long first, long end) => first <= First && End <= end
        ? _offsetCount
        : Decode().Sum(range => Math.Max(0, Math.Min(end, range.End) - Math.Max(first, range.First)));

    public (long First, long End)[] Decode()
    {
        var ranges = new (long First, long End)[RangeCount];
        var reader = new WireReader(_encoded);
        for (var i = 0; i < ranges.Length; i++)
        {
            var start = i == 0 ? First : ranges[i - 1].End + reader.ReadInt64();
            ranges[i] = (start, start + reader.ReadInt64());
        }

        return ranges;
    }

    public void Write(ref WireWriter writer, long previousEnd)
    {
        writer.Write(First - previousEnd);
        writer.WriteRaw(_encoded);
    }
}
