using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>Topics that delete their oldest records at a limit of depth.</summary>
public sealed class TopicDropOldestTests : IDisposable
{
    private const long InMemory = 1 << 20;
    private const long OnDisk = 0;

    private static readonly int[] Brokers = [1, 2, 3];

    private HandCluster _cluster = null!;
    private PartitionInfo _info = null!;

    private long First => _cluster[1].Partition(_info).StartOffset;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Records_BeyondTheLimit_GoAtOnce_ForConsumersWorkersAndReplicas()
    {
        Start(new DepthLimits { Records = 3 });
        Produce("a", "b", "c");
        Assert.Equal(0, First);
        Produce("d", "e");
        Assert.Equal(ErrorCode.OffsetOutOfRange, _cluster.Fetch(1, _info, 1).Code);
        Assert.Equal(2, Assert.Single(new HandQueue(_cluster, _info).Receive(1).Leases).First);
        _cluster.TickUntil(() => Brokers.All(id => _cluster[id].Partition(_info).StartOffset == 2));

        _cluster.Cut(1);
        var leader = _cluster.AwaitLeader(_info.Group);
        Assert.Equal(ErrorCode.None, _cluster.Produce(leader.Id, _info, 7, 0, "f").Code);
        Assert.Equal(3, leader.Partition(_info).StartOffset);
    }

    [Fact]
    public void Limit_ThatIsSetLater_HoldsThoughNobodyWrites()
    {
        Start(DepthLimits.None);
        Produce("a", "b", "c");
        _cluster[1].Partition(_info).Follow(Limited(new DepthLimits { Records = 1 }));
        _cluster.TickUntil(() => First == 2);
    }

    [Theory]
    [InlineData(InMemory)]
    [InlineData(OnDisk)]
    public void Bytes_BeyondTheLimit_LeaveAboutSoMany_AndTheLogIsCut(long tailBytes)
    {
        Start(new DepthLimits { Bytes = 10_000 }, tailBytes);
        for (var i = 0; i < 30; i++)
        {
            Produce(new string('x', 1_000));
        }

        Assert.InRange(30 - First, 7, 10);
        _cluster.TickUntil(() => _cluster[1].Replica(_info.Group).Log.FirstOffset > 0);
    }

    [Theory]
    [InlineData(InMemory)]
    [InlineData(OnDisk)]
    public void Bytes_OfMixedSizes_LoseNoMoreThanIsTooMuch(long tailBytes)
    {
        Start(new DepthLimits { Bytes = 500_000 }, tailBytes);
        for (var i = 0; i < 270; i++)
        {
            Produce(new string('x', i is < 8 or >= 268 ? 50_000 : 1));
        }

        Assert.InRange(First, tailBytes == InMemory ? 1 : 0, 1);
    }

    [Fact]
    public void Batch_LargerThanTheLimit_StaysUntilTheNext()
    {
        Start(new DepthLimits { Bytes = 500 });
        Produce("a");
        Produce(new string('x', 1_000), "b");
        AwaitRest();
        Assert.Equal(1, First);
        Produce("c");
        Assert.Equal(3, First);
    }

    [Theory]
    [InlineData(InMemory)]
    [InlineData(OnDisk)]
    public void Records_OlderThanTheLimit_GoThoughNobodyWrites_AndNoSooner(long tailBytes)
    {
        Start(new DepthLimits { AgeMs = 10_000 }, tailBytes);
        ProduceDated("a");
        ProduceDated("b");
        _cluster.Tick(90);
        ProduceDated("c");
        Assert.Equal(0, First);
        _cluster.TickUntil(() => First == 2, ticksMax: 40);
        _cluster.TickUntil(() => First == 3, ticksMax: 120);
        AwaitRest();
    }

    private static PartitionInfo Limited(DepthLimits limits) => HandQueue.Subscribed(HandCluster.Info(Brokers)) with
    {
        Config = new TopicConfig { Depth = limits with { Overflow = Overflow.DropOldest } },
    };

    private void Start(DepthLimits limits, long tailBytes = InMemory)
    {
        (_cluster, _info) = (new HandCluster { TailBytesMax = tailBytes }, Limited(limits));
        Array.ForEach(Brokers, id => _cluster.Start(id).Open(_info));
        _cluster.TickUntil(() => _cluster.AwaitLeader(_info.Group).Id == 1);
    }

    private void AwaitRest() => _cluster.TickUntil(() => _cluster[1].Replica(_info.Group).DueAt == long.MaxValue);

    private void Produce(params string[] values) => Produce(RawFrames.Batch(values));

    private void ProduceDated(string value) => Produce(RawFrames.BatchAt(_cluster.Time.GetUtcNow(), -1, -1, value));

    private void Produce(byte[] batch) => Assert.Equal(ErrorCode.None, _cluster.Produce(1, _info, batch).Code);
}
