using ClusterLog.Replication.Peers.Flow;

namespace ClusterLog.Broker.Tests.Replication.Peers.Flow;

public sealed class LinkRoomTests
{
    private const int MiB = 1 << 20;

    private readonly LinkRoom _room = new(64 * MiB);

    [Fact]
    public void Admits_BesideAHugeFrame_OnlyGroupsWithLittleInFlight()
    {
        Assert.True(_room.Admits(unsentBytes: 0, inflightBytes: 16 * MiB));
        Assert.False(_room.Admits(unsentBytes: 8 * MiB, inflightBytes: 9 * MiB));

        Assert.True(_room.TryAdd(1024 * MiB, extraBytes: 0));

        Assert.False(_room.Admits(unsentBytes: 0, inflightBytes: MiB));
        Assert.True(_room.Admits(unsentBytes: 0, inflightBytes: 100_000));
    }

    [Theory]
    [InlineData(10, 8)]
    [InlineData(40, 24)]
    [InlineData(1_000, 32)]
    public void Admits_OnAFasterLink_MoreBulkDataUpToHalfOfTheLimit(int mibPerSecond, int expectedMib)
    {
        _room.FollowRate(mibPerSecond * MiB);

        Assert.True(_room.Admits(unsentBytes: (expectedMib - 1) * MiB, inflightBytes: MiB));
        Assert.False(_room.Admits(unsentBytes: expectedMib * MiB, inflightBytes: MiB));
        Assert.True(_room.Admits(unsentBytes: expectedMib * MiB, inflightBytes: 100_000));
    }

    [Fact]
    public void Reserve_OnAFullLink_TakesTurnsAndEndsWithTheConnection()
    {
        List<int> turns = [];
        foreach (var group in Enumerable.Range(0, 5))
        {
            _room.Reserve(4 * MiB, () => turns.Add(group));
        }

        Assert.Equal([0, 1], turns);
        _room.Release(4 * MiB);
        Assert.Equal([0, 1, 2], turns);
        _room.Close();
        Assert.Equal([0, 1, 2, 3, 4], turns);
    }

    [Fact]
    public void Sample_OfABacklogWithGaps_ChangesOnceEachWay()
    {
        var saturation = new Saturation();

        Assert.Equal(1, Enumerable.Range(0, 100).Count(i => saturation.Sample(i % 10 > 0)));
        Assert.True(saturation.IsSaturated);
        Assert.Equal(1, Enumerable.Range(0, 100).Count(i => saturation.Sample(i % 10 == 0)));
    }
}
