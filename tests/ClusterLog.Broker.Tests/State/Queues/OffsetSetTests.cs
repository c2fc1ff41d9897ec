using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Broker.Tests.State.Queues;

public sealed class OffsetSetTests
{
    private readonly OffsetSet _set = new();

    [Fact]
    public void Add_OfAdjacentRanges_MakesThemOneRange()
    {
        _set.Add(100, 5_000);
        _set.Add(20_000, 20_001);
        _set.Add(5_000, 20_000);
        Assert.Equal([(100, 20_001)], _set.Ranges);
        Assert.Equal((19_901, 100L), (_set.Count, _set.First));
    }

    [Fact]
    public void Add_OfWholeChunks_CostsNoBits()
    {
        _set.Add(0, 1_000L * OffsetChunk.Size);
        Assert.Equal(1_000, _set.Chunks.Count);
        Assert.All(_set.Chunks, static chunk => Assert.True(chunk.Bits.IsEmpty));
    }

    [Fact]
    public void Remove_OfAllOfAChunk_LeavesNoChunk()
    {
        _set.Add(10, 10 * OffsetChunk.Size);
        _set.Remove(20, (9 * OffsetChunk.Size) + 5);
        Assert.Equal([0L, 9], _set.Chunks.Select(static chunk => chunk.Number));
        _set.Remove(0, long.MaxValue);
        Assert.Empty(_set.Chunks);
        Assert.Equal((0, null), (_set.Count, _set.First));
    }

    [Fact]
    public void Copy_OfASet_GoesItsOwnWay()
    {
        _set.Add(5, 9_000);
        var copy = _set.Copy();
        _set.Remove(5, 7);
        copy.Add(9_000, 9_001);
        Assert.Equal([(7, 9_000)], _set.Ranges);
        Assert.Equal([(5, 9_001)], copy.Ranges);
        Assert.Equal(8_996, copy.Count);
    }

    [Theory]
    [InlineData(1, 300)]
    [InlineData(2, 3 * OffsetChunk.Size)]
    [InlineData(3, 100 * OffsetChunk.Size)]
    public void Set_AfterRandomSteps_HoldsWhatAnArrayOfFlagsDoes(int seed, int offsets)
    {
        var random = new Random(seed);
        var flags = new bool[offsets];
        for (var step = 0; step < 2_000; step++)
        {
            var first = random.Next(offsets);
            var end = random.Next(first, Math.Min(offsets, first + (1 << random.Next(20))) + 1);
            if (random.Next(2) == 0)
            {
                _set.Add(first, end);
                Array.Fill(flags, true, first, end - first);
            }
            else
            {
                _set.Remove(first, end);
                Array.Fill(flags, false, first, end - first);
            }

            var (from, to) = (random.Next(offsets), random.Next(offsets + 1));
            if (from < to)
            {
                Assert.Equal(flags.AsSpan(from, to - from).Count(true), _set.CountIn(from, to));
                Assert.Equal(RangesOf(flags, from, to), _set.RangesIn(from, to));
            }

            Assert.Equal(flags[first], _set.Contains(first));
        }

        Assert.Equal(flags.AsSpan().Count(true), _set.Count);
        Assert.Equal(_set.Chunks.Sum(static chunk => chunk.Bits.Length * sizeof(ulong)), _set.SizeBytes);
        Assert.Equal(RangesOf(flags, 0, offsets), _set.Ranges);
        Assert.Equal(RangesOf(flags, 0, offsets), _set.Copy().Ranges);
    }

    private static List<(long First, long End)> RangesOf(bool[] flags, int from, int to)
    {
        List<(long, long)> ranges = [];
        while (from < to)
        {
            var length = flags.AsSpan(from, to - from).IndexOf(!flags[from]);
            var end = length < 0 ? to : from + length;
            if (flags[from])
            {
                ranges.Add((from, end));
            }

            from = end;
        }

        return ranges;
    }
}
