using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>Batches that wait for room stay in the order in which they came, whatever comes in between.</summary>
public sealed class HeldBatchTests : IDisposable
{
    private const int IdsInMemoryMax = 4;

    private readonly HandCluster _cluster = new() { TailBytesMax = 1 << 20, MessageIdsInMemoryMax = IdsInMemoryMax };
    private readonly PartitionInfo _info = Limited(1);

    public HeldBatchTests()
    {
        _cluster.Start(1).Open(_info);
        _cluster.AwaitLeader(_info.Group);
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Batch_BehindOneThatIsHeld_WithoutMemoryForBoth_IsRefused_ThoughThereIsRoomByThen()
    {
        Assert.Equal(ErrorCode.None, Produce("first").Code);
        var held = Produce("second");
        var memory = ((MachineServices)_cluster[1].Shard.Services).BytesHeld;
        Assert.True(memory.TryTake((64 << 20) - memory.Taken));
        MakeRoom();
        Assert.Equal(ErrorCode.QueueFull, Produce("third").Code);
        Assert.Equal((ErrorCode.None, 1L), (held.Code, held.Offset));
        Assert.Equal(["first", "second"], _cluster.Fetch(1, _info, 0).Values);
    }

    [Fact]
    public void Batch_ThatIsHeld_IsLookedUpInTheArchiveOnce()
    {
        _cluster.Produce(1, _info, RawFrames.BatchOfIds("a", "b", "c", "d", "e", "f"));
        var held = Enumerable.Range(0, 5).Select(i => Produce($"{i}")).ToArray();
        Assert.All(held, static reply => Assert.True(reply.IsHeld));
        var queue = new HandQueue(_cluster, _info);
        queue.Receive(1, recordsMax: 6);
        foreach (var reply in held)
        {
            Assert.Equal(ErrorCode.None, reply.Code);
            queue.Receive(1);
        }

        Assert.Equal([6L, 7, 8, 9, 10], held.Select(static reply => reply.Offset));
        Assert.Equal(held.Length, _cluster[1].Archive.Questions);
    }

    [Fact]
    public void Batch_ThatWasHeldBeforeThereWasAnythingInTheArchive_StaysAheadOfThoseThatHaveAskedIt()
    {
        _cluster.Begin(1, _info, RawFrames.BatchOfIds("a", "b", "c", "d", "e", "f"));
        var first = Produce("first");
        var second = Produce("second");
        Assert.Equal((true, true, 1), (first.IsHeld, second.IsHeld, _cluster[1].Archive.Questions));

        // The third one is on its way to the archive when the others get in.
        MakeRoom();
        var third = Produce("third");
        Assert.Equal([6L, 7, 8], new[] { first, second, third }.Select(static reply => reply.Offset));
    }

    private static PartitionInfo Limited(int records) => HandQueue.Subscribed(
        HandCluster.Info(1),
        HandQueue.Subscription.Settings with { Depth = new DepthLimits { Records = records, Overflow = Overflow.Hold } });

    /// <summary>For all that comes in this turn, and at its end for what is held.</summary>
    private void MakeRoom() => _cluster[1].Partition(_info).Follow(Limited(100));

    /// <summary>Of a producer that has no sequences.</summary>
    private HandReply Produce(string value) => _cluster.Produce(1, _info, RawFrames.Batch(value));
}
