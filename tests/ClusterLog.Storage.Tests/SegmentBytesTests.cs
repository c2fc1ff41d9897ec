using ClusterLog.Raft;
using ClusterLog.Storage.Segments;

namespace ClusterLog.Storage.Tests;

/// <summary>What a segment's index says for sure of the size of records.</summary>
public sealed class SegmentBytesTests
{
    [Theory]
    [InlineData(0, 1_003, 3_100_000)]
    [InlineData(0, 1, 1_000_000)]
    [InlineData(1, 1_001, 0)]
    [InlineData(500, 1_003, 1_000_000)]
    [InlineData(1_003, 2_000, 0)]
    public void BytesWithin_OfMixedSizes_AreNeverTooMany(long first, long end, long bytes)
    {
        // One record of 1 MB, a thousand of 100 bytes, and two of 1 MB.
        IndexPoint[] points = [new(new(1), 0, 0, 0), new(new(2), 1, 0, 1_000_000), new(new(1_003), 1_002, 0, 2_100_000)];
        var segment = new SegmentSnapshot(new GroupId(1), new(1), 0, new(1_003), new(1), 1_003, 0, 3_100_000, points, default, default);
        Assert.Equal(bytes, segment.BytesWithin(first, end));
    }

    [Theory]
    [InlineData(250_000, 0, 1, 5, 200_000)]
    [InlineData(250_000, 0, -1, 2, 100_000)]
    [InlineData(250_000, 0, 5, 9, 0)]
    [InlineData(9_000_000, 0, 0, 4, 209_715)]
    [InlineData(50_000, 1, 1, 5, 0)]
    public void EstimateBytesWithin_OneIndexStep_CountsInProportion(
        long length, uint generation, long first, long end, long bytes)
    {
        IndexPoint[] points = [new(new(1), 0, 0, 0)];
        var segment = new SegmentSnapshot(new(1), new(1), 0, new(9), new(1), 5, 0, length, points, default, default)
        {
            Generation = generation,
        };

        Assert.Equal(bytes, segment.EstimateBytesWithin(first, end));
    }
}
