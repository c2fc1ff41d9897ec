using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Storage.Payloads;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>What a batch costs the collector on its way through shards and storage (steps 8 to 13), and back to a consumer.</summary>
public sealed class GarbageTests : IDisposable
{
    /// <summary>The entry and its slice, 112 bytes, which the three logs share here; and the test's reply, 64.</summary>
    private const int KeptBytesMax = 184;

    /// <summary>The same with a share of the writes to segments, and of tails that still grow, of all three replicas.</summary>
    private const int ProduceBytesMax = 1_600;

    /// <summary>The question and its answer, with the list of entries and what holds their memory.</summary>
    private const int FetchBytesMax = 500;

    private readonly PayloadMemory _payloads = new(64 << 20, 64 << 20);
    private readonly PartitionInfo _info = HandCluster.Info(1, 2, 3);
    private readonly HandCluster _cluster = new()
    {
        Checkpoints = new(),
        TailBytesMax = 1 << 20,
        Configure = static options =>
        {
            options.WalFileBytes = 4 << 20;
            options.SegmentBytesMax = 256 << 20;
            options.SegmentFlushBytes = 1 << 20;
        },
    };

    private readonly int _leader;

    public GarbageTests()
    {
        foreach (var id in new[] { 1, 2, 3 })
        {
            _cluster.Start(id).Open(_info);
        }

        _leader = _cluster.AwaitLeader(_info.Group).Id;
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(100)]
    [InlineData(64 << 10)]
    public void Produce_OfAnySize_AllocatesWhatTheLogKeepsOnly(int bytes)
    {
        var batch = RawFrames.Batch(new string('v', bytes));
        Assert.InRange(Garbage.BytesOfMostCalls(() => Produce(batch)), 1, KeptBytesMax);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(64 << 10)]
    public void ProduceAndFetch_OfAnySize_AllocateNoCopy(int bytes)
    {
        var batch = RawFrames.Batch(new string('v', bytes));
        Assert.InRange(Garbage.BytesPerCall(() => Produce(batch), calls: 200), 1, ProduceBytesMax);
        var last = _cluster[_leader].Partition(_info).HighWatermark - 1;
        Assert.Equal(399, last);
        Assert.InRange(Garbage.BytesPerCall(() => Fetch(last)), 1, FetchBytesMax);
    }

    private void Produce(byte[] batch)
    {
        var copy = _payloads.Rent(batch.Length);
        batch.CopyTo(copy);
        _cluster.Produce(_leader, _info, copy);
    }

    private void Fetch(long offset)
    {
        var work = new FetchWork(_info, offset, 1 << 20);
        _cluster[_leader].Post(_info.Group, work);
        _cluster.Settle();
        work.Read.Result.Held!.Dispose();
    }
}
