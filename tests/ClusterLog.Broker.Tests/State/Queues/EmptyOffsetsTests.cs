using System.Buffers;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.Tests.State.Queues;

public sealed class EmptyOffsetsTests
{
    private const int End = 2_000;

    [Theory]
    [InlineData(EmptyOffsets.RangesMax)]
    [InlineData(16)]
    public void CountIn_InterleavedTransactions_IsExactForTotalsAndRecentOffsets(int rangesMax)
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var (set, isEmpty) = Fill(new Random(seed), rangesMax);
            var copy = Decode(Encode(set))!;
            Assert.InRange(set.RangeCount, 1, rangesMax);
            Assert.Equal(Encode(set), Encode(copy));

            var exactFrom = rangesMax > End ? 0 : End - 8;
            var actual = 0L;
            for (var first = End - 1; first >= 0; first--)
            {
                actual += isEmpty[first] ? 1 : 0;
                var counted = set.CountIn(first, End);
                Assert.InRange(set.CountIn(first, first + 1), 0, 1);
                Assert.Equal(counted, copy.CountIn(first, End));
                var isExact = first == 0 || first >= exactFrom;
                Assert.True(Math.Abs(counted - actual) <= (isExact ? 0 : End / 20), $"seed {seed}, offset {first}");
            }
        }
    }

    [Fact]
    public void TrimTo_InsideARange_KeepsTheCountsAboveIt()
    {
        var set = new EmptyOffsets();
        set.Add([(1, 2), (4, 8), (9, 10)]);

        set.TrimTo(6);

        Assert.Equal((2, 3L), (set.RangeCount, set.CountIn(6, 10)));
    }

    [Fact]
    public void Read_CorruptBytes_FailsOrGivesValidCounts()
    {
        var random = new Random(1);
        var bytes = Encode(Fill(random, 16).Set);
        for (var round = 0; round < 2_000; round++)
        {
            byte[] corrupt = [.. bytes];
            corrupt[random.Next(corrupt.Length)] = (byte)random.Next(256);
            Assert.InRange(Decode(corrupt)?.CountIn(0, long.MaxValue) ?? 0, 0, End);
        }

        Assert.Null(Decode(bytes[..^1]));
    }

    /// <summary>Offsets are records, commit markers, or part of a long transaction that aborts later.</summary>
    private static (EmptyOffsets Set, bool[] IsEmpty) Fill(Random random, int rangesMax)
    {
        var (set, isEmpty) = (new EmptyOffsets(rangesMax), new bool[End]);
        List<(long, long)> open = [];
        for (var offset = 0; offset < End; offset++)
        {
            var kind = random.Next(4);
            isEmpty[offset] = kind < 2;
            if (kind == 0)
            {
                set.Append(offset, offset + 1, 1);
            }
            else if (kind == 1)
            {
                open.Add((offset, offset + 1));
            }

            if (random.Next(100) == 0 || offset == End - 1)
            {
                set.Add(open);
                open.Clear();
            }
        }

        return (set, isEmpty);
    }

    private static byte[] Encode(EmptyOffsets set)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        set.Write(ref writer);
        writer.Flush();
        return output.WrittenSpan.ToArray();
    }

    private static EmptyOffsets? Decode(byte[] bytes)
    {
        var reader = new WireReader(bytes);
        var set = EmptyOffsets.Read(ref reader, End);
        return reader.Ok ? set : null;
    }
}
